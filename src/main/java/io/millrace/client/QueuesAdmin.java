package io.millrace.client;

import io.millrace.model.share.DeadLetterAction;
import io.millrace.model.share.QueueDescription;
import io.millrace.model.share.QueuePartition;
import io.millrace.model.share.QueueRange;
import io.millrace.protocol.stream.Features;
import io.millrace.protocol.stream.QueueEntries;
import io.millrace.protocol.stream.message.AlterQueue;
import io.millrace.protocol.stream.message.CountQueue;
import io.millrace.protocol.stream.message.DescribeQueue;
import io.millrace.protocol.stream.message.HandleDeadLetters;
import io.millrace.protocol.stream.message.PeekQueue;
import io.millrace.protocol.stream.message.PurgeQueue;
import io.millrace.protocol.stream.message.QueueAltered;
import io.millrace.protocol.stream.message.QueueCounted;
import io.millrace.protocol.stream.message.QueueDescribed;
import io.millrace.protocol.stream.message.QueueInspected;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongFunction;
import org.apache.avro.specific.SpecificRecord;

/**
 * The requests of an {@link Admin} about queues. They fail with GROUP_ID_NOT_FOUND for a name that
 * is no queue's. A queue is reset and deleted like any other group.
 *
 * <p>Threading: as the admin client.
 */
public final class QueuesAdmin {
  private final AdminRequests requests;
  private final AdminGroupRequests groups;

  QueuesAdmin(AdminRequests requests, AdminGroupRequests groups) {
    this.requests = requests;
    this.groups = groups;
  }

  /** The names of all queues, in order. */
  public Future<List<String>> list() {
    return groups
        .list(List.of(), List.of("share"))
        .map(all -> all.stream().map(GroupListing::group).toList());
  }

  public Future<QueueDescription> describe(String group) {
    return requests
        .isSupported(Features.DEAD_LETTER_COUNTS)
        .compose(counts -> counts ? withDeadLetters(group) : withoutDeadLetters(group));
  }

  private Future<QueueDescription> withDeadLetters(String group) {
    return requests.ask(
        id -> new CountQueue(id, group),
        true,
        QueueCounted.class,
        reply ->
            new QueueDescription(
                group,
                reply.getState(),
                reply.getMemberCount(),
                new TreeMap<>(reply.getSettings()),
                QueueEntries.toPartitions(reply),
                reply.getHasHiddenTopics()));
  }

  private Future<QueueDescription> withoutDeadLetters(String group) {
    return requests.ask(
        id -> new DescribeQueue(id, group),
        true,
        QueueDescribed.class,
        reply ->
            new QueueDescription(
                reply.getGroup(),
                reply.getState(),
                reply.getMemberCount(),
                new TreeMap<>(reply.getSettings()),
                QueueEntries.toPartitions(reply.getPartitions())));
  }

  /**
   * Lists the offsets and states of unfinished records, and locks none.
   *
   * @param maxRecords 1 to 1,000, in all partitions together
   */
  public Future<List<QueuePartition>> peek(String group, QueueRange range, int maxRecords) {
    return inspect(
        id ->
            new PeekQueue(
                id,
                group,
                range.topic(),
                range.partition(),
                range.firstOffset(),
                range.lastOffset(),
                maxRecords),
        true);
  }

  /** Finishes the records that no worker has; each partition has its own result. */
  public Future<List<QueuePartition>> purge(String group, QueueRange range) {
    return inspect(
        id ->
            new PurgeQueue(
                id,
                group,
                range.topic(),
                range.partition(),
                range.firstOffset(),
                range.lastOffset()),
        false);
  }

  /**
   * Lists the dead letters that can be delivered again.
   *
   * @param maxRecords 1 to 1,000, in all partitions together
   */
  public Future<List<QueuePartition>> peekDead(String group, QueueRange range, int maxRecords) {
    return deadLetters(group, range, DeadLetterAction.LIST, maxRecords, 0, 0);
  }

  /**
   * Delivers dead letters again, to this queue alone. Each partition has its own result, with their
   * number in {@code status().purged()}. A repeated call doubles nothing.
   */
  public Future<List<QueuePartition>> redeliver(String group, QueueRange range) {
    return changeDead(group, range, DeadLetterAction.REDELIVER, 0, 0);
  }

  /**
   * Changes dead letters, with results as those of {@link #redeliver}.
   *
   * @param deliveryCount for CLAIM and UNCLAIM, the count at which they died
   * @param claim for those two, a number that is the same only for the same copies
   */
  public Future<List<QueuePartition>> changeDead(
      String group, QueueRange range, DeadLetterAction action, int deliveryCount, long claim) {
    return deadLetters(group, range, action, 0, deliveryCount, claim);
  }

  private Future<List<QueuePartition>> deadLetters(
      String group,
      QueueRange range,
      DeadLetterAction action,
      int maxRecords,
      int deliveryCount,
      long claim) {
    return requests.ask(
        id ->
            new HandleDeadLetters(
                id,
                group,
                range.topic(),
                range.partition(),
                range.firstOffset(),
                range.lastOffset(),
                action.name(),
                maxRecords,
                deliveryCount,
                claim),
        action == DeadLetterAction.LIST || action == DeadLetterAction.CLAIM,
        QueueInspected.class,
        reply -> QueueEntries.toPartitions(reply.getPartitions()));
  }

  private Future<List<QueuePartition>> inspect(
      LongFunction<SpecificRecord> message, boolean repeatable) {
    return requests.ask(
        message,
        repeatable,
        QueueInspected.class,
        reply -> QueueEntries.toPartitions(reply.getPartitions()));
  }

  /**
   * Changes settings of a queue, which need not exist yet.
   *
   * @param changes an empty value removes one
   * @return its own settings afterwards
   */
  public Future<Map<String, String>> alter(String group, Map<String, String> changes) {
    Map<String, String> copy = Map.copyOf(changes);
    return requests.ask(
        id -> new AlterQueue(id, group, copy),
        true,
        QueueAltered.class,
        reply -> new TreeMap<>(reply.getSettings()));
  }
}
