package io.millrace.endpoint.http;

import io.millrace.bus.client.MetadataClient;
import io.millrace.bus.client.PartitionClient;
import io.millrace.endpoint.HttpPeer;
import io.millrace.endpoint.OutgoingMemory;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.model.TimeSource;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.model.quota.QuotaKey;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.ext.web.RoutingContext;

/**
 * The handler of searches for records, {@code GET /v1/topics/{topic}/find}.
 *
 * <p>Threading: one event loop.
 */
final class RecordSearches {
  private final PartitionClient partitions;
  private final MetadataClient metadata;
  private final SessionLoop sessions;
  private final TimeSource time;
  private final OutgoingMemory memory;
  private final SearchSlots slots;

  RecordSearches(
      PartitionClient partitions,
      MetadataClient metadata,
      SessionLoop sessions,
      TimeSource time,
      OutgoingMemory memory,
      SearchSlots slots) {
    this.partitions = partitions;
    this.metadata = metadata;
    this.sessions = sessions;
    this.time = time;
    this.memory = memory;
    this.slots = slots;
  }

  void handle(RoutingContext context, ClientAccess access) {
    access.quotas().require(QuotaKey.CONSUMER_BYTE_RATE);
    ReadQuery.withSchemaVersion(
        context,
        access,
        sessions,
        version -> respond(context, access, SearchQuery.of(context, access, version)));
  }

  private void respond(RoutingContext context, ClientAccess access, SearchQuery query) {
    String client = access.identity().principal() + " " + HttpPeer.of(context).address();
    Context loop = context.vertx().getOrCreateContext();
    slots.begin(client, () -> loop.runOnContext(now -> search(context, access, query, client)));
  }

  private void search(
      RoutingContext context, ClientAccess access, SearchQuery query, String client) {
    Future.succeededFuture()
        .compose(
            begun ->
                new RecordSearch(
                        query,
                        access,
                        partitions,
                        sessions,
                        context.vertx(),
                        metadata.image(),
                        time,
                        () -> !context.response().closed())
                    .run())
        .onComplete(done -> slots.end(client))
        .map(
            json -> {
              access.requireStill(Operation.READ, ResourceType.TOPIC, query.topic().name().value());
              memory.requireRoom();
              access.quotas().use(QuotaKey.CONSUMER_BYTE_RATE, json.length());
              return json;
            })
        .onSuccess(json -> JsonReply.send(context, 200, json))
        .onFailure(context::fail);
  }
}
