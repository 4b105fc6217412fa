package io.millrace.bus.report;

import io.millrace.bus.client.NodeReportClient;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.Map;

/**
 * One offset for each of some partitions. The question names any offsets, and a node answers with
 * the base offsets of its segments that have them.
 */
public record SegmentReport(Map<PartitionId, Long> offsets) {
  public static final String NAME = "segments";

  /**
   * The name of another question, which has times in place of offsets. A node answers with the base
   * offsets of its first segments that were appended to since, or with the largest number.
   */
  public static final String APPENDS = "appends";

  private static final long WAIT_MS = 2_000;

  /** Asks all nodes again. */
  public static Future<Reports<SegmentReport>> ask(NodeReportClient nodes, SegmentReport question) {
    return ask(nodes, NAME, question);
  }

  /** The same for a question of either name. */
  public static Future<Reports<SegmentReport>> ask(
      NodeReportClient nodes, String kind, SegmentReport question) {
    return Reports.ask(
        (name, about) -> nodes.askAnew(name, about, WAIT_MS),
        kind,
        question.toJson().encode(),
        SegmentReport::of);
  }

  public static SegmentReport of(JsonObject json) {
    Map<PartitionId, Long> offsets = new HashMap<>();
    JsonObject topics = json.getJsonObject("topics");
    for (String topic : topics.fieldNames()) {
      JsonObject partitions = topics.getJsonObject(topic);
      for (String partition : partitions.fieldNames()) {
        offsets.put(
            new PartitionId(TopicId.parse(topic), Integer.parseInt(partition)),
            partitions.getLong(partition));
      }
    }
    return new SegmentReport(offsets);
  }

  public JsonObject toJson() {
    Map<String, JsonObject> topics = new HashMap<>();
    offsets.forEach(
        (id, offset) ->
            topics
                .computeIfAbsent(id.topicId().toString(), first -> new JsonObject())
                .put(String.valueOf(id.partition()), offset));
    return JsonObject.of("topics", new JsonObject(new HashMap<String, Object>(topics)));
  }
}
