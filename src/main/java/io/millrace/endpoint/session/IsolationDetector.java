package io.millrace.endpoint.session;

import io.millrace.model.Lease;
import java.util.concurrent.TimeUnit;

/**
 * The detector of a node that is isolated from its cluster: one that has been without a {@link
 * Lease} for longer than the cluster needs to elect a controller. Requests to other nodes then wait
 * for answers that never arrive, and the partitions that this node led have other leaders by now.
 */
final class IsolationDetector {
  /** Added to {@code broker.session.timeout.ms}, after which a lease expires. */
  static final int TIMEOUT_MS = 2_000;

  /**
   * Added for each thousand clients. A crowd can itself delay the heartbeats, and its reconnections
   * would then overload the other nodes too.
   */
  private static final int CROWD_TIMEOUT_MS = 3_000;

  private static final int MAX_TIMEOUT_MS = 30_000;

  private final Lease lease;
  private boolean missing;
  private boolean noticed;
  private long missingSinceNanos;

  IsolationDetector(Lease lease) {
    this.lease = lease;
  }

  /** Whether the node has become isolated; true once, until the node has had a lease again. */
  boolean hasBecomeIsolated(long nowNanos, int clients) {
    if (lease.isValid()) {
      missing = false;
      noticed = false;
      return false;
    }
    if (!missing) {
      missing = true;
      missingSinceNanos = nowNanos;
    }
    int timeoutMs = Math.min(MAX_TIMEOUT_MS, TIMEOUT_MS + clients / 1_000 * CROWD_TIMEOUT_MS);
    boolean isOver = nowNanos - missingSinceNanos >= TimeUnit.MILLISECONDS.toNanos(timeoutMs);
    boolean isNews = isOver && !noticed;
    noticed |= isOver;
    return isNews;
  }
}
