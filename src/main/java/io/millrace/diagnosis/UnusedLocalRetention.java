package io.millrace.diagnosis;

import io.millrace.diagnosis.Problem.Kind;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TieredTopics;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.TopicImage;
import java.util.List;

/** The notes on tiered topics whose local retention deletes nothing. */
final class UnusedLocalRetention {
  private UnusedLocalRetention() {}

  /**
   * @param broker the settings that this node was started with
   */
  static List<Problem> of(ClusterImage image, SettingValues broker) {
    NodeSettings node = new NodeSettings(broker, () -> image);
    return image.topics().stream()
        .filter(topic -> isUnused(node.ofTopic(topic)))
        .map(UnusedLocalRetention::note)
        .toList();
  }

  private static boolean isUnused(SettingValues settings) {
    return settings.get(TopicSettings.REMOTE_STORAGE_ENABLE)
        && TieredTopics.isBackupOnly(settings)
        && TieredTopics.hasLocalRetention(settings);
  }

  private static Problem note(TopicImage topic) {
    return new Problem(
        Kind.LOCAL_RETENTION_UNUSED,
        List.of("topic " + topic.name()),
        Problem.SINCE_SEEN,
        "Local retention has no effect on topic %s.".formatted(topic.name()),
        "It has %s, so the nodes keep all its records, and the object store is only a backup."
            .formatted(TieredTopics.backupOnlyCause(topic.settings()).orElseThrow()),
        List.of(),
        "Size the disks for the whole topic. To end this note, set its local.retention.ms and"
            + " local.retention.bytes to -2.",
        "millrace topic describe " + topic.name(),
        List.of(Resource.topic(topic.name().value())));
  }
}
