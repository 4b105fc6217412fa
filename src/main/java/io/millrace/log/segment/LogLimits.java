package io.millrace.log.segment;

import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.LogSettings;
import io.millrace.model.config.RequestSizes;
import io.millrace.model.config.SettingValues;
import io.millrace.model.memory.MemoryPlan;
import java.util.Map;

/**
 * The limits that apply to every log of a broker.
 *
 * @param hot the data that can be served without reading it first; shared by all logs of the broker
 * @param producers memory for idempotent producers; shared by all logs of the broker
 * @param producerIdExpirationMs an idempotent producer expires after so long without an append
 * @param maxProducerIds the maximum number of idempotent producers per partition; beyond it the one
 *     that has been inactive longest is removed
 * @param decompressionBytes the maximum size of a batch's decompressed records, where the broker
 *     has to read them
 * @param batchBytes the size to which a batch may grow when it gets its topic's compression
 */
public record LogLimits(
    HotMemory hot,
    ProducerMemory producers,
    long producerIdExpirationMs,
    int maxProducerIds,
    long decompressionBytes,
    int batchBytes) {
  private static final long DEFAULT_HOT_BYTES = 256 << 20;

  /** The limits of a broker with default settings, except for 256 MiB of hot data. */
  public static final LogLimits DEFAULTS =
      new LogLimits(
          DEFAULT_HOT_BYTES,
          LogSettings.PRODUCER_ID_EXPIRATION_MS.defaultValue(),
          LogSettings.MAX_PRODUCER_IDS_PER_PARTITION.defaultValue(),
          LogSettings.DECOMPRESSION_MAX_BYTES.defaultValue());

  public LogLimits {
    if (producerIdExpirationMs < 1 || maxProducerIds < 1 || decompressionBytes < 1) {
      throw new IllegalArgumentException("a log limit is out of range");
    }
  }

  /** Creates limits with memory that no other logs share. */
  public LogLimits(
      long hotBytes, long producerIdExpirationMs, int maxProducerIds, long decompressionBytes) {
    this(
        new HotMemory(hotBytes),
        ProducerMemory.of(MemoryPlan.ofProcess(BrokerSettings.of(Map.of()))),
        producerIdExpirationMs,
        maxProducerIds,
        decompressionBytes,
        Integer.MAX_VALUE);
  }

  /** Creates the limits of logs that run without a node. */
  public static LogLimits of(SettingValues broker) {
    return of(broker, MemoryPlan.ofProcess(broker));
  }

  /** Creates the limits from a broker's settings; call this once for all of its logs. */
  public static LogLimits of(SettingValues broker, MemoryPlan plan) {
    long hotBytes = broker.get(LogSettings.LOG_HOT_BYTES);
    int tailBytes = broker.get(LogSettings.LOG_TAIL_BYTES);

    return new LogLimits(
        hotBytes < 0 ? HotMemory.ofMachine(tailBytes) : new HotMemory(hotBytes, tailBytes),
        ProducerMemory.of(plan),
        broker.get(LogSettings.PRODUCER_ID_EXPIRATION_MS),
        broker.get(LogSettings.MAX_PRODUCER_IDS_PER_PARTITION),
        broker.get(LogSettings.DECOMPRESSION_MAX_BYTES),
        RequestSizes.batchBytes(broker));
  }
}
