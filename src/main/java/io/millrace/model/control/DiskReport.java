package io.millrace.model.control;

import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import java.util.Map;

/**
 * A broker's disk use, from which the controller plans moves.
 *
 * @param volume an id that is equal for brokers that share a volume
 * @param capacityBytes the size of that volume; 0 if unknown
 * @param usedBytes its used space, by any program, without this broker's trash
 * @param replicas the local sizes of the largest replicas, at most {@link #MAX_REPLICAS}
 * @param throttleBytesPerSecond the broker's limit for copying added replicas
 * @param copiedBytesPerSecond the rate at which it has lately copied them
 */
public record DiskReport(
    NodeId nodeId,
    long incarnation,
    String volume,
    long capacityBytes,
    long usedBytes,
    Map<PartitionId, Replica> replicas,
    long throttleBytesPerSecond,
    long copiedBytesPerSecond) {
  /** The limit that keeps a report below half a megabyte. */
  public static final int MAX_REPLICAS = 16_000;

  /** The local size of a replica. One that is not in sync will grow to the size of the others. */
  public record Replica(long sizeBytes, boolean isInSync) {}

  public DiskReport {
    replicas = Map.copyOf(replicas);
  }

  /** The size of all replicas. */
  public long logBytes() {
    return replicas.values().stream().mapToLong(Replica::sizeBytes).sum();
  }
}
