package io.millrace.endpoint.http;

import io.millrace.bus.report.HistoryReport;
import io.millrace.bus.report.Reports;
import io.millrace.diagnosis.ClusterEvent;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;

/** The rates of a cluster over time: the sums of those that its nodes remember. */
final class RateHistory {
  private final long firstSecond;
  private final SortedSet<Long> times = new TreeSet<>();

  /** By label: {@code written} before {@code read}. */
  private final Map<String, Map<Long, Double>> series = new TreeMap<>(Comparator.reverseOrder());

  private final JsonArray marks = new JsonArray();
  private final JsonArray missing;

  /**
   * @param firstSecond since 1970; what is older is left out
   */
  RateHistory(Reports<HistoryReport> reports, long firstSecond) {
    this.firstSecond = firstSecond;
    this.missing = JsonReply.nodes(reports.missing());
    reports.byNode().values().forEach(this::add);
  }

  private void add(HistoryReport report) {
    report.series().forEach(this::add);
  }

  private void add(String label, Map<Long, Double> values) {
    Map<Long, Double> sums = series.computeIfAbsent(label, first -> new TreeMap<>());
    values.forEach(
        (second, value) -> {
          if (second >= firstSecond) {
            sums.merge(second, value, Double::sum);
            times.add(second);
          }
        });
  }

  /** Marks the times of these events. */
  RateHistory mark(List<ClusterEvent> events) {
    for (ClusterEvent event : events) {
      long second = TimeUnit.MILLISECONDS.toSeconds(event.timeMs());
      if (second >= firstSecond) {
        marks.add(new JsonObject().put("time", second).put("text", event.text()));
      }
    }
    return this;
  }

  JsonObject json() {
    JsonArray all = new JsonArray();
    series.forEach(
        (label, values) ->
            all.add(
                new JsonObject()
                    .put("label", label)
                    .put("values", new JsonArray(times.stream().map(values::get).toList()))));
    return new JsonObject()
        .put("times", new JsonArray(List.copyOf(times)))
        .put("series", all)
        .put("marks", marks)
        .put("missing", missing);
  }
}
