package io.millrace.log.scrub;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * The order in which the scrubbers of a node read. One at a time goes once through its logs, at the
 * node's whole rate, so a cycle over all logs takes as long with many shards as with one.
 *
 * <p>Threading: thread-safe.
 */
public final class ScrubTurns {
  private final Set<Scrubber> waiting = new LinkedHashSet<>();
  private long notBeforeNanos;

  /**
   * @param nowNanos monotonic
   */
  public ScrubTurns(long nowNanos) {
    this.notBeforeNanos = nowNanos;
  }

  /**
   * Whether this scrubber may read now. It keeps its turn, or its place in the queue, until it
   * leaves.
   */
  public synchronized boolean mayRead(Scrubber scrubber, long nowNanos) {
    waiting.add(scrubber);
    return waiting.iterator().next() == scrubber && nowNanos - notBeforeNanos >= 0;
  }

  /** Sets the monotonic time of the node's next read. */
  public synchronized void pauseUntil(long nanos) {
    notBeforeNanos = nanos;
  }

  public synchronized void leave(Scrubber scrubber) {
    waiting.remove(scrubber);
  }
}
