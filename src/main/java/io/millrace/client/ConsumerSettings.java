package io.millrace.client;

import io.millrace.model.StreamException;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingValues;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The settings of a consumer, under Kafka's names where Kafka has them. */
public final class ConsumerSettings {
  public static final Setting<OffsetReset> AUTO_OFFSET_RESET =
      Setting.choice("auto.offset.reset", OffsetReset.LATEST)
          .doc(
              "Where to start if the subscription has no start offset, or if the offset is"
                  + " out of range. Unless this is set, a consumer whose next record was deleted"
                  + " continues at the oldest one.");
  public static final Setting<Integer> FETCH_MAX_BYTES =
      Setting.integer("fetch.max.bytes", 8_388_608, 1, Integer.MAX_VALUE)
          .doc("Maximum bytes in flight or buffered in this client; one batch may exceed it.");
  public static final Setting<Integer> FETCH_MAX_RECORDS =
      Setting.integer("fetch.max.records", 1_000_000, 1, Integer.MAX_VALUE)
          .doc("Maximum number of records in flight or buffered in this client.");
  public static final Setting<Integer> MAX_POLL_RECORDS =
      Setting.integer("max.poll.records", 500, 1, Integer.MAX_VALUE)
          .doc("Maximum number of records in one poll or batch.");
  public static final Setting<Integer> MAX_POLL_BYTES =
      Setting.integer("max.poll.bytes", 4_194_304, 1, Integer.MAX_VALUE)
          .doc(
              "Maximum bytes of keys, values and headers in one poll, batch or transaction of transform; a larger"
                  + " record is delivered alone.");
  public static final Setting<Integer> DECOMPRESSION_MAX_BYTES =
      Setting.integer("decompression.max.bytes", 67_108_864, 1_024, Integer.MAX_VALUE)
          .doc("Largest batch after decompression.");
  public static final Setting<Integer> RECONNECT_TIMEOUT_MS =
      Setting.integer("reconnect.timeout.ms", 0, 0, Integer.MAX_VALUE)
          .doc(
              "A subscription fails with CONNECTION_LOST after being disconnected for this"
                  + " long; 0 retries indefinitely.");
  public static final Setting<Integer> FILTER_SCHEMA_VERSION =
      Setting.integer("filter.schema.version", 0, 0, Integer.MAX_VALUE)
          .doc(
              "The version of the topic's Avro schema that where and select see; 0 for each record's own.");
  public static final Setting<String> GROUP_ID =
      Setting.text("group.id", "")
          .doc("The consumer group to join; empty for a standalone consumer.");
  public static final Setting<String> GROUP_INSTANCE_ID =
      Setting.text("group.instance.id", "")
          .doc(
              "The id for static membership, with which a restarted consumer keeps its"
                  + " partitions.");
  public static final Setting<String> GROUP_REMOTE_ASSIGNOR =
      Setting.text("group.remote.assignor", "")
          .doc("uniform or range; empty for the broker's choice.");
  public static final Setting<Boolean> ENABLE_AUTO_COMMIT =
      Setting.bool("enable.auto.commit", true)
          .doc(
              "Whether offsets are committed automatically: periodically, when partitions"
                  + " are revoked, and on close.");
  public static final Setting<Integer> AUTO_COMMIT_INTERVAL_MS =
      Setting.integer("auto.commit.interval.ms", 5_000, 1, Integer.MAX_VALUE)
          .doc(
              "The interval between offset commits with enable.auto.commit. For process, processBatches and GroupWorker, the default is 1000.");
  public static final Setting<Integer> MAX_POLL_INTERVAL_MS =
      Setting.integer("max.poll.interval.ms", 300_000, 1, Integer.MAX_VALUE)
          .doc(
              "Maximum time between polls, or in a handler, before the member loses its"
                  + " partitions.");
  public static final Setting<Integer> HANDLER_BACKOFF_MS =
      Setting.integer("handler.backoff.ms", 200, 1, Integer.MAX_VALUE)
          .doc(
              "Initial backoff before a member of a group retries a failed handler; doubles with"
                  + " every attempt.");
  public static final Setting<Integer> HANDLER_BACKOFF_MAX_MS =
      Setting.integer("handler.backoff.max.ms", 30_000, 1, Integer.MAX_VALUE)
          .doc("Maximum backoff between attempts of a handler.");
  public static final Setting<Integer> RETRY_BACKOFF_MS = ProducerSettings.RETRY_BACKOFF_MS;
  public static final Setting<Integer> RETRY_BACKOFF_MAX_MS = ProducerSettings.RETRY_BACKOFF_MAX_MS;

  private static final List<Setting<?>> ALL =
      ClientSettings.and(Setting.constantsOf(ConsumerSettings.class));

  private ConsumerSettings() {}

  /** These and the settings of every client. */
  public static List<Setting<?>> all() {
    return ALL;
  }

  /**
   * Parses and checks the settings of a {@link Consumer}.
   *
   * @throws StreamException INVALID_CONFIG for an unknown name, a value out of range, or settings
   *     that contradict each other
   */
  public static SettingValues of(Map<String, String> given) {
    SettingValues values = ClientSettings.checked(KafkaCounterparts.parse(ALL, given));
    ClientSettings.requireOrdered(values, RETRY_BACKOFF_MS, RETRY_BACKOFF_MAX_MS);
    ClientSettings.requireOrdered(values, HANDLER_BACKOFF_MS, HANDLER_BACKOFF_MAX_MS);
    if (values.get(GROUP_ID).isEmpty() && !values.get(GROUP_INSTANCE_ID).isEmpty()) {
      throw ClientSettings.contradiction("group.instance.id needs a group.id");
    }
    return values;
  }

  /**
   * What a consumer does without a valid position: begin with the first record, begin with the next
   * one that is written, or fail.
   */
  public enum OffsetReset {
    EARLIEST,
    LATEST,
    NONE;

    /** The value of {@code onOutOfRange} in the stream protocol. */
    String policy() {
      return this == NONE ? "error" : name().toLowerCase(Locale.ROOT);
    }

    /** The start of a subscription that does not name one; null if it has to. */
    @Nullable StartPosition start() {
      return switch (this) {
        case EARLIEST -> StartPosition.earliest();
        case LATEST -> StartPosition.latest();
        case NONE -> null;
      };
    }
  }
}
