package io.millrace.bus.report;

import io.millrace.bus.client.NodeReportClient;
import io.millrace.diagnosis.Reader;
import io.millrace.model.TopicPartition;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;

/** The clients that read some partitions from a node, for the coordinators of their groups. */
public record ReaderReport(List<Entry> readers) {
  public static final String NAME = "readers";

  /**
   * A reader of one partition.
   *
   * @param at the index of the partition in the question
   */
  public record Entry(int at, Reader reader) {}

  /** Asks all nodes who reads these partitions. */
  public static Future<Reports<ReaderReport>> ask(
      NodeReportClient nodes, List<TopicPartition> partitions) {
    JsonArray about =
        ReportJson.array(partitions, each -> JsonArray.of(each.topic().value(), each.partition()));
    return Reports.ask(nodes, NAME, about.encode(), ReaderReport::of);
  }

  /** The partitions in a question. */
  public static List<TopicPartition> asked(String about) {
    return new JsonArray(about)
        .stream()
            .map(JsonArray.class::cast)
            .map(each -> TopicPartition.of(each.getString(0), each.getInteger(1)))
            .toList();
  }

  public JsonObject toJson() {
    return new JsonObject().put("readers", ReportJson.array(readers, ReaderReport::json));
  }

  static ReaderReport of(JsonObject json) {
    return new ReaderReport(
        ReportJson.list(json.getJsonArray("readers", new JsonArray()), ReaderReport::entry));
  }

  private static JsonObject json(Entry entry) {
    Reader reader = entry.reader();
    return new JsonObject()
        .put("clientId", reader.clientId())
        .put("host", reader.host())
        .put("offset", reader.offset())
        .put("silentMs", reader.silentMs())
        .put("quota", reader.quota())
        .put("at", entry.at());
  }

  private static Entry entry(JsonObject json) {
    return new Entry(
        json.getInteger("at"),
        new Reader(
            json.getString("clientId"),
            json.getString("host"),
            json.getLong("offset"),
            json.getLong("silentMs"),
            json.getString("quota")));
  }
}
