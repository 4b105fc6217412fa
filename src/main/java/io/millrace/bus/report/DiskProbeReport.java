package io.millrace.bus.report;

import io.millrace.bus.client.BusNodeReportClient;
import io.millrace.model.NodeId;
import io.millrace.model.status.DiskHang;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.concurrent.TimeUnit;

/**
 * A node's answer to one whose disk hangs. The question carries the notice of that hang, because
 * nobody asks a node for reports once it is fenced.
 *
 * @param isQuick whether the answering node has just synced a few bytes quickly
 */
public record DiskProbeReport(boolean isQuick) {
  public static final String NAME = "disk-probe";

  private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Asks one node; fails if it does not answer in time. */
  public static Future<DiskProbeReport> ask(BusNodeReportClient nodes, NodeId node, DiskHang hang) {
    String about =
        new JsonObject()
            .put("node", hang.node().value())
            .put("ageMs", hang.ageMs())
            .put("isOver", hang.isOver())
            .encode();
    return nodes
        .askOne(node, NAME, about, WAIT_NANOS)
        .map(json -> new DiskProbeReport(json.getBoolean("isQuick")));
  }

  /** The notice in a question. */
  public static DiskHang hangIn(String about) {
    JsonObject json = new JsonObject(about);
    return new DiskHang(
        new NodeId(json.getInteger("node")), json.getLong("ageMs"), json.getBoolean("isOver"));
  }

  public JsonObject toJson() {
    return new JsonObject().put("isQuick", isQuick);
  }
}
