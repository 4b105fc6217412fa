package io.millrace.endpoint.http;

import io.millrace.endpoint.HttpRoutes;
import io.millrace.endpoint.Resources;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.admin.AdminServices;
import io.millrace.endpoint.admin.LinkAdmin;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.access.Operation;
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
              "promote",
              MirrorState.PROMOTING,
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
    Handler<RoutingContext> json = bodies.reader(List.of(MediaTypes.JSON), LIMIT);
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
    boolean isLimited = body.has("topics");
    List<String> topics = body.optionalList("topics");
    if (isLimited && topics.isEmpty()) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST, "topics is empty; leave it out to switch the whole link");
    }
    body.refuseOthers();
    done(context, new LinkAdmin(admin, access).switchTo(name(context), state, topics));
  }

  private static void done(RoutingContext context, Future<Void> change) {
    JsonReply.answer(context, change.map(committed -> new JsonObject().put("name", name(context))));
  }

  private static String name(RoutingContext context) {
    return context.pathParam("link");
  }
}
