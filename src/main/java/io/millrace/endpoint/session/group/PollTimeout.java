package io.millrace.endpoint.session.group;

import io.millrace.endpoint.session.LoopTimers;
import io.millrace.endpoint.session.SessionLoop;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The poll timeout of a group member: while it has delivered records to acknowledge, or its stream
 * has no credit left, the client must send something within {@code max.poll.interval.ms}. A living
 * connection is not enough: a browser answers pings while its page hangs.
 *
 * <p>Threading: its session's.
 */
final class PollTimeout {
  private final SessionLoop loop;
  private final int limitMs;
  private final Runnable whenTimedOut;
  private boolean expecting;
  private long sinceNanos;
  private LoopTimers.@Nullable Timer timer;

  PollTimeout(SessionLoop loop, int limitMs, Runnable whenTimedOut) {
    this.loop = loop;
    this.limitMs = limitMs;
    this.whenTimedOut = whenTimedOut;
  }

  /** The client was active; sets whether more is expected of it now. */
  void onActivity(boolean expected) {
    expecting = false;
    expectActivity(expected);
  }

  /** Sets whether the client is expected to send something. */
  void expectActivity(boolean expected) {
    if (expected && !expecting) {
      sinceNanos = loop.nowNanos();
      if (timer == null) {
        timer = loop.after(limitMs, this::check);
      }
    }
    expecting = expected;
  }

  private void check() {
    timer = null;
    if (!expecting) {
      return;
    }
    long leftMs = limitMs - TimeUnit.NANOSECONDS.toMillis(loop.nowNanos() - sinceNanos);
    if (leftMs <= 0) {
      whenTimedOut.run();
    } else {
      timer = loop.after(leftMs, this::check);
    }
  }

  void close() {
    expecting = false;
    if (timer != null) {
      timer.cancel();
      timer = null;
    }
  }
}
