package io.millrace.verticle.shard;

import io.millrace.log.LogTask;
import io.millrace.log.segment.EarlierSegment;
import io.millrace.log.segment.SegmentedLog;
import io.millrace.model.image.TierPointer;
import io.millrace.model.status.DownloadStatus;
import io.millrace.partition.MissingStart;
import io.millrace.partition.Partition;
import io.millrace.partition.PartitionLogs;
import io.millrace.partition.TierHost;
import io.millrace.tier.EarlierRecords;
import io.millrace.tier.NodeTier;
import io.millrace.tier.StoreRetries;
import java.io.IOException;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The download of a replica's {@link MissingStart}, one segment at a time and backwards. The
 * replica serves meanwhile, and keeps each finished segment after a crash.
 *
 * <pre>
 * Idle -> Busy (downloads) -> Written (awaits a flush) -> Busy (places the segment) -> Idle
 *      -> Busy (checkpoints the lower start) -> Idle
 * </pre>
 *
 * <p>Threading: the shard's thread.
 */
final class LogDownload {
  private static final Logger LOG = LoggerFactory.getLogger(LogDownload.class);
  private static final int MAX_SEGMENT_BYTES = 128 << 20;

  private final HostedPartition hosted;
  private final Partition partition;
  private final SegmentedLog log;
  private final MissingStart missing;
  private final PartitionLogs logs;
  private final TierHost host;
  private final StoreRetries backoff;
  private State state = new Idle();

  private sealed interface State {}

  private record Idle() implements State {}

  private record Busy() implements State {}

  private record Written(EarlierSegment segment, TierPointer source) implements State {}

  LogDownload(HostedPartition hosted, PartitionLogs logs, TierHost host) {
    this.hosted = hosted;
    this.partition = hosted.partition();
    this.log = (SegmentedLog) partition.log();
    this.missing = partition.tier().missingStart();
    this.logs = logs;
    this.host = host;
    this.backoff = new StoreRetries(host.shard().node());
  }

  boolean isOver() {
    return state instanceof Idle && missing.offsets() == 0 && missing.startAfterCrash() == 0;
  }

  DownloadStatus status() {
    String obstacle = partition.tier().pointer().map(missing::obstacle).orElse("");
    return new DownloadStatus(
        partition.name(), missing.offsets(), obstacle.isEmpty() ? backoff.problem() : obstacle);
  }

  /** Does what is due. */
  void proceed() {
    if (state instanceof Written written) {
      place(written);
    } else if (state instanceof Idle && backoff.isOver() && !hosted.isClosing()) {
      TierPointer source = partition.tier().pointer().filter(this::isUsable).orElse(null);
      if (source != null && log.firstOffset() < log.startOffset()) {
        missing.setStartAfterCrash(Math.max(missing.startAfterCrash(), log.startOffset()));
        log.lowerStart(source.startOffset());
      }
      if (missing.startAfterCrash() > 0) {
        checkpoint();
      } else if (source != null) {
        download(source);
      }
    }
  }

  private boolean isUsable(TierPointer source) {
    return !hosted.isClosing() && missing.offsets() > 0 && missing.obstacle(source).isEmpty();
  }

  private void download(TierPointer source) {
    state = new Busy();
    EarlierSegment segment = log.earlierSegment();
    int maxBytes = Math.min(MAX_SEGMENT_BYTES, log.compactable().segmentBytes());
    IntPredicate keepsMarkers = missing.rememberedEpochs();
    NodeTier node = host.shard().node();
    host.shard()
        .copies()
        .run(
            () -> {
              EarlierRecords records =
                  new EarlierRecords(node.downloads(), source, segment.endOffset(), maxBytes);
              segment.begin(records.baseOffset(), records.missingBytes());
              records.copyTo(segment::append, segment.nextEpoch(), keepsMarkers);
              segment.finish();
              return new Written(segment, source);
            },
            this::place,
            failure -> {
              onFailed(failure);
              discard(segment);
            });
  }

  private void place(Written written) {
    EarlierSegment segment = written.segment();
    BooleanSupplier fits = () -> isUsable(written.source()) && segment.fits();
    if (!fits.getAsBoolean()) {
      discard(segment);
    } else if (!segment.storeEpochs()) {
      state = written;
      partition.requestFlush();
      host.onChanged();
    } else {
      state = new Busy();
      hosted.<Runnable>maintain(
          () -> fits.getAsBoolean() ? placing(segment) : () -> () -> discard(segment),
          Runnable::run,
          failure -> {
            onFailed(failure);
            partition.onFailed(
                new IOException("adding a downloaded segment failed: " + failure, failure));
          });
    }
  }

  private LogTask<Runnable> placing(EarlierSegment segment) {
    LogTask<Runnable> task = segment.place();
    return () -> {
      Runnable install = task.run();
      return () -> {
        install.run();
        hosted.reportSize();
        onStep();
      };
    };
  }

  private void checkpoint() {
    state = new Busy();
    LogTask<Boolean> task =
        HostedPartition.ignoringResult(logs.lowerStart(partition.id(), log.startOffset()));
    hosted.maintain(
        () -> task,
        done -> {
          missing.setStartAfterCrash(0);
          onStep();
        },
        this::onFailed);
  }

  private void discard(EarlierSegment segment) {
    state = new Busy();
    host.shard()
        .copies()
        .run(
            () -> {
              segment.discard();
              return true;
            },
            done -> state = new Idle(),
            this::onFailed);
  }

  private void onStep() {
    state = new Idle();
    backoff.onSucceeded();
    partition.changed();
    proceed();
  }

  private void onFailed(IOException failure) {
    if (backoff.failure() == null && !hosted.isClosing()) {
      LOG.warn(
          "cannot download the beginning of the log, retrying: topic={} partition={} cause={}",
          partition.name().topic(),
          partition.name().partition(),
          failure.getMessage());
    }
    state = new Idle();
    backoff.onFailed(failure);
  }
}
