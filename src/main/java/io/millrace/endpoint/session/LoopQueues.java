package io.millrace.endpoint.session;

import io.millrace.endpoint.session.LoopScheduler.Priority;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * The queues in which the subscriptions of one event loop wait. Each admits work at the pace at
 * which earlier work completes, which bounds its memory and the requests to other nodes. A timeout
 * begins only when its call does.
 *
 * <p>Threading: its loop's event loop; the figures are read on any thread.
 */
public final class LoopQueues {
  /** The time in which the last of a crowd get from their queue to their first read. */
  private static final int TAIL_TICKS = 1_000 / SessionLoop.TICK_MS;

  /** The requests of subscriptions by URL, before they are authenticated and answered. */
  public final Turns arrivals;

  /** The requests of other WebSockets, which may be those of writers. */
  public final Turns upgrades;

  /** The starts that search the log or an index: tables, timestamps and the last records. */
  public final Turns searches;

  /** The blocks of the passes that filtered streams share. */
  public final Turns passes;

  private final Turns liveReads;
  private final Turns backlogReads;
  private final SessionLoop loop;
  private volatile int waiting;
  private volatile long overloadedMs;
  private long emptyNanos;
  private int crowdedTicks;

  LoopQueues(SessionLoop loop) {
    this.loop = loop;
    CrowdLimits limits = loop.services().crowdLimits();
    Executor backlog = task -> loop.schedule(Priority.BACKLOG, task);
    this.arrivals = new Turns(limits.upgradesAtOnce(), backlog);
    this.upgrades = new Turns(limits.upgradesAtOnce(), backlog);
    this.searches = new Turns(limits.readsAtOnce(), backlog);
    this.passes = new Turns(limits.readsAtOnce(), backlog);
    this.backlogReads = new Turns(limits.readsAtOnce(), backlog);
    this.liveReads = new Turns(limits.readsAtOnce(), task -> loop.schedule(Priority.LIVE, task));
    this.emptyNanos = loop.nowNanos();
  }

  /** The reads of streams that read for themselves. */
  public Turns reads(Priority priority) {
    return priority == Priority.LIVE ? liveReads : backlogReads;
  }

  /**
   * Whether readers are waiting, or were a moment ago, so that others probably want the same
   * records.
   */
  public boolean isCrowded() {
    return countWaiting() > 0 || crowdedTicks > 0;
  }

  private int countWaiting() {
    return arrivals.waiting()
        + upgrades.waiting()
        + searches.waiting()
        + backlogReads.waiting()
        + liveReads.waiting();
  }

  /**
   * Lets the queues pass stalled calls. If the loop has nothing to do for a call, that waits for a
   * silent node or an object store. It must not hold up the readers of other partitions.
   */
  void tick(long nowNanos) {
    if (!loop.scans().isCrowded()) {
      if (!loop.scheduler().hasWaiting(Priority.LIVE)) {
        liveReads.passStalled();
      }
      if (!loop.scheduler().hasWaiting(Priority.BACKLOG)) {
        List.of(arrivals, upgrades, searches, passes, backlogReads).forEach(Turns::passStalled);
      }
    }
    waiting = countWaiting();
    crowdedTicks = waiting > 0 ? TAIL_TICKS : Math.max(0, crowdedTicks - 1);
    emptyNanos = waiting == 0 ? nowNanos : emptyNanos;
    overloadedMs = TimeUnit.NANOSECONDS.toMillis(nowNanos - emptyNanos);
  }

  /** The subscriptions that wait to start or to read. */
  int waiting() {
    return waiting;
  }

  /** The time since none has waited. */
  long overloadedMs() {
    return overloadedMs;
  }
}
