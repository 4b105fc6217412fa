package io.millrace.log.journal;

import io.millrace.log.TransientDiskException;
import io.millrace.model.TimeSource;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state of the write-ahead log. Only an open one takes tails; entries are released in any.
 *
 * <pre>
 *          a shortage
 *   OPEN ------------> PAUSED       either --- another failure, or a shutdown ---> STOPPED
 *        <------------
 *         has its files again, tried every 10 s
 * </pre>
 *
 * <p>Threading: safe from any thread; does not block.
 */
final class WalStatus {
  private static final Logger LOG = LoggerFactory.getLogger(WalStatus.class);
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(10);

  enum State {
    OPEN,
    PAUSED,
    STOPPED
  }

  private final TimeSource time;
  private volatile State state = State.OPEN;
  private volatile long retryAtNanos;

  WalStatus(TimeSource time) {
    this.time = time;
  }

  State state() {
    return state;
  }

  /** Whether files may be created now. */
  boolean allowsUpkeep() {
    return switch (state) {
      case OPEN -> true;
      case PAUSED -> time.monotonicNanos() - retryAtNanos >= 0;
      case STOPPED -> false;
    };
  }

  void onFailure(IOException cause) {
    moveTo(
        cause instanceof TransientDiskException ? State.PAUSED : State.STOPPED, cause.toString());
  }

  void pauseForSpace() {
    moveTo(State.PAUSED, "the disk is too full");
  }

  private void moveTo(State next, String cause) {
    if (moveTo(next)) {
      LOG.warn(
          "the write-ahead log cannot be used {}, so each partition is synced separately: {}",
          next == State.STOPPED ? "until a restart" : "for now",
          cause);
    }
  }

  /** Returns whether that is a change. */
  synchronized boolean moveTo(State next) {
    retryAtNanos = time.monotonicNanos() + RETRY_NANOS;
    boolean isChange = state != next && state != State.STOPPED;
    state = isChange ? next : state;
    return isChange;
  }
}
