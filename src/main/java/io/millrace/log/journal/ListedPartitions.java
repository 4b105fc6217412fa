package io.millrace.log.journal;

import io.millrace.model.PartitionId;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * The partitions that the {@link JournalState} on disk names. Only they may have entries, so that a
 * start knows which partitions lack records if a file of the write-ahead log is lost.
 *
 * <p>Threading: safe from any thread. A partition is removed only while no entry can be added.
 */
final class ListedPartitions {
  /** A partition stays so long after its last entry, which spares the next one a listing. */
  private static final long KEEP_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final Map<PartitionId, Long> usedNanos = new ConcurrentHashMap<>();
  private final Set<PartitionId> asking = ConcurrentHashMap.newKeySet();

  /** Whether the partition is listed. If not, the next state lists it. */
  boolean hasOrAsk(PartitionId id) {
    boolean isListed = usedNanos.containsKey(id);
    if (!isListed) {
      asking.add(id);
    }
    return isListed;
  }

  boolean isAsked() {
    return !asking.isEmpty();
  }

  /** The partitions for the next state. */
  Set<PartitionId> next() {
    Set<PartitionId> all = new LinkedHashSet<>(usedNanos.keySet());
    all.addAll(asking);
    return all;
  }

  void onStored(Set<PartitionId> stored, long nowNanos) {
    stored.forEach(id -> usedNanos.putIfAbsent(id, nowNanos));
    asking.removeAll(stored);
  }

  /** Removes the partitions that have had no entry in any of these generations for a while. */
  void expire(Collection<Generation> live, long nowNanos) {
    live.forEach(generation -> generation.partitions().forEach(id -> usedNanos.put(id, nowNanos)));
    usedNanos.values().removeIf(used -> nowNanos - used > KEEP_NANOS);
  }

  void clear() {
    usedNanos.clear();
    asking.clear();
  }
}
