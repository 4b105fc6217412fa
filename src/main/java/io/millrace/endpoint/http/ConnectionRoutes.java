package io.millrace.endpoint.http;

import io.millrace.endpoint.HttpRoutes;
import io.millrace.endpoint.Resources;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.ClientLogins;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.admin.AdminServices;
import io.millrace.endpoint.admin.ConnectionAdmin;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;

/** Routes that list the connections of all nodes, disconnect a subject, and end a ticket. */
final class ConnectionRoutes implements HttpRoutes {
  private final AdminServices admin;
  private final ClientLogins logins;

  ConnectionRoutes(AdminServices admin, ClientLogins logins) {
    this.logins = logins;
    this.admin = admin;
  }

  @Override
  public void mount(Resources resources) {
    resources
        .at("/v1/connections")
        .on(HttpMethod.GET, ConnectionAdmin.TO_LIST, this::list)
        .taking("search")
        .on(HttpMethod.DELETE, ConnectionAdmin.TO_DISCONNECT, this::disconnect)
        .taking("subject")
        .end();
    resources
        .at("/v1/tickets/current")
        .on(HttpMethod.DELETE, Needs.PRINCIPAL, this::endTicket)
        .end();
  }

  private void list(RoutingContext context, ClientAccess access) {
    JsonReply.answer(
        context,
        new ConnectionAdmin(admin, access)
            .list(context.request().getParam("search", ""))
            .map(found -> withReach(found.report().toJson(), found)));
  }

  private void disconnect(RoutingContext context, ClientAccess access) {
    JsonReply.answer(
        context,
        new ConnectionAdmin(admin, access)
            .disconnect(context.request().getParam("subject", ""))
            .map(ConnectionRoutes::toJson));
  }

  private void endTicket(RoutingContext context, ClientAccess access) {
    JsonReply.answer(
        context,
        new ConnectionAdmin(admin, access).endOwnTicket(logins).map(ConnectionRoutes::toJson));
  }

  private static JsonObject toJson(ConnectionAdmin.Disconnected done) {
    return withReach(
        JsonObject.of("disconnected", done.closed().report().count(), "stored", done.isStored()),
        done.closed());
  }

  private static JsonObject withReach(JsonObject json, ConnectionAdmin.Result result) {
    json.put("missing", JsonReply.nodes(result.missing()));
    return result.issuer() == null ? json : json.put("issuer", result.issuer());
  }
}
