package io.millrace.metadata;

import io.millrace.model.NodeId;
import io.millrace.model.control.DiskReport;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The controller's newest disk report of each broker. They are only in memory, and brokers send
 * them again to a new controller.
 */
final class DiskReports {
  /** The gap in use below which two disks count as equally full. */
  private static final double CLEAR_GAP = 0.05;

  private static final Logger LOG = LoggerFactory.getLogger(DiskReports.class);

  private final Map<NodeId, DiskReport> reports = new HashMap<>();
  private final Set<NodeId> nearlyFull = new HashSet<>();
  private final Map<NodeId, Long> missingSinceNanos = new HashMap<>();
  private final Set<NodeId> overdue = ConcurrentHashMap.newKeySet();
  private boolean areExpected;

  void expect() {
    areExpected = true;
  }

  /** Adds a report, and returns whether the broker's registration or capacity is news. */
  boolean add(DiskReport report) {
    DiskReport former = reports.put(report.nodeId(), report);
    if (DiskLoad.isNearlyFull(report)) {
      nearlyFull.add(report.nodeId());
    } else {
      nearlyFull.remove(report.nodeId());
    }
    return former == null
        || former.incarnation() != report.incarnation()
        || DiskSizes.weight(former) != DiskSizes.weight(report);
  }

  void clear() {
    reports.clear();
    nearlyFull.clear();
    missingSinceNanos.clear();
    overdue.clear();
  }

  /**
   * Those of these brokers that are nearly full and clearly fuller than another, the fullest first.
   */
  List<NodeId> toAvoid(List<NodeId> candidates) {
    double least = candidates.stream().mapToDouble(this::use).min().orElse(0);
    return candidates.stream()
        .filter(node -> nearlyFull.contains(node) && use(node) >= least + CLEAR_GAP)
        .sorted(Comparator.comparingDouble(this::use).reversed())
        .toList();
  }

  private double use(NodeId node) {
    DiskReport report = reports.get(node);
    return report == null || report.capacityBytes() == 0
        ? 0
        : (double) report.usedBytes() / report.capacityBytes();
  }

  /** Ends the wait for each report that has been missing for this long. */
  void expire(ClusterImage image, long nowNanos, long waitNanos) {
    List<NodeId> missing = missing(image);
    missingSinceNanos.keySet().retainAll(missing);
    overdue.retainAll(missing);
    for (NodeId node : missing) {
      long sinceNanos = missingSinceNanos.computeIfAbsent(node, first -> nowNanos);
      if (nowNanos - sinceNanos >= waitNanos && overdue.add(node)) {
        LOG.warn("balancing skips a node until it reports its disk use: nodeId={}", node);
      }
    }
  }

  /** The brokers that plans no longer wait for; callable on any thread. */
  List<NodeId> overdue() {
    return List.copyOf(overdue);
  }

  /** The brokers whose reports plans still wait for. */
  List<NodeId> awaited(ClusterImage image) {
    return missing(image).stream().filter(node -> !overdue.contains(node)).toList();
  }

  /** The running brokers whose report has yet to arrive. */
  private List<NodeId> missing(ClusterImage image) {
    if (!areExpected) {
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

  DiskSizes sizes(ClusterImage image, PartitionRates rates) {
    reports.keySet().removeIf(node -> image.broker(node).isEmpty());
    return new DiskSizes(image, reports.values(), missing(image), rates);
  }
}
