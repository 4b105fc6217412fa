package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The attempts of a consumer or a worker to open a stream that the broker refuses for now.
 *
 * <p>Threading: the loop.
 */
final class OpenRetries {
  private static final Logger LOG = LoggerFactory.getLogger(OpenRetries.class);

  /** The retries for a topic that was just created, which not every node may know yet. */
  private static final int NEW_TOPIC_RETRIES = 3;

  /** The refusal that is logged: by default after about five seconds, so an election is not. */
  private static final int LOGGED_FAILURE = 10;

  private final JitteredBackoff backoff;
  private int failures;

  OpenRetries(JitteredBackoff backoff) {
    this.backoff = backoff;
  }

  boolean allows(StreamException refusal) {
    return refusal.retriable()
        && (refusal.code() != ErrorCode.UNKNOWN_TOPIC_OR_PARTITION || failures < NEW_TOPIC_RETRIES);
  }

  /** Counts a refusal, and returns the wait before the next attempt in milliseconds. */
  long onRefused(StreamException refusal) {
    if (++failures == LOGGED_FAILURE) {
      LOG.warn("Cannot subscribe yet, and keeps trying: {}", refusal.getMessage());
    }
    return backoff.delayMs(failures);
  }

  void onOpened() {
    failures = 0;
  }
}
