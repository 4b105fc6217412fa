package io.millrace.partition;

import io.millrace.model.PartitionId;
import io.millrace.model.TimeSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * The progress of erasures on a node's replicas, as the shards report it, and the replicas for
 * which somebody waits.
 *
 * <p>Threading: safe from any thread.
 */
public final class NodeErasures {
  private static final long HURRY_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final TimeSource time;
  private final Map<PartitionId, Progress> progress = new ConcurrentHashMap<>();
  private final Map<PartitionId, Long> hurriedNanos = new ConcurrentHashMap<>();

  /**
   * The erasures of one replica.
   *
   * @param firstOffset the first offset of its files; it has seen every marker from there on
   * @param erasedBelow it has applied all markers below this offset, to its trash too
   * @param storeErasedBelow the same for the partition's objects in the store, as far as this
   *     replica is responsible for them
   * @param obstacle why the next marker is not applied yet, as the rest of a sentence
   * @param storeObstacle the same for the objects
   */
  public record Progress(
      long firstOffset,
      long erasedBelow,
      long storeErasedBelow,
      String obstacle,
      String storeObstacle) {}

  public NodeErasures(TimeSource time) {
    this.time = time;
  }

  public void report(PartitionId id, Progress now) {
    progress.put(id, now);
  }

  /** Called when the replica is closed. */
  public void forget(PartitionId id) {
    progress.remove(id);
    hurriedNanos.remove(id);
  }

  /** Empty unless the replica is open, and has markers or may get some. */
  public Optional<Progress> of(PartitionId id) {
    return Optional.ofNullable(progress.get(id));
  }

  /** Makes the replica's pending erasures due now, and those of the next minute. */
  public void hurry(PartitionId id) {
    if (progress.containsKey(id)) {
      hurriedNanos.put(id, time.monotonicNanos());
    }
  }

  /** Whether somebody waits for an erasure of this replica. */
  public boolean isHurried(PartitionId id) {
    Long sinceNanos = hurriedNanos.get(id);
    return sinceNanos != null && time.monotonicNanos() - sinceNanos < HURRY_NANOS;
  }
}
