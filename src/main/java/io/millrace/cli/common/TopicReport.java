package io.millrace.cli.common;

import io.millrace.client.OffsetAnswer;
import io.millrace.client.TopicDetails;
import io.millrace.client.TopicDetails.PartitionDetails;
import io.millrace.client.TopicLoad;
import io.millrace.model.ChildPartition;
import io.millrace.model.TopicPartition;
import io.millrace.model.transaction.BlockingTransaction;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.IntSummaryStatistics;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A report on a topic, with its size and rates, and the start and end offset of each partition at
 * the time of the request.
 */
public record TopicReport(TopicDetails details, TopicLoad load, List<PartitionReport> partitions) {
  /**
   * A partition with its offsets, which are -1 if it has no leader.
   *
   * @param lastStableOffset the end for readers of committed records
   * @param blocking the transaction behind which they wait; null if none, or if it was not asked
   *     for
   */
  public record PartitionReport(
      PartitionDetails details,
      long logStartOffset,
      long highWatermark,
      long lastStableOffset,
      @Nullable BlockingTransaction blocking) {
    public long records() {
      return highWatermark - logStartOffset;
    }

    private JsonObject json() {
      JsonObject json =
          new JsonObject()
              .put("partition", details.partition())
              .put("leader", details.leader())
              .put("leaderEpoch", details.leaderEpoch())
              .put("replicas", new JsonArray(details.replicas()))
              .put("inSyncReplicas", new JsonArray(details.inSyncReplicas()))
              .put("logStartOffset", logStartOffset)
              .put("highWatermark", highWatermark)
              .put("lastStableOffset", lastStableOffset);
      return blocking == null
          ? json
          : json.put(
              "blockingTransaction",
              new JsonObject()
                  .put("transactionalId", blocking.transactionalId())
                  .put("producerId", blocking.producerId())
                  .put("ageMs", blocking.ageMs())
                  .put("coordinator", blocking.coordinator()));
    }

    /** Why readers of committed records do not get on, for people; only if they do not. */
    public String waiting(BlockingTransaction transaction) {
      return "partition "
          + details.partition()
          + ": readers of committed records wait at offset "
          + transaction.lastStableOffset()
          + " for the transaction of "
          + (transaction.transactionalId().isEmpty()
              ? "an unknown transactional id"
              : "transactional id '" + transaction.transactionalId() + "'")
          + " (producer id "
          + transaction.producerId()
          + ")"
          + (transaction.ageMs() < 0
              ? ""
              : ", open for " + TimeUnit.MILLISECONDS.toSeconds(transaction.ageMs()) + " s")
          + (transaction.coordinator() < 0
              ? ""
              : ", coordinated by node " + transaction.coordinator());
    }
  }

  static TopicReport of(
      TopicDetails topic,
      TopicLoad load,
      Map<TopicPartition, OffsetAnswer> starts,
      Map<TopicPartition, OffsetAnswer> ends,
      Map<TopicPartition, OffsetAnswer> stable,
      List<BlockingTransaction> blocking) {
    return new TopicReport(
        topic,
        load,
        topic.partitions().stream()
            .map(
                p ->
                    new PartitionReport(
                        p,
                        offset(starts.get(place(topic, p))),
                        offset(ends.get(place(topic, p))),
                        offset(stable.get(place(topic, p))),
                        blocking.stream()
                            .filter(one -> one.partition() == p.partition())
                            .findFirst()
                            .orElse(null)))
            .toList());
  }

  public static TopicPartition place(TopicDetails topic, PartitionDetails partition) {
    return TopicPartition.of(topic.name(), partition.partition());
  }

  /** The partitions that have a leader. A request for any other waits until its timeout. */
  static Stream<TopicPartition> onlinePartitions(TopicDetails topic) {
    return topic.partitions().stream().filter(p -> p.leader() >= 0).map(p -> place(topic, p));
  }

  private static long offset(@Nullable OffsetAnswer answer) {
    return answer == null ? -1 : answer.offset();
  }

  /** The number of records in these partitions, or a dash if an offset is unknown. */
  public static String recordsText(List<PartitionReport> partitions) {
    return partitions.stream().anyMatch(p -> p.logStartOffset() < 0 || p.highWatermark() < 0)
        ? "-"
        : String.valueOf(partitions.stream().mapToLong(PartitionReport::records).sum());
  }

  private IntSummaryStatistics replicaCounts() {
    return details.partitions().stream()
        .mapToInt(each -> each.replicas().size())
        .summaryStatistics();
  }

  /** As in Kafka's tools, it is the number of replicas that the partitions have now. */
  public String replicationFactorText() {
    IntSummaryStatistics counts = replicaCounts();
    return counts.getMin() + (counts.getMin() == counts.getMax() ? "" : " to " + counts.getMax());
  }

  /**
   * As {@link #json()}, with the parent and boundary of each partition that a split has created.
   */
  public JsonObject json(List<ChildPartition> children) {
    JsonObject json = json();
    children.stream()
        .filter(child -> child.partition() < partitions.size())
        .forEach(
            child ->
                json.getJsonArray("partitions")
                    .getJsonObject(child.partition())
                    .put("parent", child.parent())
                    .put("boundary", child.boundary()));
    return json;
  }

  public JsonObject json() {
    JsonArray rows = new JsonArray();
    partitions.forEach(partition -> rows.add(partition.json()));
    return new JsonObject()
        .put("name", details.name())
        .put("id", details.topicId().toString())
        .put("replicationFactor", replicaCounts().getMin())
        .put("sizeBytes", load.sizeBytes())
        .put("recordsInPerSecond", load.recordsInPerSecond())
        .put("bytesInPerSecond", load.bytesInPerSecond())
        .put("partitions", rows)
        .put("settings", new JsonObject(new LinkedHashMap<>(details.settings())));
  }
}
