package io.millrace.model.config;

import static io.millrace.model.config.TopicSettings.CLEANUP_POLICY;
import static io.millrace.model.config.TopicSettings.ERASURE_ENABLE;
import static io.millrace.model.config.TopicSettings.KEY_INDEX_ENABLE;

import io.millrace.model.TopicName;
import java.util.Optional;

/** The rules for the topics from which records can be erased. */
public final class ErasableTopics {
  private ErasableTopics() {}

  /**
   * Why a topic with these settings refuses an erasure; empty if it allows it.
   *
   * @param isOfWholeKey false for the erasure of one record
   */
  public static Optional<String> obstacle(
      TopicName topic, SettingValues settings, boolean isOfWholeKey) {
    if (StateTopics.isInternal(topic, settings) || settings.get(TopicSettings.SCHEMA_REGISTRY)) {
      return Optional.of("topic '" + topic + "' is internal, so its records cannot be erased");
    } else if (!settings.get(ERASURE_ENABLE)) {
      return Optional.of(
          "topic '%s' does not allow erasure; turn it on with 'millrace topic alter %s --config %s=true'"
              .formatted(topic, topic, ERASURE_ENABLE));
    }
    boolean isIndexed = settings.get(KEY_INDEX_ENABLE);
    boolean isCompacted =
        settings.get(CLEANUP_POLICY).contains(TopicSettings.CleanupPolicy.COMPACT);
    return isOfWholeKey || !(isIndexed || isCompacted)
        ? Optional.empty()
        : Optional.of(
            "topic '%s' %s, so erasing one record could bring back an older value of its key; erase the whole key"
                .formatted(topic, isIndexed ? "has a key index" : "is compacted"));
  }
}
