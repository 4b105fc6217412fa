package io.millrace.bus.report;

import io.millrace.bus.client.NodeReportClient;
import io.millrace.model.ErasureReceipt.Marker;
import io.millrace.model.ErasureStatus;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.List;

/**
 * A node's part in an erasure.
 *
 * @param replicas of the erasure's partitions, for each of which the node has files
 * @param copies the files that it has beside those, and that may have the records
 */
public record ErasureReport(List<Replica> replicas, List<ErasureStatus.Copy> copies) {
  public static final String NAME = "erasure";

  private static final long WAIT_MS = 3_000;

  /**
   * The state of one replica.
   *
   * @param obstacle why it may still have the records, as the rest of a sentence; empty if it has
   *     none
   * @param storeObstacle the same for the object store; only the leader's counts
   */
  public record Replica(int partition, String obstacle, String storeObstacle) {}

  /**
   * A question.
   *
   * @param rewritesNow whether the replicas that have not applied the markers are to do so at once
   */
  public record Question(TopicName topic, TopicId id, List<Marker> markers, boolean rewritesNow) {
    public static Question parse(String about) {
      JsonObject json = new JsonObject(about);
      return new Question(
          new TopicName(json.getString("topic")),
          TopicId.parse(json.getString("topicId")),
          ReportJson.list(
              json.getJsonArray("markers"),
              marker -> new Marker(marker.getInteger("partition"), marker.getLong("offset"))),
          json.getBoolean("rewritesNow"));
    }

    private String encode() {
      return JsonObject.of("topic", topic.value(), "topicId", id.toString())
          .put(
              "markers",
              ReportJson.array(
                  markers,
                  one -> JsonObject.of("partition", one.partition(), "offset", one.offset())))
          .put("rewritesNow", rewritesNow)
          .encode();
    }
  }

  /** Asks all nodes again. */
  public static Future<Reports<ErasureReport>> ask(NodeReportClient nodes, Question question) {
    return Reports.ask(
        (name, about) -> nodes.askAnew(name, about, WAIT_MS),
        NAME,
        question.encode(),
        json ->
            new ErasureReport(
                ReportJson.list(json.getJsonArray("replicas"), ErasureReport::replica),
                ReportJson.list(json.getJsonArray("copies"), ErasureReport::copy)));
  }

  public JsonObject toJson() {
    return JsonObject.of(
        "replicas", ReportJson.array(replicas, ErasureReport::toJson),
        "copies", ReportJson.array(copies, ErasureReport::toJson));
  }

  private static JsonObject toJson(Replica replica) {
    return JsonObject.of(
        "partition", replica.partition(),
        "obstacle", replica.obstacle(),
        "storeObstacle", replica.storeObstacle());
  }

  private static JsonObject toJson(ErasureStatus.Copy copy) {
    return JsonObject.of(
        "kind", copy.kind(), "description", copy.description(), "untilMs", copy.untilMs());
  }

  private static Replica replica(JsonObject json) {
    return new Replica(
        json.getInteger("partition"), json.getString("obstacle"), json.getString("storeObstacle"));
  }

  private static ErasureStatus.Copy copy(JsonObject json) {
    return new ErasureStatus.Copy(
        json.getString("kind"), json.getString("description"), json.getLong("untilMs"));
  }
}
