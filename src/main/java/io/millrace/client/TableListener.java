package io.millrace.client;

/**
 * The listener of a subscription from {@link StartPosition#table()}, or from the token of one. A
 * {@link Consumer} calls it on its event loop, a {@link BlockingConsumer} during a poll.
 */
public interface TableListener {
  /** The table is complete: each of its records was handled, or returned by an earlier poll. */
  default void onComplete() {}

  /**
   * The table begins afresh, because deletions may have been missed: forget all rows. They come
   * again, and {@link #onComplete} follows.
   */
  void onReset();
}
