package io.millrace.endpoint;

import io.millrace.model.TimeSource;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

/** The machine's clocks, of which a test can put the monotonic one forward. */
public final class SkippingTime implements TimeSource {
  private final AtomicLong skippedNanos = new AtomicLong();

  public void skip(Duration time) {
    skippedNanos.addAndGet(time.toNanos());
  }

  @Override
  public long wallClockMs() {
    return SYSTEM.wallClockMs();
  }

  @Override
  public long monotonicNanos() {
    return SYSTEM.monotonicNanos() + skippedNanos.get();
  }
}
