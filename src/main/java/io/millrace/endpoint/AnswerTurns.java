package io.millrace.endpoint;

import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * The turns of a connection whose requests are answered at once. Those are never in flight, so no
 * other limit stops a client that sends thousands without waiting. After a few, its reading pauses
 * until the event loop has served its other connections.
 *
 * <p>Threading: its connection's event loop.
 */
public final class AnswerTurns {
  static final int ANSWERS_PER_TURN = 16;

  private final ScheduledExecutorService loop;
  private final Runnable whenChanged;
  private boolean hasWritten;
  private int answers;
  private boolean isWaiting;

  /**
   * @param whenChanged called when {@link #isWaiting} has changed
   */
  public AnswerTurns(ScheduledExecutorService loop, Runnable whenChanged) {
    this.loop = loop;
    this.whenChanged = whenChanged;
  }

  /** Whether no request may be read now. */
  public boolean isWaiting() {
    return isWaiting;
  }

  public void beforeRequest() {
    hasWritten = false;
  }

  public void onWritten() {
    hasWritten = true;
  }

  public void afterRequest() {
    if (hasWritten && !isWaiting && ++answers >= ANSWERS_PER_TURN) {
      setWaiting(true);
      // A plain task could run before the loop has polled its sockets again.
      var _ = loop.schedule(() -> setWaiting(false), 0, TimeUnit.MILLISECONDS);
    }
  }

  /** Notes the flush at the end of a pass of the loop, after which the count begins again. */
  public void onFlushed() {
    answers = 0;
  }

  private void setWaiting(boolean waits) {
    isWaiting = waits;
    answers = 0;
    whenChanged.run();
  }
}
