package io.millrace.model.image;

import io.millrace.model.PartitionId;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The progress of this node's replicas of partitions that move, or that a drain is going to move.
 *
 * <p>Threading: any thread.
 */
public final class MovingReplicas {
  private final Map<Integer, Map<PartitionId, Replica>> byShard = new ConcurrentHashMap<>();

  /**
   * The progress of one replica.
   *
   * @param unverifiedBytes the part of its log that it has yet to read before others are removed
   * @param bytesPerSecond how fast it has lately been copied or verified
   */
  public record Replica(long sizeBytes, long unverifiedBytes, long bytesPerSecond) {}

  /** Replaces the replicas of one shard. */
  public void report(int shard, Map<PartitionId, Replica> replicas) {
    byShard.put(shard, Map.copyOf(replicas));
  }

  /** The replicas of all shards. */
  public Map<PartitionId, Replica> all() {
    Map<PartitionId, Replica> all = new HashMap<>();
    byShard.values().forEach(all::putAll);
    return all;
  }
}
