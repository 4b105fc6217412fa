package io.millrace.group;

import io.millrace.group.GroupRecord.OffsetCommitted;
import io.millrace.model.PartitionId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/**
 * The offsets that producers committed in transactions that are still open. Of two offsets for the
 * same partition of a group, the one that was written later wins, whichever transaction ends first,
 * since compaction keeps that one: an offset is forgotten as soon as a later one has taken effect.
 */
final class PendingOffsets {
  private record Key(String groupId, PartitionId partition) {}

  private record Pending(long producerId, OffsetCommitValue value) {}

  /** Those of one partition of a group are in the order of the log. */
  private final Map<String, Map<PartitionId, List<Pending>>> byGroup = new HashMap<>();

  /** May have keys whose offset was forgotten. */
  private final Map<Long, Set<Key>> byProducer = new HashMap<>();

  /** The heap of each open transaction; offsets that were forgotten count until its end. */
  private final Map<Long, Long> bytesByProducer = new HashMap<>();

  private long sizeBytes;

  /** Adds an offset, in place of an earlier one of the same transaction. */
  void add(long producerId, String groupId, PartitionId partition, OffsetCommitValue value) {
    List<Pending> all =
        byGroup
            .computeIfAbsent(groupId, id -> new HashMap<>())
            .computeIfAbsent(partition, id -> new ArrayList<>(1));
    int earlier = indexOf(all, producerId);
    long bytes =
        bytesOf(groupId, value) - (earlier < 0 ? 0 : bytesOf(groupId, all.remove(earlier).value()));
    bytesByProducer.merge(producerId, bytes, Long::sum);
    sizeBytes += bytes;
    all.add(new Pending(producerId, value));
    byProducer.computeIfAbsent(producerId, id -> new HashSet<>()).add(new Key(groupId, partition));
  }

  /** Ends the producer's transaction; returns the offsets that take effect if it commits. */
  List<OffsetCommitted> end(long producerId, boolean isCommit) {
    List<OffsetCommitted> applied = new ArrayList<>();
    Set<Key> keys = byProducer.remove(producerId);
    sizeBytes -= Objects.requireNonNullElse(bytesByProducer.remove(producerId), 0L);
    for (Key key : keys == null ? Set.<Key>of() : keys) {
      List<Pending> all = of(key.groupId()).getOrDefault(key.partition(), List.of());
      int at = indexOf(all, producerId);
      if (at >= 0 && isCommit) {
        applied.add(new OffsetCommitted(key.groupId(), key.partition(), all.get(at).value()));
        all.subList(0, at).clear();
        at = 0;
      }
      if (at >= 0) {
        all.remove(at);
      }
      if (all.isEmpty()) {
        forget(key.groupId(), key.partition());
      }
    }
    return applied;
  }

  private static int indexOf(List<Pending> all, long producerId) {
    for (int i = 0; i < all.size(); i++) {
      if (all.get(i).producerId() == producerId) {
        return i;
      }
    }
    return -1;
  }

  /** Forgets all offsets of a partition, because a later one has taken effect or was deleted. */
  void forget(String groupId, PartitionId partition) {
    Map<PartitionId, List<Pending>> positions = byGroup.get(groupId);
    if (positions != null && positions.remove(partition) != null && positions.isEmpty()) {
      byGroup.remove(groupId);
    }
  }

  /** The partitions of the group with pending offsets; read-only. */
  Set<PartitionId> partitions(String groupId) {
    return Collections.unmodifiableSet(of(groupId).keySet());
  }

  private Map<PartitionId, List<Pending>> of(String groupId) {
    return byGroup.getOrDefault(groupId, Map.of());
  }

  /** The groups with pending offsets; read-only. */
  Set<String> groupIds() {
    return Collections.unmodifiableSet(byGroup.keySet());
  }

  /** An estimate of the heap that one offset takes here. */
  static long bytesOf(String groupId, OffsetCommitValue value) {
    return GroupSizes.ofOffsets(groupId) + GroupSizes.of(value);
  }

  long sizeBytes() {
    return sizeBytes;
  }
}
