package io.millrace.metadata;

import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.control.DiskReport;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The disk use of brokers while moves are planned. A replica counts with its whole size from the
 * start of its move, and frees its old place only when that move is complete. A broker without a
 * known capacity has room for everything.
 */
final class DiskLoad {
  /** The share of a volume that no move may use. */
  private static final double RESERVE = 0.05;

  /** The free share below which a volume is nearly full. */
  private static final double NEARLY_FULL = 0.15;

  /** The use from which a volume takes no replicas for balance from a much emptier one. */
  private static final double FILLING = 0.7;

  private static final double MUCH_EMPTIER = 0.1;

  /** The space beyond the size of its logs with which no volume is nearly full. */
  private static final long AMPLE_BYTES = 10L << 30;

  private final DiskSizes sizes;
  private final Map<NodeId, Volume> volumes = new HashMap<>();
  private boolean ignoresLimits;
  private boolean hasRefused;

  private static final class Volume {
    private final long capacityBytes;
    private long otherBytes;
    private long logBytes;

    Volume(DiskReport report) {
      this.capacityBytes = report.capacityBytes();
      this.otherBytes = report.usedBytes();
    }

    long freeBytes() {
      return capacityBytes - otherBytes - logBytes;
    }
  }

  DiskLoad(ClusterImage image, DiskSizes sizes) {
    this.sizes = sizes;
    Map<String, Volume> byId = new HashMap<>();
    for (DiskReport report : sizes.reports()) {
      if (report.capacityBytes() > 0) {
        Volume volume = byId.computeIfAbsent(report.volume(), id -> new Volume(report));
        volume.otherBytes -= report.logBytes();
        volumes.put(report.nodeId(), volume);
      }
    }
    if (!volumes.isEmpty()) {
      for (TopicImage topic : image.topics()) {
        for (PartitionImage partition : topic.partitions()) {
          PartitionId id = topic.partitionId(partition.partition());
          partition.replicas().forEach(node -> add(node, sizes.bytesOn(node, id)));
        }
      }
    }
  }

  /** Lets everything fit, to find out how much space is missing. */
  DiskLoad withoutLimits() {
    ignoresLimits = true;
    return this;
  }

  DiskSizes sizes() {
    return sizes;
  }

  /** Whether something was found not to fit. */
  boolean hasRefused() {
    return hasRefused;
  }

  /** Counts the replicas that a move to this target adds. */
  void begin(PartitionId id, PartitionImage partition, List<NodeId> target) {
    Balancer.Move.added(partition, target).forEach(node -> add(node, sizes.bytesOn(node, id)));
  }

  void add(NodeId node, long bytes) {
    Volume volume = volumes.get(node);
    if (volume != null) {
      volume.logBytes += bytes;
    }
  }

  long capacityBytes(NodeId node) {
    Volume volume = volumes.get(node);
    return volume == null ? 0 : volume.capacityBytes;
  }

  long usedBytes(NodeId node) {
    Volume volume = volumes.get(node);
    return volume == null ? 0 : Math.max(0, volume.otherBytes + volume.logBytes);
  }

  /** The used share of the broker's volume with these bytes more; 0 if unknown. */
  double use(NodeId node, long moreBytes) {
    long capacityBytes = capacityBytes(node);
    return capacityBytes == 0 ? 0 : (double) (usedBytes(node) + moreBytes) / capacityBytes;
  }

  /** The used share of those of these brokers that have a volume of their own; 0 if none has. */
  double meanUse(List<NodeId> nodes) {
    List<NodeId> own = nodes.stream().filter(sizes.weights()::containsKey).toList();
    return own.isEmpty()
        ? 0
        : own.stream().mapToDouble(this::usedBytes).sum()
            / own.stream().mapToDouble(this::capacityBytes).sum();
  }

  /**
   * The space that is missing for these bytes and the reserve. The reserve is for the logs' growth,
   * so it is at most their size: a few records fit on a laptop that other files have filled.
   */
  long missingBytes(NodeId node, long bytes) {
    Volume volume = volumes.get(node);
    if (volume == null) {
      return 0;
    }
    long reserveBytes = Math.min((long) (volume.capacityBytes * RESERVE), volume.logBytes + bytes);
    return Math.max(0, bytes + reserveBytes - volume.freeBytes());
  }

  /**
   * The space to add to a volume so that its replicas fit. A larger volume has a larger reserve.
   */
  long growthToFit(NodeId node) {
    return (long) Math.ceil(missingBytes(node, 0) / (1 - RESERVE));
  }

  /** The space to add to a volume so that it is not nearly full. */
  long growthForBalance(NodeId node) {
    return (long) Math.ceil(excessBytes(node, 0) / (1 - NEARLY_FULL));
  }

  /** Whether the broker can take a replica that must have a place. */
  boolean fits(NodeId node, long bytes) {
    return allows(bytes == 0 || missingBytes(node, bytes) == 0);
  }

  /** Whether the broker can take a replica that moves only for balance. */
  boolean fitsForBalance(NodeId from, NodeId to, long bytes) {
    return !sizes.isSilent(from)
        && !sizes.isSilent(to)
        && fits(to, bytes)
        && allows(
            Objects.equals(volumes.get(from), volumes.get(to))
                || !(isNearlyFull(to, bytes) || isMuchFuller(to, from, bytes)));
  }

  private boolean isMuchFuller(NodeId node, NodeId other, long moreBytes) {
    return sizes.weights().containsKey(node)
        && sizes.weights().containsKey(other)
        && use(node, moreBytes) > Math.max(FILLING, use(other, 0) + MUCH_EMPTIER);
  }

  private boolean allows(boolean fits) {
    hasRefused |= !fits;
    return fits || ignoresLimits;
  }

  boolean isNearlyFull(NodeId node, long moreBytes) {
    return excessBytes(node, moreBytes) > 0;
  }

  static boolean isNearlyFull(DiskReport report) {
    return report.capacityBytes() - report.usedBytes()
        < wantedFreeBytes(report.capacityBytes(), report.logBytes());
  }

  /** The bytes by which the broker is nearly full with these bytes more. */
  private long excessBytes(NodeId node, long moreBytes) {
    Volume volume = volumes.get(node);
    return volume == null
        ? 0
        : Math.max(
            0,
            moreBytes
                + wantedFreeBytes(volume.capacityBytes, volume.logBytes + moreBytes)
                - volume.freeBytes());
  }

  private static long wantedFreeBytes(long capacityBytes, long logBytes) {
    return Math.min((long) (capacityBytes * NEARLY_FULL), logBytes + AMPLE_BYTES);
  }
}
