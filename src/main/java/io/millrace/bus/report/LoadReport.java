package io.millrace.bus.report;

import io.millrace.bus.client.NodeReportClient;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;

/**
 * The load of a node.
 *
 * @param traffic of all its topics together
 * @param startedMs wall-clock time
 * @param cpu the share of all processors that it uses, 0 to 1
 * @param diskBytes the size of the disk with the data directory, without its reserved blocks
 * @param usedBytes of that disk, by anyone
 * @param metadataEndOffset one more than the last metadata entry that it has applied; -1 if unknown
 * @param controllerTerm the term of the controller that it knows; -1 if unknown
 */
public record LoadReport(
    Traffic traffic,
    long startedMs,
    double cpu,
    long diskBytes,
    long usedBytes,
    long metadataEndOffset,
    long controllerTerm,
    MemoryUse memory) {
  public static final String NAME = "load";

  /** Asks all nodes. */
  public static Future<Reports<LoadReport>> ask(NodeReportClient nodes) {
    return Reports.ask(nodes, NAME, "", LoadReport::of);
  }

  public JsonObject toJson() {
    JsonObject json =
        traffic
            .toJson()
            .put("recordsBytes", traffic.sizeBytes())
            .put("startedMs", startedMs)
            .put("cpu", cpu)
            .put("diskBytes", diskBytes)
            .put("usedBytes", usedBytes);
    if (!memory.budgets().isEmpty()) {
      json.put("memory", memory.toJson());
    }
    return metadataEndOffset < 0
        ? json
        : json.put("metadataEndOffset", metadataEndOffset).put("controllerTerm", controllerTerm);
  }

  static LoadReport of(JsonObject json) {
    return new LoadReport(
        Traffic.of(json),
        json.getLong("startedMs", 0L),
        json.getDouble("cpu", 0.0),
        json.getLong("diskBytes", 0L),
        json.getLong("usedBytes", 0L),
        json.getLong("metadataEndOffset", -1L),
        json.getLong("controllerTerm", -1L),
        MemoryUse.fromJson(json.getJsonObject("memory", new JsonObject())));
  }
}
