package io.millrace.client;

import io.millrace.model.config.SettingValues;
import io.millrace.model.limit.Backoff;
import java.util.random.RandomGenerator;

/**
 * A {@link Backoff} with jitter: each wait is drawn from the upper half, so that a thousand clients
 * do not come back in the same millisecond (and none comes back later than the longest wait).
 *
 * <p>Threading: one thread.
 */
final class JitteredBackoff {
  private final Backoff backoff;
  private final RandomGenerator random;

  /** The wait before something is tried again that the broker refused. */
  static JitteredBackoff ofRetries(SettingValues settings, RandomGenerator random) {
    return new JitteredBackoff(
        settings.get(ProducerSettings.RETRY_BACKOFF_MS),
        settings.get(ProducerSettings.RETRY_BACKOFF_MAX_MS),
        random);
  }

  JitteredBackoff(long firstMs, long longestMs, RandomGenerator random) {
    this.backoff = new Backoff(firstMs, longestMs);
    this.random = random;
  }

  /**
   * The wait after this many failures in a row.
   *
   * @param failures 1 or more
   */
  long delayMs(int failures) {
    long full = backoff.delayMs(failures);
    return full - (full < 2 ? 0 : random.nextLong(full / 2));
  }

  /** The backoff between the attempts of a group member's handler. */
  static JitteredBackoff ofHandlers(SettingValues settings, RandomGenerator random) {
    return new JitteredBackoff(
        settings.get(ConsumerSettings.HANDLER_BACKOFF_MS),
        settings.get(ConsumerSettings.HANDLER_BACKOFF_MAX_MS),
        random);
  }
}
