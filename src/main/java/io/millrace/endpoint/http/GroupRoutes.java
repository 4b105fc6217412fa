package io.millrace.endpoint.http;

import static io.millrace.model.access.Operation.DELETE;
import static io.millrace.model.access.Operation.DESCRIBE;
import static io.millrace.model.access.Operation.READ;
import static io.millrace.model.access.ResourceType.CLUSTER;
import static io.millrace.model.access.ResourceType.GROUP;
import static io.millrace.model.access.ResourceType.TOPIC;

import io.millrace.endpoint.HttpRoutes;
import io.millrace.endpoint.Resources;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Needs;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.util.List;

/** Routes to list, describe and delete consumer groups, and to move their positions. */
final class GroupRoutes implements HttpRoutes {
  private static final BodyLimit LIMIT = new BodyLimit(16 * 1024, "of a move of positions");

  private final GroupListing listing;
  private final GroupReports reports;
  private final PositionMoves moves;
  private final RequestBodies bodies;

  GroupRoutes(
      SessionRequests requests, GroupListing listing, UnreadAges ages, RequestBodies bodies) {
    this.listing = listing;
    this.reports = new GroupReports(requests, ages);
    this.moves = new PositionMoves(requests, reports);
    this.bodies = bodies;
  }

  @Override
  public void mount(Resources resources) {
    resources
        .at("/v1/groups")
        .on(
            HttpMethod.GET,
            Needs.to(DESCRIBE, GROUP).or(DESCRIBE, CLUSTER),
            (context, access) -> answer(context, listing.list(context, access)))
        .end();
    resources
        .at("/v1/groups/:group")
        .on(
            HttpMethod.GET,
            Needs.to(DESCRIBE, GROUP).and(DESCRIBE, TOPIC),
            (context, access) -> answer(context, reports.describe(context, access, group(context))))
        .on(
            HttpMethod.DELETE,
            Needs.to(DELETE, GROUP),
            (context, access) -> answer(context, reports.delete(context, access, group(context))))
        .end();
    resources
        .at("/v1/groups/:group/positions")
        .on(
            HttpMethod.POST,
            Needs.to(READ, GROUP).and(READ, TOPIC),
            bodies.reader(List.of(MediaTypes.JSON), LIMIT),
            this::move)
        .end();
  }

  private static String group(RoutingContext context) {
    return context.pathParam("group");
  }

  private void move(RoutingContext context, ClientAccess access) {
    access.require(READ, GROUP, group(context));
    JsonMembers body = JsonMembers.of(context);
    PositionMove move =
        PositionMove.of(
            group(context),
            body.text("topic", ""),
            body.text("to", ""),
            body.text("timestampMs", ""));
    boolean validateOnly = body.bool("validateOnly", false);
    body.refuseOthers();
    answer(context, moves.move(context, access, move, validateOnly));
  }

  private static void answer(RoutingContext context, Future<JsonObject> reply) {
    reply.onSuccess(json -> JsonReply.send(context, 200, json)).onFailure(context::fail);
  }
}
