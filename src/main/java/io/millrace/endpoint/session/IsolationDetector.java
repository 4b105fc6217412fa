package io.millrace.endpoint.session;

import io.millrace.model.Lease;
import java.util.concurrent.TimeUnit;

/**
 * The detector of a node that is isolated from its cluster: one that has been without a {@link
 * Lease} for longer than the cluster needs to elect a controller. Requests to other nodes then wait
 * for answers that never arrive, and the partitions that this node led have other leaders by now.
 */
public final class IsolationDetector {
  /** Added to {@code broker.session.timeout.ms}, after which a lease expires. */
  public static final int TIMEOUT_MS = 2_000;

  /** Clients that keep their connection until another node serves them are told earlier. */
  private static final int WARNING_MS = TIMEOUT_MS / 2;

  /** Earlier than the warning by more than the 500 ms between two heartbeats. */
  private static final int DOUBT_MS = WARNING_MS / 4;

  private final Lease lease;
  private boolean hasWarned;
  private boolean missing;
  private boolean noticed;
  private long missingSinceNanos;

  IsolationDetector(Lease lease) {
    this.lease = lease;
  }

  boolean isIsolated() {
    return noticed;
  }

  /**
   * Whether the node is isolated, or close to it. Nodes lose their leases at slightly different
   * times, and a client gains nothing by moving to the last of them.
   */
  boolean isInDoubt() {
    return noticed || lease.lapsedMs() >= DOUBT_MS;
  }

  /** Whether to warn the clients; true once, until the node has had a lease again. */
  boolean isWarningDue() {
    boolean hadWarned = hasWarned;
    hasWarned = lease.lapsedMs() >= WARNING_MS;
    return hasWarned && !hadWarned;
  }

  /** Whether the node has become isolated; true once, until the node has had a lease again. */
  boolean hasBecomeIsolated(long nowNanos) {
    if (lease.isValid()) {
      missing = false;
      noticed = false;
      return false;
    }
    if (!missing) {
      missing = true;
      missingSinceNanos = nowNanos;
    }

    boolean isOver = nowNanos - missingSinceNanos >= TimeUnit.MILLISECONDS.toNanos(TIMEOUT_MS);
    boolean isNews = isOver && !noticed;
    noticed |= isOver;
    return isNews;
  }
}
