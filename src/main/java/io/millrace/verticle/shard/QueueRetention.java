package io.millrace.verticle.shard;

import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.config.TopicSettings;
import io.millrace.share.NeededOffsets;
import io.millrace.share.SharePeers;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * The retention of topics that wait for their queues. By itself, every replica keeps their records
 * for queue.retention.ms. Only the leader deletes sooner, right after the coordinators have told it
 * what the queues need, and followers follow its log start.
 *
 * <p>Threading: the shard's thread.
 */
final class QueueRetention {
  private final ShardPartitions partitions;
  private final SharePeers peers;
  private final ShardMaintenance upkeep;
  private boolean isAsking;

  QueueRetention(ShardPartitions partitions, SharePeers peers, ShardMaintenance upkeep) {
    this.partitions = partitions;
    this.peers = peers;
    this.upkeep = upkeep;
  }

  void run(Collection<HostedPartition> all) {
    Map<PartitionId, HostedPartition> led = new HashMap<>();
    all.stream()
        .filter(QueueRetention::waits)
        .forEach(each -> led.put(each.partition().id(), each));
    if (isAsking || led.isEmpty()) {
      return;
    }
    isAsking = true;
    NeededOffsets.find(
        peers,
        partitions.latestImage(),
        led.keySet(),
        needed -> {
          isAsking = false;
          led.forEach((id, hosted) -> retain(hosted, needed.getOrDefault(id, 0L)));
        });
  }

  private void retain(HostedPartition hosted, long neededOffset) {
    if (waits(hosted)) {
      hosted.partition().tier().onNeededByQueues(neededOffset);
      if (neededOffset > hosted.partition().log().startOffset()) {
        upkeep.retain(hosted, neededOffset);
      }
    }
  }

  private static boolean waits(HostedPartition hosted) {
    return !hosted.isClosing()
        && TopicSettings.waitsForQueues(hosted.partition().settings())
        && hosted.partition().reader().earliest().error() == ErrorCode.NONE;
  }
}
