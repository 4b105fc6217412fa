package io.millrace.model.image;

import io.millrace.model.ChildPartition;
import io.millrace.model.TopicName;
import io.millrace.model.config.AutomaticIdWindow;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.StateTopics;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.config.TopicSettings.CleanupPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A promise of a topic that a split would break. */
public enum SplitObstacle {
  STATE("it holds the server's own state"),
  MIRROR("a mirror has the partitions of its source"),
  PRESENCE("each room of a presence topic stays in its partition"),
  KEY_INDEX("with key.index.enable, each key stays in its partition"),
  COMPACTION("compaction would keep the old value of each key that moves"),
  MESSAGE_IDS("a new partition would store the retry of a message id again");

  private final String reason;

  SplitObstacle(String reason) {
    this.reason = reason;
  }

  /** The first obstacle of a topic with these settings in force. */
  public static Optional<SplitObstacle> of(TopicImage topic, SettingValues values) {
    if (topic.isInternal() || StateTopics.holdsState(topic.name(), values)) {
      return Optional.of(STATE);
    } else if (topic.readOnlyMirror().isPresent()) {
      return Optional.of(MIRROR);
    } else if (values.get(TopicSettings.PRESENCE_ENABLE)) {
      return Optional.of(PRESENCE);
    } else if (values.get(TopicSettings.KEY_INDEX_ENABLE)
        || values.get(TopicSettings.OUTPUT_ENABLE)) {
      return Optional.of(KEY_INDEX);
    } else if (isCompacted(values)) {
      return Optional.of(COMPACTION);
    } else if (values.get(TopicSettings.MESSAGE_ID_WINDOW_MS) > 0
        && !AutomaticIdWindow.isIn(values)) {
      return Optional.of(MESSAGE_IDS);
    }
    return Optional.empty();
  }

  /** The refusal of a split, as a sentence without its full stop. */
  public String refusal(TopicImage topic) {
    return "topic '%s' cannot be split: %s".formatted(topic.name(), reason);
  }

  /**
   * The warnings for new settings, if a split has left records of moved keys behind.
   *
   * @throws io.millrace.model.StreamException INVALID_CONFIG if a setting is invalid
   */
  public static List<String> warningsAfterSplit(
      TopicName topic, List<ChildPartition> children, Map<String, String> changes) {
    if (children.stream().noneMatch(child -> child.boundary() > 0)) {
      return List.of();
    }
    SettingValues changed = SettingValues.of(TopicSettings.all(), Map.of()).with(changes);
    String cause =
        "topic '%s' was split, so a key can have records in two partitions. ".formatted(topic);
    String remedy = " To avoid that, copy the records to a new topic";
    List<String> effects = new ArrayList<>();
    if (changed.get(TopicSettings.KEY_INDEX_ENABLE)) {
      effects.add(
          "With a key index, its lookups fail with KEY_IN_SEVERAL_PARTITIONS, and tables have it twice.");
    }
    if (isCompacted(changed)) {
      effects.add(
          "Compaction keeps its value from before the split, which returns when a later tombstone expires.");
    }
    return effects.stream().map(effect -> cause + effect + remedy).toList();
  }

  private static boolean isCompacted(SettingValues values) {
    return values.get(TopicSettings.CLEANUP_POLICY).contains(CleanupPolicy.COMPACT);
  }
}
