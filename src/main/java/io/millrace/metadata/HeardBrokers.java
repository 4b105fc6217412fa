package io.millrace.metadata;

import io.millrace.model.NodeId;
import io.millrace.model.config.ControllerSettings;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.PartitionImage;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The brokers that this controller has heard from. After a restart of the whole cluster, the image
 * also shows those as unfenced that are not coming back.
 *
 * <p>Threading: one thread; times are monotonic and given.
 */
final class HeardBrokers {
  private final long heartbeatNanos;
  private final Set<NodeId> heard = new HashSet<>();
  private boolean hasTime;
  private long electedNanos;
  private long nowNanos;

  HeardBrokers(NodeSettings settings) {
    this.heartbeatNanos =
        settings.get(ControllerSettings.BROKER_HEARTBEAT_INTERVAL_MS) * 1_000_000L;
  }

  void onElected() {
    heard.clear();
    hasTime = false;
  }

  void onTime(long newNowNanos) {
    electedNanos = hasTime ? electedNanos : newNowNanos;
    nowNanos = newNowNanos;
    hasTime = true;
  }

  void add(NodeId node) {
    heard.add(node);
  }

  /** Returns true while a running broker may not have found this controller yet. */
  boolean isTooEarly() {
    return hasTime && nowNanos - electedNanos < heartbeatNanos;
  }

  /** Returns true if a failover from this node would leave only silent brokers in sync. */
  boolean areOthersSilent(ClusterImage image, PartitionImage partition, NodeId node) {
    if (partition.leader().isEmpty() || !partition.inSyncReplicas().contains(node)) {
      return false;
    }
    List<NodeId> others =
        partition.inSyncReplicas().stream()
            .filter(other -> !other.equals(node))
            .filter(other -> image.broker(other).filter(broker -> !broker.fenced()).isPresent())
            .toList();
    return !others.isEmpty() && others.stream().noneMatch(heard::contains);
  }
}
