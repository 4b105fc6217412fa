package io.millrace.endpoint.session.read;

import io.millrace.endpoint.session.SessionLoop;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * The rounds in which one event loop's filtered streams and subscriptions by URL report their
 * progress. Each tick takes an equal share of them, so that thousands of reports never delay
 * records.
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

  /** When each one is due, in that order. */
  private final Map<RecordStream, Long> dueNanos = new LinkedHashMap<>();

  void add(RecordStream stream, long nowNanos) {
    dueNanos.put(stream, nowNanos + TimeUnit.MILLISECONDS.toNanos(ROUND_MS));
  }

  void remove(RecordStream stream) {
    dueNanos.remove(stream);
  }

  void tick(LongSupplier clock) {
    long nowNanos = clock.getAsLong();

    for (int left = dueNanos.size() / TICKS + 1; left > 0 && !dueNanos.isEmpty(); left--) {
      Map.Entry<RecordStream, Long> first = dueNanos.entrySet().iterator().next();
      if (first.getValue() - nowNanos > 0) {
        return;
      }
      RecordStream stream = first.getKey();
      remove(stream);
      add(stream, nowNanos);
      stream.onRound();
      if (clock.getAsLong() - nowNanos > MAX_TICK_NANOS) {
        return;
      }
    }
  }
}
