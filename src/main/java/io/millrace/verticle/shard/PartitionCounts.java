package io.millrace.verticle.shard;

import io.millrace.model.ByteRates;
import io.millrace.model.PartitionId;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;

/** The bytes that were written to and read from this node's partitions, up to some time. */
public record PartitionCounts(long atNanos, Map<PartitionId, Bytes> partitions) {
  /** The rate in bytes per second below which a partition counts as quiet. */
  private static final long QUIET = 10;

  /** The bytes of one partition since it was opened. */
  public record Bytes(long in, long out) {
    private static final Bytes NONE = new Bytes(0, 0);
  }

  /** The rates since an earlier count, without quiet partitions. */
  public Map<PartitionId, ByteRates> ratesSince(PartitionCounts earlier) {
    double seconds = Math.max(0.5, (atNanos - earlier.atNanos) / 1e9);
    Map<PartitionId, ByteRates> rates = new HashMap<>();
    partitions.forEach(
        (id, now) -> {
          Bytes then = earlier.partitions.getOrDefault(id, Bytes.NONE);
          ByteRates rate =
              new ByteRates(
                  Math.round(Math.max(0, now.in() - then.in()) / seconds),
                  Math.round(Math.max(0, now.out() - then.out()) / seconds));
          if (rate.bytesPerSecond() >= QUIET) {
            rates.put(id, rate);
          }
        });
    return rates;
  }

  /** At most so many of these partitions, the busiest first. */
  public static Map<PartitionId, ByteRates> busiest(Map<PartitionId, ByteRates> rates, int limit) {
    Map<PartitionId, ByteRates> busiest = new LinkedHashMap<>();
    rates.entrySet().stream()
        .sorted(Comparator.comparingLong(each -> -each.getValue().bytesPerSecond()))
        .limit(limit)
        .forEach(each -> busiest.put(each.getKey(), each.getValue()));
    return busiest;
  }
}
