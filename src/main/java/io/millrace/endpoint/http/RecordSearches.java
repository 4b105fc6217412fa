package io.millrace.endpoint.http;

import io.millrace.endpoint.HttpPeer;
import io.millrace.endpoint.OutgoingMemory;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.search.RecordSearch;
import io.millrace.endpoint.session.search.SearchQuery;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.model.quota.QuotaKey;
import io.vertx.core.Context;
import io.vertx.ext.web.RoutingContext;

/**
 * The handler of searches for records, {@code GET /v1/topics/{topic}/find}.
 *
 * <p>Threading: one event loop.
 */
final class RecordSearches {
  private final SessionLoop sessions;
  private final OutgoingMemory memory;
  private final SearchSlots slots;

  RecordSearches(SessionLoop sessions, OutgoingMemory memory, SearchSlots slots) {
    this.sessions = sessions;
    this.memory = memory;
    this.slots = slots;
  }

  void handle(RoutingContext context, ClientAccess access) {
    access.quotas().require(QuotaKey.CONSUMER_BYTE_RATE);
    ReadQuery.withSchemaVersion(
        context,
        access,
        sessions,
        version -> respond(context, access, SearchParameters.parse(context, access, version)));
  }

  private void respond(RoutingContext context, ClientAccess access, SearchQuery query) {
    String client = access.identity().principal() + " " + HttpPeer.of(context).address();
    Context loop = context.vertx().getOrCreateContext();
    slots.begin(client, () -> loop.runOnContext(now -> search(context, access, query, client)));
  }

  private void search(
      RoutingContext context, ClientAccess access, SearchQuery query, String client) {
    RecordSearch.page(sessions, access, query, () -> !context.response().closed())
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
