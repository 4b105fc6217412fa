package io.millrace.endpoint.session;

import io.millrace.model.ErrorCode;
import io.millrace.model.Metrics;
import io.millrace.model.StreamException;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.StreamSettings;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The node's budget for the keys of tables that are filtered by value.
 *
 * <p>Threading: thread-safe; one for all event loops.
 */
public final class TableMemory {
  private final long limitBytes;
  private final long connectionLimitBytes;
  private final AtomicLong usedBytes = new AtomicLong();

  public TableMemory(SettingValues settings) {
    long given = settings.get(StreamSettings.STREAM_TABLE_MEMORY_BYTES);
    this.limitBytes = given > 0 ? given : Runtime.getRuntime().maxMemory() / 8;
    long ofOne = settings.get(StreamSettings.STREAM_TABLE_CONNECTION_BYTES);
    this.connectionLimitBytes = ofOne > 0 ? ofOne : limitBytes / 8;
  }

  /** Registers the gauge of the memory in use. */
  public void measure(Metrics metrics) {
    metrics.gauge(
        "millrace.table.memory.used.bytes",
        "Estimated heap of the keys of tables that are filtered by value.",
        this::usedBytes);
  }

  /**
   * Takes memory for a connection that holds so much already.
   *
   * @throws StreamException LIMIT_EXCEEDED
   */
  void reserve(long sizeBytes, long heldBytes) {
    if (heldBytes + sizeBytes > connectionLimitBytes) {
      throw full("connection", connectionLimitBytes, StreamSettings.STREAM_TABLE_CONNECTION_BYTES);
    } else if (usedBytes.addAndGet(sizeBytes) > limitBytes) {
      release(sizeBytes);
      throw full("node", limitBytes, StreamSettings.STREAM_TABLE_MEMORY_BYTES);
    }
  }

  private static StreamException full(String owner, long limitBytes, Setting<Long> setting) {
    return new StreamException(
        ErrorCode.LIMIT_EXCEEDED,
        "this %s's tables that are filtered by value need more than %s bytes for their keys; narrow the condition, test only the key, or raise %s"
            .formatted(owner, limitBytes, setting.name()));
  }

  void release(long sizeBytes) {
    usedBytes.addAndGet(-sizeBytes);
  }

  long usedBytes() {
    return usedBytes.get();
  }
}
