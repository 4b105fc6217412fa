package io.millrace.verticle.coordinator;

import io.millrace.model.limit.Backoff;
import java.util.concurrent.TimeUnit;

/**
 * The retry schedule of a coordinator that failed to load: the delay starts short and doubles up to
 * ten seconds, and is reset once the coordinator has worked for that long. It also remembers the
 * last logged reason, so that one cause is logged once.
 *
 * <p>Threading: one thread.
 */
final class LoadRetries {
  private static final Backoff BACKOFF = new Backoff(200, 10_000);

  private long delayMs;
  private String lastReason = "";
  private long loadedNanos;
  private boolean loaded;
  private int failures;

  /** Called when a load or a loaded coordinator failed; returns the delay before the next load. */
  long failed(long nowNanos) {
    if (loaded && nowNanos - loadedNanos >= TimeUnit.MILLISECONDS.toNanos(BACKOFF.longestMs())) {
      reset();
    }
    loaded = false;
    failures++;
    delayMs = BACKOFF.nextMs(delayMs);
    return TimeUnit.MILLISECONDS.toNanos(delayMs);
  }

  /** Whether this reason differs from the last one. */
  boolean isNews(String reason) {
    boolean news = !reason.equals(lastReason);
    lastReason = reason;
    return news;
  }

  /** Called when a load succeeded; returns the number of failures before it. */
  int loaded(long nowNanos) {
    loaded = true;
    loadedNanos = nowNanos;
    int before = failures;
    failures = 0;
    return before;
  }

  /** Resets the schedule because the circumstances have changed. */
  void reset() {
    delayMs = 0;
    lastReason = "";
    failures = 0;
  }
}
