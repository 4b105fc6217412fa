package io.millrace.model.config;

import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The Kafka topic settings that accept only their default, because this server lacks the feature
 * that they control. They exist because tools copy or declare all settings of a topic.
 */
final class FixedTopicSettings {
  static final List<Setting<?>> ALL =
      Stream.of(
              onlyDefault(
                  "the limit for all topics is decompression.max.bytes",
                  Setting.integer("max.decompressed.message.bytes", 2_147_483_639, 1, 2_147_483_639)
                      .doc("Maximum size of a record, before compression.")),
              onlyDefault(
                  "replication.throttle.bytes.per.sec throttles all replication of a node",
                  Setting.list("leader.replication.throttled.replicas", List.of())
                      .doc("Replicas that are throttled on the leader during a reassignment."),
                  Setting.list("follower.replication.throttled.replicas", List.of())
                      .doc("Replicas that are throttled on the follower during a reassignment.")))
          .flatMap(Function.identity())
          .toList();

  private FixedTopicSettings() {}

  /**
   * @param reason why no other value is accepted, for messages
   */
  private static Stream<Setting<?>> onlyDefault(String reason, Setting<?>... settings) {
    return Arrays.stream(settings).map(setting -> restricted(reason, setting));
  }

  private static <T> Setting<T> restricted(String reason, Setting<T> setting) {
    String value = setting.defaultText();
    return setting
        .notMirrored()
        .restricted(
            "only " + (value.isEmpty() ? "an empty list" : value) + ": " + reason,
            setting.defaultValue()::equals);
  }
}
