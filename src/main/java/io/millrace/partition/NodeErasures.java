package io.millrace.partition;

import io.millrace.model.PartitionId;
import io.millrace.model.status.KeyIndexStatus.UnreadBatch;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The progress of erasures on a node's replicas, as the shards report it, and the replicas for
 * which somebody waits.
 *
 * <p>Threading: safe from any thread.
 */
public final class NodeErasures {
  /** A replica reports about once a second, so this is about a minute. */
  private static final int HURRIED_REPORTS = 60;

  private final Map<PartitionId, Progress> progress = new ConcurrentHashMap<>();
  private final Map<PartitionId, Integer> hurried = new ConcurrentHashMap<>();

  /**
   * The erasures of one replica.
   *
   * @param firstOffset the first offset of its files; it has seen every marker from there on
   * @param erasedBelow it has applied all markers below this offset, to its trash too
   * @param storeErasedBelow the same for the partition's objects in the store, as far as this
   *     replica is responsible for them
   * @param obstacle why the next marker is not applied yet, as the rest of a sentence
   * @param storeObstacle the same for the objects
   * @param unread a batch that is not served, because it cannot be filtered
   */
  public record Progress(
      long firstOffset,
      long erasedBelow,
      long storeErasedBelow,
      String obstacle,
      String storeObstacle,
      Optional<UnreadBatch> unread) {}

  public void report(PartitionId id, Progress now) {
    progress.put(id, now);
    hurried.computeIfPresent(id, (same, left) -> left > 1 ? left - 1 : null);
  }

  /** The batches that replicas do not serve. */
  public Map<PartitionId, UnreadBatch> unreadBatches() {
    Map<PartitionId, UnreadBatch> all = new HashMap<>();
    progress.forEach((id, now) -> now.unread().ifPresent(batch -> all.put(id, batch)));
    return all;
  }

  /** Called when the replica is closed. */
  public void forget(PartitionId id) {
    progress.remove(id);
    hurried.remove(id);
  }

  /** Empty unless the replica is open, and has markers or may get some. */
  public Optional<Progress> of(PartitionId id) {
    return Optional.ofNullable(progress.get(id));
  }

  /** Makes the replica's pending erasures due now, and those of the next minute. */
  public void hurry(PartitionId id) {
    if (progress.containsKey(id)) {
      hurried.put(id, HURRIED_REPORTS);
    }
  }

  /** Whether somebody waits for an erasure of this replica. */
  public boolean isHurried(PartitionId id) {
    return hurried.containsKey(id);
  }
}
