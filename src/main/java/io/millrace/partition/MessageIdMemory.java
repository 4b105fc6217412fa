package io.millrace.partition;

import io.millrace.model.Metrics;
import io.millrace.model.config.LogSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.memory.Budget;
import io.millrace.model.memory.MemoryPlan;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The memory for the message ids of all partitions that this node leads. New ids are refused at the
 * limit. A new leader may load stored ids up to twice the ceiling, since it must know them all.
 *
 * <p>Threading: thread-safe.
 */
public final class MessageIdMemory {

  private final MemoryPlan plan;
  private final long decompressionBytes;
  private final AtomicLong usedBytes = new AtomicLong();

  public MessageIdMemory(SettingValues broker, MemoryPlan plan) {
    this.plan = plan;
    plan.register(Budget.MESSAGE_IDS, usedBytes::get);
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

  private long limitBytes() {
    return plan.limitBytes(Budget.MESSAGE_IDS);
  }

  /** The limit if the node's other budgets are empty. */
  public long ceilingBytes() {
    return plan.ceilingBytes(Budget.MESSAGE_IDS);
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
    return usedBytes() >= limitBytes();
  }

  boolean hasRoomToLoad() {
    return usedBytes() / 2 < ceilingBytes();
  }
}
