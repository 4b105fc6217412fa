package io.millrace.bus.report;

import io.millrace.bus.client.NodeReportClient;
import io.millrace.diagnosis.ClusterEvent;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** The last changes that a node has seen. */
public record EventReport(List<ClusterEvent> events) {
  public static final String NAME = "events";

  /** Nodes learn of a change at about the same time. */
  private static final long SAME_MS = TimeUnit.SECONDS.toMillis(10);

  /** Asks each node for at most so many events. */
  public static Future<Reports<EventReport>> ask(NodeReportClient nodes, int limit) {
    return Reports.ask(nodes, NAME, String.valueOf(limit), EventReport::of);
  }

  /** The events of all nodes, each once, the newest first. */
  public static List<ClusterEvent> merge(Reports<EventReport> reports) {
    List<ClusterEvent> seen = new ArrayList<>();
    reports.byNode().values().forEach(report -> seen.addAll(report.events()));
    seen.sort(Comparator.comparingLong(ClusterEvent::timeMs));
    Map<String, Long> last = new HashMap<>();
    List<ClusterEvent> events = new ArrayList<>();
    for (ClusterEvent event : seen) {
      Long before = last.get(event.text());
      if (before == null || event.timeMs() - before > SAME_MS) {
        last.put(event.text(), event.timeMs());
        events.add(event);
      }
    }
    Collections.reverse(events);
    return events;
  }

  public JsonObject toJson() {
    return new JsonObject().put("events", ReportJson.array(events, EventReport::json));
  }

  static EventReport of(JsonObject json) {
    return new EventReport(ReportJson.list(json.getJsonArray("events"), EventReport::event));
  }

  private static JsonObject json(ClusterEvent event) {
    return new JsonObject()
        .put("timeMs", event.timeMs())
        .put("what", event.what())
        .put("text", event.text())
        .put("resources", ReportJson.ofResources(event.resources()));
  }

  private static ClusterEvent event(JsonObject json) {
    return new ClusterEvent(
        json.getLong("timeMs"),
        json.getString("what"),
        json.getString("text"),
        ReportJson.resources(json.getJsonArray("resources")));
  }
}
