package io.millrace.endpoint.http;

import io.millrace.endpoint.HttpRoutes;
import io.millrace.endpoint.Resources;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.ClientLogins;
import io.millrace.endpoint.access.NamedResources;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.admin.TicketAdmin;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourcePattern;
import io.millrace.model.access.ResourceType;
import io.millrace.model.access.Scope;
import io.millrace.model.access.TicketHolder;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The routes by which a user who is logged in sees who it is, and issues tickets for web pages.
 *
 * <p>Threading: one event loop.
 */
final class TicketRoutes implements HttpRoutes {
  private static final BodyLimit LIMIT = new BodyLimit(1 << 20, "of a ticket");

  private final ClientLogins logins;
  private final RequestBodies bodies;

  TicketRoutes(ClientLogins logins, RequestBodies bodies) {
    this.logins = logins;
    this.bodies = bodies;
  }

  @Override
  public void mount(Resources resources) {
    resources
        .at("/v1/tickets")
        .on(HttpMethod.POST, Needs.PRINCIPAL, bodies.json(LIMIT), this::issue)
        .end();
    resources.at("/v1/whoami").on(HttpMethod.GET, Needs.PRINCIPAL, TicketRoutes::whoami).end();
  }

  private static void whoami(RoutingContext context, ClientAccess access) {
    JsonReply.send(
        context,
        200,
        new JsonObject(access.describeLogin().members())
            .copy()
            .put(
                "mayDescribeCluster",
                NamedResources.isVisible(
                    ResourceType.CLUSTER, ResourcePattern.CLUSTER_NAME, access))
            .put(
                "mayDescribeSettings",
                !access
                    .allowed(
                        List.of(Operation.DESCRIBE_CONFIGS),
                        ResourceType.CLUSTER,
                        ResourcePattern.CLUSTER_NAME)
                    .isEmpty()));
  }

  private void issue(RoutingContext context, ClientAccess access) {
    JsonMembers body = JsonMembers.of(context);
    Scope scope = body.has("permissions") ? permissions(body) : scope(body.list("topics"), body);
    TicketHolder holder =
        TicketAdmin.holder(
            text(body, "subject"), rate(body, "producerByteRate"), rate(body, "consumerByteRate"));
    int seconds = body.integer("seconds", ClientLogins.TICKET_MAX_SECONDS);
    String label = body.text("label", "");
    body.refuseOthers();
    String ticket = new TicketAdmin(logins, access).issue(scope, holder, seconds, label);
    JsonObject reply = new JsonObject().put("ticket", ticket);
    logins.ticketWarning(scope).ifPresent(warning -> reply.put("warning", warning));
    JsonReply.send(context, 201, reply);
  }

  private static Scope scope(List<String> topics, JsonMembers body) {
    return TicketAdmin.scope(
        topics,
        body.list("operations"),
        prefixes(body, "keyPrefixes"),
        text(body, "where"),
        text(body, "select"),
        prefixes(body, "writeKeyPrefixes"));
  }

  private static Scope permissions(JsonMembers body) {
    Map<String, Scope> byTopic = new HashMap<>();
    body.objects("permissions")
        .forEach(
            (topic, members) -> {
              byTopic.put(topic, scope(List.of(topic), members));
              members.refuseOthers();
            });
    return Scope.of(byTopic);
  }

  /** A member that is JSON's null counts as empty and is refused, unlike one that is left out. */
  private static @Nullable String text(JsonMembers body, String name) {
    return body.has(name) ? body.text(name, "") : null;
  }

  private static @Nullable Integer rate(JsonMembers body, String name) {
    return body.has(name) ? body.integer(name, 0) : null;
  }

  private static @Nullable List<String> prefixes(JsonMembers body, String name) {
    return body.has(name) ? body.list(name) : null;
  }
}
