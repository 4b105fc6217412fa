package io.millrace.bus.report;

import io.millrace.bus.client.NodeReportClient;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;

/**
 * The ability of a node's trash to keep deleted records.
 *
 * @param obstacle empty if it can
 */
public record UndoReport(String obstacle) {
  public static final String NAME = "undo";

  /** Asks all nodes anew. */
  public static Future<Reports<UndoReport>> ask(NodeReportClient nodes) {
    return Reports.ask(
        (name, about) -> nodes.askAnew(name, about, 1_000),
        NAME,
        "",
        json -> new UndoReport(json.getString("obstacle")));
  }

  public JsonObject toJson() {
    return JsonObject.of("obstacle", obstacle);
  }
}
