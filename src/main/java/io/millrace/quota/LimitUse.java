package io.millrace.quota;

import io.millrace.model.quota.QuotaKey;
import io.millrace.model.quota.QuotaPauses;
import io.millrace.model.quota.RateLimit;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The use of one limit by all clients of this node that share it: the time until which they have
 * used up its rate. Clients that have been idle may use up to 10 s at once.
 *
 * <p>Threading: thread-safe.
 */
final class LimitUse {
  static final long BURST_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** Beyond this, what clients owe is forgiven. */
  private static final long MAX_OWED_NANOS = TimeUnit.HOURS.toNanos(1);

  private static final long REMEMBERED_NANOS = TimeUnit.MINUTES.toNanos(10);

  /** A subject's burst, and as much again for the request that ends it. */
  private static final long SHARE_NANOS = 2 * BURST_NANOS;

  private static final long MAX_EXCESS_NANOS = TimeUnit.MINUTES.toNanos(10);

  static final int MAX_PAUSE_MS = 10_000;
  private static final int MAX_SHORT_PAUSE_MS = 1_000;

  private final RateLimit limit;
  private final AtomicLong usedUntilNanos;
  private long shareUntilNanos;
  private long excessUntilNanos;
  private long pauses;
  private long firstPauseNanos;
  private long lastPauseNanos;

  LimitUse(RateLimit limit, long nowNanos) {
    this.limit = limit;
    this.usedUntilNanos = new AtomicLong(nowNanos - BURST_NANOS);
    this.shareUntilNanos = nowNanos;
    this.excessUntilNanos = nowNanos;
  }

  RateLimit limit() {
    return limit;
  }

  /** Counts use, in the unit of the limit times seconds. */
  void add(double amount, long nowNanos) {
    long costNanos = costNanos(amount);
    long before;
    long after;
    do {
      before = usedUntilNanos.get();
      long owedNanos = Math.max(-BURST_NANOS, before - nowNanos);
      after = nowNanos + Math.min(MAX_OWED_NANOS, owedNanos + costNanos);
    } while (!usedUntilNanos.compareAndSet(before, after));
  }

  private long costNanos(double amount) {
    return Math.min(
        2 * MAX_OWED_NANOS, (long) (amount / limit.rate() * TimeUnit.SECONDS.toNanos(1)));
  }

  /** The part of a subject's use that its own rate covers. The rest is its excess. */
  synchronized double takeShare(double amount, long nowNanos) {
    long takenNanos = Math.max(0, shareUntilNanos - nowNanos);
    double share = Math.min(amount, limit.rate() * Math.max(0, SHARE_NANOS - takenNanos) / 1e9);
    shareUntilNanos = nowNanos + takenNanos + costNanos(share);
    return share;
  }

  /**
   * Counts the excess of an issuer's subject apart, so that it pauses no other subject. That
   * account has the same rate and a limit, or an issuer could escape its quota by inventing
   * subjects.
   */
  synchronized void addExcess(double amount, long nowNanos) {
    long owedNanos = Math.max(0, excessUntilNanos - nowNanos);
    if (owedNanos > MAX_EXCESS_NANOS) {
      add(amount, nowNanos);
    } else {
      excessUntilNanos = nowNanos + Math.min(MAX_OWED_NANOS, owedNanos + costNanos(amount));
    }
  }

  /** How long clients must pause before they use more; the rest stays owed. */
  int pauseMs(long nowNanos) {
    long owedNanos = Math.max(0, usedUntilNanos.get() - nowNanos);
    boolean isShort =
        limit.key() == QuotaKey.REQUEST_PERCENTAGE
            || limit.key() == QuotaKey.CONNECTION_CREATION_RATE;
    // Rounded up, so that nobody comes back too early.
    return (int)
        Math.min(
            isShort ? MAX_SHORT_PAUSE_MS : MAX_PAUSE_MS,
            TimeUnit.NANOSECONDS.toMillis(owedNanos + 999_999));
  }

  long owedNanos(long nowNanos) {
    return usedUntilNanos.get() - nowNanos;
  }

  /** A client has to pause. Pauses are counted anew when there was none for long. */
  synchronized void paused(long nowNanos) {
    if (pauses == 0 || nowNanos - lastPauseNanos > REMEMBERED_NANOS) {
      pauses = 0;
      firstPauseNanos = nowNanos;
    }
    pauses++;
    lastPauseNanos = nowNanos;
  }

  /** The pauses of clients, unless the last one was long ago. */
  synchronized Optional<QuotaPauses> pauses(long nowNanos) {
    return pauses == 0 || nowNanos - lastPauseNanos > REMEMBERED_NANOS
        ? Optional.empty()
        : Optional.of(
            new QuotaPauses(
                limit,
                pauses,
                TimeUnit.NANOSECONDS.toMillis(nowNanos - firstPauseNanos),
                TimeUnit.NANOSECONDS.toMillis(nowNanos - lastPauseNanos)));
  }

  /** Whether the whole burst is free, so that this is as good as a new one. */
  synchronized boolean isFree(long nowNanos) {
    return usedUntilNanos.get() - nowNanos <= -BURST_NANOS && excessUntilNanos - nowNanos <= 0;
  }
}
