package io.millrace.metadata;

import io.millrace.model.PartitionId;
import io.millrace.model.image.ClusterImage;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * The choice of when leaders move for traffic by themselves: after an imbalance has lasted for a
 * quarter of an hour, and each partition at most once a day. It goes by the latest reports, since a
 * burst stays in the averages long after its end.
 */
final class BusyLeaders {
  /** The traffic of the busiest broker, in bytes per second, below which nothing moves. */
  private static final long FLOOR = 1_000_000;

  /** The share of the mean from which a broker is busy. */
  private static final double BUSY = 1.1;

  private static final long LASTING_NANOS = TimeUnit.MINUTES.toNanos(15);

  /** A lull of up to this time does not end an imbalance. */
  private static final long LULL_NANOS = TimeUnit.MINUTES.toNanos(1);

  private static final long REST_NANOS = TimeUnit.DAYS.toNanos(1);

  private final Map<PartitionId, Long> movedNanos = new HashMap<>();
  private OptionalLong sinceNanos = OptionalLong.empty();
  private long lastSeenNanos;

  /**
   * Notes the brokers' latest traffic.
   *
   * @return whether it {@link #isDue is due}
   */
  boolean onTraffic(LongSummaryStatistics latest, long nowNanos) {
    if (latest.getMax() >= FLOOR && latest.getMax() > BUSY * latest.getAverage()) {
      if (sinceNanos.isEmpty() || nowNanos - lastSeenNanos > LULL_NANOS) {
        sinceNanos = OptionalLong.of(nowNanos);
      }
      lastSeenNanos = nowNanos;
    }
    return isDue(nowNanos);
  }

  private boolean isDue(long nowNanos) {
    return sinceNanos.isPresent()
        && lastSeenNanos - sinceNanos.getAsLong() >= LASTING_NANOS
        && nowNanos - lastSeenNanos <= LULL_NANOS;
  }

  void clear() {
    sinceNanos = OptionalLong.empty();
  }

  /** The exchanges to begin now, which need every broker and no other move. */
  List<Balancer.Move> next(ClusterImage image, DiskSizes sizes, long nowNanos) {
    if (!isDue(nowNanos)) {
      return List.of();
    }
    clear();
    if (!Balancer.unavailable(image, sizes).isEmpty() || Balancer.copying(image) > 0) {
      return List.of();
    }
    movedNanos.values().removeIf(then -> nowNanos - then >= REST_NANOS);
    List<Balancer.Move> moves =
        LeaderExchanges.plan(image, sizes, id -> !movedNanos.containsKey(id));
    moves.forEach(move -> movedNanos.put(move.id(), nowNanos));
    return moves;
  }
}
