package io.millrace.metadata;

import io.millrace.model.Feature;
import io.millrace.model.NodeId;
import io.millrace.model.control.DiskReport;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The controller's newest disk report of each broker. They are only in memory, and brokers send
 * them again to a new controller.
 */
final class DiskReports {
  private final Map<NodeId, DiskReport> reports = new HashMap<>();
  private final Set<NodeId> nearlyFull = new HashSet<>();
  private boolean areExpected;

  void expect() {
    areExpected = true;
  }

  /** Adds a report, and returns whether the broker's capacity is news. */
  boolean add(DiskReport report) {
    DiskReport former = reports.put(report.nodeId(), report);
    if (DiskLoad.isNearlyFull(report)) {
      nearlyFull.add(report.nodeId());
    } else {
      nearlyFull.remove(report.nodeId());
    }
    return former == null || DiskSizes.weight(former) != DiskSizes.weight(report);
  }

  void clear() {
    reports.clear();
    nearlyFull.clear();
  }

  boolean isNearlyFull(NodeId node) {
    return nearlyFull.contains(node);
  }

  /** The running brokers whose report has yet to arrive. */
  List<NodeId> missing(ClusterImage image) {
    if (!areExpected || !image.supports(Feature.DISK_REPORTS)) {
      return List.of();
    }
    return image.brokers().stream()
        .filter(broker -> !broker.fenced() && !hasReported(broker))
        .map(BrokerImage::id)
        .toList();
  }

  private boolean hasReported(BrokerImage broker) {
    DiskReport report = reports.get(broker.id());
    return report != null && report.incarnation() == broker.incarnation();
  }

  DiskSizes sizes(ClusterImage image) {
    reports.keySet().removeIf(node -> image.broker(node).isEmpty());
    return new DiskSizes(image, reports.values());
  }
}
