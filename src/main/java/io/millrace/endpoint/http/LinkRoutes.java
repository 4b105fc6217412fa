package io.millrace.endpoint.http;

import io.millrace.endpoint.HttpRoutes;
import io.millrace.endpoint.Resources;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.admin.AdminServices;
import io.millrace.endpoint.admin.LinkAdmin;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.access.Operation;
import io.millrace.model.link.ComparisonRequest;
import io.millrace.model.link.LinkDescription;
import io.millrace.model.link.MirrorState;
import io.vertx.core.Future;
import io.vertx.core.Handler;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Routes that describe and change links to other clusters. */
final class LinkRoutes implements HttpRoutes {
  private static final BodyLimit LIMIT = new BodyLimit(256 * 1024, "of a link");
  private static final Map<String, MirrorState> SWITCHES =
      new TreeMap<>(
          Map.of(
              "resume",
              MirrorState.COPYING,
              "pause",
              MirrorState.PAUSED,
              "failover",
              MirrorState.FAILING_OVER));

  private final AdminServices admin;
  private final RequestBodies bodies;

  LinkRoutes(AdminServices admin, RequestBodies bodies) {
    this.admin = admin;
    this.bodies = bodies;
  }

  @Override
  public void mount(Resources resources) {
    Handler<RoutingContext> json = bodies.json(LIMIT);
    resources.at("/v1/links").on(HttpMethod.GET, LinkAdmin.TO_DESCRIBE, this::list).end();
    resources
        .at("/v1/links/:link")
        .on(HttpMethod.GET, LinkAdmin.TO_DESCRIBE, this::describe)
        .on(
            HttpMethod.PUT,
            LinkAdmin.TO_CHANGE,
            json,
            (context, access) -> store(context, access, true))
        .on(
            HttpMethod.PATCH,
            LinkAdmin.TO_CHANGE,
            json,
            (context, access) -> store(context, access, false))
        .on(
            HttpMethod.DELETE,
            LinkAdmin.TO_CHANGE,
            (context, access) -> done(context, new LinkAdmin(admin, access).delete(name(context))))
        .end();
    resources
        .at("/v1/links/:link/comparisons")
        .on(HttpMethod.POST, LinkAdmin.TO_CHANGE, json, this::compare)
        .end();
    resources
        .at("/v1/links/:link/comparisons/:comparison")
        .on(
            HttpMethod.GET,
            LinkAdmin.TO_CHANGE,
            (context, access) ->
                answer(context, access, ComparisonRequest.of(context.pathParam("comparison"))))
        .end();
    resources
        .at("/v1/links/:link/promote")
        .on(HttpMethod.POST, LinkAdmin.TO_CHANGE, json, this::promote)
        .end();
    SWITCHES.forEach(
        (verb, state) ->
            resources
                .at("/v1/links/:link/" + verb)
                .on(
                    HttpMethod.POST,
                    LinkAdmin.TO_CHANGE,
                    json,
                    (context, access) -> switchTo(context, access, state))
                .end());
  }

  private void list(RoutingContext context, ClientAccess access) {
    JsonReply.answer(
        context,
        new LinkAdmin(admin, access)
            .describe("")
            .map(
                links ->
                    new JsonObject()
                        .put("links", links.stream().map(LinkDescription::toJson).toList())));
  }

  private void describe(RoutingContext context, ClientAccess access) {
    JsonReply.answer(
        context,
        new LinkAdmin(admin, access)
            .describe(name(context))
            .map(links -> new JsonObject(links.get(0).toJson())));
  }

  private void store(RoutingContext context, ClientAccess access, boolean isNew) {
    access.require(Operation.ALTER);
    JsonMembers body = JsonMembers.of(context);
    Map<String, String> settings = body.nonEmptyTexts("settings");
    Map<String, String> overrides = body.nonEmptyTexts("overrides");
    body.refuseOthers();
    done(context, new LinkAdmin(admin, access).store(name(context), settings, overrides, isNew));
  }

  private void switchTo(RoutingContext context, ClientAccess access, MirrorState state) {
    access.require(Operation.ALTER);
    JsonMembers body = JsonMembers.of(context);
    List<String> topics = topics(body);
    body.refuseOthers();
    done(context, new LinkAdmin(admin, access).switchTo(name(context), state, topics));
  }

  private void promote(RoutingContext context, ClientAccess access) {
    access.require(Operation.ALTER);
    JsonMembers body = JsonMembers.of(context);
    List<String> topics = topics(body);
    List<String> accepted = body.optionalList("accept");
    long timeoutMs =
        body.has("timeoutMs") ? body.natural("timeoutMs", Long.MAX_VALUE) : Long.MAX_VALUE;
    body.refuseOthers();
    done(context, new LinkAdmin(admin, access).promote(name(context), topics, accepted, timeoutMs));
  }

  private void compare(RoutingContext context, ClientAccess access) {
    access.require(Operation.ALTER);
    JsonMembers body = JsonMembers.of(context);
    ComparisonRequest request =
        new ComparisonRequest(
            "", topics(body), body.optionalList("accept"), body.bool("records", false));
    body.refuseOthers();
    answer(context, access, request);
  }

  private void answer(RoutingContext context, ClientAccess access, ComparisonRequest request) {
    JsonReply.answer(
        context,
        new LinkAdmin(admin, access)
            .compare(name(context), request)
            .map(made -> new JsonObject(made.toJson())));
  }

  private static List<String> topics(JsonMembers body) {
    boolean isLimited = body.has("topics");
    List<String> topics = body.optionalList("topics");
    if (isLimited && topics.isEmpty()) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST, "topics is empty; leave it out to mean the whole link");
    }
    return topics;
  }

  private static void done(RoutingContext context, Future<Void> change) {
    JsonReply.answer(context, change.map(committed -> new JsonObject().put("name", name(context))));
  }

  private static String name(RoutingContext context) {
    return context.pathParam("link");
  }
}
