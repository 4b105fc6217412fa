package io.millrace.bus.report;

import io.millrace.bus.client.NodeReportClient;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.link.LagCause;
import io.millrace.model.link.LinkStatus;
import io.millrace.model.link.MirrorImage.Gap;
import io.millrace.model.link.MirrorImage.PartitionEnd;
import io.millrace.model.link.MirrorState;
import io.millrace.model.link.MirrorStatus;
import io.vertx.core.Future;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A node's knowledge of links.
 *
 * @param links by name; only the controller's node has any
 * @param partitions those of mirrors that the node leads
 */
public record LinkReport(Map<String, LinkStatus> links, Map<PartitionId, MirrorStatus> partitions) {
  public static final String NAME = "links";

  /**
   * Asks all nodes, and takes of each partition what its leader in this image says.
   *
   * @param link empty for all
   * @param occasion answers are kept for a moment, and shared by those who name the same occasion
   */
  public static Future<LinkReport> ask(
      NodeReportClient nodes, ClusterImage image, String link, long occasion) {
    return Reports.ask(nodes, NAME, link + " " + occasion, LinkReport::of)
        .map(all -> merge(all, image));
  }

  /** The link that a request is about. */
  public static String linkOf(String about) {
    return about.split(" ", -1)[0];
  }

  private static LinkReport merge(Reports<LinkReport> all, ClusterImage image) {
    LinkReport merged = new LinkReport(new HashMap<>(), new HashMap<>());
    all.byNode()
        .forEach(
            (node, report) -> {
              merged
                  .links()
                  .putAll(image.controller().equals(Optional.of(node)) ? report.links() : Map.of());
              report
                  .partitions()
                  .forEach(
                      (id, status) -> {
                        if (image
                            .partition(id)
                            .filter(partition -> partition.isLedBy(node))
                            .isPresent()) {
                          merged.partitions().put(id, status);
                        }
                      });
            });
    return merged;
  }

  public JsonObject toJson() {
    Map<String, MirrorStatus> byId = new HashMap<>();
    partitions.forEach((id, status) -> byId.put(id.topicId() + " " + id.partition(), status));
    return new JsonObject()
        .put("links", ReportJson.object(links, LinkReport::json))
        .put("partitions", ReportJson.object(byId, LinkReport::json));
  }

  private static JsonObject json(LinkStatus link) {
    return new JsonObject()
        .put("syncedMs", link.syncedMs())
        .put("problem", link.problem())
        .put("groups", link.groups())
        .put("notes", new JsonObject(new HashMap<>(link.notes())))
        .put("waitsFor", link.waitsFor())
        .put("stillWritten", new JsonArray(link.stillWritten()));
  }

  private static JsonObject json(MirrorStatus status) {
    return new JsonObject()
        .put("state", status.state().name())
        .put("end", status.end().endOffset())
        .put("sourceEnd", status.end().sourceEndOffset())
        .put("heardMs", status.end().heardMs())
        .put("settled", status.isSettled())
        .put("compared", status.isCompared())
        .put("quietMs", status.quietMs())
        .put("caughtUpMs", status.caughtUpMs())
        .put("cause", status.cause().name())
        .put("reason", status.reason())
        .put("gaps", ReportJson.array(status.gaps(), LinkReport::json));
  }

  private static JsonObject json(Gap gap) {
    return new JsonObject()
        .put("partition", gap.partition())
        .put("from", gap.fromOffset())
        .put("end", gap.endOffset())
        .put("foundMs", gap.foundMs());
  }

  static LinkReport of(JsonObject json) {
    Map<PartitionId, MirrorStatus> partitions = new HashMap<>();
    ReportJson.map(json.getJsonObject("partitions"), LinkReport::mirror)
        .forEach(
            (id, status) -> {
              String[] parts = id.split(" ", 2);
              partitions.put(
                  new PartitionId(TopicId.parse(parts[0]), Integer.parseInt(parts[1])), status);
            });
    return new LinkReport(
        ReportJson.map(json.getJsonObject("links"), LinkReport::link), partitions);
  }

  private static LinkStatus link(JsonObject json) {
    JsonObject notes = json.getJsonObject("notes");
    return new LinkStatus(
        json.getLong("syncedMs"),
        json.getString("problem"),
        json.getInteger("groups"),
        notes.fieldNames().stream().collect(Collectors.toMap(name -> name, notes::getString)),
        json.getString("waitsFor"),
        json.getJsonArray("stillWritten").stream().map(String.class::cast).toList());
  }

  private static MirrorStatus mirror(JsonObject json) {
    return new MirrorStatus(
        MirrorState.valueOf(json.getString("state")),
        new PartitionEnd(json.getLong("end"), json.getLong("sourceEnd"), json.getLong("heardMs")),
        json.getBoolean("settled"),
        json.getBoolean("compared", true), // Nodes of 0.3.0 do not tell.
        json.getLong("quietMs"),
        json.getLong("caughtUpMs"),
        LagCause.valueOf(json.getString("cause")),
        json.getString("reason"),
        ReportJson.list(
            json.getJsonArray("gaps"),
            gap ->
                new Gap(
                    gap.getInteger("partition"),
                    gap.getLong("from"),
                    gap.getLong("end"),
                    gap.getLong("foundMs"))));
  }
}
