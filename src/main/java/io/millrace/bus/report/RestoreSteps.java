package io.millrace.bus.report;

import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.collection.Buffers;
import io.millrace.model.image.TopicSplits;
import io.millrace.model.restore.CopiedLog;
import io.millrace.model.restore.CopyOrder;
import io.millrace.model.restore.KeptLog;
import io.millrace.model.restore.KeptTopic;
import io.millrace.model.restore.OffsetSpan;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The steps of a restore from the trash, which are asked of one node like reports, and their JSON.
 * Each may be repeated. A reply has the result, or a sentence under {@link #PENDING} if the step is
 * to be asked again, or under {@link #ERROR}.
 */
public final class RestoreSteps {
  /** Tells what the node has of the topics with a name. */
  public static final String SURVEY = "restore.survey";

  /** Exempts all that the trash has now from its limits of space. */
  public static final String PIN = "restore.pin";

  /** Tells the erasure markers of one segment; see {@link MarkersFrom}. */
  public static final String MARKERS = "restore.markers";

  /** Begins a {@link CopyOrder}. */
  public static final String COPY = "restore.copy";

  /** Tells the outcome of the copy, and keeps the node from giving it up. */
  public static final String STATUS = "restore.status";

  /** Lets the copied logs wait for their topic. */
  public static final String PLACE = "restore.place";

  /** Gives up a copy that was not placed. */
  public static final String CANCEL = "restore.cancel";

  /** Deletes the logs that earlier attempts have placed in vain for a name. */
  public static final String TIDY = "restore.tidy";

  public static final String PENDING = "pending";
  public static final String ERROR = "error";

  private RestoreSteps() {}

  /**
   * The subject of {@link #SURVEY}, {@link #PIN} and {@link #TIDY}.
   *
   * @param imageVersion the metadata that the node must have first
   * @param sinceMs the time of the earliest removal that counts
   */
  public record Subject(TopicName topic, long imageVersion, long sinceMs) {
    public String encode() {
      return JsonObject.of("topic", topic.value(), "imageVersion", imageVersion, "sinceMs", sinceMs)
          .encode();
    }

    public static Subject decode(String text) {
      JsonObject json = new JsonObject(text);
      return new Subject(
          new TopicName(json.getString("topic")),
          json.getLong("imageVersion"),
          json.getLong("sinceMs"));
    }
  }

  /** The subject of {@link #MARKERS}. */
  public record MarkersFrom(PartitionId partition, long offset) {
    public String encode() {
      return JsonObject.of(
              "topicId",
              partition.topicId().toString(),
              "partition",
              partition.partition(),
              "offset",
              offset)
          .encode();
    }

    public static MarkersFrom decode(String text) {
      JsonObject json = new JsonObject(text);
      return new MarkersFrom(
          new PartitionId(TopicId.parse(json.getString("topicId")), json.getInteger("partition")),
          json.getLong("offset"));
    }
  }

  /**
   * @param nextOffset the offset to ask from next; negative after the last segment
   */
  public static JsonObject ofMarkers(List<ByteBuffer> markers, long nextOffset) {
    return JsonObject.of("markers", ofBatches(markers), "nextOffset", nextOffset);
  }

  private static JsonArray ofBatches(List<ByteBuffer> batches) {
    return new JsonArray(
        batches.stream()
            .map(batch -> Base64.getEncoder().encodeToString(Buffers.toArray(batch)))
            .toList());
  }

  /** The markers of a reply or of a part of an order; earlier releases send none. */
  public static List<ByteBuffer> markers(JsonObject json) {
    return json.getJsonArray("markers", new JsonArray()).stream()
        .map(text -> ByteBuffer.wrap(Base64.getDecoder().decode((String) text)))
        .toList();
  }

  public static long nextOffset(JsonObject json) {
    return json.getLong("nextOffset");
  }

  public static JsonObject ofTopics(List<KeptTopic> topics) {
    return JsonObject.of("topics", ReportJson.array(topics, RestoreSteps::ofTopic));
  }

  public static List<KeptTopic> topics(JsonObject json) {
    return ReportJson.list(json.getJsonArray("topics"), RestoreSteps::topic);
  }

  private static JsonObject ofTopic(KeptTopic topic) {
    return new JsonObject()
        .put("id", topic.id().toString())
        .put("removedMs", topic.removedMs())
        .put("layout", topic.layout().map(RestoreSteps::ofLayout).orElse(null))
        .put("logs", ReportJson.array(topic.logs(), RestoreSteps::ofLog));
  }

  private static KeptTopic topic(JsonObject json) {
    return new KeptTopic(
        TopicId.parse(json.getString("id")),
        json.getLong("removedMs"),
        Optional.ofNullable(json.getJsonObject("layout")).map(RestoreSteps::layout),
        ReportJson.list(json.getJsonArray("logs"), RestoreSteps::log));
  }

  private static JsonObject ofLayout(KeptTopic.Layout layout) {
    JsonObject json =
        new JsonObject()
            .put("partitions", layout.partitions())
            .put("replicationFactor", layout.replicationFactor())
            .put("settings", new JsonObject(new HashMap<>(layout.settings())));
    layout.splits().ifPresent(splits -> json.put("splits", splits.toText()));
    return json;
  }

  private static KeptTopic.Layout layout(JsonObject json) {
    JsonObject settings = json.getJsonObject("settings");
    return new KeptTopic.Layout(
        json.getInteger("partitions"),
        json.getInteger("replicationFactor"),
        settings.fieldNames().stream().collect(Collectors.toMap(name -> name, settings::getString)),
        Optional.ofNullable(json.getString("splits")).map(TopicSplits::parse));
  }

  private static JsonObject ofLog(KeptLog log) {
    return new JsonObject()
        .put("partition", log.partition())
        .put("lastEpoch", log.lastEpoch())
        .put("logStartOffset", log.logStartOffset())
        .put("highWatermark", log.highWatermark())
        .put("purgedOffset", log.purgedOffset())
        .put("compacted", log.isCompacted())
        .put("spans", ReportJson.array(log.spans(), RestoreSteps::ofSpan));
  }

  private static KeptLog log(JsonObject json) {
    return new KeptLog(
        json.getInteger("partition"),
        json.getInteger("lastEpoch"),
        json.getLong("logStartOffset"),
        json.getLong("highWatermark"),
        json.getBoolean("compacted"),
        ReportJson.list(json.getJsonArray("spans"), RestoreSteps::span),
        json.getLong("purgedOffset"));
  }

  public static String ofOrder(CopyOrder order) {
    return new JsonObject()
        .put("source", order.source().toString())
        .put("id", order.id().toString())
        .put("name", order.name().value())
        .put("parts", ReportJson.array(order.parts(), RestoreSteps::ofPart))
        .encode();
  }

  public static CopyOrder order(String text) {
    JsonObject json = new JsonObject(text);
    return new CopyOrder(
        TopicId.parse(json.getString("source")),
        TopicId.parse(json.getString("id")),
        new TopicName(json.getString("name")),
        ReportJson.list(json.getJsonArray("parts"), RestoreSteps::part));
  }

  private static JsonObject ofPart(CopyOrder.Part part) {
    return ofSpan(part.span())
        .put("partition", part.partition())
        .put("lastEpoch", part.lastEpoch())
        .put("markers", ofBatches(part.markers()));
  }

  private static CopyOrder.Part part(JsonObject json) {
    return new CopyOrder.Part(
        json.getInteger("partition"), span(json), json.getInteger("lastEpoch"), markers(json));
  }

  public static JsonObject ofCopies(List<CopiedLog> copies) {
    return JsonObject.of("copies", ReportJson.array(copies, RestoreSteps::ofCopy));
  }

  public static List<CopiedLog> copies(JsonObject json) {
    return ReportJson.list(json.getJsonArray("copies"), RestoreSteps::copy);
  }

  private static JsonObject ofCopy(CopiedLog copy) {
    return new JsonObject()
        .put("partition", copy.partition())
        .put("lastEpoch", copy.lastEpoch())
        .put("aborted", copy.aborted())
        .put("damaged", copy.damaged().map(RestoreSteps::ofSpan).orElse(null));
  }

  private static CopiedLog copy(JsonObject json) {
    return new CopiedLog(
        json.getInteger("partition"),
        json.getInteger("lastEpoch"),
        json.getInteger("aborted"),
        Optional.ofNullable(json.getJsonObject("damaged")).map(RestoreSteps::span));
  }

  private static JsonObject ofSpan(OffsetSpan span) {
    return JsonObject.of("start", span.start(), "end", span.end());
  }

  private static OffsetSpan span(JsonObject json) {
    return new OffsetSpan(json.getLong("start"), json.getLong("end"));
  }
}
