package io.millrace.model.status;

import java.util.OptionalLong;

/**
 * The signs of life on the direct link to another node. Its connections report them, and one reader
 * takes them.
 *
 * <p>Threading: thread-safe.
 */
public final class LinkActivity {
  private boolean isHeard;
  private int open;
  private OptionalLong closedNanos = OptionalLong.empty();

  /** Notes an answer on any connection: a pong, a receipt, or a piece of a reply. */
  public synchronized void onHeard() {
    isHeard = true;
  }

  /** Whether there was an answer since the last call. */
  public synchronized boolean takeHeard() {
    boolean wasHeard = isHeard;
    isHeard = false;
    return wasHeard;
  }

  /** Notes a new connection for forwarded requests and their replies. */
  public synchronized void onOpened() {
    open++;
  }

  /** Notes the end of such a connection. */
  public synchronized void onClosed(long nowNanos) {
    open--;
    closedNanos = OptionalLong.of(nowNanos);
  }

  /** Whether such a connection can still deliver what was written to it. */
  public synchronized boolean isOpen() {
    return open > 0;
  }

  /** The monotonic time at which the last one ended, if any did since the last call. */
  public synchronized OptionalLong takeClosedNanos() {
    OptionalLong last = closedNanos;
    closedNanos = OptionalLong.empty();
    return last;
  }
}
