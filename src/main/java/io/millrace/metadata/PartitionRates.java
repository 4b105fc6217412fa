package io.millrace.metadata;

import io.millrace.model.ByteRates;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import java.util.HashMap;
import java.util.Map;

/** An immutable snapshot of the partitions' average traffic. */
final class PartitionRates {
  /** The cluster's traffic, in bytes per second, below which it has no say in plans. */
  private static final long FLOOR = 50_000;

  private final Map<PartitionId, ByteRates> rates;
  private final boolean matters;

  PartitionRates(Map<PartitionId, ByteRates> rates) {
    this.rates = rates;
    this.matters = rates.values().stream().mapToLong(ByteRates::bytesPerSecond).sum() >= FLOOR;
  }

  /** Whether there is enough traffic to balance by it. */
  boolean matters() {
    return matters;
  }

  ByteRates of(PartitionId id) {
    return rates.getOrDefault(id, ByteRates.NONE);
  }

  /** The bytes per second of the partitions that each broker leads in this image. */
  Map<NodeId, Long> byLeader(ClusterImage image) {
    Map<NodeId, Long> sums = new HashMap<>();
    rates.forEach(
        (id, rate) ->
            image
                .partition(id)
                .flatMap(PartitionImage::leader)
                .ifPresent(leader -> sums.merge(leader, rate.bytesPerSecond(), Long::sum)));
    return sums;
  }
}
