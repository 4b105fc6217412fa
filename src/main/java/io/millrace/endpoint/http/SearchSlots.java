package io.millrace.endpoint.http;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.limit.Permits;

/**
 * The searches for records that run on this node: two at a time for each client, while some more
 * wait for their turn.
 *
 * <p>Threading: thread-safe.
 */
public final class SearchSlots {
  private static final int MAX_RUNNING = 2;
  private static final int MAX_WAITING = 10;

  private final Permits.PerKey<String> permits = new Permits.PerKey<>(MAX_RUNNING);

  /**
   * Begins a search, now or when another one of the client ends.
   *
   * @param start called once, on the thread of this call or of the other search; whoever it starts
   *     calls {@link #end}
   * @throws StreamException THROTTLED if too many wait
   */
  void begin(String client, Runnable start) {
    if (!permits.acquire(client, MAX_WAITING, start)) {
      throw new StreamException(
          ErrorCode.THROTTLED,
          "%s searches run or wait for you already; wait until one ends"
              .formatted(MAX_RUNNING + MAX_WAITING));
    }
  }

  /** Ends a search of the client. */
  void end(String client) {
    permits.release(client);
  }
}
