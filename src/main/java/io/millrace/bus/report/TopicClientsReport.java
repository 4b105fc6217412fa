package io.millrace.bus.report;

import io.millrace.bus.client.NodeReportClient;
import io.millrace.bus.client.Retry;
import io.millrace.diagnosis.SplitRisk;
import io.millrace.model.TopicId;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Optional;

/**
 * The clients of a topic that a node knows, and that a split would affect.
 *
 * @param writers the clients without a group for which it needs force, described for people
 * @param isComplete false if some of the node's groups were not examined
 */
public record TopicClientsReport(
    List<String> writers,
    List<String> kafkaGroups,
    List<String> orderedQueues,
    boolean isComplete,
    Details details) {
  public static final String NAME = "topicClients";
  public static final long WAIT_MS = 4_000;

  /**
   * Further facts.
   *
   * @param streamsGroups the Kafka groups that are applications of Kafka Streams
   * @param idleGroups the classic groups with a member that has no partition of the topic
   * @param warnings the clients for which the split needs no force, described for people
   */
  public record Details(
      List<String> streamsGroups, List<String> idleGroups, List<String> warnings) {
    private static final Details NONE = new Details(List.of(), List.of(), List.of());
  }

  /** A report without details. */
  public TopicClientsReport(
      List<String> writers,
      List<String> kafkaGroups,
      List<String> orderedQueues,
      boolean isComplete) {
    this(writers, kafkaGroups, orderedQueues, isComplete, Details.NONE);
  }

  /** The effect of a split on one of the Kafka groups. */
  public SplitRisk riskOf(String group) {
    if (details.streamsGroups().contains(group)) {
      return SplitRisk.KAFKA_STREAMS;
    }
    return details.idleGroups().contains(group)
        ? SplitRisk.KAFKA_GROUP_WITH_IDLE_MEMBER
        : SplitRisk.KAFKA_GROUP;
  }

  /** Asks all nodes for a fresh report. */
  public static Future<Reports<TopicClientsReport>> ask(NodeReportClient nodes, TopicId topic) {
    return Reports.ask(
        (name, about) -> nodes.askAnew(name, about, WAIT_MS),
        NAME,
        topic.toString(),
        json ->
            new TopicClientsReport(
                texts(json, "writers"),
                texts(json, "kafkaGroups"),
                texts(json, "orderedQueues"),
                json.getBoolean("complete"),
                Optional.ofNullable(json.getJsonObject("details"))
                    .map(
                        more ->
                            new Details(
                                texts(more, "streamsGroups"),
                                texts(more, "idleGroups"),
                                texts(more, "warnings")))
                    .orElse(Details.NONE)));
  }

  /**
   * Asks again until the deadline while a report is incomplete, as when a node loads its groups.
   */
  public static Future<Reports<TopicClientsReport>> askUntilComplete(
      NodeReportClient nodes, TopicId topic, Retry retry, long deadlineNanos) {
    return ask(nodes, topic)
        .compose(
            reports ->
                reports.byNode().values().stream().allMatch(TopicClientsReport::isComplete)
                        || deadlineNanos - retry.nowNanos().getAsLong() <= 0
                    ? Future.succeededFuture(reports)
                    : retry
                        .later()
                        .apply(retry.delayMs())
                        .compose(now -> askUntilComplete(nodes, topic, retry, deadlineNanos)));
  }

  private static List<String> texts(JsonObject json, String name) {
    return json.getJsonArray(name).stream().map(String.class::cast).toList();
  }

  public JsonObject toJson() {
    return JsonObject.of(
        "writers",
        new JsonArray(writers),
        "kafkaGroups",
        new JsonArray(kafkaGroups),
        "orderedQueues",
        new JsonArray(orderedQueues),
        "complete",
        isComplete,
        "details",
        new JsonObject()
            .put("streamsGroups", new JsonArray(details.streamsGroups()))
            .put("idleGroups", new JsonArray(details.idleGroups()))
            .put("warnings", new JsonArray(details.warnings())));
  }
}
