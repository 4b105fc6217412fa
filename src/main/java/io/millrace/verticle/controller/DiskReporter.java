package io.millrace.verticle.controller;

import io.millrace.bus.LatestImage;
import io.millrace.model.ByteRates;
import io.millrace.model.Feature;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TimeSource;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.control.ControllerResult;
import io.millrace.model.control.DiskReport;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The sender of this broker's {@link DiskReport}s. It reports at once when the controller or the
 * brokers change, since a plan may then be due.
 *
 * <p>Threading: the metadata verticle's context.
 */
public final class DiskReporter {
  private static final Logger LOG = LoggerFactory.getLogger(DiskReporter.class);
  private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final long BUSY_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final int TIMEOUT_MS = 2_000;

  private final NodeId self;
  private final Source source;
  private final ControllerChannel controller;
  private final LatestImage latest;
  private final TimeSource time;
  private ClusterImage reported = ClusterImage.empty();
  private long reportedTerm;
  private long startedNanos;
  private long intervalNanos;
  private boolean isSending;

  /** The measurement of a broker's disk and traffic. */
  public interface Source {
    /** Measures the replicas that this image assigns; completes on the caller's context. */
    Future<DiskReport> measure(ClusterImage image, BrokerImage self);

    /** The traffic since the last call, of the partitions that have any. */
    Map<PartitionId, ByteRates> traffic(ClusterImage image, BrokerImage self);
  }

  DiskReporter(MetadataEnvironment environment, Source source, ControllerChannel controller) {
    this.self = environment.membership().nodeId();
    this.source = source;
    this.controller = controller;
    this.latest = environment.latest();
    this.time = environment.time();
    this.startedNanos = time.monotonicNanos();
  }

  void tick() {
    ClusterImage image = latest.get();
    BrokerImage broker = image.broker(self).orElse(null);
    if (isSending || broker == null || broker.fenced() || !isDue(image)) {
      return;
    }
    isSending = true;
    reported = image;
    reportedTerm = latest.controllerTerm();
    startedNanos = time.monotonicNanos();
    source
        .measure(image, broker)
        .compose(
            report -> controller.execute(command(report, image, broker), TIMEOUT_MS).map(report))
        .onFailure(
            error ->
                LOG.debug("cannot report the disk use, will retry: cause={}", error.toString()))
        .onComplete(
            sent -> {
              isSending = false;
              boolean isIdle =
                  sent.succeeded()
                      && sent.result().replicas().values().stream()
                          .allMatch(DiskReport.Replica::isInSync);
              intervalNanos = isIdle ? IDLE_NANOS : BUSY_NANOS;
            });
  }

  private ControllerCommand<ControllerResult.Done> command(
      DiskReport report, ClusterImage image, BrokerImage broker) {
    Map<PartitionId, ByteRates> rates = source.traffic(image, broker);
    return rates.isEmpty() || !image.supports(Feature.TRAFFIC_BALANCING)
        ? new ControllerCommand.ReportDisk(report)
        : new ControllerCommand.ReportTraffic(report, rates);
  }

  private boolean isDue(ClusterImage image) {
    long elapsedNanos = time.monotonicNanos() - startedNanos;
    if (image.version() == reported.version()) {
      return elapsedNanos >= intervalNanos;
    }
    return elapsedNanos >= 2 * BUSY_NANOS
        || latest.controllerTerm() != reportedTerm
        || !List.copyOf(image.brokers()).equals(List.copyOf(reported.brokers()));
  }
}
