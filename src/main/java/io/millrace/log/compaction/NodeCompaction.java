package io.millrace.log.compaction;

import io.millrace.log.keys.KeyDigest;
import io.millrace.model.Metrics;
import io.millrace.model.config.LogSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.memory.Budget;
import io.millrace.model.memory.MemoryPlan;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.LongSupplier;

/**
 * The resources that the shards of a node share for compaction: the number of parallel compactions,
 * the memory for keys, and the metrics.
 *
 * <p>Threading: safe from any thread.
 */
public final class NodeCompaction {
  private static final double NANOS_PER_SECOND = 1e9;

  private final int threads;
  private final long mapBytes;
  private final long backoffMs;
  private volatile long bytesPerSecond;
  private final LongSupplier secrets;
  private final Metrics.Counter bytes;
  private final Metrics.Counter removedRecords;
  private final Metrics.Timer runs;
  private final AtomicInteger running = new AtomicInteger();
  private boolean hasRefused;
  private int uncompactable;
  private double lastSeconds;
  private double longestSeconds;
  private double mapUtilization;

  /** The compactions of logs that run without a node. */
  public NodeCompaction(SettingValues broker, Metrics metrics, LongSupplier secrets) {
    this(broker, MemoryPlan.ofProcess(broker), metrics, secrets);
  }

  /**
   * @param secrets unpredictable numbers, which prevent clients from producing colliding keys
   */
  public NodeCompaction(
      SettingValues broker, MemoryPlan plan, Metrics metrics, LongSupplier secrets) {
    this.threads = broker.get(LogSettings.LOG_CLEANER_THREADS);
    this.mapBytes = mapBytes(broker, plan);
    plan.register(Budget.COMPACTION, () -> running.get() * mapBytes);
    this.backoffMs = broker.get(LogSettings.LOG_CLEANER_BACKOFF_MS);
    this.bytesPerSecond = broker.get(LogSettings.LOG_CLEANER_IO_MAX_BYTES_PER_SECOND);
    this.secrets = secrets;
    this.bytes =
        metrics.counter("millrace.log.cleaner.bytes", "Bytes read and written by compaction.");
    this.removedRecords =
        metrics.counter("millrace.log.cleaner.removed.records", "Records that compaction removed.");
    this.runs = metrics.timer("millrace.log.cleaner.runs", "Completed log compactions.");
    metrics.gauge(
        "millrace.log.cleaner.last.run.seconds",
        "How long the last compaction took.",
        this::lastSeconds);
    metrics.gauge(
        "millrace.log.cleaner.longest.run.seconds",
        "How long the longest compaction took.",
        this::longestSeconds);
    metrics.gauge(
        "millrace.log.cleaner.map.utilization",
        "Utilization of the key map in the last compaction, 0 to 1.",
        this::mapUtilization);
    metrics.gauge(
        "millrace.log.cleaner.uncleanable.partitions",
        "Partitions that cannot be compacted; the log says why.",
        this::uncompactable);
  }

  /** The memory for the keys of one compaction. */
  static long mapBytes(SettingValues broker, MemoryPlan plan) {
    return plan.ceilingBytes(Budget.COMPACTION) / broker.get(LogSettings.LOG_CLEANER_THREADS);
  }

  synchronized boolean tryBegin() {
    if (running.get() >= threads) {
      hasRefused = true;
      return false;
    }
    running.incrementAndGet();
    return true;
  }

  /** Whether a shard has asked in vain since the last call. */
  synchronized boolean takeRefusal() {
    boolean refused = hasRefused;
    hasRefused = false;
    return refused;
  }

  synchronized void end() {
    running.decrementAndGet();
  }

  /** Creates a map for so many keys, within the memory limit. */
  OffsetMap newMap(long maxKeys) {
    KeyDigest digest = new KeyDigest(secrets.getAsLong(), secrets.getAsLong());
    return new OffsetMap(mapBytes, maxKeys, digest);
  }

  long backoffMs() {
    return backoffMs;
  }

  long bytesPerSecond() {
    return bytesPerSecond;
  }

  void setRate(long newBytesPerSecond) {
    bytesPerSecond = newBytesPerSecond;
  }

  void moved(long count) {
    bytes.add(count);
  }

  synchronized void done(long nanos, double utilization, long removed) {
    runs.recordNanos(nanos);
    removedRecords.add(removed);
    lastSeconds = nanos / NANOS_PER_SECOND;
    longestSeconds = Math.max(longestSeconds, lastSeconds);
    mapUtilization = utilization;
  }

  synchronized void uncompactable(int change) {
    uncompactable += change;
  }

  private synchronized double lastSeconds() {
    return lastSeconds;
  }

  private synchronized double longestSeconds() {
    return longestSeconds;
  }

  private synchronized double mapUtilization() {
    return mapUtilization;
  }

  private synchronized double uncompactable() {
    return uncompactable;
  }
}
