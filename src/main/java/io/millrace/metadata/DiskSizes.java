package io.millrace.metadata;

import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.control.DiskReport;
import io.millrace.model.image.ClusterImage;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** An immutable snapshot of the running brokers' reports of their disks and their traffic. */
final class DiskSizes {
  /** The steps of a weight for each doubling, so that nearly equal disks mostly count as equal. */
  private static final double WEIGHT_STEPS = 16 / Math.log(2);

  private final Map<NodeId, DiskReport> reports = new HashMap<>();
  private final Map<PartitionId, Long> largest = new HashMap<>();
  private final Map<NodeId, Double> weights = new HashMap<>();
  private final Set<NodeId> silent;
  private final PartitionRates rates;

  DiskSizes(
      ClusterImage image,
      Collection<DiskReport> all,
      Collection<NodeId> silent,
      PartitionRates rates) {
    this.rates = rates;
    this.silent = Set.copyOf(silent);
    Map<String, Long> users =
        all.stream()
            .filter(report -> image.broker(report.nodeId()).isPresent())
            .collect(Collectors.groupingBy(DiskReport::volume, Collectors.counting()));
    for (DiskReport report : all) {
      if (image
          .broker(report.nodeId())
          .filter(broker -> !broker.fenced() && broker.incarnation() == report.incarnation())
          .isEmpty()) {
        continue;
      }
      reports.put(report.nodeId(), report);
      report.replicas().forEach((id, replica) -> largest.merge(id, replica.sizeBytes(), Math::max));
      if (report.capacityBytes() > 0 && users.getOrDefault(report.volume(), 0L) == 1) {
        weights.put(report.nodeId(), weight(report));
      }
    }
  }

  /** A broker's rounded capacity. */
  static double weight(DiskReport report) {
    return Math.exp(
        Math.rint(Math.log((double) report.capacityBytes()) * WEIGHT_STEPS) / WEIGHT_STEPS);
  }

  Collection<DiskReport> reports() {
    return reports.values();
  }

  /** Whether a running broker's report is missing, so that its room and its sizes are unknown. */
  boolean isSilent(NodeId node) {
    return silent.contains(node);
  }

  Optional<DiskReport> report(NodeId node) {
    return Optional.ofNullable(reports.get(node));
  }

  /**
   * The weights of the brokers that have a volume of their own. Only those are balanced by bytes.
   */
  Map<NodeId, Double> weights() {
    return weights;
  }

  boolean balancesBytes() {
    return weights.size() > 1;
  }

  PartitionRates rates() {
    return rates;
  }

  /** Whether more than counts decides the moves, so that they need a whole plan. */
  boolean needsPlans() {
    return balancesBytes() || rates.matters();
  }

  /** The size that a new replica of this partition will have. */
  long copyBytes(PartitionId id) {
    return largest.getOrDefault(id, 0L);
  }

  /** The size of this replica once it is in sync. */
  long bytesOn(NodeId node, PartitionId id) {
    DiskReport.Replica replica = replica(node, id);
    return replica != null && replica.isInSync() ? replica.sizeBytes() : copyBytes(id);
  }

  /** The bytes that this broker has yet to copy for the replica. */
  long bytesLeft(NodeId node, PartitionId id) {
    DiskReport.Replica replica = replica(node, id);
    return bytesOn(node, id) - (replica == null ? 0 : replica.sizeBytes());
  }

  private DiskReport.@Nullable Replica replica(NodeId node, PartitionId id) {
    DiskReport report = reports.get(node);
    return report == null ? null : report.replicas().get(id);
  }

  /**
   * Whether one broker has too many replicas beside another, both by count and for its capacity. So
   * a disk of twice the size may have from as many replicas to twice as many. Sizes of replicas
   * have no say, which keeps their drift from starting moves.
   */
  boolean isUneven(BrokerLoad counted, NodeId from, NodeId to) {
    int fromAfter = counted.replicas(from) - 1;
    int toAfter = counted.replicas(to) + 1;
    if (fromAfter < toAfter) {
      return false;
    }
    Double fromWeight = weights.get(from);
    Double toWeight = weights.get(to);
    return fromWeight == null || toWeight == null || fromAfter * toWeight >= toAfter * fromWeight;
  }
}
