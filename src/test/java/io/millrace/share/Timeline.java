package io.millrace.share;

import io.millrace.model.TimeSource;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Virtual time, with the events that are due in it; those of one millisecond keep their order. */
final class Timeline implements TimeSource {
  private final PriorityQueue<Event> events =
      new PriorityQueue<>(Comparator.comparingLong(Event::atMs).thenComparingLong(Event::number));
  private long nowMs = 1_700_000_000_000L;
  private long nextNumber;

  private record Event(long atMs, long number, Runnable action) {}

  @Override
  public long wallClockMs() {
    return nowMs;
  }

  @Override
  public long monotonicNanos() {
    return TimeUnit.MILLISECONDS.toNanos(nowMs);
  }

  void after(long delayMs, Runnable action) {
    events.add(new Event(nowMs + delayMs, nextNumber++, action));
  }

  void pass(long ms) {
    passUntil(() -> false, ms);
  }

  /** Returns whether the condition came to hold within so many milliseconds. */
  boolean passUntil(BooleanSupplier condition, long maxMs) {
    long untilMs = nowMs + maxMs;
    while (!condition.getAsBoolean()) {
      if (events.isEmpty() || events.element().atMs() > untilMs) {
        nowMs = untilMs;
        return false;
      }
      Event next = events.remove();
      nowMs = next.atMs();
      next.action().run();
    }
    return true;
  }
}
