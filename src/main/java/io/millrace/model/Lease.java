package io.millrace.model;

/**
 * This node's permission from the controller to lead partitions, valid for a limited time. It is
 * counted on the monotonic clock from when the last answered heartbeat was sent, so a node that was
 * suspended knows, before it acknowledges or serves anything, that another node may lead by now.
 *
 * <p>Threading: any thread; cheap enough to check before every reply.
 */
@FunctionalInterface
public interface Lease {
  /** The lease of a single-node cluster, which is always valid. */
  Lease ALWAYS = () -> true;

  boolean isValid();

  /**
   * For how long the node has been without a lease; 0 while it has one, and in the moments in which
   * it only applies a change of its leaderships.
   */
  default long lapsedMs() {
    return 0;
  }

  /** Whether the node knows that it is fenced, even if its shards have not applied that yet. */
  default boolean isRevoked() {
    return false;
  }
}
