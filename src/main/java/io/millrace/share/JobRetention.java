package io.millrace.share;

import io.millrace.model.InternalTopics;
import io.millrace.model.PartitionId;
import io.millrace.model.config.LogSettings;
import io.millrace.model.config.SettingSource;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.TopicImage;
import java.util.stream.Stream;

/** The time for which a topic keeps the records that a queue needs. */
public final class JobRetention {
  private JobRetention() {}

  /** That time once a queue has read the topic; -1 for no limit. */
  public static long longestMs(NodeSettings settings, ClusterImage image, PartitionId id) {
    long ownMs =
        image
            .topic(id.topicId())
            .map(settings::ofTopic)
            .map(TopicSettings::queueRetentionMs)
            .orElse(-1L);
    return isUnchosen(settings, image, id)
        ? Math.max(ownMs, settings.get(LogSettings.QUEUE_AUTO_RETENTION_MS))
        : ownMs;
  }

  /** Whether neither the topic nor a default says how long its records stay. */
  public static boolean isUnchosen(NodeSettings settings, ClusterImage image, PartitionId id) {
    TopicImage topic = image.topic(id.topicId()).orElse(null);
    return topic != null
        && settings.get(LogSettings.QUEUE_AUTO_RETENTION_MS) > 0
        && image.topic(InternalTopics.SHARE_STATE).isPresent()
        && topic.readOnlyMirror().isEmpty()
        && TopicSettings.queueRetentionMs(settings.ofTopic(topic)) >= 0
        && Stream.of(TopicSettings.RETENTION_MS, TopicSettings.QUEUE_RETENTION_MS)
            .allMatch(
                each -> settings.levels(topic, each).get(0).source() == SettingSource.DEFAULT);
  }
}
