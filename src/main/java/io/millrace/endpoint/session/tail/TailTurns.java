package io.millrace.endpoint.session.tail;

import io.millrace.endpoint.session.LoopScheduler.Priority;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.StreamSession;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The queue of an event loop's sessions for which broadcasts with many recipients have records. A
 * turn serves some sessions, each for all its partitions, so that each socket is written once.
 * Between turns the loop reads, so later sessions get newer records in that same write.
 *
 * <p>A write costs about the same for one small record as for ten. If records come so often that
 * the queue never empties, writing would therefore take all of the loop's time, however few they
 * are. From the third round on, a pause after each turn leaves a third of that time free, unless it
 * would hold up a broadcast.
 *
 * <p>Threading: its loop's event loop.
 */
final class TailTurns {

  /** A turn may have been long only because the process stood still. */
  private static final long MAX_PAUSE_NANOS = 5_000_000;

  private final SessionLoop loop;
  private final Map<StreamSession, List<Due>> queue = new LinkedHashMap<>();
  private boolean scheduled;

  /** The sessions that were served since the queue was last empty. */
  private long served;

  /** The greatest length of the queue in that time. */
  private int roundSessions;

  private record Due(Broadcast.Recipient recipient, TailBacklog.Read first) {}

  TailTurns(SessionLoop loop) {
    this.loop = loop;
  }

  /** Queues a recipient that lacks this read and all later ones. */
  void add(Broadcast.Recipient recipient, TailBacklog.Read first) {
    queue
        .computeIfAbsent(recipient.stream.session(), session -> new ArrayList<>(1))
        .add(new Due(recipient, first));
    if (!scheduled) {
      scheduled = true;
      loop.tasks().later(this::schedule);
    }
  }

  private void turn() {
    long beganNanos = loop.nowNanos();
    Map<TailBacklog.Read, List<Broadcast.Recipient>> due = takeTurn();
    boolean pauses =
        served > 2L * roundSessions
            && due.values().stream().noneMatch(some -> some.get(0).broadcast.isHeldUp());
    try {
      due.forEach((first, some) -> some.get(0).broadcast.serve(some, first));
    } finally {
      // Behind the flushes, which take most of a turn's time.
      loop.tasks().later(() -> next(pauses ? (loop.nowNanos() - beganNanos) / 2 : 0));
    }
  }

  /** The recipients of the sessions that have waited longest, by the first read that they lack. */
  private Map<TailBacklog.Read, List<Broadcast.Recipient>> takeTurn() {
    roundSessions = Math.max(roundSessions, queue.size());
    Map<TailBacklog.Read, List<Broadcast.Recipient>> byRead = new LinkedHashMap<>();
    Iterator<List<Due>> sessions = queue.values().iterator();
    for (int i = 0; i < loop.services().crowdLimits().readersPerStep() && sessions.hasNext(); i++) {
      for (Due due : sessions.next()) {
        byRead.computeIfAbsent(due.first(), first -> new ArrayList<>()).add(due.recipient());
      }
      sessions.remove();
      served++;
    }
    return byRead;
  }

  private void next(long pauseNanos) {
    if (queue.isEmpty()) {
      scheduled = false;
      served = 0;
      roundSessions = 0;
    } else if (pauseNanos == 0) {
      schedule();
    } else {
      loop.tasks().afterReading(Math.min(pauseNanos, MAX_PAUSE_NANOS), this::schedule);
    }
  }

  private void schedule() {
    loop.schedule(Priority.LIVE, this::turn);
  }
}
