package io.millrace.metadata;

import io.millrace.model.ByteRates;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import java.util.Collection;
import java.util.HashMap;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The controller's moving averages of the traffic that brokers report. A partition's rate is the
 * sum over the brokers, so it outlasts a change of the leader. Nothing is stored.
 */
final class TrafficReports {
  /** The age at which a report counts for a share of 1/e. */
  private static final double AVERAGE_SECONDS = 180;

  /** The age from which a broker's last report is followed by no traffic. */
  private static final long SILENT_NANOS = TimeUnit.SECONDS.toNanos(25);

  private final Map<NodeId, Average> byNode = new HashMap<>();

  /** The decayed sums of one broker. */
  private static final class Average {
    private final Map<PartitionId, Bytes> bytes = new HashMap<>();
    private double seconds;
    private long reportedNanos;
    private long lastBytesPerSecond;
  }

  private record Bytes(double in, double out) {}

  /** Adds the rates since a broker's last report. Its first one only begins the time. */
  void add(NodeId node, Map<PartitionId, ByteRates> rates, long nowNanos) {
    Average average = byNode.get(node);
    if (average == null) {
      average = new Average();
      // It has had no traffic in the time that the others cover.
      average.seconds = byNode.values().stream().mapToDouble(each -> each.seconds).max().orElse(0);
      average.reportedNanos = nowNanos;
      byNode.put(node, average);
    }
    double decay = decay(nowNanos - average.reportedNanos);
    double seconds = AVERAGE_SECONDS * (1 - decay);
    Map<PartitionId, Bytes> bytes = average.bytes;
    bytes.replaceAll((id, sum) -> new Bytes(sum.in() * decay, sum.out() * decay));
    rates.forEach(
        (id, rate) ->
            bytes.merge(
                id,
                new Bytes(rate.bytesInPerSecond() * seconds, rate.bytesOutPerSecond() * seconds),
                (one, other) -> new Bytes(one.in() + other.in(), one.out() + other.out())));
    bytes.values().removeIf(sum -> sum.in() + sum.out() < AVERAGE_SECONDS);
    average.seconds = average.seconds * decay + seconds;
    average.reportedNanos = nowNanos;
    average.lastBytesPerSecond = rates.values().stream().mapToLong(ByteRates::bytesPerSecond).sum();
  }

  private static double decay(long nanos) {
    return Math.exp(-Math.max(0, nanos) / 1e9 / AVERAGE_SECONDS);
  }

  void clear() {
    byNode.clear();
  }

  /** The average rates of the partitions that have traffic. */
  Map<PartitionId, ByteRates> averages(long nowNanos) {
    Map<PartitionId, ByteRates> rates = new HashMap<>();
    byNode.values().removeIf(each -> nowNanos - each.reportedNanos > TimeUnit.HOURS.toNanos(1));
    for (Average average : byNode.values()) {
      double decay = decay(nowNanos - average.reportedNanos - SILENT_NANOS);
      double perSecond =
          decay / Math.max(1, average.seconds * decay + AVERAGE_SECONDS * (1 - decay));
      average.bytes.forEach(
          (id, sum) ->
              rates.merge(
                  id,
                  new ByteRates(
                      Math.round(sum.in() * perSecond), Math.round(sum.out() * perSecond)),
                  ByteRates::plus));
    }
    return rates;
  }

  /** The traffic of these brokers in their last reports, in bytes per second. */
  LongSummaryStatistics latest(Collection<NodeId> nodes) {
    return nodes.stream()
        .map(byNode::get)
        .mapToLong(average -> average == null ? 0 : average.lastBytesPerSecond)
        .summaryStatistics();
  }
}
