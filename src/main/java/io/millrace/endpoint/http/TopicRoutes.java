package io.millrace.endpoint.http;

import static io.millrace.model.access.Operation.ALTER;
import static io.millrace.model.access.Operation.ALTER_CONFIGS;
import static io.millrace.model.access.Operation.CREATE;
import static io.millrace.model.access.Operation.DELETE;
import static io.millrace.model.access.Operation.DESCRIBE;
import static io.millrace.model.access.Operation.DESCRIBE_CONFIGS;
import static io.millrace.model.access.ResourceType.CLUSTER;
import static io.millrace.model.access.ResourceType.TOPIC;
import static io.millrace.model.access.ResourceType.TRANSACTIONAL_ID;

import io.millrace.endpoint.HttpRoutes;
import io.millrace.endpoint.Resources;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.admin.AdminServices;
import io.millrace.endpoint.admin.LinkAdmin;
import io.millrace.endpoint.admin.PreviewAdmin;
import io.millrace.endpoint.admin.SplitAdmin;
import io.millrace.model.DeletionPreview;
import io.millrace.model.ErrorCode;
import io.millrace.model.LossReport;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.access.Operation;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.control.ControllerResult;
import io.millrace.model.image.MovedKeys;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.SplitObstacle;
import io.millrace.model.image.TopicImage;
import io.millrace.model.link.MirrorOrigin;
import io.vertx.core.Future;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.ext.web.RoutingContext;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Routes to list, describe, create, alter and delete topics, and to explain their settings.
 *
 * <p>Threading: one event loop.
 */
final class TopicRoutes implements HttpRoutes {
  private static final BodyLimit LIMIT = new BodyLimit(256 * 1024, "of a topic's settings");

  private final AdminServices admin;
  private final TopicDescriptions descriptions;
  private final TopicListing listing;
  private final NodeSettings broker;
  private final RequestBodies bodies;

  TopicRoutes(
      AdminServices admin,
      TopicDescriptions descriptions,
      TopicListing listing,
      NodeSettings broker,
      RequestBodies bodies) {
    this.admin = admin;
    this.listing = listing;
    this.broker = broker;
    this.bodies = bodies;
    this.descriptions = descriptions;
  }

  @Override
  public void mount(Resources resources) {
    resources
        .at("/v1/settings")
        .on(
            HttpMethod.GET,
            Needs.PRINCIPAL,
            (context, access) -> JsonReply.send(context, 200, descriptions.settings()))
        .end();
    resources
        .at("/v1/topics")
        .on(HttpMethod.GET, Needs.to(DESCRIBE, TOPIC).and(DESCRIBE_CONFIGS, TOPIC), this::list)
        .taking("search", "sort", "limit", "internal", "records")
        .end();
    resources
        .at("/v1/topics/:topic")
        .on(
            HttpMethod.GET,
            LinkAdmin.TO_DESCRIBE_MIRROR
                .and(DESCRIBE_CONFIGS, TOPIC)
                .and(DESCRIBE, TRANSACTIONAL_ID),
            this::describe)
        .on(
            HttpMethod.POST,
            Needs.to(CREATE, TOPIC)
                .or(CREATE, CLUSTER)
                .and(DESCRIBE_CONFIGS, TOPIC)
                .and(DESCRIBE, TRANSACTIONAL_ID),
            bodies.json(LIMIT),
            this::create)
        .on(
            HttpMethod.PATCH,
            Needs.to(ALTER_CONFIGS, TOPIC).and(ALTER, TOPIC).and(DESCRIBE, TRANSACTIONAL_ID),
            bodies.json(LIMIT),
            this::alter)
        .on(HttpMethod.DELETE, Needs.to(DELETE, TOPIC), this::delete)
        .end();
    resources
        .at("/v1/topics/:topic/deletion-preview")
        .on(HttpMethod.GET, Needs.to(DELETE, TOPIC), this::previewDeletion)
        .end();
    resources
        .at("/v1/topics/:topic/split")
        .on(HttpMethod.POST, SplitAdmin.NEEDS, bodies.json(LIMIT), this::split)
        .end();
    resources
        .at("/v1/topics/:topic/accept-loss")
        .on(HttpMethod.POST, Needs.to(ALTER, CLUSTER), bodies.json(LIMIT), this::acceptLoss)
        .end();
  }

  /** The topic name in the path. */
  static TopicName topicName(RoutingContext context) {
    return new TopicName(context.pathParam("topic"));
  }

  /**
   * The topic named in the path, from the newest image.
   *
   * @throws StreamException UNKNOWN_TOPIC_OR_PARTITION, or TOPIC_AUTHORIZATION_FAILED if the client
   *     may not do this with it
   */
  static TopicImage topic(RoutingContext context, Operation operation, ClientAccess access) {
    TopicName name = topicName(context);
    access.require(operation, TOPIC, name.value());
    TopicImage topic = access.topic(operation, name.value());
    if (topic == null) {
      throw new StreamException(
          ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
          "there is no topic '"
              + name
              + "'; create it with POST /v1/topics/"
              + name
              + " {\"partitions\":1}");
    }
    return topic;
  }

  private void list(RoutingContext context, ClientAccess access) {
    if (TopicListing.isAskedBy(context.request())) {
      boolean countsRecords = Boolean.parseBoolean(context.request().getParam("records"));
      JsonReply.answer(
          context,
          listing
              .list(context.request(), access)
              .compose(
                  list ->
                      countsRecords
                          ? descriptions.withRecordCounts(list, access)
                          : Future.succeededFuture(list)));
      return;
    }
    JsonArray topics = new JsonArray();
    access.topics(DESCRIBE).forEach(topic -> topics.add(TopicDescriptions.summary(topic)));
    JsonReply.send(context, 200, new JsonObject().put("topics", topics));
  }

  private void describe(RoutingContext context, ClientAccess access) {
    TopicImage topic = topic(context, DESCRIBE, access);
    Optional<MirrorOrigin> origin = new LinkAdmin(admin, access).originOf(topic);
    JsonReply.answer(
        context,
        descriptions
            .describe(topic, access)
            .map(json -> origin.map(of -> json.put("mirror", of.toJson())).orElse(json)));
  }

  private void create(RoutingContext context, ClientAccess access) {
    TopicName name = topicName(context);
    JsonMembers body = JsonMembers.of(context);
    int partitions = body.integer("partitions", -1);
    int factor = body.integer("replicationFactor", -1);
    Map<String, String> settings = body.texts("settings");
    boolean validateOnly = body.bool("validateOnly", false);
    body.refuseOthers();
    Future<TopicImage> created =
        access
            .controller()
            .execute(
                new ControllerCommand.CreateTopic(name, partitions, factor, settings, validateOnly))
            .map(ControllerResult.TopicChanged::topic);
    if (validateOnly) {
      JsonReply.answer(context, created.map(TopicDescriptions::summary));
    } else {
      answerWith(context, access, 201, created);
    }
  }

  private void alter(RoutingContext context, ClientAccess access) {
    TopicName name = topicName(context);
    JsonMembers body = JsonMembers.of(context);
    int partitions = body.integer("partitions", -1);
    int factor = body.integer("replicationFactor", -1);
    Map<String, String> settings = body.texts("settings");
    boolean validateOnly = body.bool("validateOnly", false);
    boolean force = body.bool("force", false);
    body.refuseOthers();
    if (partitions < 0 && factor == -1 && settings.isEmpty()) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "nothing to change: expected \"settings\", \"replicationFactor\" or \"partitions\"");
    }
    if (!settings.isEmpty()) {
      access.require(ALTER_CONFIGS, TOPIC, name.value());
    }
    if (partitions >= 0 || factor != -1) {
      access.require(ALTER, TOPIC, name.value());
    }
    if (partitions >= 0 && !force) {
      TopicImage topic = topic(context, ALTER, access);
      MovedKeys.refuse(topic, broker.ofTopic(name, topic.settings().with(settings)), partitions);
    }
    if (validateOnly) {
      if (factor != -1) {
        access.controller().checkReplicationFactor(name, factor);
      }
      validate(context, access, topic(context, DESCRIBE, access), settings, partitions);
      return;
    }
    // Settings first: unlike new partitions they can be reverted if the second step is refused.
    Future<TopicImage> configured =
        settings.isEmpty()
            ? Future.succeededFuture(topic(context, ALTER, access))
            : access.controller().alterTopic(name, settings);
    Future<TopicImage> altered =
        factor == -1
            ? configured
            : configured.compose(topic -> access.controller().alterReplicationFactor(name, factor));
    answerWith(
        context,
        access,
        200,
        partitions < 0
            ? altered
            : altered.compose(topic -> access.controller().createPartitions(name, partitions)));
  }

  private void validate(
      RoutingContext context,
      ClientAccess access,
      TopicImage topic,
      Map<String, String> settings,
      int partitions) {
    int now = topic.partitions().size();
    if (partitions >= 0 && partitions <= now) {
      throw new StreamException(
          ErrorCode.INVALID_PARTITIONS,
          "the topic has %s partitions; expected a higher number than that, not %s"
              .formatted(now, partitions));
    }
    PreviewAdmin previewer = new PreviewAdmin(admin, broker, access);
    Future<List<DeletionPreview>> previews =
        settings.isEmpty()
            ? Future.succeededFuture(List.of())
            : previewer.ofTopicSettings(topic.name().value(), settings);
    JsonReply.answer(
        context,
        previews
            .compose(all -> PreviewJson.ofTopic(all, previewer, ALTER_CONFIGS))
            .map(
                json ->
                    PreviewJson.withWarnings(
                        json,
                        SplitObstacle.warningsAfterSplit(
                            topic.name(), topic.splits().children(), settings))));
  }

  private void split(RoutingContext context, ClientAccess access) {
    JsonMembers body = JsonMembers.of(context);
    boolean dryRun = body.bool("dryRun", false);
    boolean force = body.bool("force", false);
    int given = body.integer("fromPartitions", 0);
    body.refuseOthers();
    TopicImage topic = topic(context, ALTER, access);
    int present = topic.partitions().size();
    int from = dryRun && given == 0 ? present : given;
    if (from < 1) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "expected the present partition count, so that a retry does not split twice: {\"fromPartitions\":%s}"
              .formatted(present));
    }
    JsonReply.answer(
        context,
        new SplitAdmin(admin, broker, access)
            .split(topic.name().value(), from, dryRun, force, Integer.MAX_VALUE)
            .map(
                report ->
                    new JsonObject()
                        .put("name", topic.name().value())
                        .put("finished", report.finished())
                        .put("fromPartitions", report.fromPartitions())
                        .put("partitions", report.partitions())
                        .put("newLeaders", new JsonArray(report.newLeaders()))
                        .put("unorderedClients", new JsonArray(report.unorderedClients()))
                        .put("warnings", new JsonArray(report.warnings()))
                        .put("notChecked", new JsonArray(report.unseen()))));
  }

  private void previewDeletion(RoutingContext context, ClientAccess access) {
    JsonReply.answer(
        context,
        new PreviewAdmin(admin, broker, access)
            .ofRecords(topicName(context).value(), Map.of())
            .compose(
                all -> PreviewJson.ofTopic(all, new PreviewAdmin(admin, broker, access), DELETE)));
  }

  private void delete(RoutingContext context, ClientAccess access) {
    TopicImage topic = topic(context, DELETE, access);
    JsonObject deleted =
        new JsonObject()
            .put("name", topic.name().value())
            .put("topicId", topic.id().toString())
            .put("deleted", true);
    JsonReply.answer(context, access.controller().deleteTopic(topic.name()).map(deleted));
  }

  private void acceptLoss(RoutingContext context, ClientAccess access) {
    TopicName name = topicName(context);
    JsonMembers body = JsonMembers.of(context);
    int partition = body.integer("partition", Integer.MIN_VALUE);
    boolean dryRun = body.bool("dryRun", false);
    body.refuseOthers();
    List<Integer> chosen = partition == Integer.MIN_VALUE ? List.of() : List.of(partition);
    JsonObject reply = new JsonObject().put("name", name.value()).put("dryRun", dryRun);
    JsonReply.answer(
        context,
        access
            .controller()
            .acceptLoss(name, chosen, dryRun)
            .map(reports -> reports.stream().map(TopicRoutes::json).toList())
            .map(reports -> reply.put("partitions", new JsonArray(reports))));
  }

  private static JsonObject json(LossReport report) {
    return new JsonObject()
        .put("partition", report.partition())
        .put("accepted", report.accepted())
        .put("served", report.served())
        .put("text", report.text());
  }

  private void answerWith(
      RoutingContext context, ClientAccess access, int status, Future<TopicImage> changed) {
    changed
        .compose(topic -> descriptions.describe(topic, access))
        .onSuccess(description -> JsonReply.send(context, status, description))
        .onFailure(context::fail);
  }
}
