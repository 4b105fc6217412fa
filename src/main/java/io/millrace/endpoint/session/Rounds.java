package io.millrace.endpoint.session;

import io.millrace.endpoint.session.LoopScheduler.Priority;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The periodic visits of an event loop's sessions or streams. With thousands of them, each tick
 * gives the scheduler an equal share, so that their pings and reports do not all leave together.
 *
 * <p>Threading: its loop's event loop.
 */
public final class Rounds<T> {
  private final SessionLoop loop;
  private final Priority priority;
  private final long periodNanos;
  private final long ticks;
  private final Consumer<T> visit;

  /** The time of each member's last visit, the oldest first. */
  private final Map<T, Long> visitedNanos = new LinkedHashMap<>();

  private long tickNanos;
  private long left;
  private boolean isScheduled;

  /**
   * @param periodMs the least time between two visits of a member
   * @param roundMs the time over which a round may be spread
   */
  public Rounds(
      SessionLoop loop, Priority priority, long periodMs, long roundMs, Consumer<T> visit) {
    this.loop = loop;
    this.priority = priority;
    this.periodNanos = TimeUnit.MILLISECONDS.toNanos(periodMs);
    this.ticks = Math.max(1, roundMs / SessionLoop.TICK_MS);
    this.visit = visit;
  }

  public void add(T member) {
    visitedNanos.put(member, loop.nowNanos());
  }

  public void remove(T member) {
    visitedNanos.remove(member);
  }

  public void tick() {
    int size = visitedNanos.size();
    tickNanos = loop.nowNanos();
    left =
        Math.min(
            size,
            left + Math.max(loop.services().crowdLimits().readersPerStep(), size / ticks + 1));
    if (!isScheduled && left > 0) {
      isScheduled = true;
      loop.repeat(priority, this::visitNext);
    }
  }

  private boolean visitNext() {
    if (left == 0
        || visitedNanos.isEmpty()
        || tickNanos - visitedNanos.values().iterator().next() < periodNanos) {
      left = 0;
      isScheduled = false;
      return false;
    }
    left--;
    T member = visitedNanos.keySet().iterator().next();
    remove(member);
    visitedNanos.put(member, tickNanos);
    visit.accept(member);
    return true;
  }
}
