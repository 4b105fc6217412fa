package io.millrace.group;

import java.util.Objects;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * The timers of all groups of a coordinator, on monotonic time.
 *
 * <p>Most are session timeouts, which every heartbeat extends. So a timer that moves to a later
 * time keeps its place in the queue and is queued again when the old time comes: a heartbeat only
 * sets a field.
 */
final class Timers {
  /** What happens when a timer fires. */
  interface Action {
    void fire(GroupBatch batch);
  }

  /**
   * An entry of the queue. Once its timer has stopped or moved to an earlier one it is void, and
   * does not keep the timer's group in memory.
   */
  private static final class Place {
    private final long atNanos;
    private @Nullable Timer timer;

    Place(Timer timer, long atNanos) {
      this.timer = timer;
      this.atNanos = atNanos;
    }
  }

  private final PriorityQueue<Place> queue =
      new PriorityQueue<>((left, right) -> Long.signum(left.atNanos - right.atNanos));
  private int voidPlaces;

  /** A timer that is not running yet. */
  Timer newTimer(Action action) {
    return new Timer(action);
  }

  /** When {@link #fire} is due at the latest; {@link Long#MAX_VALUE} for never. */
  long nextDeadlineNanos() {
    Place first = first();
    return first == null ? Long.MAX_VALUE : first.atNanos;
  }

  /** Fires all timers that are due, earliest first. */
  void fire(GroupBatch batch) {
    for (Place place = first();
        place != null && place.atNanos - batch.nowNanos() <= 0;
        place = first()) {
      queue.poll();
      Objects.requireNonNull(place.timer).onPlaceReached(batch);
    }
  }

  /** The number of entries in the queue: at most twice that of the running timers. */
  int size() {
    return queue.size();
  }

  private @Nullable Place first() {
    while (!queue.isEmpty() && queue.element().timer == null) {
      queue.poll();
      voidPlaces--;
    }
    return queue.peek();
  }

  /** One timeout, that can be started, moved and stopped any number of times. */
  final class Timer {
    private final Action action;
    private @Nullable Place place;
    private long dueNanos;

    private Timer(Action action) {
      this.action = action;
    }

    /** Starts it, or moves it. */
    void startAt(long newDueNanos) {
      dueNanos = newDueNanos;
      if (place == null || newDueNanos - place.atNanos < 0) {
        stop();
        enqueue();
      }
    }

    void stop() {
      if (place == null) {
        return;
      }
      place.timer = null;
      place = null;
      if (++voidPlaces > queue.size() / 2) {
        queue.removeIf(each -> each.timer == null);
        voidPlaces = 0;
      }
    }

    boolean isRunning() {
      return place != null;
    }

    private void enqueue() {
      place = new Place(this, dueNanos);
      queue.add(place);
    }

    private void onPlaceReached(GroupBatch batch) {
      place = null;
      if (dueNanos - batch.nowNanos() > 0) {
        enqueue();
      } else {
        action.fire(batch);
      }
    }
  }
}
