package io.millrace.bus.report;

import io.millrace.bus.client.NodeReportClient;
import io.millrace.bus.client.Retry;
import io.millrace.model.TopicId;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;

/**
 * The clients of a topic that a node knows, and whose order a split would not keep.
 *
 * @param writers described for people
 * @param isComplete false if some of the node's groups were not examined
 */
public record TopicClientsReport(
    List<String> writers,
    List<String> kafkaGroups,
    List<String> orderedQueues,
    boolean isComplete) {
  public static final String NAME = "topicClients";
  public static final long WAIT_MS = 4_000;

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
                json.getBoolean("complete")));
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
        isComplete);
  }
}
