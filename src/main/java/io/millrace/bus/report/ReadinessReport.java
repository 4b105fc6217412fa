package io.millrace.bus.report;

import io.millrace.bus.client.NodeReportClient;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;

/**
 * A node's readiness, for which the nodes without a lease ask.
 *
 * @param isServing whether it has a lease and passes its readiness probe
 */
public record ReadinessReport(boolean isServing) {
  public static final String NAME = "readiness";

  public static Future<Reports<ReadinessReport>> ask(NodeReportClient nodes) {
    return Reports.ask(nodes, NAME, "", json -> new ReadinessReport(json.getBoolean("serving")));
  }

  public JsonObject toJson() {
    return JsonObject.of("serving", isServing);
  }
}
