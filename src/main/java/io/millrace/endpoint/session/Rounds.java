package io.millrace.endpoint.session;

import io.millrace.endpoint.session.LoopScheduler.Priority;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The periodic visits of an event loop's sessions or streams. With thousands of them, each tick
 * gives the scheduler an equal share, so that their pings and reports do not all leave together.
 * While records flow, a share runs in slices. Otherwise it runs at once, and the loop can sleep.
 *
 * <p>Threading: its loop's event loop.
 */
public final class Rounds<T> {
  /** The share of a tick would hold up records for milliseconds from so many members on. */
  private static final int SLICED_MEMBERS = 4_096;

  private static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(SessionLoop.TICK_MS);
  private static final long SLICE_NANOS = TICK_NANOS / 50;
  private static final int TICKS_UNTIL_QUIET = 1_000 / SessionLoop.TICK_MS;

  private final SessionLoop loop;
  private final Priority priority;
  private final long periodNanos;
  private final long ticks;
  private final Consumer<T> visit;

  private final Map<T, Place<T>> places = new HashMap<>();

  /** The member whose last visit is the oldest; null if there is none. */
  private @Nullable Place<T> oldest;

  private long tickNanos;
  private long share;
  private long left;

  /** The visits of this tick that are left to later slices. */
  private long deferred;

  private boolean isScheduled;
  private long deliveries;

  /** The ticks that are still sliced, unless more records are delivered. */
  private int slicedTicks;

  /**
   * A member in the ring. A visit changes no reference in it, since each young collection would
   * have to scan all that did.
   */
  private static final class Place<T> {
    private final T member;
    private long visitedNanos;
    private boolean rests;
    private long restsUntilNanos;
    private Place<T> previous = this;
    private Place<T> next = this;

    Place(T member, long visitedNanos) {
      this.member = member;
      this.visitedNanos = visitedNanos;
    }
  }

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
    remove(member);
    Place<T> place = new Place<>(member, loop.nowNanos());
    places.put(member, place);
    if (oldest == null) {
      oldest = place;
    } else {
      place.next = oldest;
      place.previous = oldest.previous;
      place.previous.next = place;
      place.next.previous = place;
    }
  }

  public void remove(T member) {
    Place<T> place = places.remove(member);
    if (place == null) {
      return;
    }
    place.previous.next = place.next;
    place.next.previous = place.previous;
    if (place == oldest) {
      oldest = places.isEmpty() ? null : place.next;
    }
  }

  /** Passes over a member for so long from this tick on; 0 ends its rest. */
  void rest(T member, long nanos) {
    Place<T> place = places.get(member);
    if (place != null) {
      place.rests = nanos > 0;
      place.restsUntilNanos = tickNanos + nanos;
    }
  }

  public void tick() {
    long delivered = loop.scheduler().deliveries();
    slicedTicks = delivered != deliveries ? TICKS_UNTIL_QUIET : Math.max(0, slicedTicks - 1);
    deliveries = delivered;
    int size = places.size();
    tickNanos = loop.nowNanos();
    share = Math.max(loop.services().crowdLimits().readersPerStep(), size / ticks + 1);
    left = Math.min(size, left + share);
    if (!isScheduled && left > 0) {
      isScheduled = true;
      beginSlice();
    }
  }

  /** A slice makes the visits that are due by now, so a busy loop makes as many as an idle one. */
  private void beginSlice() {
    long laterNanos = Math.max(0, tickNanos + TICK_NANOS - SLICE_NANOS - loop.nowNanos());
    boolean isSliced = slicedTicks > 0 && places.size() >= SLICED_MEMBERS;
    deferred = isSliced ? Math.min(left - 1, share * laterNanos / TICK_NANOS) : 0;
    loop.repeat(priority, this::visitNext);
  }

  private boolean visitNext() {
    Place<T> place = oldest;
    while (left > deferred
        && place != null
        && place.rests
        && place.restsUntilNanos - tickNanos > 0) {
      left--;
      place.visitedNanos = tickNanos;
      place = place.next;
      oldest = place;
    }
    if (left == 0 || place == null || tickNanos - place.visitedNanos < periodNanos) {
      left = 0;
      isScheduled = false;
      return false;
    } else if (left <= deferred) {
      loop.tasks().afterReading(SLICE_NANOS, this::beginSlice);
      return false;
    }
    left--;
    oldest = place.next;
    place.visitedNanos = tickNanos;
    visit.accept(place.member);
    return true;
  }
}
