package io.millrace.verticle.shard;

import io.millrace.model.NodeId;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import java.util.HashMap;
import java.util.Map;

/**
 * The nodes that have just returned from a restart. In their first seconds they load and compile
 * code, and writes that waited for them would stall.
 *
 * <p>Threading: the shard's thread.
 */
final class StartingNodes {
  private static final long STARTING_NANOS = 3_000_000_000L;

  private final Map<NodeId, Start> starts = new HashMap<>();

  private record Start(long incarnation, long untilNanos) {}

  /** A node that is seen for the first time has not returned. */
  void onImage(ClusterImage image, long nowNanos) {
    starts.keySet().removeIf(node -> image.broker(node).isEmpty());
    for (BrokerImage broker : image.brokers()) {
      Start last = starts.get(broker.id());
      if (last == null) {
        starts.put(broker.id(), new Start(broker.incarnation(), nowNanos));
      } else if (!broker.fenced() && last.incarnation() != broker.incarnation()) {
        starts.put(broker.id(), new Start(broker.incarnation(), nowNanos + STARTING_NANOS));
      }
    }
  }

  boolean isStarting(NodeId node, long nowNanos) {
    Start start = starts.get(node);
    return start != null && start.untilNanos() - nowNanos > 0;
  }
}
