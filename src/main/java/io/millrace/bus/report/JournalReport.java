package io.millrace.bus.report;

import io.millrace.bus.client.NodeReportClient;
import io.millrace.diagnosis.JournalEntry;
import io.millrace.diagnosis.JournalEntry.Event;
import io.millrace.diagnosis.JournalEntry.Kind;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * The lines about a topic in a node's journal of removals.
 *
 * @param idsInTrash the ids of the topics of this name that have restorable records in the trash
 */
public record JournalReport(List<JournalEntry> entries, List<String> idsInTrash) {
  public static final String NAME = "journal";

  public static Future<Reports<JournalReport>> ask(NodeReportClient nodes, String topic) {
    return Reports.ask(nodes, NAME, topic, JournalReport::of);
  }

  public JsonObject toJson() {
    return new JsonObject()
        .put("entries", ReportJson.array(entries, JournalReport::json))
        .put("idsInTrash", new JsonArray(idsInTrash));
  }

  static JournalReport of(JsonObject json) {
    return new JournalReport(
        ReportJson.list(json.getJsonArray("entries", new JsonArray()), JournalReport::entry),
        json.getJsonArray("idsInTrash", new JsonArray()).stream().map(String.class::cast).toList());
  }

  /** A line as reports and the journal's files have it. */
  public static JsonObject json(JournalEntry entry) {
    Event event = entry.event();
    JsonObject json = new JsonObject().put("time", Instant.ofEpochMilli(entry.lastMs()).toString());
    if (entry.firstMs() != entry.lastMs()) {
      json.put("since", Instant.ofEpochMilli(entry.firstMs()).toString());
    }
    json.put("event", JournalEntry.label(event.kind()))
        .put("topic", event.topic())
        .put("topicId", event.topicId())
        .put("reason", event.reason())
        .put("fate", event.fate())
        .put("client", event.client());
    json.getMap().values().removeIf(""::equals);
    return entry.partition() < 0
        ? json
        : json.put("partition", entry.partition())
            .put("fromOffset", entry.fromOffset())
            .put("endOffset", entry.endOffset());
  }

  /**
   * Reads what {@link #json} has written. A kind of a later release counts as a gap.
   *
   * @throws RuntimeException if a member is missing or of another type
   */
  public static JournalEntry entry(JsonObject json) {
    String time = json.getString("time");
    Kind kind =
        Stream.of(Kind.values())
            .filter(each -> JournalEntry.label(each).equals(json.getString("event")))
            .findFirst()
            .orElse(Kind.GAP);
    return new JournalEntry(
        Instant.parse(json.getString("since", time)).toEpochMilli(),
        Instant.parse(time).toEpochMilli(),
        new Event(
            kind,
            text(json, "topic"),
            text(json, "topicId"),
            text(json, "reason"),
            text(json, "fate"),
            text(json, "client")),
        json.getInteger("partition", -1),
        json.getLong("fromOffset", 0L),
        json.getLong("endOffset", 0L));
  }

  private static String text(JsonObject json, String name) {
    return Objects.requireNonNullElse(json.getString(name), "");
  }
}
