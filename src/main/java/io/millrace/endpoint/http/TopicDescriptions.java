package io.millrace.endpoint.http;

import static io.millrace.model.access.Operation.DESCRIBE_CONFIGS;
import static io.millrace.model.access.ResourceType.TOPIC;
import static io.millrace.model.access.ResourceType.TRANSACTIONAL_ID;

import io.millrace.bus.client.BlockingTransactionFinder;
import io.millrace.bus.client.PartitionClient;
import io.millrace.bus.request.LogsReply;
import io.millrace.bus.request.OffsetsReply;
import io.millrace.bus.request.OffsetsRequest;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.NamedResources;
import io.millrace.model.ByteRates;
import io.millrace.model.ChildPartition;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.OffsetResult;
import io.millrace.model.TimeSource;
import io.millrace.model.access.Operation;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.SplitObstacle;
import io.millrace.model.image.TopicImage;
import io.millrace.model.transaction.BlockingTransaction;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * JSON descriptions of topics. Fields from the cluster image are always present; offsets are
 * requested from the partitions, and a partition that does not answer is described with its error.
 *
 * <p>Threading: one event loop.
 */
final class TopicDescriptions {
  /** Short, so that a topic in trouble is shown with its errors instead of after a long wait. */
  static final int MOST_WAIT_MS = 1_000;

  private final PartitionClient partitions;
  private final TopicListing listing;
  private final BlockingTransactionFinder blocking;
  private final LongSupplier imageVersion;
  private final TimeSource time;
  private final SettingDescriptions settings;
  private final NodeSettings broker;
  private final long timeoutNanos;

  /**
   * @param broker has {@code request.timeout.ms}, for which partitions are waited for, but not
   *     longer than {@link #MOST_WAIT_MS}
   */
  TopicDescriptions(
      PartitionClient partitions,
      TopicListing listing,
      BlockingTransactionFinder blocking,
      LongSupplier imageVersion,
      TimeSource time,
      NodeSettings broker) {
    this.partitions = partitions;
    this.listing = listing;
    this.blocking = blocking;
    this.imageVersion = imageVersion;
    this.time = time;
    this.broker = broker;
    this.settings = new SettingDescriptions(broker);
    this.timeoutNanos =
        TimeUnit.MILLISECONDS.toNanos(
            Math.min(broker.get(ServerSettings.REQUEST_TIMEOUT_MS), MOST_WAIT_MS));
  }

  /** What each setting of topics is for. */
  JsonObject settings() {
    return settings.all();
  }

  /** A topic's name, id and number of partitions. */
  static JsonObject summary(TopicImage topic) {
    return new JsonObject()
        .put("name", topic.name().value())
        .put("topicId", topic.id().toString())
        .put("partitionCount", topic.partitions().size());
  }

  /** Everything about a topic that the client may know; never fails. */
  Future<JsonObject> describe(TopicImage topic, ClientAccess access) {
    List<OffsetsRequest.Entry> entries =
        topic.partitions().stream()
            .map(
                partition ->
                    new OffsetsRequest.Entry(
                        topic.partitionId(partition.partition()), OffsetsRequest.LATEST))
            .toList();
    long deadlineNanos = time.monotonicNanos() + timeoutNanos;
    Future<OffsetsReply> offsets =
        partitions.offsets(new OffsetsRequest(entries, imageVersion.getAsLong(), deadlineNanos));
    Future<List<BlockingTransaction>> waiting = blocking.find(topic, deadlineNanos);
    Future<LogsReply> logs =
        partitions.describeLogs(
            entries.stream().map(OffsetsRequest.Entry::partition).toList(), deadlineNanos);
    Future<JsonObject> row = listing.row(topic, access);
    Future<List<ByteRates>> rates = listing.rates(topic);
    return Future.all(offsets, waiting, logs, row, rates)
        .map(
            known -> {
              JsonArray described =
                  partitions(topic, offsets.result(), logs.result(), rates.result());
              waiting
                  .result()
                  .forEach(
                      one -> addBlocking(described.getJsonObject(one.partition()), one, access));
              putRecordCount(row.result(), offsets.result().results());
              JsonObject description = row.result().put("partitions", described);
              return access.allows(DESCRIBE_CONFIGS, TOPIC, topic.name().value())
                  ? withSettings(description, topic)
                  : description;
            });
  }

  private JsonObject withSettings(JsonObject description, TopicImage topic) {
    SplitObstacle.of(topic, broker.ofTopic(topic))
        .ifPresent(obstacle -> description.put("splitRefusal", obstacle.refusal(topic)));
    return description.put("settings", settings.of(topic));
  }

  /** Adds the number of records to each row of a {@link TopicListing}. */
  Future<JsonObject> withRecordCounts(JsonObject list, ClientAccess access) {
    List<OffsetsRequest.Entry> entries = new ArrayList<>();
    List<Consumer<List<OffsetResult>>> rows = new ArrayList<>();
    for (Object each : list.getJsonArray("topics")) {
      JsonObject row = (JsonObject) each;
      TopicImage topic = access.topic(Operation.DESCRIBE, row.getString("name"));
      if (topic != null) {
        int first = entries.size();
        topic
            .partitions()
            .forEach(
                one ->
                    entries.add(
                        new OffsetsRequest.Entry(
                            topic.partitionId(one.partition()), OffsetsRequest.LATEST)));
        rows.add(all -> putRecordCount(row, all.subList(first, first + topic.partitions().size())));
      }
    }
    return entries.isEmpty()
        ? Future.succeededFuture(list)
        : partitions
            .offsets(
                new OffsetsRequest(
                    entries, imageVersion.getAsLong(), time.monotonicNanos() + timeoutNanos))
            .map(
                reply -> {
                  rows.forEach(row -> row.accept(reply.results()));
                  return list;
                });
  }

  private static void putRecordCount(JsonObject topic, List<OffsetResult> ends) {
    if (ends.stream().allMatch(end -> end.error() == ErrorCode.NONE)) {
      topic.put(
          "recordCount",
          JsonReply.number(
              ends.stream().mapToLong(end -> end.highWatermark() - end.logStartOffset()).sum()));
    }
  }

  private static JsonArray partitions(
      TopicImage topic, OffsetsReply offsets, LogsReply logs, List<ByteRates> rates) {
    JsonArray described = new JsonArray();
    for (int i = 0; i < topic.partitions().size(); i++) {
      JsonObject partition = partition(topic.partitions().get(i), offsets.results().get(i));
      LogsReply.Result log = logs.results().get(i);
      if (log.error() == ErrorCode.NONE) {
        partition.put("sizeBytes", JsonReply.number(log.log().sizeBytes()));
      }
      described.add(
          partition
              .put("bytesInPerSecond", (double) rates.get(i).bytesInPerSecond())
              .put("bytesOutPerSecond", (double) rates.get(i).bytesOutPerSecond()));
    }
    for (ChildPartition child : topic.splits().children()) {
      described
          .getJsonObject(child.partition())
          .put("parent", child.parent())
          .put("boundary", JsonReply.number(child.boundary()));
    }
    return described;
  }

  private static JsonObject partition(PartitionImage image, OffsetResult offsets) {
    JsonObject json =
        new JsonObject()
            .put("partition", image.partition())
            .put("leader", image.leader().map(NodeId::value).orElse(null))
            .put("leaderEpoch", image.leaderEpoch())
            .put("replicas", nodes(image.replicas()))
            .put("inSyncReplicas", nodes(image.inSyncReplicas()))
            .put("eligibleLeaderReplicas", nodes(image.eligibleLeaderReplicas()));
    if (offsets.error() == ErrorCode.NONE) {
      json.put("startOffset", JsonReply.number(offsets.logStartOffset()))
          .put("endOffset", JsonReply.number(offsets.highWatermark()))
          .put("lastStableOffset", JsonReply.number(offsets.highWatermark()));
    } else {
      json.put(
          "error",
          new JsonObject()
              .put("code", offsets.error().id())
              .put("name", offsets.error().name())
              .put("message", offsets.reason()));
    }
    return json;
  }

  private static void addBlocking(
      JsonObject partition, BlockingTransaction blocking, ClientAccess access) {
    partition
        .put("lastStableOffset", JsonReply.number(blocking.lastStableOffset()))
        .put(
            "blockingTransaction",
            new JsonObject()
                .put(
                    "transactionalId",
                    NamedResources.isVisible(TRANSACTIONAL_ID, blocking.transactionalId(), access)
                        ? blocking.transactionalId()
                        : "")
                .put("producerId", JsonReply.number(blocking.producerId()))
                .put("ageMs", JsonReply.number(blocking.ageMs()))
                .put("coordinator", blocking.coordinator()));
  }

  private static JsonArray nodes(List<NodeId> nodes) {
    JsonArray ids = new JsonArray();
    nodes.forEach(node -> ids.add(node.value()));
    return ids;
  }
}
