package io.millrace.endpoint.session.write;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The limit on the message ids of each ticket subject, so that one page cannot fill the leaders'
 * memory for all. Leaders know only digests, so endpoints count. A subject's allowance refills
 * evenly over the window, and at most twice the limit is alive at any time.
 *
 * <p>Threading: thread-safe.
 */
final class MessageIdShares {
  /** Beyond this, the subject that has been idle for the longest time is forgotten. */
  private static final int MAX_SUBJECTS = 10_000;

  private final int maxIds;
  private final Map<Share, Use> uses = new LinkedHashMap<>(16, 0.75f, true);

  /** A subject's ids in all topics with one window. */
  record Share(String issuer, String subject, long windowMs) {}

  private record Use(double ids, long atNanos) {}

  MessageIdShares(int maxIds) {
    this.maxIds = maxIds;
  }

  /**
   * Counts the ids of a request.
   *
   * @throws StreamException THROTTLED if the subject has none left
   */
  synchronized void take(Share share, int ids, long nowNanos) {
    Use last = uses.getOrDefault(share, new Use(0, nowNanos));
    double windows =
        (double) (nowNanos - last.atNanos()) / TimeUnit.MILLISECONDS.toNanos(share.windowMs());
    double used = Math.max(0, last.ids() - windows * maxIds);
    if (used + 1 > maxIds) {
      throw new StreamException(
          ErrorCode.THROTTLED,
          "this subject has used its %s message ids (message.id.max.per.subject); retry later"
              .formatted(maxIds));
    }
    uses.put(share, new Use(used + ids, nowNanos));
    if (uses.size() > MAX_SUBJECTS) {
      uses.remove(uses.keySet().iterator().next());
    }
  }
}
