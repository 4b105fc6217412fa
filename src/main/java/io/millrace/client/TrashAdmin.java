package io.millrace.client;

import io.millrace.model.TopicName;
import io.millrace.model.TrashListing;
import io.millrace.protocol.stream.message.ListTrash;
import io.millrace.protocol.stream.message.PurgeTrash;
import io.millrace.protocol.stream.message.SetAsideFolder;
import io.millrace.protocol.stream.message.TrashListed;
import io.millrace.protocol.stream.message.TrashedRecords;
import io.vertx.core.Future;
import java.util.function.LongFunction;
import org.apache.avro.specific.SpecificRecord;

/**
 * The requests of an {@link Admin} about the removed records that the nodes still keep.
 *
 * <p>Threading: as the admin client.
 */
public final class TrashAdmin {
  private final AdminRequests requests;

  TrashAdmin(AdminRequests requests) {
    this.requests = requests;
  }

  /** The entries of all topics that the user may describe. */
  public Future<TrashListing> list() {
    return ask(id -> new ListTrash(id, ""), true);
  }

  /** The entries of all topics that have or had this name. */
  public Future<TrashListing> list(TopicName topic) {
    return ask(id -> new ListTrash(id, topic.value()), true);
  }

  /** Deletes those entries for good, except on the {@link TrashListing#missingNodes}. */
  public Future<TrashListing> purge(TopicName topic) {
    return ask(id -> new PurgeTrash(id, topic.value(), false), false);
  }

  /** Deletes all entries for good, except on the {@link TrashListing#missingNodes}. */
  public Future<TrashListing> purgeAll() {
    return ask(id -> new PurgeTrash(id, "", true), false);
  }

  private Future<TrashListing> ask(LongFunction<SpecificRecord> message, boolean repeatable) {
    return requests.ask(message, repeatable, TrashListed.class, TrashAdmin::listing);
  }

  private static TrashListing listing(TrashListed reply) {
    return new TrashListing(
        reply.getEntries().stream().map(TrashAdmin::entry).toList(),
        reply.getOmitted(),
        reply.getSetAside().stream().map(TrashAdmin::setAside).toList(),
        reply.getMissingNodes());
  }

  private static TrashListing.SetAside setAside(SetAsideFolder folder) {
    return new TrashListing.SetAside(folder.getNode(), folder.getTopic(), folder.getPath());
  }

  private static TrashListing.Entry entry(TrashedRecords entry) {
    return new TrashListing.Entry(
        entry.getNode(),
        entry.getTopic(),
        entry.getTopicId(),
        entry.getPartition(),
        entry.getReason(),
        entry.getRestorable(),
        entry.getFromOffset(),
        entry.getEndOffset(),
        entry.getSizeBytes(),
        entry.getRemovedMs(),
        entry.getExpiresMs(),
        entry.getPath());
  }
}
