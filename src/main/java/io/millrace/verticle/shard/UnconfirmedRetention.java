package io.millrace.verticle.shard;

import io.millrace.log.retention.RetentionClock;
import io.millrace.model.TimeSource;
import io.millrace.model.image.PartitionImage;
import io.millrace.partition.Partition;
import io.millrace.partition.PartitionLogs;
import io.millrace.partition.RetainedRange;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The application of each topic's retention to its unconfirmed records in {@code stray/}.
 *
 * <p>Threading: the shard's thread.
 */
final class UnconfirmedRetention implements ShardListener {
  private static final Logger LOGGER = LoggerFactory.getLogger(UnconfirmedRetention.class);
  private static final long RETRY_NANOS = 60_000_000_000L;

  private final PartitionLogs logs;
  private final TimeSource time;
  private final RetentionClock clock;
  private final PartitionRound round;
  private final Map<HostedPartition, Long> failedNanos = new HashMap<>();

  UnconfirmedRetention(ShardEnvironment environment, ShardPartitions partitions) {
    this.logs = environment.logs();
    this.time = environment.time();
    this.clock = new RetentionClock(time);
    this.round = partitions.newRound(PartitionRound.A_MINUTE);
  }

  @Override
  public void onFollowed(HostedPartition followed, PartitionImage image) {
    expire(followed); // It may have just caught up.
  }

  @Override
  public void onUpkeepTick() {
    failedNanos.values().removeIf(failed -> time.monotonicNanos() - failed > RETRY_NANOS);
    round.tick(this::expire);
  }

  /** Returns true if the partition is busy, and must be visited again. */
  private boolean expire(HostedPartition hosted) {
    Partition partition = hosted.partition();
    if (!logs.hasUnconfirmed(partition.id())
        || hosted.isClosing()
        || partition.offline().isPresent()
        || failedNanos.containsKey(hosted)) {
      return false;
    } else if (hosted.isMaintaining()) {
      return true;
    }
    RetainedRange retained =
        RetainedRange.of(
            partition.settings(),
            partition.logStartOffset(),
            partition.log().sizeBytes(),
            clock.nowMs());
    logs.expireUnconfirmed(partition.id(), retained)
        .ifPresent(
            step ->
                hosted.maintain(
                    () -> HostedPartition.ignoringResult(step),
                    done -> expire(hosted),
                    failure -> onFailed(hosted, failure)));
    return false;
  }

  private void onFailed(HostedPartition hosted, IOException failure) {
    failedNanos.put(hosted, time.monotonicNanos());
    LOGGER.warn(
        "cannot apply retention to the records of {} in stray/, will retry: cause={}",
        hosted.partition().name(),
        failure.toString());
  }
}
