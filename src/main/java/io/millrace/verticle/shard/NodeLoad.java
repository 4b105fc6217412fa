package io.millrace.verticle.shard;

import io.millrace.bus.LatestImage;
import io.millrace.bus.report.LoadReport;
import io.millrace.bus.report.MemoryUse;
import io.millrace.bus.report.RateReport;
import io.millrace.bus.report.TopicReport;
import io.millrace.bus.report.Traffic;
import io.millrace.log.Disk;
import io.millrace.log.NioDisk;
import io.millrace.model.ByteRates;
import io.millrace.model.PartitionId;
import io.millrace.model.TimeSource;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.memory.MemoryPlan;
import io.millrace.verticle.NodeReportVerticle.Source;
import io.millrace.verticle.shard.TopicMeters.Totals;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The maker of this node's {@link TopicReport}, {@link RateReport} and {@link LoadReport}.
 *
 * <p>Rates are those of the last 5 to 10 s, unless a report says otherwise.
 *
 * <p>Threading: thread-safe; reports are made on workers.
 */
public final class NodeLoad {
  private static final long SAMPLE_MS = 5_000;
  private static final long MINUTE_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final int BUSIEST_PARTITIONS = 5;

  private final Vertx vertx;
  private final TopicMeters topics;
  private final MemoryPlan memory;
  private final Path data;
  private final LatestImage metadata;
  private final TimeSource time;
  private final long startedMs;
  private Sample before;
  private Sample last;
  private PartitionCounts lastMinute;

  /** Null in the node's first minute. */
  private @Nullable PartitionCounts minuteBefore;

  private record Sample(
      long atNanos,
      Duration processorTime,
      Map<TopicName, Totals> topics,
      PartitionCounts partitions) {
    Totals of(TopicName topic) {
      return topics.getOrDefault(topic, Totals.NOTHING);
    }
  }

  /**
   * Begins to sample the node, until the verticle on whose context it is made stops.
   *
   * @param data the data directory
   */
  public NodeLoad(
      Vertx vertx,
      TopicMeters topics,
      MemoryPlan memory,
      Path data,
      LatestImage metadata,
      TimeSource time) {
    this.vertx = vertx;
    this.topics = topics;
    this.memory = memory;
    this.data = data;
    this.metadata = metadata;
    this.time = time;
    this.startedMs = time.wallClockMs();
    this.last = sample();
    this.before = last;
    this.lastMinute = last.partitions();
    vertx.setPeriodic(SAMPLE_MS, tick -> vertx.executeBlocking(this::next, false));
  }

  /** The reports by their names. */
  public Map<String, Source> reports() {
    return Map.of(
        TopicReport.NAME, topic -> vertx.executeBlocking(() -> ofTopics(topic).toJson(), false),
        RateReport.NAME,
            topicId -> vertx.executeBlocking(() -> ofPartitions(topicId).toJson(), false),
        LoadReport.NAME, all -> vertx.executeBlocking(() -> ofNode().toJson(), false));
  }

  private Sample sample() {
    return new Sample(
        time.monotonicNanos(),
        ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO),
        topics.totals(),
        topics.partitions(time.monotonicNanos()));
  }

  private synchronized boolean next() {
    before = last;
    last = sample();
    if (last.atNanos() - lastMinute.atNanos() >= MINUTE_NANOS) {
      minuteBefore = lastMinute;
      lastMinute = last.partitions();
    }
    return true;
  }

  private synchronized RateReport ofPartitions(String topicId) {
    PartitionCounts then = topicId.isEmpty() ? minuteBefore : before.partitions();
    Map<PartitionId, ByteRates> rates =
        then == null ? new HashMap<>() : topics.partitions(time.monotonicNanos()).ratesSince(then);
    if (!topicId.isEmpty()) {
      TopicId only = TopicId.parse(topicId);
      rates.keySet().removeIf(id -> !id.topicId().equals(only));
    }
    return new RateReport(
        topicId.isEmpty() ? PartitionCounts.busiest(rates, BUSIEST_PARTITIONS) : rates,
        rates.values().stream().reduce(ByteRates.NONE, ByteRates::plus));
  }

  private synchronized Sample before() {
    return before;
  }

  private TopicReport ofTopics(String only) {
    Sample then = before();
    Sample now = sample();
    Map<String, Traffic> report = new HashMap<>();
    now.topics().keySet().stream()
        .filter(topic -> only.isEmpty() || only.equals(topic.value()))
        .forEach(topic -> report.put(topic.value(), traffic(Set.of(topic), then, now)));
    return new TopicReport(report);
  }

  private LoadReport ofNode() throws IOException {
    Sample then = before();
    Sample now = sample();
    Disk.Space disk = new NioDisk().space(data);
    long totalBytes = disk.equals(Disk.Space.UNKNOWN) ? 0 : disk.totalBytes();
    Duration busy = now.processorTime().minus(then.processorTime());
    return new LoadReport(
        traffic(now.topics().keySet(), then, now),
        startedMs,
        busy.toNanos() / 1e9 / seconds(then, now) / processors(),
        totalBytes,
        Math.max(0, totalBytes - disk.usableBytes()),
        metadata.get().version() + 1,
        metadata.controllerTerm(),
        MemoryUse.of(memory));
  }

  private static int processors() {
    return Runtime.getRuntime().availableProcessors();
  }

  /** The traffic of these topics together. */
  private static Traffic traffic(Collection<TopicName> topics, Sample then, Sample now) {
    return new Traffic(
        topics.stream().mapToLong(topic -> now.of(topic).sizeBytes()).sum(),
        rate(Totals::recordsIn, topics, then, now),
        rate(Totals::bytesIn, topics, then, now),
        rate(Totals::recordsOut, topics, then, now),
        rate(Totals::bytesOut, topics, then, now),
        topics.stream().mapToLong(topic -> now.of(topic).keyHistoryBytes()).sum(),
        topics.stream().mapToLong(topic -> now.of(topic).indexedBytes()).sum());
  }

  private static double rate(
      ToLongFunction<Totals> total, Collection<TopicName> topics, Sample then, Sample now) {
    long count =
        topics.stream()
            .mapToLong(
                topic -> total.applyAsLong(now.of(topic)) - total.applyAsLong(then.of(topic)))
            .sum();
    return Math.round(10 * Math.max(0, count) / seconds(then, now)) / 10.0;
  }

  private static double seconds(Sample then, Sample now) {
    return Math.max(1, (now.atNanos() - then.atNanos()) / 1e9);
  }
}
