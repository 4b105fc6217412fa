package io.millrace.testing;

import io.millrace.model.TimeSource;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Virtual time, which passes from event to event. Events of one instant run in the order in which
 * they were added, so the same seed gives the same course.
 */
public final class SimulatedTime implements TimeSource {
  public static final long MS = 1_000_000;
  public static final long EPOCH_MS = 1_700_000_000_000L;

  private final PriorityQueue<Event> events = new PriorityQueue<>();
  private final Random random;
  private final boolean wallClockRuns;
  private long nanos;
  private long number;

  /** A time whose wall clock stands at {@link #EPOCH_MS}. */
  public SimulatedTime(long seed) {
    this(seed, 1_000_000_000L, false);
  }

  private SimulatedTime(long seed, long startMs, boolean wallClockRuns) {
    this.random = Seeds.random(seed);
    this.nanos = startMs * MS;
    this.wallClockRuns = wallClockRuns;
  }

  /** A time whose two clocks agree, for a world that has its own random numbers. */
  public static SimulatedTime startingAt(long startMs) {
    return new SimulatedTime(0, startMs, true);
  }

  public Random random() {
    return random;
  }

  /** Between these two, in milliseconds. */
  public long between(long fromMs, long toMs) {
    return fromMs * MS + (long) (random.nextDouble() * (toMs - fromMs) * MS);
  }

  public Event after(long delayNanos, Runnable task) {
    Event event = new Event(nanos + delayNanos, number++, task);
    events.add(event);
    return event;
  }

  public Event afterMs(long delayMs, Runnable task) {
    return after(TimeUnit.MILLISECONDS.toNanos(delayMs), task);
  }

  /** The number of events that are due in more than so many milliseconds. */
  public long eventsAfter(long ms) {
    return events.stream()
        .filter(each -> !each.isCancelled && each.atNanos > nanos + ms * MS)
        .count();
  }

  /** Lets so much time pass. */
  public void run(long durationNanos) {
    advance(() -> false, nanos + durationNanos);
  }

  public void runMs(long durationMs) {
    run(durationMs * MS);
  }

  /** Lets time pass until the condition holds; false if it does not within so much time. */
  public boolean runUntil(BooleanSupplier condition, long maxMs) {
    return advance(condition, nanos + maxMs * MS);
  }

  private boolean advance(BooleanSupplier condition, long endNanos) {
    while (!condition.getAsBoolean()) {
      if (events.isEmpty() || events.element().atNanos > endNanos) {
        nanos = endNanos;
        return condition.getAsBoolean();
      }
      Event next = events.remove();
      nanos = Math.max(nanos, next.atNanos);
      if (!next.isCancelled) {
        next.task.run();
      }
    }
    return true;
  }

  @Override
  public long wallClockMs() {
    return wallClockRuns ? nanos / MS : EPOCH_MS;
  }

  @Override
  public long monotonicNanos() {
    return nanos;
  }

  /** A task that waits for its time. */
  public static final class Event implements Comparable<Event> {
    private final long atNanos;
    private final long number;
    private final Runnable task;
    private boolean isCancelled;

    private Event(long atNanos, long number, Runnable task) {
      this.atNanos = atNanos;
      this.number = number;
      this.task = task;
    }

    public void cancel() {
      isCancelled = true;
    }

    @Override
    public int compareTo(Event other) {
      int byTime = Long.compare(atNanos, other.atNanos);
      return byTime != 0 ? byTime : Long.compare(number, other.number);
    }
  }
}
