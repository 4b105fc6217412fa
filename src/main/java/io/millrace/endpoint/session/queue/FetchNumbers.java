package io.millrace.endpoint.session.queue;

/**
 * The numbers of one worker's fetches, which leaders store with its locks. The high bits count the
 * messages with records that were sent before the fetch. So a worker's count of those that it has
 * received tells which fetches never reached it.
 */
final class FetchNumbers {
  /** The number of a fetch that cannot be disowned. */
  static final long NONE = 0;

  private static final int LOW_BITS = 22;
  private static final long MAX_MESSAGES = Long.MAX_VALUE >> LOW_BITS;

  private long messages;
  private long fetches;

  /** The number for a fetch that begins now. */
  long current() {
    long number = firstAfter(messages) + fetches;
    return number < firstAfter(messages + 1) ? number : NONE;
  }

  /** Ends a fetch that may have locked records. */
  void onUsed() {
    fetches++;
  }

  void onMessageSent() {
    messages++;
    fetches = 0;
  }

  /** The lowest number of a fetch that began after so many messages. */
  static long firstAfter(long messages) {
    return (Math.min(messages, MAX_MESSAGES) << LOW_BITS) + 1;
  }
}
