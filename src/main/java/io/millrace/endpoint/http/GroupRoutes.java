package io.millrace.endpoint.http;

import static io.millrace.model.access.Operation.READ;
import static io.millrace.model.access.ResourceType.GROUP;

import io.millrace.endpoint.HttpRoutes;
import io.millrace.endpoint.Resources;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.admin.AdminServices;
import io.millrace.endpoint.admin.GroupAdmin;
import io.millrace.endpoint.admin.GroupProgress;
import io.millrace.endpoint.admin.QueueAdmin;
import io.millrace.endpoint.admin.RecordSkip;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupType;
import io.millrace.model.share.QueueJson;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;

/** Routes to list, describe and delete consumer groups, and to move their positions. */
final class GroupRoutes implements HttpRoutes {
  private static final BodyLimit LIMIT = new BodyLimit(16 * 1024, "of an offset reset");

  private final AdminServices admin;
  private final RequestBodies bodies;

  GroupRoutes(AdminServices admin, RequestBodies bodies) {
    this.admin = admin;
    this.bodies = bodies;
  }

  @Override
  public void mount(Resources resources) {
    resources.at("/v1/groups").on(HttpMethod.GET, GroupAdmin.TO_LIST, this::list).end();
    resources
        .at("/v1/groups/:group")
        .on(HttpMethod.GET, GroupAdmin.TO_DESCRIBE, this::describe)
        .on(HttpMethod.DELETE, GroupAdmin.TO_DELETE, this::delete)
        .end();
    resources
        .at("/v1/groups/:group/positions")
        .on(HttpMethod.POST, GroupAdmin.TO_RESET, bodies.json(LIMIT), this::move)
        .end();
    resources
        .at("/v1/groups/:group/skip")
        .on(HttpMethod.POST, GroupAdmin.TO_RESET, bodies.json(LIMIT), this::skip)
        .end();
  }

  private void list(RoutingContext context, ClientAccess access) {
    JsonReply.answer(
        context, new GroupAdmin(admin, access).overview().map(all -> GroupJson.of(all, "groups")));
  }

  /** The audit log names this request, and the next one, as the stream protocol does. */
  private void describe(RoutingContext context, ClientAccess access) {
    JsonReply.answer(
        context,
        new GroupAdmin(admin, access.named("DescribeGroup"))
            .progress(group(context))
            .compose(progress -> json(progress, access)));
  }

  /** A queue has no committed offsets, so its own figures take their place. */
  private Future<JsonObject> json(GroupProgress progress, ClientAccess access) {
    GroupReply.Described group = progress.group().described();
    JsonObject json = GroupJson.of(progress);
    QueueAdmin queues = new QueueAdmin(admin, access);
    Future<Boolean> hidden =
        group.type() == GroupType.SHARE
            ? queues
                .figures(group.groupId())
                .map(
                    all -> {
                      json.mergeIn(new JsonObject(QueueJson.figures(all.partitions())));
                      return all.hasHiddenTopics();
                    })
            : new GroupAdmin(admin, access.named("DescribeGroup")).hasHiddenTopics(group.groupId());
    return hidden.map(hasAny -> hasAny ? GroupJson.withHiddenTopics(json) : json);
  }

  private void delete(RoutingContext context, ClientAccess access) {
    JsonReply.answer(
        context,
        new GroupAdmin(admin, access.named("DeleteGroup"))
            .delete(group(context))
            .map(done -> new JsonObject().put("name", group(context)).put("deleted", true)));
  }

  private static String group(RoutingContext context) {
    return context.pathParam("group");
  }

  private void skip(RoutingContext context, ClientAccess access) {
    access.require(READ, GROUP, group(context));
    JsonMembers body = JsonMembers.of(context);
    String topic = body.text("topic", "");
    int partition = (int) body.natural("partition", Integer.MAX_VALUE);
    long position = body.natural("position", Long.MAX_VALUE);
    long offset = body.natural("offset", Long.MAX_VALUE);
    body.refuseOthers();
    JsonReply.answer(
        context,
        new RecordSkip(admin, access, group(context), topic, partition)
            .skip(position, offset)
            .map(next -> new JsonObject().put("position", JsonReply.number(next))));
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
    JsonReply.answer(
        context,
        new GroupAdmin(admin, access)
            .resetToTime(move.group(), move.topic(), move.timestampMs(), validateOnly)
            .map(reset -> GroupJson.of(move.topic(), reset)));
  }
}
