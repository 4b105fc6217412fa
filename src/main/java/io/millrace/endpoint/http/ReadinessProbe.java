package io.millrace.endpoint.http;

import io.millrace.bus.client.NodeReportClient;
import io.millrace.bus.report.ReadinessReport;
import io.millrace.diagnosis.Readiness;
import io.millrace.endpoint.NodeState;
import io.millrace.model.Lease;
import io.millrace.model.NodeId;
import io.millrace.model.image.ClusterImage;
import io.vertx.core.Future;

/**
 * One check of a node for {@code /health/caught-up}. A node that has caught up becomes unready only
 * while another one is ready, so an election or a lost quorum leaves the console reachable.
 */
public record ReadinessProbe(NodeId self, NodeState state, Lease lease, ClusterImage image) {

  /** Whether the node has caught up at any time since its start. */
  boolean hasCaughtUp() {
    return state.hasCaughtUp(() -> lease.isValid() && Readiness.hasCaughtUp(image, self));
  }

  /**
   * Whether the node is ready now. Without a lease its image may be stale, so it asks the others.
   * If none answers it stays ready: it cannot tell its own isolation from their failure.
   */
  Future<Boolean> isCurrent(NodeReportClient nodes) {
    if (lease.lapsedMs() == 0 || !hasCaughtUp()) {
      return Future.succeededFuture(isInSync());
    }
    return ReadinessReport.ask(nodes)
        .map(
            reports ->
                reports.byNode().entrySet().stream()
                    .noneMatch(node -> !node.getKey().equals(self) && node.getValue().isServing()));
  }

  /** The answer to a node that has no lease. */
  public ReadinessReport report() {
    return new ReadinessReport(lease.lapsedMs() == 0 && isInSync());
  }

  private boolean isInSync() {
    return hasCaughtUp() && !Readiness.hasFallenBehind(image, self);
  }
}
