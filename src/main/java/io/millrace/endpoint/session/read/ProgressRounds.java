package io.millrace.endpoint.session.read;

import io.millrace.endpoint.session.SessionLoop;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The rounds in which the filtered streams of one event loop report their progress. Each tick takes
 * an equal share of them, so that thousands of reports never delay records.
 *
 * <p>Threading: its loop's event loop.
 */
final class ProgressRounds {
  static final int ROUND_MS = 5_000;
  private static final int TICKS = ROUND_MS / SessionLoop.TICK_MS;

  /** When each one is due, in that order. */
  private final Map<StreamFilter, Long> dueNanos = new LinkedHashMap<>();

  void add(StreamFilter filter, long nowNanos) {
    dueNanos.put(filter, nowNanos + TimeUnit.MILLISECONDS.toNanos(ROUND_MS));
  }

  void remove(StreamFilter filter) {
    dueNanos.remove(filter);
  }

  void tick(long nowNanos) {
    for (int left = dueNanos.size() / TICKS + 1; left > 0 && !dueNanos.isEmpty(); left--) {
      Map.Entry<StreamFilter, Long> first = dueNanos.entrySet().iterator().next();
      if (first.getValue() - nowNanos > 0) {
        return;
      }
      StreamFilter filter = first.getKey();
      remove(filter);
      add(filter, nowNanos);
      filter.onRound();
    }
  }
}
