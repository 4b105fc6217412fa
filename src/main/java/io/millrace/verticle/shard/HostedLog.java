package io.millrace.verticle.shard;

import io.millrace.bus.request.FetchRequest;
import io.millrace.bus.request.ShardRequest.Turn;
import io.millrace.log.LogErasures;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.OffsetResult;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.TierPointer;
import io.millrace.partition.FetchWatch;
import io.millrace.partition.OffsetLookup;
import io.millrace.partition.Partition;
import io.millrace.record.ErasureFilter;
import io.millrace.record.ReadResult;
import io.millrace.share.JobRetention;
import io.millrace.share.ShareLog;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A partition of this shard as the log of one queue.
 *
 * <p>Threading: the shard's thread.
 */
final class HostedLog implements ShareLog {
  /** A read of history fails after so many waits, each at most a tick of {@link TierScheduler}. */
  private static final int DOWNLOAD_WAITS = 16;

  private final Partition partition;
  private final ShardPartitions partitions;
  private final Tasks tasks;
  private final Executor afterwards;
  private final QueueReadCache cache;
  private final NodeSettings settings;
  private @Nullable FetchWatch watch;
  private @Nullable ClusterImage retentionImage;
  private long retentionMs;
  private @Nullable Erasures cachedWith;

  /**
   * The erasures that a read has seen. The filter alone is the same before an erasure and after its
   * rewrite.
   */
  private record Erasures(ErasureFilter filter, long lastCommittedMarker) {}

  /**
   * @param afterwards runs tasks after the present event
   */
  HostedLog(
      Partition partition,
      ShardPartitions partitions,
      Tasks tasks,
      Executor afterwards,
      QueueReadCache cache,
      NodeSettings settings) {
    this.settings = settings;
    this.cache = cache;
    this.partition = partition;
    this.partitions = partitions;
    this.tasks = tasks;
    this.afterwards = afterwards;
  }

  @Override
  public TopicPartition name() {
    return partition.name();
  }

  @Override
  public long retentionMs() {
    ClusterImage image = partitions.latestImage();
    if (image != retentionImage) {
      retentionImage = image;
      retentionMs = JobRetention.longestMs(settings, image, partition.id());
    }
    return retentionMs;
  }

  @Override
  public OffsetResult end(Isolation isolation) {
    return partition.reader().latest(isolation);
  }

  @Override
  public void read(
      long offset,
      long lastOffset,
      int maxBytes,
      Isolation isolation,
      Consumer<ReadResult> whenRead) {
    FetchRequest.Entry entry =
        new FetchRequest.Entry(partition.id(), offset, -1, maxBytes, isolation);
    ReadResult cached = cached(entry);
    if (cached == null) {
      read(entry, lastOffset, DOWNLOAD_WAITS, whenRead);
    } else {
      whenRead.accept(cached);
    }
  }

  @Override
  public void onTaken(long lastOffset) {
    cache.onTaken(lastOffset);
  }

  private @Nullable ReadResult cached(FetchRequest.Entry entry) {
    Erasures now = erasures();
    if (!now.equals(cachedWith)) {
      cachedWith = now;
      cache.drop();
    }
    OffsetResult start = partition.reader().earliest();
    try {
      return start.error() == ErrorCode.NONE && entry.offset() >= start.offset()
          ? cache.find(entry, start.leaderEpoch())
          : null;
    } catch (IOException e) {
      return ReadResult.unreadable(e);
    }
  }

  private Erasures erasures() {
    LogErasures ofLog = partition.log().erasures();
    long highWatermark = partition.highWatermark();
    return new Erasures(
        ofLog.filter(highWatermark), Math.min(ofLog.lastMarkerOffset(), highWatermark - 1));
  }

  private ReadResult keep(FetchRequest.Entry entry, long lastOffset, ReadResult result) {
    try {
      return cache.keep(entry, lastOffset, result);
    } catch (IOException e) {
      return ReadResult.unreadable(e);
    }
  }

  private void read(
      FetchRequest.Entry entry, long lastOffset, int waits, Consumer<ReadResult> whenRead) {
    Erasures readWith = erasures();
    Consumer<ReadPass> whenDone =
        pass -> {
          ReadResult result = pass.results().get(0);
          if (result.isPending() && waits > 0) {
            partition.tier().afterDownload(() -> read(entry, lastOffset, waits - 1, whenRead));
          } else if (pass.hasReadDisk() && readWith.equals(cachedWith)) {
            whenRead.accept(keep(entry, lastOffset, result.unlessPending()));
          } else {
            whenRead.accept(result.unlessPending());
          }
        };
    ReadBudget budget = new ReadBudget(entry.maxBytes(), Turn.FIRST, lastOffset, () -> false);
    new ReadPass(partitions, tasks, List.of(entry), budget, whenDone).run();
  }

  @Override
  public void find(long timestampMs, Consumer<OffsetResult> whenFound) {
    OffsetLookup lookup = partition.reader().byTimestamp(timestampMs);
    if (lookup instanceof OffsetLookup.Search search) {
      OffsetsHandler.search(tasks, partition, search, Isolation.UNCOMMITTED, whenFound);
    } else {
      whenFound.accept(((OffsetLookup.Found) lookup).result());
    }
  }

  @Override
  public void watch(Isolation isolation, Runnable action) {
    close();
    FetchWatch next =
        new FetchWatch(
            1,
            () -> {
              close();
              afterwards.execute(action);
            });
    watch = next;
    next.watch(0, partition, isolation);
  }

  @Override
  public int latestEpoch() {
    return partition.log().latestEpoch();
  }

  @Override
  public long endOfEpoch(int leaderEpoch) {
    return partition.log().endOfEpoch(leaderEpoch).endOffset();
  }

  @Override
  public boolean isErasedGap(long offset) {
    return offset < partition.log().erasures().lastMarkerOffset()
        && !partition
            .settings()
            .get(TopicSettings.CLEANUP_POLICY)
            .contains(TopicSettings.CleanupPolicy.COMPACT);
  }

  @Override
  public long sizeBytesFrom(long offset) {
    TierPointer uploaded = partition.tier().pointer().orElse(null);
    if (uploaded == null || !uploaded.hasRecords() || offset >= partition.log().startOffset()) {
      return partition.log().sizeBytesFrom(Math.max(offset, partition.log().startOffset()));
    }
    double share =
        (double) (uploaded.endOffset() - offset) / (uploaded.endOffset() - uploaded.startOffset());
    return (long) (share * uploaded.sizeBytes())
        + partition.log().sizeBytesFrom(uploaded.endOffset());
  }

  /** Ends the watch. */
  void close() {
    if (watch != null) {
      watch.end();
      watch = null;
    }
  }
}
