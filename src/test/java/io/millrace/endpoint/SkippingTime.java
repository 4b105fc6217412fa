package io.millrace.endpoint;

import io.millrace.model.TimeSource;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/** The machine's clocks, which a test can put forward separately. */
public final class SkippingTime implements TimeSource {
  private final AtomicLong skippedNanos = new AtomicLong();
  private final AtomicLong skippedWallMs = new AtomicLong();
  private volatile LongSupplier baseNanos = SYSTEM::monotonicNanos;

  /** Stops the monotonic clock, so that only {@link #skip} moves it. */
  public void freeze() {
    long nowNanos = baseNanos.getAsLong();
    baseNanos = () -> nowNanos;
  }

  /** Lets the monotonic clock catch up with the machine's and run again. */
  public void thaw() {
    baseNanos = SYSTEM::monotonicNanos;
  }

  public void skipWallClock(Duration time) {
    skippedWallMs.addAndGet(time.toMillis());
  }

  public void skip(Duration time) {
    skippedNanos.addAndGet(time.toNanos());
  }

  @Override
  public long wallClockMs() {
    return SYSTEM.wallClockMs() + skippedWallMs.get();
  }

  @Override
  public long monotonicNanos() {
    return baseNanos.getAsLong() + skippedNanos.get();
  }
}
