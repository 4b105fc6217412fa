package io.millrace.endpoint.session.read;

import io.millrace.endpoint.session.SessionLoop;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The rounds in which one event loop's filtered streams and subscriptions by URL report their
 * progress. Each tick takes an equal share of them, and spreads it over the time until the next, so
 * that thousands of reports never delay records.
 *
 * <p>Threading: its loop's event loop.
 */
final class ProgressRounds {
  static final int ROUND_MS = 5_000;
  private static final int TICKS = ROUND_MS / SessionLoop.TICK_MS;

  /**
   * The most time for the reports of one tick. On a node that is short of CPU time, they could take
   * longer than the tick. The loop would then miss its heartbeats, so the round takes longer
   * instead.
   */
  private static final long MAX_TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  private static final int SLICES = 20;
  private static final int MIN_SLICE = 16;
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(3);

  private final SessionLoop loop;

  /** When each one is due, in that order. */
  private final Map<RecordStream, Long> dueNanos = new LinkedHashMap<>();

  /** The reports that the present tick has yet to make. */
  private int left;

  private long tickNanos;
  private long spentNanos;
  private boolean isPaused;

  ProgressRounds(SessionLoop loop) {
    this.loop = loop;
  }

  void add(RecordStream stream, long nowNanos) {
    dueNanos.put(stream, nowNanos + TimeUnit.MILLISECONDS.toNanos(ROUND_MS));
  }

  void remove(RecordStream stream) {
    dueNanos.remove(stream);
  }

  void tick() {
    report(left); // A busy loop has not got to all slices.
    left = share();
    tickNanos = loop.nowNanos();
    spentNanos = 0;
    if (!isPaused) {
      reportSlice();
    }
  }

  private int share() {
    return dueNanos.size() / TICKS + 1;
  }

  private void reportSlice() {
    isPaused = false;
    report(Math.max(MIN_SLICE, share() / SLICES + 1));
    if (left > 0) {
      isPaused = true;
      loop.tasks().afterReading(PAUSE_NANOS, this::reportSlice);
    }
  }

  private void report(int most) {
    for (int i = 0; i < most && left > 0; i++) {
      left = spentNanos <= MAX_TICK_NANOS && reportNext() ? left - 1 : 0;
    }
  }

  /** Returns false if no stream is due. */
  private boolean reportNext() {
    long nowNanos = loop.nowNanos();
    if (dueNanos.isEmpty() || dueNanos.values().iterator().next() - tickNanos > 0) {
      return false;
    }
    RecordStream stream = dueNanos.keySet().iterator().next();
    remove(stream);
    add(stream, tickNanos);
    stream.onRound();
    spentNanos += loop.nowNanos() - nowNanos;
    return true;
  }
}
