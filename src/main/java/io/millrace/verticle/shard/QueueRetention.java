package io.millrace.verticle.shard;

import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.config.LogSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.TopicImage;
import io.millrace.share.JobRetention;
import io.millrace.share.NeededOffsets;
import io.millrace.share.SharePeers;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The retention of topics that wait for their queues. By itself, every replica keeps their records
 * for queue.retention.ms. Only the leader deletes sooner, right after the coordinators have told it
 * what the queues need, and followers follow its log start.
 *
 * <p>A topic whose retention nobody has chosen gets that setting once a queue reads it.
 *
 * <p>Threading: the shard's thread.
 */
final class QueueRetention {
  private static final Logger LOG = LoggerFactory.getLogger(QueueRetention.class);

  private final NodeSettings settings;
  private final ShardPartitions partitions;
  private final SharePeers peers;
  private final ShardMaintenance upkeep;
  private boolean isAsking;

  QueueRetention(
      ShardPartitions partitions, SharePeers peers, ShardMaintenance upkeep, SettingValues broker) {
    this.settings = new NodeSettings(broker, partitions::latestImage);
    this.partitions = partitions;
    this.peers = peers;
    this.upkeep = upkeep;
  }

  void run(Collection<HostedPartition> all) {
    Map<PartitionId, HostedPartition> led = new HashMap<>();
    all.stream()
        .filter(each -> waits(each) || (leads(each) && isUnchosen(each.partition().id())))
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
          led.keySet().stream()
              .filter(id -> needed.containsKey(id) && isUnchosen(id))
              .map(PartitionId::topicId)
              .distinct()
              .flatMap(id -> partitions.latestImage().topic(id).stream())
              .forEach(this::beginToWait);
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

  private boolean isUnchosen(PartitionId id) {
    return JobRetention.isUnchosen(settings, partitions.latestImage(), id);
  }

  /** A failure is repeated at the next check of retention. */
  private void beginToWait(TopicImage topic) {
    Map<String, String> change =
        Map.of(
            TopicSettings.QUEUE_RETENTION_MS.name(),
            Long.toString(settings.get(LogSettings.QUEUE_AUTO_RETENTION_MS)));
    peers.alterTopic(
        topic.name(),
        topic.automaticChange(partitions.latestImage(), change),
        answer ->
            LOG.info(
                "letting retention wait for a queue: topic={} change={} error={}",
                topic.name(),
                change,
                answer.code()));
  }

  private static boolean waits(HostedPartition hosted) {
    return TopicSettings.waitsForQueues(hosted.partition().settings()) && leads(hosted);
  }

  private static boolean leads(HostedPartition hosted) {
    return !hosted.isClosing() && hosted.partition().reader().earliest().error() == ErrorCode.NONE;
  }
}
