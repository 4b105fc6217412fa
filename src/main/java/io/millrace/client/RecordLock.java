package io.millrace.client;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;

/**
 * A worker's knowledge of the lock of one delivery. The record waits in the client, is then given
 * to the program, and is settled by the one answer that is sent for it.
 *
 * <p>Threading: safe from any thread.
 */
final class RecordLock {
  private enum Stage {
    WAITING,
    GIVEN,
    SETTLED
  }

  private final int durationMs;
  private final AtomicReference<Stage> stage = new AtomicReference<>(Stage.WAITING);

  /** The arrival, or the time at which the last confirmed renewal was asked for. */
  private volatile long startNanos;

  /** As {@link #startNanos}, but also for a renewal without an answer. */
  private volatile long askedNanos;

  /** The time from which the program is owed a whole lock. */
  private volatile long neededNanos;

  RecordLock(int durationMs, long receivedNanos) {
    this.durationMs = durationMs;
    this.startNanos = receivedNanos;
    this.askedNanos = receivedNanos;
    this.neededNanos = receivedNanos;
  }

  int durationMs() {
    return durationMs;
  }

  private long durationNanos() {
    return TimeUnit.MILLISECONDS.toNanos(durationMs);
  }

  boolean isWaiting() {
    return stage.get() == Stage.WAITING;
  }

  boolean isSettled() {
    return stage.get() == Stage.SETTLED;
  }

  /** Marks the record as the program's; false if it has gone back, or has too little time left. */
  boolean give(long nowNanos) {
    if (isNearlyOver(nowNanos) || !stage.compareAndSet(Stage.WAITING, Stage.GIVEN)) {
      return false;
    }
    needFrom(nowNanos);
    return true;
  }

  /** Settles a record that still waits; false if it does not. */
  boolean withdraw() {
    return stage.compareAndSet(Stage.WAITING, Stage.SETTLED);
  }

  /** Returns false if it was settled before. */
  boolean settle() {
    return stage.getAndSet(Stage.SETTLED) != Stage.SETTLED;
  }

  /** Asks that the lock last for a whole duration from now. */
  void needFrom(long nowNanos) {
    neededNanos = nowNanos;
  }

  boolean isNeeded(long nowNanos) {
    return nowNanos - neededNanos < durationNanos();
  }

  /** Whether a third of the lock has passed, and it would end more than a tenth too early. */
  boolean isDueForRenewal(long nowNanos) {
    return nowNanos - askedNanos >= durationNanos() / 3
        && neededNanos - askedNanos > durationNanos() / 10;
  }

  void onRenewing(long nowNanos) {
    askedNanos = nowNanos;
  }

  void onRenewed(long sinceNanos) {
    if (sinceNanos - startNanos > 0) {
      startNanos = sinceNanos;
    }
  }

  boolean isNearlyOver(long nowNanos) {
    return nowNanos - startNanos >= durationNanos() * 2 / 3;
  }

  /** Whether nobody needs the lock, and it has ended even if its last renewal was slow. */
  boolean isLongOver(long nowNanos) {
    return !isNeeded(nowNanos) && nowNanos - askedNanos >= 2 * durationNanos();
  }
}
