package io.millrace.endpoint;

import java.util.function.BooleanSupplier;

/**
 * The state of this node, which says whether it accepts work: STARTING, then READY, then STOPPING,
 * or from STARTING to STOPPING; never back.
 *
 * <p>Threading: written by the one who starts and stops the node, read on any thread.
 */
public final class NodeState {
  private enum Phase {
    STARTING,
    READY,
    STOPPING
  }

  private volatile Phase phase = Phase.STARTING;
  private volatile boolean hasCaughtUp;

  /** Recovery has finished and the partitions are open. */
  public void toReady() {
    if (phase != Phase.STARTING) {
      throw new IllegalStateException("cannot become ready: the node is " + phase);
    }
    phase = Phase.READY;
  }

  /** No new work is accepted from now on. */
  public void toStopping() {
    phase = Phase.STOPPING;
  }

  public boolean isReady() {
    return phase == Phase.READY;
  }

  /**
   * Whether the node is ready and has caught up since its start. That is not taken back, so that
   * one outage does not take every node out of service.
   *
   * @param isInSync asked until it is true once
   */
  public boolean hasCaughtUp(BooleanSupplier isInSync) {
    if (isReady() && !hasCaughtUp && isInSync.getAsBoolean()) {
      hasCaughtUp = true;
    }
    return isReady() && hasCaughtUp;
  }

  public boolean isStopping() {
    return phase == Phase.STOPPING;
  }

  /** starting, ready or stopping. */
  @Override
  public String toString() {
    return phase.name().toLowerCase(java.util.Locale.ROOT);
  }
}
