package io.millrace.bus.report;

import io.millrace.bus.client.NodeReportClient;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.Map;

/** A node's share of the traffic of each topic, by name. */
public record TopicReport(Map<String, Traffic> topics) {
  public static final String NAME = "topics";

  /** Asks all nodes about a topic, or about all topics if the name is empty. */
  public static Future<Reports<TopicReport>> ask(NodeReportClient nodes, String topic) {
    return Reports.ask(nodes, NAME, topic, TopicReport::of);
  }

  /** The traffic of a topic, added up over all nodes. */
  public static Traffic total(String topic, Reports<TopicReport> reports) {
    Traffic total = Traffic.NONE;
    for (TopicReport report : reports.byNode().values()) {
      total = total.plus(report.topics().getOrDefault(topic, Traffic.NONE));
    }
    return total;
  }

  public JsonObject toJson() {
    return ReportJson.object(topics, Traffic::toJson);
  }

  static TopicReport of(JsonObject json) {
    return new TopicReport(ReportJson.map(json, Traffic::of));
  }
}
