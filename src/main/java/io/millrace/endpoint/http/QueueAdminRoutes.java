package io.millrace.endpoint.http;

import io.millrace.endpoint.HttpRoutes;
import io.millrace.endpoint.Resources;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.admin.AdminServices;
import io.millrace.endpoint.admin.GroupAdmin;
import io.millrace.endpoint.admin.QueueAdmin;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.model.group.GroupType;
import io.millrace.model.share.DeadLetterAction;
import io.millrace.model.share.QueueJson;
import io.millrace.model.share.QueueRange;
import io.millrace.model.share.ShareInspection;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.util.Map;
import java.util.Set;

/** Routes to list, describe and configure queues, and to look at and purge their records. */
final class QueueAdminRoutes implements HttpRoutes {
  private static final BodyLimit LIMIT = new BodyLimit(16 * 1024, "of a request about a queue");
  private static final int PEEKED_RECORDS = 10;

  private final AdminServices admin;
  private final RequestBodies bodies;

  QueueAdminRoutes(AdminServices admin, RequestBodies bodies) {
    this.admin = admin;
    this.bodies = bodies;
  }

  @Override
  public void mount(Resources resources) {
    var json = bodies.json(LIMIT);
    resources.at("/v1/queues").on(HttpMethod.GET, GroupAdmin.TO_LIST, this::list).end();
    resources
        .at("/v1/queues/:group")
        .on(HttpMethod.GET, QueueAdmin.TO_DESCRIBE, this::describe)
        .on(HttpMethod.PATCH, QueueAdmin.TO_ALTER, json, this::alter)
        .end();
    resources
        .at("/v1/queues/:group/peek")
        .on(HttpMethod.POST, QueueAdmin.TO_PEEK, json, this::peek)
        .end();
    resources
        .at("/v1/queues/:group/purge")
        .on(HttpMethod.POST, QueueAdmin.TO_PURGE, json, this::purge)
        .end();
    resources
        .at("/v1/queues/:group/redeliver")
        .on(HttpMethod.POST, QueueAdmin.TO_PURGE, json, this::redeliver)
        .end();
  }

  private void list(RoutingContext context, ClientAccess access) {
    JsonReply.answer(
        context,
        new GroupAdmin(admin, access)
            .overview(Set.of(GroupType.SHARE))
            .map(all -> GroupJson.of(all, "queues")));
  }

  private void describe(RoutingContext context, ClientAccess access) {
    JsonReply.answer(
        context,
        new QueueAdmin(admin, access)
            .describe(group(context))
            .map(queue -> new JsonObject(QueueJson.of(queue))));
  }

  private void alter(RoutingContext context, ClientAccess access) {
    access.require(Operation.ALTER_CONFIGS, ResourceType.GROUP, group(context));
    JsonMembers body = JsonMembers.of(context);
    Map<String, String> changes = body.nonEmptyTexts("settings");
    body.refuseOthers();
    JsonReply.answer(
        context,
        new QueueAdmin(admin, access)
            .alter(group(context), changes)
            .map(
                settings ->
                    new JsonObject().put("name", group(context)).put("settings", settings)));
  }

  private void peek(RoutingContext context, ClientAccess access) {
    access.require(Operation.DESCRIBE, ResourceType.GROUP, group(context));
    JsonMembers body = JsonMembers.of(context);
    QueueRange chosen = range(body);
    QueueRange range =
        body.has("fromOffset")
            ? new QueueRange(
                chosen.topic(),
                chosen.partition(),
                body.natural("fromOffset", Long.MAX_VALUE),
                chosen.lastOffset())
            : chosen;
    int maxRecords = body.integer("maxRecords", PEEKED_RECORDS);
    DeadLetterAction letters =
        body.bool("dead", false) ? DeadLetterAction.LIST : DeadLetterAction.NONE;
    body.refuseOthers();
    JsonReply.answer(
        context,
        new QueueAdmin(admin, access)
            .deadLetters(group(context), range, letters, maxRecords, 0, 0)
            .map(found -> new JsonObject(QueueJson.peeked(found))));
  }

  private void purge(RoutingContext context, ClientAccess access) {
    access.require(Operation.READ, ResourceType.GROUP, group(context));
    JsonMembers body = JsonMembers.of(context);
    boolean dead = body.bool("dead", false);
    QueueRange range = explicitRange(body, "a purge");
    QueueAdmin queues = new QueueAdmin(admin, access);
    JsonReply.answer(
        context,
        (dead
                ? queues.deadLetters(group(context), range, DeadLetterAction.PURGE, 0, 0, 0)
                : queues.purge(group(context), range))
            .map(found -> new JsonObject(QueueJson.purged(found))));
  }

  private void redeliver(RoutingContext context, ClientAccess access) {
    access.require(Operation.READ, ResourceType.GROUP, group(context));
    JsonMembers body = JsonMembers.of(context);
    DeadLetterAction action =
        body.bool("force", false) ? DeadLetterAction.FORCE_REDELIVER : DeadLetterAction.REDELIVER;
    QueueRange range = explicitRange(body, "a redelivery");
    JsonReply.answer(
        context,
        new QueueAdmin(admin, access)
            .deadLetters(group(context), range, action, 0, 0, 0)
            .map(found -> new JsonObject(QueueJson.redelivered(found))));
  }

  /** The range of a change, from the remaining members of its body. */
  private static QueueRange explicitRange(JsonMembers body, String change) {
    QueueRange range = range(body);
    boolean all = body.bool("all", false);
    body.refuseOthers();
    if (all != range.topic().isEmpty()) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST, change + " needs either a \"topic\" or \"all\":true");
    }
    return range;
  }

  private static QueueRange range(JsonMembers body) {
    String topic = body.text("topic", "");
    int partition = body.integer("partition", QueueRange.ALL_PARTITIONS);
    if (!body.has("offset")) {
      return new QueueRange(topic, partition, 0, ShareInspection.ALL);
    }
    long offset = body.natural("offset", Long.MAX_VALUE);
    return new QueueRange(topic, partition, offset, offset);
  }

  private static String group(RoutingContext context) {
    return context.pathParam("group");
  }
}
