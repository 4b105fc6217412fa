package io.millrace.endpoint.session;

import java.util.ArrayDeque;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * The rounds in which the sessions of one event loop check their timeouts. With thousands of them,
 * each tick takes an equal share, so that neither the checks nor their pings delay records.
 *
 * <p>Threading: its loop's event loop.
 */
final class SweepRounds {
  private static final int LEAST_SHARE = 256;
  private static final int MAX_TICKS = 10;

  private final Set<StreamSession> sessions;
  private final long ticks;
  private final ArrayDeque<StreamSession> left = new ArrayDeque<>();
  private long share;

  /**
   * @param sessions the open ones, at any time
   */
  SweepRounds(Set<StreamSession> sessions, SessionLimits limits) {
    this.sessions = sessions;
    // A ping that is a round late must leave time for its answer.
    long spareMs =
        TimeUnit.NANOSECONDS.toMillis(limits.pingTimeoutNanos() - limits.pingIntervalNanos());
    this.ticks = Math.max(1, Math.min(MAX_TICKS, spareMs / 3 / SessionLoop.TICK_MS));
  }

  void tick(long nowNanos) {
    if (left.isEmpty()) {
      left.addAll(sessions);
      share = Math.max(LEAST_SHARE, (left.size() + ticks - 1) / ticks);
    }
    for (int swept = 0; swept < share && !left.isEmpty(); swept++) {
      StreamSession session = left.remove();
      if (sessions.contains(session)) {
        session.sweep(nowNanos);
      }
    }
  }
}
