package io.millrace.endpoint;

import io.millrace.model.TimeSource;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;

/** The machine's clocks, of which a test can put the monotonic one forward. */
public final class SkippingTime implements TimeSource {
  private final AtomicLong skippedNanos = new AtomicLong();
  private volatile LongSupplier baseNanos = SYSTEM::monotonicNanos;

  /** Stops the monotonic clock, so that only {@link #skip} moves it. */
  public void freeze() {
    long nowNanos = baseNanos.getAsLong();
    baseNanos = () -> nowNanos;
  }

  public void skip(Duration time) {
    skippedNanos.addAndGet(time.toNanos());
  }

  @Override
  public long wallClockMs() {
    return SYSTEM.wallClockMs();
  }

  @Override
  public long monotonicNanos() {
    return baseNanos.getAsLong() + skippedNanos.get();
  }
}
