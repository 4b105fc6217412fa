package io.millrace.bus.report;

import io.millrace.bus.client.NodeReportClient;
import io.millrace.model.ByteRates;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.image.TopicImage;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A node's share of the traffic of some partitions. Quiet ones are left out.
 *
 * @param total of all partitions that were asked for, also those that are not listed
 */
public record RateReport(Map<PartitionId, ByteRates> partitions, ByteRates total) {
  public static final String NAME = "rates";

  /** Asks all nodes about the last seconds; returns the sums by partition, from 0. */
  public static Future<List<ByteRates>> ofPartitions(NodeReportClient nodes, TopicImage topic) {
    return Reports.ask(nodes, NAME, topic.id().toString(), RateReport::of)
        .map(
            all -> {
              Map<PartitionId, ByteRates> sums = new HashMap<>();
              all.byNode()
                  .values()
                  .forEach(
                      report ->
                          report.partitions.forEach(
                              (id, rates) -> sums.merge(id, rates, ByteRates::plus)));
              return topic.partitions().stream()
                  .map(
                      each ->
                          sums.getOrDefault(topic.partitionId(each.partition()), ByteRates.NONE))
                  .toList();
            });
  }

  /** Asks all nodes about the last minute or two, and for their busiest partitions. */
  public static Future<Reports<RateReport>> ofNodes(NodeReportClient nodes) {
    return Reports.ask(nodes, NAME, "", RateReport::of);
  }

  public JsonObject toJson() {
    JsonArray rows = new JsonArray();
    partitions.forEach(
        (id, rates) ->
            rows.add(
                toJson(rates)
                    .put("topicId", id.topicId().toString())
                    .put("partition", id.partition())));
    return toJson(total).put("partitions", rows);
  }

  private static JsonObject toJson(ByteRates rates) {
    return JsonObject.of("in", rates.bytesInPerSecond(), "out", rates.bytesOutPerSecond());
  }

  private static RateReport of(JsonObject json) {
    Map<PartitionId, ByteRates> partitions = new HashMap<>();
    for (JsonObject row : ReportJson.list(json.getJsonArray("partitions"), each -> each)) {
      partitions.put(
          new PartitionId(TopicId.parse(row.getString("topicId")), row.getInteger("partition")),
          rates(row));
    }
    return new RateReport(partitions, rates(json));
  }

  private static ByteRates rates(JsonObject json) {
    return new ByteRates(json.getLong("in"), json.getLong("out"));
  }
}
