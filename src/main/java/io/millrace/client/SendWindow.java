package io.millrace.client;

import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The limit on the batches that a connection has in flight while its broker is behind. Further
 * partitions take turns. Their batches collect records meanwhile, which a batch in the broker's
 * queue cannot. So a record waits for one round of the partitions, and not for two.
 *
 * <p>A late acknowledgement narrows the window, and a timely one widens it. An idle connection has
 * no limit, so a burst leaves at once.
 *
 * <p>Threading: the loop.
 */
final class SendWindow {
  /** Enough to keep a broker busy during its fsync. */
  static final int MIN_BATCHES = 256;

  /** The time after which a batch stops counting, so that stalled partitions hold up no others. */
  static final long MAX_AGE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** The most round trips that one round of all partitions takes. */
  private static final int ROUND_TRIPS = 4;

  private static final long NO_LIMIT = Integer.MAX_VALUE;

  private final ArrayDeque<Slot> slots = new ArrayDeque<>();
  private final SequencedSet<Sender> waiting = new LinkedHashSet<>();
  private int taken;
  private long limit = NO_LIMIT;
  private @Nullable Sender inTurn;

  /** The sender of a partition. */
  interface Sender {
    /** Sends what may be sent now. */
    void pump();
  }

  /** The place of a batch in the window. */
  static final class Slot {
    final long sentNanos;
    private boolean isFree;

    private Slot(long sentNanos) {
      this.sentNanos = sentNanos;
    }
  }

  Slot onSent(long nowNanos) {
    dropOld(nowNanos);
    Slot slot = new Slot(nowNanos);
    slots.add(slot);
    taken++;
    return slot;
  }

  /** Frees the place of a batch that was acknowledged or has failed. */
  void onOutcome(Slot slot, boolean isLate) {
    free(slot);
    if (taken == 0 && waiting.isEmpty()) {
      limit = NO_LIMIT;
    } else {
      limit = isLate ? Math.min(limit, taken) : limit + 1;
    }
  }

  /** Whether a batch that can still take records has to wait for its turn. */
  @SuppressWarnings("ReferenceEquality") // The sender itself.
  boolean holdsBack(Sender partition, long nowNanos) {
    return partition != inTurn && (hasWaiting() || !hasRoom(nowNanos));
  }

  void add(Sender partition) {
    waiting.add(partition);
  }

  boolean hasWaiting() {
    return !waiting.isEmpty();
  }

  /** Pumps the partitions that have waited longest, while there is room. */
  void serve(long nowNanos) {
    while (hasWaiting() && hasRoom(nowNanos)) {
      inTurn = waiting.removeFirst();
      inTurn.pump();
    }
    inTurn = null;
  }

  private boolean hasRoom(long nowNanos) {
    dropOld(nowNanos);
    return taken < Math.max(limit, Math.max(MIN_BATCHES, (taken + waiting.size()) / ROUND_TRIPS));
  }

  private void dropOld(long nowNanos) {
    while (!slots.isEmpty()
        && (slots.element().isFree || nowNanos - slots.element().sentNanos >= MAX_AGE_NANOS)) {
      free(slots.remove());
    }
  }

  private void free(Slot slot) {
    if (!slot.isFree) {
      slot.isFree = true;
      taken--;
    }
  }
}
