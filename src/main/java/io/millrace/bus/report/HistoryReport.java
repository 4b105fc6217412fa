package io.millrace.bus.report;

import io.millrace.bus.client.NodeReportClient;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.Map;
import java.util.TreeMap;

/**
 * The rates, or the lags of a group, that a node remembers.
 *
 * @param series by label, each with its values by seconds since 1970
 */
public record HistoryReport(Map<String, Map<Long, Double>> series) {
  public static final String NAME = "history";

  /** Asks all nodes about {@code records}, {@code bytes}, {@code topic:T} or {@code group:G}. */
  public static Future<Reports<HistoryReport>> ask(NodeReportClient nodes, String of) {
    return Reports.ask(nodes, NAME, of, HistoryReport::of);
  }

  public JsonObject toJson() {
    return ReportJson.object(series, HistoryReport::json);
  }

  static HistoryReport of(JsonObject json) {
    return new HistoryReport(ReportJson.map(json, HistoryReport::values));
  }

  private static JsonObject json(Map<Long, Double> values) {
    JsonObject json = new JsonObject();
    values.forEach((second, value) -> json.put(second.toString(), value));
    return json;
  }

  private static Map<Long, Double> values(JsonObject json) {
    Map<Long, Double> values = new TreeMap<>();
    json.fieldNames().forEach(second -> values.put(Long.valueOf(second), json.getDouble(second)));
    return values;
  }
}
