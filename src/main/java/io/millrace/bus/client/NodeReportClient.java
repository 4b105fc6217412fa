package io.millrace.bus.client;

import io.millrace.model.NodeId;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Map;

/**
 * The interface of endpoints to the reports that nodes make on themselves, so that any node can
 * answer for the whole cluster: the sizes of topics, disks, what is wrong.
 *
 * <p>To add a report, write its record in {@code bus.report}, which asks through this client, and
 * give {@code Server} what makes it on each node ({@code NodeReportVerticle.Source}).
 *
 * <p>Threading: one client per event loop; called and completing on that loop.
 */
@FunctionalInterface
public interface NodeReportClient {
  /**
   * Asks all nodes for a report. The answer comes after 1 s at the latest, and is kept for 2 s, so
   * that many who ask cost as much as one. The future never fails.
   *
   * @param about what the report is limited to; empty for everything
   */
  Future<NodeReports> ask(String report, String about);

  /** Asks as above, but never answers with what was kept, and waits this long for each node. */
  default Future<NodeReports> askAnew(String report, String about, long waitMs) {
    return ask(report, about);
  }

  /**
   * The reports of all nodes, which share them with others who ask: do not change them.
   *
   * @param missing the nodes that did not answer; those that were drained are not missed
   */
  record NodeReports(Map<NodeId, JsonObject> byNode, List<NodeId> missing) {}
}
