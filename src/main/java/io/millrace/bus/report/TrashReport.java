package io.millrace.bus.report;

import io.millrace.bus.client.NodeReportClient;
import io.millrace.model.TopicPartition;
import io.millrace.model.TrashListing;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.List;

/** The question to each node for its trash, which it answers with a {@link TrashListing}. */
public final class TrashReport {
  public static final String NAME = "trash";

  /** The time that a node has; below that for which the command line waits. */
  public static final long WAIT_MS = 8_000;

  private TrashReport() {}

  /**
   * A question.
   *
   * @param topic empty for all
   * @param imageVersion the topics that are deleted in this image must have reached the trash first
   * @param purges whether the entries are to be deleted
   */
  public record Question(String topic, long imageVersion, boolean purges) {
    public static Question parse(String about) {
      JsonObject json = new JsonObject(about);
      return new Question(
          json.getString("topic"), json.getLong("imageVersion"), json.getBoolean("purges"));
    }

    public boolean isAbout(TopicPartition name) {
      return topic.isEmpty() || topic.equals(name.topic().value());
    }

    private String encode() {
      return JsonObject.of("topic", topic, "imageVersion", imageVersion, "purges", purges).encode();
    }
  }

  /** Asks all nodes anew. */
  public static Future<Reports<TrashListing>> ask(NodeReportClient nodes, Question question) {
    return Reports.ask(
        (name, about) -> nodes.askAnew(name, about, WAIT_MS),
        NAME,
        question.encode(),
        json ->
            new TrashListing(
                ReportJson.list(json.getJsonArray("entries"), TrashReport::entry),
                json.getInteger("omitted"),
                ReportJson.list(json.getJsonArray("setAside"), TrashReport::setAside),
                List.of()));
  }

  private static TrashListing.Entry entry(JsonObject json) {
    return new TrashListing.Entry(
        json.getInteger("node"),
        json.getString("topic"),
        json.getString("topicId"),
        json.getInteger("partition"),
        json.getString("reason"),
        json.getBoolean("restorable"),
        Long.parseLong(json.getString("fromOffset")),
        Long.parseLong(json.getString("endOffset")),
        Long.parseLong(json.getString("sizeBytes")),
        Long.parseLong(json.getString("removedMs")),
        Long.parseLong(json.getString("expiresMs")),
        json.getString("path"));
  }

  private static TrashListing.SetAside setAside(JsonObject json) {
    return new TrashListing.SetAside(
        json.getInteger("node"), json.getString("topic"), json.getString("path"));
  }
}
