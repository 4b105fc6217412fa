package io.millrace.verticle.controller;

import io.millrace.model.Lease;
import io.millrace.model.TimeSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's lease from the controller. It is valid for one session timeout after the node
 * <em>sent</em> the last heartbeat that was answered, and only while the node's shards have applied
 * an image that includes all changes of its leaderships up to that answer.
 *
 * <p>Threading: granted on the metadata verticle's context, checked by any thread.
 */
final class BrokerLease implements Lease {
  private static final Logger LOG = LoggerFactory.getLogger(BrokerLease.class);
  private static final long NANOS_PER_MS = 1_000_000;

  private final TimeSource time;
  private volatile Grant grant = new Grant(false, 0, 0);
  private volatile long followedVersion;

  /** The end of the last grant whose image the shards have applied. */
  private volatile long heldUntilNanos;

  private volatile boolean wasHeld;
  private volatile boolean isFenced;

  private record Grant(boolean given, long untilNanos, long imageVersion) {}

  BrokerLease(TimeSource time) {
    this.time = time;
    this.heldUntilNanos = time.monotonicNanos();
  }

  @Override
  public boolean isValid() {
    Grant now = grant;
    return now.given()
        && now.untilNanos() - time.monotonicNanos() > 0
        && followedVersion >= now.imageVersion();
  }

  @Override
  public long lapsedMs() {
    return Math.max(0, (time.monotonicNanos() - heldUntilNanos) / NANOS_PER_MS);
  }

  @Override
  public boolean isRevoked() {
    return isFenced && !isValid();
  }

  /** Called for each committed image, with whether this node is fenced in it. */
  void onCommitted(boolean fenced) {
    isFenced = fenced;
  }

  /** Extends the lease after a heartbeat was answered. */
  void grant(long sentAtNanos, int sessionTimeoutMs, long imageVersion) {
    grant = new Grant(true, sentAtNanos + sessionTimeoutMs * NANOS_PER_MS, imageVersion);
    updateHeld();
  }

  /** Ends the lease because the controller has fenced this node. */
  void end() {
    if (heldUntilNanos - time.monotonicNanos() > 0) {
      heldUntilNanos = time.monotonicNanos();
    }
    grant = new Grant(false, 0, 0);
  }

  /** Called when all shards have applied the image of this version. */
  void onImageApplied(long version) {
    followedVersion = version;
    updateHeld();
  }

  private void updateHeld() {
    if (isValid()) {
      long lapsedMs = lapsedMs();
      // A scrape of the gauge can miss a short lapse.
      if (wasHeld && lapsedMs > 0) {
        LOG.info("this node has a lease again: lapsedMs={}", lapsedMs);
      }
      wasHeld = true;
      heldUntilNanos = grant.untilNanos();
    }
  }
}
