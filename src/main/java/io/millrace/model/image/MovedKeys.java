package io.millrace.model.image;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.config.SettingValues;
import java.util.Optional;

/**
 * The guard against adding partitions to a compacted topic unasked. Compaction works within a
 * partition, so it would keep the old value of each key that moves. Kafka's request passes it by.
 */
public final class MovedKeys {
  private MovedKeys() {}

  /**
   * Checks a request without force. Other obstacles are left to the controller, which refuses them
   * in any case.
   *
   * @param settings those that will be in force for the topic
   * @throws StreamException POLICY_VIOLATION if it would add partitions to a compacted topic
   */
  public static void refuse(TopicImage topic, SettingValues settings, int totalPartitions) {
    if (totalPartitions > topic.partitions().size()
        && SplitObstacle.of(topic, settings).equals(Optional.of(SplitObstacle.COMPACTION))) {
      throw new StreamException(
          ErrorCode.POLICY_VIOLATION,
          reason(topic.name())
              + "; copy it to a topic with more partitions, or accept that with force, as in"
              + " 'millrace topic alter %s --partitions %s --force'"
                  .formatted(topic.name(), totalPartitions));
    }
  }

  /** The harm, as the beginning of a refusal. */
  public static String reason(TopicName topic) {
    return "topic '%s' is compacted: with more partitions, keys move, and readers can end with their old values"
        .formatted(topic);
  }
}
