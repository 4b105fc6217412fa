package io.millrace.verticle.shard;

import io.millrace.model.Metrics;
import io.millrace.model.TimeSource;
import java.io.IOException;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The scheduler of fsyncs for a shard's partitions. An fsync starts at once if writes are
 * acknowledged only after it, otherwise when {@code flush.ms} has passed, oldest write first. The
 * number of concurrent fsyncs is limited; records written meanwhile are covered by the partition's
 * next one.
 *
 * <p>A partition that was written to keeps its file open. If there are more open files than
 * allowed, all dirty partitions are flushed as soon as possible, and the files that have been clean
 * longest are closed.
 *
 * <p>Threading: the shard's thread.
 */
final class FlushScheduler {
  private static final Logger LOGGER = LoggerFactory.getLogger(FlushScheduler.class);

  private final TimeSource time;
  private final int maxInFlight;
  private final Metrics.Timer delay;
  private final int maxOpenFiles;
  private final Set<HostedPartition> dirty = new LinkedHashSet<>();

  /** Partitions that are flushed and still have an open file, longest clean first. */
  private final Set<HostedPartition> clean = new LinkedHashSet<>();

  private int inFlight;

  /**
   * @param maxInFlight the most concurrent fsyncs
   * @param maxOpenFiles the target for the number of partitions with a file open for appends
   */
  FlushScheduler(TimeSource time, Metrics metrics, int maxInFlight, int maxOpenFiles) {
    this.time = time;
    this.maxOpenFiles = maxOpenFiles;
    this.maxInFlight = maxInFlight;
    this.delay =
        metrics.timer(
            "millrace.log.flush.delay",
            "Time from a write to the end of the fsync that covers it.");
  }

  /** Called when the partition may have been written to. */
  void touched(HostedPartition hosted) {
    if (!hosted.partition().isDirty() || hosted.isClosing()) {
      return;
    }
    clean.remove(hosted);
    if (inFlight < maxInFlight && hosted.partition().isFlushDue()) {
      begin(hosted);
    } else {
      // A partition that is already in the set keeps its place, so that the oldest stays first.
      dirty.add(hosted);
    }
  }

  /**
   * Called after old segments may have been deleted. The leader epochs on the disk follow with a
   * flush, which a partition without appends would never have.
   */
  void onDeleted(HostedPartition hosted) {
    if (!hosted.partition().isDirty() && !hosted.isClosing()) {
      hosted.partition().requestFlush();
    }
    touched(hosted);
  }

  void forget(HostedPartition hosted) {
    dirty.remove(hosted);
    clean.remove(hosted);
  }

  private int tooManyOpen() {
    return Math.max(0, dirty.size() + inFlight + clean.size() - maxOpenFiles);
  }

  private void closeLongestClean() {
    Iterator<HostedPartition> longest = clean.iterator();
    for (int left = tooManyOpen(); left > 0 && longest.hasNext(); left--) {
      longest.next().partition().log().closeIdleFiles();
      longest.remove();
    }
  }

  /** Starts the fsyncs that are due, oldest write first. */
  void run() {
    closeLongestClean();
    while (inFlight < maxInFlight) {
      HostedPartition due = oldestDue();
      if (due == null) {
        return;
      }
      begin(due);
    }
  }

  /** Null if no fsync is due; forgets the partitions before it that need none any more. */
  private @Nullable HostedPartition oldestDue() {
    Iterator<HostedPartition> oldestFirst = dirty.iterator();
    while (oldestFirst.hasNext()) {
      HostedPartition hosted = oldestFirst.next();
      if (tooManyOpen() > 0) {
        hosted.partition().requestFlush();
      }
      if (hosted.partition().isFlushDue()) {
        return hosted;
      } else if (!hosted.partition().isDirty() || hosted.partition().offline().isPresent()) {
        oldestFirst.remove();
      }
    }
    return null;
  }

  private void begin(HostedPartition hosted) {
    dirty.remove(hosted);
    inFlight++;
    long writtenNanos = hosted.partition().dirtySinceNanos();
    hosted.flush(
        durableEndOffset -> {
          inFlight--;
          delay.recordNanos(time.monotonicNanos() - writtenNanos);
          hosted.partition().onFlushed(durableEndOffset);
          if (!hosted.isClosing()) {
            clean.add(hosted);
          }
          touched(hosted);
          run();
        },
        failure -> {
          inFlight--;
          failed(hosted, failure);
          run();
        });
  }

  private void failed(HostedPartition hosted, IOException failure) {
    hosted.partition().onFailed(failure);
    if (hosted.partition().offline().isEmpty()) {
      touched(hosted); // Nothing is lost, for example on a full disk: retry.
      return;
    }
    LOGGER.error(
        "taking partition offline, fsync failed: topic={} partition={} cause={}",
        hosted.partition().name().topic(),
        hosted.partition().name().partition(),
        failure.getMessage());
  }
}
