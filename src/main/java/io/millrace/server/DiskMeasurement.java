package io.millrace.server;

import io.millrace.bus.request.LogsReply;
import io.millrace.log.Disk;
import io.millrace.log.directory.DataDirectory;
import io.millrace.model.ByteRates;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.model.config.ReplicationSettings;
import io.millrace.model.control.DiskReport;
import io.millrace.model.image.BrokerEndpoint;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.BrokerListener;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.millrace.verticle.controller.DiskReporter;
import io.millrace.verticle.shard.PartitionCounts;
import io.millrace.verticle.shard.TopicMeters;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The measurement of this node's volume, replicas and traffic for the controller.
 *
 * <p>Threading: the metadata verticle's context, one measurement at a time. A worker reads the
 * volume.
 */
final class DiskMeasurement implements DiskReporter.Source {
  /** The time over which the rate of copying is averaged. */
  private static final double AVERAGE_SECONDS = 5;

  private final Vertx vertx;
  private final DataDirectory directory;
  private final LogPositions logs;
  private final NodeSettings settings;
  private final TopicMeters meters;
  private PartitionCounts counted;
  private @Nullable String volume;
  private Map<PartitionId, Long> addedBytes = Map.of();
  private long measuredNanos;
  private double recentBytes;
  private double recentSeconds;

  DiskMeasurement(
      Vertx vertx,
      DataDirectory directory,
      LogPositions logs,
      NodeSettings settings,
      TopicMeters meters) {
    this.meters = meters;
    this.counted = meters.partitions(TimeSource.SYSTEM.monotonicNanos());
    this.vertx = vertx;
    this.directory = directory;
    this.logs = logs;
    this.settings = settings;
  }

  @Override
  public Future<DiskReport> measure(ClusterImage image, BrokerImage self) {
    Map<PartitionId, PartitionImage> own = new LinkedHashMap<>();
    for (TopicImage topic : image.topics()) {
      for (PartitionImage partition : topic.partitions()) {
        if (partition.replicas().contains(self.id())) {
          own.put(topic.partitionId(partition.partition()), partition);
        }
      }
    }
    return logs.describe(List.copyOf(own.keySet()))
        .compose(reply -> vertx.executeBlocking(() -> report(self, own, reply), false));
  }

  /** The reads from a follower stay with it when the leader changes, so they are left out. */
  @Override
  public Map<PartitionId, ByteRates> traffic(ClusterImage image, BrokerImage self) {
    PartitionCounts before = counted;
    counted = meters.partitions(TimeSource.SYSTEM.monotonicNanos());
    Map<PartitionId, ByteRates> rates = new HashMap<>(counted.ratesSince(before));
    rates
        .keySet()
        .removeIf(id -> image.partition(id).filter(now -> now.isLedBy(self.id())).isEmpty());
    return PartitionCounts.busiest(rates, DiskReport.MAX_REPLICAS);
  }

  private DiskReport report(
      BrokerImage self, Map<PartitionId, PartitionImage> own, LogsReply reply) {
    Map<PartitionId, DiskReport.Replica> replicas = new HashMap<>();
    Map<PartitionId, Long> added = new HashMap<>();
    Iterator<LogsReply.Result> results = reply.results().iterator();
    own.forEach(
        (id, partition) -> {
          LogsReply.Result result = results.next();
          if (result.error() == ErrorCode.THROTTLED
              || result.error() == ErrorCode.REQUEST_TIMED_OUT) {
            throw new StreamException(result.error(), result.reason());
          }
          long sizeBytes = result.log().sizeBytes();
          boolean isInSync =
              result.error() == ErrorCode.NONE && partition.inSyncReplicas().contains(self.id());
          if (sizeBytes > 0 || !isInSync) {
            replicas.put(id, new DiskReport.Replica(sizeBytes, isInSync));
          }
          if (partition.addingReplicas().contains(self.id())) {
            added.put(id, sizeBytes);
          }
        });
    if (volume == null) {
      volume =
          VolumeId.of(
              directory.path(),
              self.endpoint(BrokerListener.BUS).map(BrokerEndpoint::host).orElse(""));
    }
    Disk.Space space = directory.disk().space(directory.path());
    long usedBytes =
        Math.max(0, space.totalBytes() - space.usableBytes() - directory.trash().sizeBytes());
    return new DiskReport(
        self.id(),
        self.incarnation(),
        volume,
        space.equals(Disk.Space.UNKNOWN) ? 0 : space.totalBytes(),
        usedBytes,
        largest(replicas),
        settings.get(ReplicationSettings.REPLICATION_THROTTLE_BYTES_PER_SEC),
        copyRate(replicas, added));
  }

  private static Map<PartitionId, DiskReport.Replica> largest(
      Map<PartitionId, DiskReport.Replica> all) {
    return all.size() <= DiskReport.MAX_REPLICAS
        ? all
        : all.entrySet().stream()
            .sorted(Comparator.comparingLong(each -> -each.getValue().sizeBytes()))
            .limit(DiskReport.MAX_REPLICAS)
            .collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
  }

  /** The growth of the replicas that are being added, or were at the last measurement. */
  private long copyRate(
      Map<PartitionId, DiskReport.Replica> replicas, Map<PartitionId, Long> added) {
    long nowNanos = TimeSource.SYSTEM.monotonicNanos();
    double seconds = (nowNanos - measuredNanos) / 1e9;
    Map<PartitionId, Long> before = addedBytes;
    measuredNanos = nowNanos;
    addedBytes = added;
    if (before.isEmpty()) {
      recentBytes = 0;
      recentSeconds = 0;
      return 0;
    }
    long copiedBytes =
        replicas.entrySet().stream()
            .filter(each -> before.containsKey(each.getKey()) || added.containsKey(each.getKey()))
            .mapToLong(
                each ->
                    Math.max(
                        0, each.getValue().sizeBytes() - before.getOrDefault(each.getKey(), 0L)))
            .sum();
    double decay = Math.exp(-seconds / AVERAGE_SECONDS);
    recentBytes = recentBytes * decay + copiedBytes;
    recentSeconds = recentSeconds * decay + seconds;
    return Math.round(recentBytes / recentSeconds);
  }
}
