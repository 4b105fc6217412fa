package io.millrace.log.keys;

import io.millrace.model.KeyIndexStatus;
import io.millrace.model.Metrics;
import io.millrace.model.PartitionId;
import io.millrace.model.StateMemory;
import io.millrace.model.config.LogSettings;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.SettingValues;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * The resources that the key indexes of a node share: their memory ({@code
 * key.index.memory.bytes}), the secret of their digests, their status and their metrics.
 *
 * <p>Threading: any thread.
 */
public final class NodeKeyIndexes {
  private final StateMemory memory;
  private final long limitBytes;
  private final long decompressionBytes;
  private final long secret0;
  private final long secret1;
  private final Metrics.Counter lookups;
  private final Metrics.Counter conflicts;
  private final Map<PartitionId, KeyIndexStatus> statuses = new ConcurrentHashMap<>();
  private long usedBytes;

  /**
   * @param secrets unpredictable numbers, which prevent clients from producing colliding keys
   */
  public NodeKeyIndexes(
      SettingValues broker, StateMemory memory, Metrics metrics, LongSupplier secrets) {
    long given = broker.get(ServerSettings.KEY_INDEX_MEMORY_BYTES);
    this.memory = memory;
    this.limitBytes = given > 0 ? given : Runtime.getRuntime().maxMemory() / 4;
    this.decompressionBytes = broker.get(LogSettings.DECOMPRESSION_MAX_BYTES);
    this.secret0 = secrets.getAsLong();
    this.secret1 = secrets.getAsLong();
    this.lookups =
        metrics.counter("millrace.key.index.lookups", "Key lookups, counted once per partition.");
    this.conflicts =
        metrics.counter(
            "millrace.append.conflicts", "Conditional appends whose condition did not hold.");
    metrics.gauge(
        "millrace.key.index.memory.limit.bytes",
        "Memory limit for all key indexes on this node.",
        () -> limitBytes);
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

  /** The digests of keys, which hold in every index of this node: two numbers for each key. */
  public long[] digests(List<ByteBuffer> keys) {
    KeyDigest digest = newDigest();
    long[] digests = new long[2 * keys.size()];
    for (int i = 0; i < keys.size(); i++) {
      digest.of(keys.get(i).duplicate());
      digests[2 * i] = digest.first();
      digests[2 * i + 1] = digest.second();
    }
    return digests;
  }

  /** The largest size of a batch's decompressed records. */
  public long decompressionBytes() {
    return decompressionBytes;
  }

  /** Takes memory, or releases it if the number is negative; false if there is not as much. */
  synchronized boolean reserve(long bytes) {
    if (bytes > 0 && !hasRoom(bytes)) {
      return false;
    }
    usedBytes += bytes;
    memory.set(StateMemory.Kind.KEYS, usedBytes);
    return true;
  }

  /** Whether the indexes may take so many more bytes, by their limit and by the state's budget. */
  public synchronized boolean hasRoom(long bytes) {
    return usedBytes + bytes <= limitBytes && memory.hasRoom(StateMemory.Kind.KEYS, bytes);
  }

  /** The memory for the deleted keys of one index: an equal share of a quarter of the limit. */
  long deletedKeysBytes() {
    return limitBytes / 4 / Math.max(1, statuses.size());
  }

  public long limitBytes() {
    return limitBytes;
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

  public void onConflict() {
    conflicts.add(1);
  }
}
