package io.millrace.model.status;

import io.millrace.model.ReplyRoute;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The measurements of the network between this node and one other: the round trip, and the records
 * that are arriving. The connections write them; flow control and the diagnosis read them. All
 * times are monotonic.
 *
 * <p>Threading: thread-safe.
 */
public final class PeerTraffic {
  private static final long ROUND_TRIP_KEPT_NANOS = 2_000_000_000;
  private static final long PERIOD_NANOS = 5_000_000_000L;

  private final Map<String, Long> lastArrivalNanos = new HashMap<>();
  private final Map<String, Long> newestAnsweredNanos = new HashMap<>();
  private final LinkActivity link = new LinkActivity();
  private long roundTripNanos;
  private long recentRoundTripNanos;
  private long recentSinceNanos;
  private long periodStartNanos;
  private long countedUntilNanos;
  private long periodBytes;
  private long periodBusyNanos;
  private Optional<Load> load = Optional.empty();

  /**
   * The replication from the other node over some seconds.
   *
   * @param busyShare the share of that time in which records were on the network, 0 to 1
   */
  public record Load(long bytesPerSecond, double busyShare, long roundTripNanos) {}

  public LinkActivity link() {
    return link;
  }

  /** Adds the round trip of a ping. */
  public synchronized void onRoundTrip(long nanos, long nowNanos) {
    if (roundTripNanos == 0 || nowNanos - recentSinceNanos >= ROUND_TRIP_KEPT_NANOS) {
      roundTripNanos = roundTripNanos == 0 ? nanos : recentRoundTripNanos;
      recentRoundTripNanos = nanos;
      recentSinceNanos = nowNanos;
    }
    recentRoundTripNanos = Math.min(recentRoundTripNanos, nanos);
    roundTripNanos = Math.min(roundTripNanos, nanos);
  }

  /** The shortest round trip of the last seconds, since some pings queue; 0 before the first. */
  public synchronized long roundTripNanos() {
    return roundTripNanos;
  }

  /**
   * Adds a piece of a reply that takes several reads.
   *
   * @param waitedNanos the time for which the network is known to have carried it
   */
  public synchronized void onPiece(ReplyRoute route, int bytes, long waitedNanos, long nowNanos) {
    link.onHeard();
    if (lastArrivalNanos.isEmpty() || nowNanos - countedUntilNanos > PERIOD_NANOS) {
      countedUntilNanos = nowNanos;
      beginPeriod(Optional.empty());
    }
    lastArrivalNanos.put(route.connection(), nowNanos);
    // Connections overlap, and each moment counts once.
    long passedNanos = Math.max(0, nowNanos - countedUntilNanos);
    countedUntilNanos += passedNanos;
    periodBusyNanos += Math.min(waitedNanos, passedNanos);
    periodBytes += bytes;
    double lengthNanos = (double) (countedUntilNanos - periodStartNanos);
    if (lengthNanos >= PERIOD_NANOS) {
      long bytesPerSecond = (long) (periodBytes * 1e9 / lengthNanos);
      beginPeriod(
          Optional.of(new Load(bytesPerSecond, periodBusyNanos / lengthNanos, roundTripNanos)));
    }
  }

  private void beginPeriod(Optional<Load> ofLast) {
    load = ofLast;
    periodStartNanos = countedUntilNanos;
    periodBytes = 0;
    periodBusyNanos = 0;
  }

  /** The load of the last seconds; empty unless large replies have kept arriving. */
  public synchronized Optional<Load> load(long nowNanos) {
    return nowNanos - countedUntilNanos > PERIOD_NANOS ? Optional.empty() : load;
  }

  /** Notes a reply to the fetch that was sent at this time. */
  public synchronized void onAnswered(ReplyRoute route, long sentNanos) {
    newestAnsweredNanos.merge(
        route.connection(), sentNanos, (one, other) -> one - other > 0 ? one : other);
  }

  /**
   * Whether an overdue reply may still be on its way: its connection is delivering records, and no
   * fetch that was sent after its deadline has overtaken it.
   *
   * @param sinceNanos a connection that has delivered nothing since then is idle
   */
  public synchronized boolean mayStillArrive(
      ReplyRoute route, long deadlineNanos, long sinceNanos) {
    return lastArrivalNanos.getOrDefault(route.connection(), sinceNanos) - sinceNanos > 0
        && newestAnsweredNanos.getOrDefault(route.connection(), deadlineNanos) - deadlineNanos <= 0;
  }
}
