package io.millrace.log.retention;

import io.millrace.model.TimeSource;

/**
 * A wall clock that protects records from expiring early when the system clock is set forward: it
 * never runs ahead of its start time plus the time that has really passed. If the system clock
 * stays ahead for a day, it is accepted, so that a clock that was wrong at the start of the process
 * does not keep records forever. A clock that is set back only makes records expire late.
 *
 * <p>Threading: safe from any thread.
 */
public final class RetentionClock {
  static final long AHEAD_TIMEOUT_MS = 24L * 60 * 60 * 1000;

  /** Differences up to this are normal clock adjustments, not jumps. */
  private static final long TOLERANCE_MS = 1_000;

  private static final long NANOS_PER_MS = 1_000_000;

  private final TimeSource time;
  private long baseWallMs;
  private long baseNanos;
  private boolean ahead;
  private long aheadSinceNanos;

  public RetentionClock(TimeSource time) {
    this.time = time;
    this.baseWallMs = time.wallClockMs();
    this.baseNanos = time.monotonicNanos();
  }

  /** Milliseconds since 1970-01-01 UTC, to compare records' timestamps with. */
  public synchronized long nowMs() {
    long wallMs = time.wallClockMs();
    long nanos = time.monotonicNanos();
    long passedMs = (nanos - baseNanos) / NANOS_PER_MS;
    if (wallMs <= baseWallMs + passedMs + TOLERANCE_MS) {
      ahead = false;
      return Math.min(wallMs, baseWallMs + passedMs);
    }
    if (!ahead) {
      ahead = true;
      aheadSinceNanos = nanos;
    }
    if ((nanos - aheadSinceNanos) / NANOS_PER_MS < AHEAD_TIMEOUT_MS) {
      return baseWallMs + passedMs;
    }
    ahead = false;
    baseWallMs = wallMs;
    baseNanos = nanos;
    return wallMs;
  }
}
