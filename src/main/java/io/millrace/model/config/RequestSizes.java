package io.millrace.model.config;

import static io.millrace.model.config.ListenerSettings.SOCKET_REQUEST_MAX_BYTES;

/**
 * The largest request and the largest record batch that a node accepts from Kafka clients. A
 * request is in memory once, until it is appended. A batch is copied whole by followers, compaction
 * and JSON readers, so its limit is lower.
 */
public final class RequestSizes {
  /** Kafka's default, on which franz-go and sarama rely. */
  private static final int KAFKA_REQUEST_BYTES = 100 << 20;

  /** Half of what the Java client and the server decompress by default. */
  private static final int MAX_AUTO_BATCH_BYTES = 32 << 20;

  private static final int BATCHES_PER_HEAP = 16;

  private RequestSizes() {}

  /**
   * The largest request on Kafka's port.
   *
   * @param memoryBytes the memory that large requests may use
   */
  public static int kafkaRequestBytes(SettingValues broker, long memoryBytes) {
    Setting<Integer> setting = kafkaRequestSetting(broker);
    int given = broker.get(setting);
    return given > 0
        ? given
        : (int)
            Math.max(
                broker.get(SOCKET_REQUEST_MAX_BYTES), Math.min(KAFKA_REQUEST_BYTES, memoryBytes));
  }

  /** The setting that decides {@link #kafkaRequestBytes}. */
  public static Setting<Integer> kafkaRequestSetting(SettingValues broker) {
    return broker.get(KafkaSettings.KAFKA_REQUEST_MAX_BYTES) == 0
            && broker.given().containsKey(SOCKET_REQUEST_MAX_BYTES.name())
        ? SOCKET_REQUEST_MAX_BYTES
        : KafkaSettings.KAFKA_REQUEST_MAX_BYTES;
  }

  /**
   * The highest {@code max.message.bytes} of a topic. Any value is valid, as in Kafka, unless the
   * operator has set one limit for the requests of all protocols.
   */
  public static int topicLimitBytes(SettingValues broker) {
    return kafkaRequestSetting(broker) == SOCKET_REQUEST_MAX_BYTES
        ? broker.get(SOCKET_REQUEST_MAX_BYTES)
        : Integer.MAX_VALUE;
  }

  /** The largest batch that this process accepts, whatever its topic allows. */
  public static int batchBytes(SettingValues broker) {
    return batchBytes(broker, Runtime.getRuntime().maxMemory());
  }

  static int batchBytes(SettingValues broker, long heapBytes) {
    long fitting = Math.min(MAX_AUTO_BATCH_BYTES, heapBytes / BATCHES_PER_HEAP);
    long replicable = broker.get(ClusterSettings.CLUSTER_FRAME_MAX_BYTES) / 2;
    long auto = Math.min(topicLimitBytes(broker), Math.min(fitting, replicable));
    return (int) Math.max(broker.get(SOCKET_REQUEST_MAX_BYTES), auto);
  }

  /** The reason for refusing a batch above {@link #batchBytes}. */
  public static String batchTooLarge(int sizeBytes, int limitBytes) {
    return "the batch has %s bytes, and this node accepts %s; give every node a heap of %s times the batch, and raise %s"
        .formatted(sizeBytes, limitBytes, BATCHES_PER_HEAP, SOCKET_REQUEST_MAX_BYTES);
  }
}
