package io.millrace.bus.report;

import io.millrace.bus.client.NodeReportClient;
import io.millrace.diagnosis.GroupStatus;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.Map;
import java.util.TreeMap;

/** The groups that a node coordinates and has examined, by id. */
public record GroupReport(Map<String, Group> groups) {
  public static final String NAME = "groups";

  /** A group, with its lag in each topic by name. */
  public record Group(int memberCount, Map<String, TopicLag> topics) {
    public static Group of(GroupStatus group, long nowMs) {
      Map<String, TopicLag> topics = new TreeMap<>();
      for (String topic : group.topics()) {
        topics.put(
            topic,
            new TopicLag(
                group.unreadRecords(topic),
                group.behindMs(topic, nowMs),
                group.behindTransaction(topic)));
      }
      return new Group(group.members().size(), topics);
    }
  }

  /**
   * The lag of a group in a topic.
   *
   * @param behindMs the age of the first unread record; 0 if there is none, or it is not known
   * @param behindTransaction the records behind open transactions; release 0.2.0 counts them as
   *     unread instead
   */
  public record TopicLag(long unread, long behindMs, long behindTransaction) {}

  /** Asks all nodes. */
  public static Future<Reports<GroupReport>> ask(NodeReportClient nodes) {
    return Reports.ask(nodes, NAME, "", GroupReport::of);
  }

  public JsonObject toJson() {
    return ReportJson.object(
        groups,
        group ->
            new JsonObject()
                .put("memberCount", group.memberCount())
                .put("topics", ReportJson.object(group.topics(), GroupReport::json)));
  }

  static GroupReport of(JsonObject json) {
    return new GroupReport(
        ReportJson.map(
            json,
            group ->
                new Group(
                    group.getInteger("memberCount"),
                    ReportJson.map(group.getJsonObject("topics"), GroupReport::lag))));
  }

  private static JsonObject json(TopicLag lag) {
    JsonObject json = new JsonObject().put("unread", lag.unread()).put("behindMs", lag.behindMs());
    return lag.behindTransaction() == 0
        ? json
        : json.put("behindTransaction", lag.behindTransaction());
  }

  private static TopicLag lag(JsonObject json) {
    return new TopicLag(
        json.getLong("unread"), json.getLong("behindMs"), json.getLong("behindTransaction", 0L));
  }
}
