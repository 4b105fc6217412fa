package io.millrace.tier;

import io.millrace.model.TimeSource;
import io.millrace.model.limit.ByteRateLimit;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.concurrent.TimeUnit;

/**
 * The limits on a node's uploads, or on its downloads: bytes per second, and requests under way.
 * Requests wait before they are sent, so that no timeout counts the wait. SlowDown halves the
 * requests under way; then each round of successes allows one more, as TCP's window does.
 *
 * <p>Threading: thread-safe.
 */
final class RequestGate {
  /** More than any pool of a node sends. */
  private static final int MAX_UNDER_WAY = 1_024;

  private final ByteRateLimit rate;
  private final TimeSource time;
  private double window = MAX_UNDER_WAY;
  private int underWay;
  private long halvings;
  private boolean isClosed;

  RequestGate(long bytesPerSecond, TimeSource time) {
    this.rate = new ByteRateLimit(bytesPerSecond, time.monotonicNanos());
    this.time = time;
  }

  /**
   * Waits until a request may be sent.
   *
   * @return the ticket for {@link #leave}
   */
  synchronized long enter(long sizeBytes) throws IOException {
    try {
      while (!isClosed && (underWay >= (int) window || !rate.hasSome(time.monotonicNanos()))) {
        if (underWay >= (int) window) {
          wait();
        } else {
          TimeUnit.NANOSECONDS.timedWait(this, rate.nanosUntilSome());
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the wait for the object store was interrupted");
    }
    if (isClosed) {
      throw new IOException("the node is stopping");
    }
    rate.take(sizeBytes);
    underWay++;
    return halvings;
  }

  /** Counts bytes whose number was not known at {@link #enter}. */
  synchronized void take(long sizeBytes) {
    rate.take(sizeBytes);
  }

  /** Ends a request. Those that were under way together halve the window only once. */
  synchronized void leave(long ticket, NodeStore.Result result) {
    if (result == NodeStore.Result.SLOWED && ticket == halvings) {
      window = Math.max(1, underWay / 2);
      halvings++;
    } else if (result.isAnswer() && ticket == halvings) {
      window = Math.min(MAX_UNDER_WAY, window + 1 / window);
    }
    underWay--;
    notifyAll();
  }

  /** Fails the requests that wait, and all later ones. */
  synchronized void close() {
    isClosed = true;
    notifyAll();
  }
}
