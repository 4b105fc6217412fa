package io.millrace.tier;

import io.millrace.model.Metrics;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicPartition;
import io.millrace.model.status.DownloadStatus;
import io.millrace.model.status.StoreStall;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The state of a node's uploads and downloads, for metrics and {@code why}.
 *
 * <p>Threading: thread-safe.
 */
public final class TierStatus {
  private static final int MAX_DAMAGED = 100;

  private final Map<PartitionId, Upload> uploads = new ConcurrentHashMap<>();
  private final Map<String, String> damaged = new ConcurrentHashMap<>();
  private final Map<PartitionId, DownloadStatus> downloads = new ConcurrentHashMap<>();
  private final Metrics.Counter hits;
  private final Metrics.Counter misses;

  /**
   * The uploads of a tiered partition that this node leads, or the stall of a follower.
   *
   * @param lagBytes about how much is not in the store
   * @param lagMs for how long the oldest of that has waited at least
   * @param storedBytes the size of its objects
   * @param problem why the last attempt with the store failed; empty if it did not
   */
  public record Upload(
      TopicPartition name,
      long lagBytes,
      long lagMs,
      long storedBytes,
      String problem,
      StoreStall stall) {}

  public TierStatus(Metrics metrics) {
    hits =
        metrics.counter("millrace.remote.cache.hits", "Reads of remote data that hit the cache.");
    misses =
        metrics.counter(
            "millrace.remote.cache.misses",
            "Reads of remote data that missed the cache and waited for the object store.");
    gauge(
        metrics,
        "millrace.remote.upload.lag.bytes",
        "Approximate upload lag in bytes of the tiered partitions that this node leads.",
        all -> all.mapToLong(Upload::lagBytes).sum());
    gauge(
        metrics,
        "millrace.remote.upload.lag.seconds",
        "Longest time that records of the tiered partitions that this node leads have waited for"
            + " upload.",
        all -> all.mapToLong(Upload::lagMs).max().orElse(0) / 1_000.0);
    gauge(
        metrics,
        "millrace.remote.stored.bytes",
        "Size of the remote data of the tiered partitions that this node leads.",
        all -> all.mapToLong(Upload::storedBytes).sum());
  }

  private void gauge(
      Metrics metrics, String name, String description, ToDoubleFunction<Stream<Upload>> value) {
    var _ = metrics.gauge(name, description, () -> value.applyAsDouble(uploads.values().stream()));
  }

  public void report(PartitionId partition, Upload upload) {
    uploads.put(partition, upload);
  }

  public void forget(PartitionId partition) {
    uploads.remove(partition);
  }

  public void reportDownload(PartitionId partition, DownloadStatus download) {
    downloads.put(partition, download);
  }

  public void forgetDownload(PartitionId partition) {
    downloads.remove(partition);
  }

  public List<DownloadStatus> downloads() {
    return List.copyOf(downloads.values());
  }

  public List<Upload> uploads() {
    return List.copyOf(uploads.values());
  }

  /** What is wrong with objects that were damaged or missing when they were last read. */
  public List<String> damagedObjects() {
    return List.copyOf(damaged.values());
  }

  void onRead(boolean isHit) {
    (isHit ? hits : misses).add(1);
  }

  /** Notes the outcome of a download; true if it tells of damage that was not known. */
  boolean onDownloaded(String what, @Nullable IOException failure) {
    if (failure == null) {
      damaged.remove(what);
      return false;
    }
    return DamagedObjectException.isLasting(failure)
        && damaged.size() < MAX_DAMAGED
        && damaged.put(what, String.valueOf(failure.getMessage())) == null;
  }
}
