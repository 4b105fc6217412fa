package io.millrace.group;

import io.millrace.group.GroupRecord.FirstDeliveryStored;
import io.millrace.model.PartitionId;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The times at which groups without any commit first got records of partitions that they start at
 * offset 0. That start ends soon afterwards, or a group that never commits would replay the
 * partition at each start.
 */
final class FirstDeliveries {
  private final Map<String, Map<PartitionId, Long>> byGroup = new HashMap<>();
  private long sizeBytes;

  void replay(FirstDeliveryStored record) {
    String groupId = record.groupId();
    sizeBytes -= sizeBytesOf(groupId);
    Map<PartitionId, Long> own = byGroup.computeIfAbsent(groupId, missing -> new HashMap<>(2));
    Long atMs = record.value();
    if (atMs == null) {
      own.remove(record.partition());
    } else {
      own.put(record.partition(), atMs);
    }
    if (own.isEmpty()) {
      byGroup.remove(groupId);
    }
    sizeBytes += sizeBytesOf(groupId);
  }

  long sizeBytes() {
    return sizeBytes;
  }

  private long sizeBytesOf(String groupId) {
    int count = of(groupId).size();
    return count == 0 ? 0 : GroupSizes.ofOffsets(groupId) + count * GroupSizes.ENTRY_BYTES;
  }

  private Map<PartitionId, Long> of(String groupId) {
    return byGroup.getOrDefault(groupId, Map.of());
  }

  /** The time in milliseconds since 1970; null if no member has got records there. */
  @Nullable Long find(String groupId, PartitionId partition) {
    return of(groupId).get(partition);
  }

  void delete(GroupBatch batch, String groupId, Predicate<PartitionId> which) {
    of(groupId).keySet().stream()
        .filter(which)
        .forEach(partition -> batch.append(new FirstDeliveryStored(groupId, partition, null)));
  }
}
