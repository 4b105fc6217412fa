package io.millrace.bus;

import io.millrace.bus.request.BusMessage;

/**
 * A sender of messages to one address, with at-most-once delivery.
 *
 * <p>Threading: any thread.
 *
 * @param <M> the type of the messages
 */
public interface Sender<M extends BusMessage> {
  /**
   * Sends the message.
   *
   * @return false if the address has no consumer, the other node is unreachable, or too many bytes
   *     are in flight to it; the caller then still owns the message and its buffers
   */
  default boolean send(M message) {
    return send(message, mayHaveLeft -> {});
  }

  /**
   * Sends the message, and calls back if it was lost afterwards; its buffers are released by then.
   * Within this node, only a message that was held back for others can be lost after that.
   */
  boolean send(M message, Lost whenLost);

  /** Whether a broken link may have lost a request of this monotonic time, or its reply. */
  default boolean mayHaveLost(long sentNanos) {
    return false;
  }

  /** The receiver of the notice that a message was not written to its connection. */
  @FunctionalInterface
  interface Lost {
    /**
     * Called at most once, on the sender's context.
     *
     * @param mayHaveLeft whether the other node may have received the message anyway
     */
    void lost(boolean mayHaveLeft);
  }
}
