package io.millrace.partition;

import io.millrace.model.Metrics;
import io.millrace.model.config.LogSettings;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.SettingValues;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The memory for the message ids of all partitions that this node leads. New ids are refused at the
 * limit. A new leader may load stored ids up to twice the limit, since it must know them all.
 *
 * <p>Threading: thread-safe.
 */
public final class MessageIdMemory {
  private static final int SHARE_OF_HEAP = 8;

  private final long limitBytes;
  private final long decompressionBytes;
  private final AtomicLong usedBytes = new AtomicLong();

  public MessageIdMemory(SettingValues broker) {
    long given = broker.get(ServerSettings.MESSAGE_ID_MEMORY_BYTES);
    this.limitBytes = given > 0 ? given : Runtime.getRuntime().maxMemory() / SHARE_OF_HEAP;
    this.decompressionBytes = broker.get(LogSettings.DECOMPRESSION_MAX_BYTES);
  }

  public void register(Metrics metrics) {
    metrics.gauge(
        "millrace.message.id.memory.bytes",
        "Memory for the message ids of the partitions that this node leads.",
        this::usedBytes);
    metrics.gauge(
        "millrace.message.id.memory.limit.bytes",
        "Memory limit at which new message ids are throttled.",
        this::limitBytes);
  }

  public long limitBytes() {
    return limitBytes;
  }

  public long usedBytes() {
    return usedBytes.get();
  }

  long decompressionBytes() {
    return decompressionBytes;
  }

  /** Adds bytes, or releases them if the number is negative. */
  void add(long bytes) {
    usedBytes.addAndGet(bytes);
  }

  boolean isFull() {
    return usedBytes() >= limitBytes;
  }

  boolean hasRoomToLoad() {
    return usedBytes() / 2 < limitBytes;
  }
}
