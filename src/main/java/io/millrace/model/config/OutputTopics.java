package io.millrace.model.config;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;

/** The rules for topics with {@code output.enable}, and the settings that it brings with it. */
public final class OutputTopics {
  public static final int MAX_KEY_BYTES = 1_024;

  private static final Map<String, String> REQUIRED =
      Map.of(
          TopicSettings.CLEANUP_POLICY.name(), "delete",
          TopicSettings.KEY_INDEX_ENABLE.name(), "true",
          TopicSettings.KEY_HISTORY_ENABLE.name(), "true");

  private static final Map<String, String> PRESET =
      Map.of(
          TopicSettings.RETENTION_MS.name(), "604800000",
          TopicSettings.SEGMENT_MS.name(), "86400000");

  /** The features that would write other records, or refuse or miss those of outputs. */
  private static final List<Setting<?>> EXCLUDED =
      List.of(
          TopicSettings.DEAD_LETTERS,
          TopicSettings.KEY_SCHEMA_VALIDATION,
          TopicSettings.VALUE_SCHEMA_VALIDATION,
          TopicSettings.TICKET_SUBJECT_HEADER);

  private OutputTopics() {}

  /**
   * The requested changes, with the presets that an output topic would lack after them.
   *
   * @throws StreamException INVALID_CONFIG if the topic could not hold outputs
   */
  public static Map<String, String> completed(SettingValues now, Map<String, String> requested) {
    SettingValues next = now.with(now.effective(requested));
    if (!next.get(TopicSettings.OUTPUT_ENABLE)) {
      return requested;
    }
    for (Setting<?> setting : EXCLUDED) {
      if (!next.get(setting).equals(setting.defaultValue())) {
        throw invalid("a topic with output.enable cannot have " + setting.name());
      }
    }
    return PresenceTopics.withPresets(
        TopicSettings.OUTPUT_ENABLE, REQUIRED, PRESET, next, requested);
  }

  /** Refuses a queue for a topic without outputs, to which its dead letters would write. */
  public static void checkQueue(SettingValues next) {
    if (!next.get(TopicSettings.OUTPUT_ENABLE) && !next.get(TopicSettings.OUTPUT_QUEUE).isEmpty()) {
      throw invalid("output.queue needs a topic with output.enable");
    }
  }

  /** Refuses to switch outputs on or off: a producer's records could have an output's headers. */
  public static void requireUnchanged(SettingValues now, SettingValues next) {
    if (!now.get(TopicSettings.OUTPUT_ENABLE).equals(next.get(TopicSettings.OUTPUT_ENABLE))) {
      throw invalid("output.enable can only be set when a topic is created; create another topic");
    }
  }

  /** Refuses a producer's write to an output topic, since it would pass the fence. */
  public static void refuseProducer(TopicName name, SettingValues settings) {
    if (settings.get(TopicSettings.OUTPUT_ENABLE)) {
      throw new StreamException(
          ErrorCode.INVALID_RECORD,
          "topic '%s' holds outputs, and takes no other records; open an output instead"
              .formatted(name));
    }
  }

  /**
   * Checks that a topic holds outputs, and returns an output's key as it is stored.
   *
   * @throws StreamException INVALID_REQUEST
   */
  public static ByteBuffer requireKey(TopicName name, SettingValues settings, String key) {
    ByteBuffer bytes = ByteBuffer.wrap(key.getBytes(StandardCharsets.UTF_8));
    if (!settings.get(TopicSettings.OUTPUT_ENABLE)) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "topic '%s' holds no outputs; create one with 'millrace topic create NAME --config output.enable=true'"
              .formatted(name));
    } else if (!isKey(bytes)) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "the output's key has %s bytes, expected 1 to %s"
              .formatted(bytes.remaining(), MAX_KEY_BYTES));
    }
    return bytes;
  }

  /** Whether an output can have this key. */
  public static boolean isKey(ByteBuffer key) {
    return key.hasRemaining() && key.remaining() <= MAX_KEY_BYTES;
  }

  private static StreamException invalid(String text) {
    return new StreamException(ErrorCode.INVALID_CONFIG, text);
  }
}
