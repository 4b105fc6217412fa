package io.millrace.model.config;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import java.util.LinkedHashMap;
import java.util.Map;

/** The settings that {@code presence.enable} brings with it. They are stored as the topic's own. */
public final class PresenceTopics {
  private static final Map<String, String> REQUIRED =
      Map.of(
          TopicSettings.CLEANUP_POLICY.name(),
          "compact",
          TopicSettings.KEY_INDEX_ENABLE.name(),
          "true");

  /** The values that keep the log about as small as the table. */
  private static final Map<String, String> PRESET =
      Map.of(
          TopicSettings.SEGMENT_BYTES.name(),
          "4194304",
          TopicSettings.SEGMENT_MS.name(),
          "60000",
          TopicSettings.DELETE_RETENTION_MS.name(),
          "60000",
          TopicSettings.MIN_COMPACTION_LAG_MS.name(),
          "0",
          TopicSettings.MAX_COMPACTION_LAG_MS.name(),
          "60000",
          TopicSettings.REMOTE_STORAGE_ENABLE.name(),
          "false");

  private PresenceTopics() {}

  /**
   * The requested changes, with the presets that a presence topic would lack after them.
   *
   * @throws StreamException INVALID_CONFIG if the topic would not be a table
   */
  public static Map<String, String> completed(SettingValues now, Map<String, String> requested) {
    SettingValues next = now.with(now.effective(requested));
    return next.get(TopicSettings.PRESENCE_ENABLE)
        ? withPresets(TopicSettings.PRESENCE_ENABLE, REQUIRED, PRESET, next, requested)
        : requested;
  }

  /** The requested changes, with the values that a kind of topic needs or has unless given. */
  static Map<String, String> withPresets(
      Setting<Boolean> kind,
      Map<String, String> required,
      Map<String, String> preset,
      SettingValues next,
      Map<String, String> requested) {
    Map<String, String> all = new LinkedHashMap<>(requested);
    preset.forEach((name, value) -> all.put(name, next.given().getOrDefault(name, value)));
    required.forEach(
        (name, value) -> {
          if (!next.given().getOrDefault(name, value).equals(value)) {
            throw new StreamException(
                ErrorCode.INVALID_CONFIG,
                "a topic with %s needs %s=%s".formatted(kind.name(), name, value));
          }
          all.put(name, value);
        });
    return all;
  }

  /**
   * Refuses to switch presence on or off. Compaction would destroy a topic's history, and its
   * earlier records could name any subject.
   */
  public static void requireUnchanged(SettingValues now, SettingValues next) {
    if (!now.get(TopicSettings.PRESENCE_ENABLE).equals(next.get(TopicSettings.PRESENCE_ENABLE))) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          "presence.enable can only be set when a topic is created; create another topic");
    }
  }

  /** Refuses a producer's write to a presence topic, since it could name any subject. */
  public static void refuseProducer(TopicName name, SettingValues settings) {
    if (settings.get(TopicSettings.PRESENCE_ENABLE)) {
      throw new StreamException(
          ErrorCode.TOPIC_AUTHORIZATION_FAILED,
          "only the broker writes to the presence topic '%s'; enter a room instead"
              .formatted(name));
    }
  }
}
