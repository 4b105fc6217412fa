package io.millrace.endpoint.http;

import io.millrace.endpoint.HttpRoutes;
import io.millrace.endpoint.Resources;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.admin.AdminServices;
import io.millrace.endpoint.admin.TransactionAdmin;
import io.millrace.model.TopicPartition;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;

/** Routes to list open transactions and to abort them. */
final class TransactionRoutes implements HttpRoutes {
  private static final BodyLimit LIMIT = new BodyLimit(256 * 1024, "of an abort");

  private final AdminServices admin;
  private final RequestBodies bodies;

  TransactionRoutes(AdminServices admin, RequestBodies bodies) {
    this.admin = admin;
    this.bodies = bodies;
  }

  @Override
  public void mount(Resources resources) {
    resources
        .at("/v1/transactions/open")
        .on(HttpMethod.GET, TransactionAdmin.TO_LIST, this::list)
        .end();
    resources
        .at("/v1/transactions/abort")
        .on(HttpMethod.POST, TransactionAdmin.TO_ABORT, bodies.json(LIMIT), this::abort)
        .end();
    resources
        .at("/v1/topics/:topic/abort-transaction")
        .on(
            HttpMethod.POST,
            TransactionAdmin.TO_ABORT_HANGING,
            bodies.json(LIMIT),
            this::abortHanging)
        .end();
  }

  private void list(RoutingContext context, ClientAccess access) {
    JsonReply.answer(
        context, new TransactionAdmin(admin, access).list().map(TransactionRoutes::json));
  }

  private static JsonObject json(TransactionAdmin.Listing listing) {
    JsonArray transactions = new JsonArray();
    for (TransactionAdmin.Open open : listing.oldest()) {
      JsonArray partitions = new JsonArray();
      for (TopicPartition each : open.partitions()) {
        partitions.add(JsonObject.of("topic", each.topic().value(), "partition", each.partition()));
      }
      transactions.add(
          new JsonObject()
              .put("transactionalId", open.transactionalId())
              .put("startMs", JsonReply.number(open.startMs()))
              .put("timeoutMs", open.timeoutMs())
              .put("partitions", partitions));
    }
    return new JsonObject().put("transactions", transactions).put("count", listing.count());
  }

  private void abort(RoutingContext context, ClientAccess access) {
    JsonMembers body = JsonMembers.of(context);
    String id = body.text("transactionalId", "");
    long startMs = body.natural("startMs", Long.MAX_VALUE);
    body.refuseOthers();
    answer(context, new TransactionAdmin(admin, access).abort(id, startMs));
  }

  private void abortHanging(RoutingContext context, ClientAccess access) {
    JsonMembers body = JsonMembers.of(context);
    int partition = (int) body.natural("partition", Integer.MAX_VALUE);
    long startOffset = body.natural("startOffset", Long.MAX_VALUE);
    body.refuseOthers();
    answer(
        context,
        new TransactionAdmin(admin, access)
            .abortHanging(context.pathParam("topic"), partition, startOffset));
  }

  private static void answer(RoutingContext context, Future<Void> aborted) {
    JsonReply.answer(context, aborted.map(done -> new JsonObject().put("aborted", true)));
  }
}
