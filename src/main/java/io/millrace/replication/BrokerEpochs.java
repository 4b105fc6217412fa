package io.millrace.replication;

import io.millrace.model.NodeId;
import java.util.OptionalLong;

/**
 * The registration state of the cluster's brokers, from the newest metadata image. The image may be
 * behind the controller, so the controller checks again.
 *
 * <p>Threading: the caller's thread.
 */
@FunctionalInterface
public interface BrokerEpochs {
  /** The broker epoch under which a node is registered and not fenced; empty if it is not. */
  OptionalLong activeEpoch(NodeId node);

  /** Whether this node's link to a broker is known to be dead, so that no fetch can succeed. */
  default boolean isLinkDead(NodeId node) {
    return false;
  }

  /** Whether a node's process began to serve only seconds ago, and is still slow. */
  default boolean isStarting(NodeId node) {
    return false;
  }
}
