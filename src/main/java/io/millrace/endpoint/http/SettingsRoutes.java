package io.millrace.endpoint.http;

import static io.millrace.model.access.Operation.ALTER_CONFIGS;
import static io.millrace.model.access.Operation.DESCRIBE_CONFIGS;
import static io.millrace.model.access.ResourceType.CLUSTER;

import io.millrace.endpoint.HttpRoutes;
import io.millrace.endpoint.Resources;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.admin.AdminServices;
import io.millrace.endpoint.admin.PreviewAdmin;
import io.millrace.endpoint.admin.SettingsAdmin;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.StreamException;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.model.image.NodeSettings;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Routes that describe and change the broker settings of the cluster or of one node. */
final class SettingsRoutes implements HttpRoutes {
  private static final BodyLimit LIMIT = new BodyLimit(256 * 1024, "of broker settings");

  private final AdminServices admin;
  private final NodeSettings broker;
  private final RequestBodies bodies;

  SettingsRoutes(AdminServices admin, NodeSettings broker, RequestBodies bodies) {
    this.broker = broker;
    this.admin = admin;
    this.bodies = bodies;
  }

  @Override
  public void mount(Resources resources) {
    for (String path : List.of("/v1/cluster/settings", "/v1/cluster/brokers/:node/settings")) {
      resources
          .at(path)
          .on(HttpMethod.GET, Needs.to(DESCRIBE_CONFIGS, CLUSTER), this::describe)
          .takingSeveral("name")
          .on(
              HttpMethod.PATCH,
              Needs.to(ALTER_CONFIGS, CLUSTER).and(Operation.DESCRIBE, ResourceType.TOPIC),
              bodies.json(LIMIT),
              this::alter)
          .end();
    }
  }

  private void describe(RoutingContext context, ClientAccess access) {
    JsonReply.answer(
        context,
        new SettingsAdmin(admin, access)
            .describe(node(context), context.queryParam("name"))
            .map(report -> new JsonObject(report.toJson())));
  }

  private void alter(RoutingContext context, ClientAccess access) {
    access.require(ALTER_CONFIGS);
    JsonMembers body = JsonMembers.of(context);
    Map<String, String> settings = body.nonEmptyTexts("settings");
    boolean validateOnly = body.bool("validateOnly", false);
    body.refuseOthers();
    if (settings.isEmpty()) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST, "nothing to change: expected \"settings\"");
    }
    JsonReply.answer(
        context,
        new SettingsAdmin(admin, access)
            .alter(node(context), settings, validateOnly)
            .map(changed -> new JsonObject().put("changed", changed))
            .compose(
                reply ->
                    validateOnly
                        ? new PreviewAdmin(admin, broker, access)
                            .ofClusterSettings(node(context).isEmpty() ? settings : Map.of())
                            .map(PreviewJson::of)
                            .map(reply::mergeIn)
                        : Future.succeededFuture(reply)));
  }

  private static Optional<NodeId> node(RoutingContext context) {
    return context.pathParam("node") == null
        ? Optional.empty()
        : Optional.of(ClusterRoutes.node(context));
  }
}
