package io.millrace.endpoint.http;

import static io.millrace.model.access.Operation.ALTER;
import static io.millrace.model.access.ResourceType.CLUSTER;

import io.millrace.endpoint.HttpRoutes;
import io.millrace.endpoint.Resources;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.admin.AdminServices;
import io.millrace.endpoint.admin.ClusterAdmin;
import io.millrace.model.RestoreSource;
import io.millrace.model.TopicRestoreReport;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;

/**
 * The route that brings back a deleted topic or deleted records.
 *
 * <p>Threading: one event loop.
 */
final class RestoreRoutes implements HttpRoutes {
  private static final BodyLimit LIMIT = new BodyLimit(4 * 1024, "of a request to restore");

  private final AdminServices admin;
  private final RequestBodies bodies;

  RestoreRoutes(AdminServices admin, RequestBodies bodies) {
    this.admin = admin;
    this.bodies = bodies;
  }

  @Override
  public void mount(Resources resources) {
    resources
        .at("/v1/topics/:topic/restore")
        .on(HttpMethod.POST, Needs.to(ALTER, CLUSTER), bodies.json(LIMIT), this::restore)
        .end();
  }

  private void restore(RoutingContext context, ClientAccess access) {
    access.require(ALTER);
    String topic = context.pathParam("topic");
    JsonMembers body = JsonMembers.of(context);
    String newName = body.text("newName", "");
    long beforeMs = body.has("beforeMs") ? body.natural("beforeMs", Long.MAX_VALUE) : -1;
    String source = body.text("source", RestoreSource.AUTO.toString());
    body.refuseOthers();
    JsonReply.answer(
        context,
        new ClusterAdmin(admin, access)
            .restoreTopic(topic, newName, beforeMs, source)
            .map(report -> described(newName.isEmpty() ? topic : newName, report)));
  }

  private static JsonObject described(String name, TopicRestoreReport report) {
    JsonArray partitions = new JsonArray();
    for (TopicRestoreReport.Partition each : report.partitions()) {
      partitions.add(
          new JsonObject()
              .put("partition", each.partition())
              .put("nodeId", each.nodeId())
              .put("startOffset", JsonReply.number(each.startOffset()))
              .put("endOffset", JsonReply.number(each.endOffset())));
    }
    return new JsonObject()
        .put("name", name)
        .put("source", report.source().toString())
        .put("backupMs", JsonReply.number(report.backupMs()))
        .put("groups", report.groups())
        .put("partitions", partitions)
        .put("warnings", new JsonArray(report.warnings()));
  }
}
