package io.millrace.client;

import io.millrace.model.Acks;
import io.millrace.model.StreamException;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingValues;
import io.millrace.record.CompressionType;
import java.util.List;
import java.util.Map;

/** The settings of a producer, under Kafka's names and with Kafka's defaults. */
public final class ProducerSettings {
  /** How many batches of a producer a broker remembers in each partition. */
  static final int MAX_IDEMPOTENT_IN_FLIGHT = 5;

  private static final int BUFFERS_PER_HEAP = 8;

  public static final Setting<String> ACKS =
      Setting.text("acks", "all")
          .doc(
              "The durability of a send: 0 completes when the record is written to the"
                  + " socket, 1 when the leader has stored it, all (or -1) when every in-sync replica has"
                  + " it.");
  public static final Setting<Integer> BATCH_SIZE =
      Setting.integer("batch.size", 16_384, 0, Integer.MAX_VALUE - 1_024)
          .doc(
              "Maximum size in bytes of a partition's batch; 0 disables batching."
                  + " Unless this is set, a batch that cannot be sent yet grows up to 256 KiB.");
  public static final Setting<Integer> LINGER_MS =
      Setting.integer("linger.ms", 5, 0, Integer.MAX_VALUE)
          .doc(
              "How long a batch waits for more records while it is not full. Unless this is set,"
                  + " it waits only while its topic gets a steady stream or the broker is behind,"
                  + " and no thread waits for a BlockingProducer's future.");
  public static final Setting<CompressionType> COMPRESSION_TYPE =
      Setting.choice("compression.type", CompressionType.NONE)
          .doc("The compression codec for batches.");
  public static final Setting<Long> BUFFER_MEMORY =
      Setting.longInteger("buffer.memory", 33_554_432L, 1_024, Long.MAX_VALUE)
          .doc(
              "Bytes of records that may wait to be sent or acknowledged. Unless this is set, it is at most an eighth of the heap.");
  public static final Setting<Integer> MAX_BLOCK_MS =
      Setting.integer("max.block.ms", 60_000, 0, Integer.MAX_VALUE)
          .doc(
              "Maximum time that a record waits for topic metadata and, in the blocking"
                  + " producer, for space in buffer.memory.");
  public static final Setting<Integer> RETRIES =
      Setting.integer("retries", Integer.MAX_VALUE, 0, Integer.MAX_VALUE)
          .doc("Maximum number of retries of a batch after retriable errors.");
  public static final Setting<Integer> RETRY_BACKOFF_MS =
      Setting.integer("retry.backoff.ms", 100, 0, Integer.MAX_VALUE)
          .doc("Initial backoff before a retry; doubles with every failure.");
  public static final Setting<Integer> RETRY_BACKOFF_MAX_MS =
      Setting.integer("retry.backoff.max.ms", 1_000, 0, Integer.MAX_VALUE)
          .doc("Maximum backoff between retries.");
  public static final Setting<Integer> DELIVERY_TIMEOUT_MS =
      Setting.integer("delivery.timeout.ms", 120_000, 1, Integer.MAX_VALUE)
          .doc("A record is acknowledged or failed within this time.");
  public static final Setting<Integer> MAX_IN_FLIGHT =
      Setting.integer(
              "max.in.flight.requests.per.connection", MAX_IDEMPOTENT_IN_FLIGHT, 1, 1_000_000)
          .doc(
              "Maximum number of unacknowledged batches per partition. Without idempotence,"
                  + " a value above 1 lets retries reorder records.");
  public static final Setting<Integer> MAX_REQUEST_SIZE =
      Setting.integer("max.request.size", 1_048_576, 0, Integer.MAX_VALUE - 1_024)
          .doc("Largest record and batch that is sent, before compression.");
  public static final Setting<Boolean> ENABLE_IDEMPOTENCE =
      Setting.bool("enable.idempotence", true)
          .doc(
              "Whether retried records are written exactly once and in order. Unless it is"
                  + " set explicitly, conflicting settings disable it.");
  public static final Setting<String> TRANSACTIONAL_ID =
      Setting.text("transactional.id", "")
          .doc(
              "Identifies the producer across restarts, so that a transaction retried with"
                  + " the same commit id is written once. A newer producer's first transaction"
                  + " fences the older producer. Empty for a new id at each start.");
  public static final Setting<Integer> METADATA_MAX_AGE_MS =
      Setting.integer("metadata.max.age.ms", 300_000, 1, Integer.MAX_VALUE)
          .doc("Maximum age of cached topic metadata before it is refreshed.");
  public static final Setting<String> PARTITIONER_CLASS =
      Setting.text("partitioner.class", "default")
          .doc(
              "The partitioner: default (murmur2 of the key, as in Kafka; batches without"
                  + " keys are spread evenly), uniform (all batches are spread evenly),"
                  + " round-robin, or a class with a no-argument constructor.");

  private static final List<Setting<?>> ALL =
      ClientSettings.and(Setting.constantsOf(ProducerSettings.class));

  private ProducerSettings() {}

  /** These and the settings of every client. */
  public static List<Setting<?>> all() {
    return ALL;
  }

  /**
   * Parses and checks the settings of a {@link Producer}.
   *
   * @throws StreamException INVALID_CONFIG for an unknown name, a value out of range, or settings
   *     that contradict each other
   */
  public static SettingValues of(Map<String, String> given) {
    return of(given, Runtime.getRuntime().maxMemory());
  }

  static SettingValues of(Map<String, String> given, long heapBytes) {
    SettingValues values =
        fitted(ClientSettings.checked(KafkaCounterparts.parse(ALL, given)), heapBytes);
    ClientSettings.requireOrdered(values, RETRY_BACKOFF_MS, RETRY_BACKOFF_MAX_MS);
    acks(values);
    if (given.containsKey(ENABLE_IDEMPOTENCE.name()) && values.get(ENABLE_IDEMPOTENCE)) {
      String excluded = exclusion(values);
      if (!excluded.isEmpty()) {
        throw ClientSettings.contradiction(
            "enable.idempotence=true " + excluded + "; change that or enable.idempotence");
      }
    }
    long shortest = (long) values.get(ClientSettings.REQUEST_TIMEOUT_MS) + values.get(LINGER_MS);
    if (values.get(DELIVERY_TIMEOUT_MS) < shortest
        && given.containsKey(DELIVERY_TIMEOUT_MS.name())) {
      throw ClientSettings.contradiction(
          "delivery.timeout.ms is "
              + values.get(DELIVERY_TIMEOUT_MS)
              + ", expected at least linger.ms + request.timeout.ms = "
              + shortest);
    }
    long oneBatch = Math.min(values.get(BATCH_SIZE), values.get(MAX_REQUEST_SIZE));
    if (values.get(BUFFER_MEMORY) < oneBatch) {
      throw ClientSettings.contradiction(
          "buffer.memory is "
              + values.get(BUFFER_MEMORY)
              + ", expected room for one batch (batch.size) of "
              + oneBatch);
    }
    return values;
  }

  /** The settings with a default buffer that leaves room for the futures of its records. */
  private static SettingValues fitted(SettingValues values, long heapBytes) {
    long shareBytes = heapBytes / BUFFERS_PER_HEAP;
    return values.isGiven(BUFFER_MEMORY) || values.get(BUFFER_MEMORY) <= shareBytes
        ? values
        : values.with(Map.of(BUFFER_MEMORY.name(), String.valueOf(shareBytes)));
  }

  static Acks acks(SettingValues values) {
    String text = values.get(ACKS);
    return switch (text) {
      case "0" -> Acks.NONE;
      case "1" -> Acks.LEADER;
      case "all", "-1" -> Acks.ALL;
      default ->
          throw ClientSettings.contradiction("acks is '" + text + "', expected 0, 1, all or -1");
    };
  }

  static boolean isLingerSet(SettingValues values) {
    return values.given().containsKey(LINGER_MS.name());
  }

  /** Whether the producer is idempotent: not forbidden, and nothing set that excludes it. */
  static boolean isIdempotent(SettingValues values) {
    return values.get(ENABLE_IDEMPOTENCE) && exclusion(values).isEmpty();
  }

  private static String exclusion(SettingValues values) {
    if (acks(values) != Acks.ALL) {
      return "needs acks=all, and acks is " + values.get(ACKS);
    }
    if (values.get(MAX_IN_FLIGHT) > MAX_IDEMPOTENT_IN_FLIGHT) {
      return "needs max.in.flight.requests.per.connection of at most "
          + MAX_IDEMPOTENT_IN_FLIGHT
          + ", and it is "
          + values.get(MAX_IN_FLIGHT);
    }
    return values.get(RETRIES) == 0 ? "needs retries above 0, and it is 0" : "";
  }
}
