package io.millrace.log.keys;

import io.millrace.log.KeyIndexFolder;
import io.millrace.model.Metrics;
import io.millrace.model.PartitionId;
import io.millrace.model.config.LogSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.limit.StateMemory;
import io.millrace.model.memory.Budget;
import io.millrace.model.memory.MemoryPlan;
import io.millrace.model.status.KeyIndexStatus;
import java.nio.ByteBuffer;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * The resources that the key indexes of a node share: their memory ({@code
 * key.index.memory.bytes}), their folder, the secret of their digests, their status and their
 * metrics.
 *
 * <p>Threading: any thread.
 */
public final class NodeKeyIndexes {
  private final KeyMemory memory;
  private final PageCache cache;
  private final KeyIndexFolder folder;
  private final long decompressionBytes;
  private final long secret0;
  private final long secret1;
  private final Metrics.Counter lookups;
  private final Metrics.Counter conflicts;
  private final Metrics.Counter pageReads;
  private final Metrics.Counter writeFailures;
  private final Map<PartitionId, KeyIndexStatus> statuses = new ConcurrentHashMap<>();

  /**
   * @param secrets unpredictable numbers, which prevent clients from producing colliding keys
   */
  public NodeKeyIndexes(
      SettingValues broker,
      MemoryPlan plan,
      StateMemory budget,
      KeyIndexFolder folder,
      Metrics metrics,
      LongSupplier secrets) {
    this.memory = new KeyMemory(budget, plan.ceilingBytes(Budget.KEY_INDEXES));
    this.cache = new PageCache(memory);
    this.folder = folder;
    this.decompressionBytes = broker.get(LogSettings.DECOMPRESSION_MAX_BYTES);
    this.secret0 = secrets.getAsLong();
    this.secret1 = secrets.getAsLong();
    this.lookups =
        metrics.counter("millrace.key.index.lookups", "Key lookups, counted once per partition.");
    this.conflicts =
        metrics.counter(
            "millrace.append.conflicts", "Conditional appends whose condition did not hold.");
    this.pageReads =
        metrics.counter(
            "millrace.key.index.page.reads", "Pages that lookups have read from index files.");
    this.writeFailures =
        metrics.counter(
            "millrace.key.index.write.failures", "Failed attempts to write a key index file.");
    metrics.gauge(
        "millrace.key.index.disk.bytes",
        "Size of the key index files on this node.",
        () -> statuses.values().stream().mapToLong(KeyIndexStatus::fileBytes).sum());
    metrics.gauge(
        "millrace.key.index.memory.limit.bytes",
        "Memory limit for all key indexes on this node.",
        memory::limitBytes);
    metrics.gauge(
        "millrace.key.index.keys",
        "Keys in the indexes of this node's replicas.",
        () -> statuses.values().stream().mapToLong(KeyIndexStatus::keys).sum());
    for (KeyIndexStatus.State state : KeyIndexStatus.State.values()) {
      metrics.gauge(
          "millrace.key.index.partitions",
          "Replicas on this node that have a key index, by its state.",
          () -> statuses.values().stream().filter(each -> each.state() == state).count(),
          "state",
          state.name().toLowerCase(Locale.ROOT));
    }
  }

  KeyDigest newDigest() {
    return new KeyDigest(secret0, secret1);
  }

  /** The key for any index of this node. */
  public IndexKey keyOf(ByteBuffer key) {
    return new IndexKey(key, newDigest());
  }

  /** The largest size of a batch's decompressed records. */
  public long decompressionBytes() {
    return decompressionBytes;
  }

  /** Takes memory, or releases it if the number is negative; false if there is not as much. */
  boolean reserve(long bytes) {
    boolean isGranted = memory.reservePending(bytes);
    trimCache();
    return isGranted;
  }

  /** Evicts cached pages if other keys or other state need their memory. */
  public void trimCache() {
    if (memory.isShort()) {
      cache.trim();
    }
  }

  KeyMemory memory() {
    return memory;
  }

  PageCache cache() {
    return cache;
  }

  public KeyIndexFolder folder() {
    return folder;
  }

  public long limitBytes() {
    return memory.limitBytes();
  }

  public void report(PartitionId partition, KeyIndexStatus status) {
    statuses.put(partition, status);
  }

  public void forget(PartitionId partition) {
    statuses.remove(partition);
  }

  /** The status of each index on this node. */
  public Map<PartitionId, KeyIndexStatus> statuses() {
    return Map.copyOf(statuses);
  }

  public void onLookups(int count) {
    lookups.add(count);
  }

  void onPageRead() {
    pageReads.add(1);
  }

  void onWriteFailure() {
    writeFailures.add(1);
  }

  public void onConflict() {
    conflicts.add(1);
  }
}
