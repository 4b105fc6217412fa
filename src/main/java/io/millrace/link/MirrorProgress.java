package io.millrace.link;

import io.millrace.model.TimeSource;
import io.millrace.model.link.LagCause;
import io.millrace.model.link.MirrorImage;
import io.millrace.model.link.MirrorImage.Gap;
import io.millrace.model.link.MirrorImage.PartitionEnd;
import io.millrace.model.link.MirrorState;
import io.millrace.model.link.MirrorStatus;
import io.millrace.partition.Partition;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The distance of a mirror's partition from its source, in offsets and in time.
 *
 * <p>Threading: the partition's owner thread.
 */
final class MirrorProgress {
  private final TimeSource time;
  private final List<Gap> gaps = new ArrayList<>();
  private long sourceEnd = -1;
  private long heardMs = -1;
  private long heardNanos;
  private long quietSinceNanos;
  private long caughtUpMs;

  /** An end of the source that the mirror has not reached yet, and when the source had it. */
  private long targetEnd = -1;

  private long targetMs;

  MirrorProgress(TimeSource time) {
    this.time = time;
  }

  /** Notes the source's high watermark, after the batches that came with it were appended. */
  void onHeard(long highWatermark, long endOffset) {
    heardMs = time.wallClockMs();
    heardNanos = time.monotonicNanos();
    if (highWatermark != sourceEnd) {
      quietSinceNanos = heardNanos;
    }
    sourceEnd = highWatermark;
    if (endOffset >= targetEnd) {
      caughtUpMs = Math.max(caughtUpMs, endOffset >= highWatermark ? heardMs : targetMs);
      targetEnd = highWatermark;
      targetMs = heardMs;
    }
  }

  /** Notes that the log has no record that the source could have deleted unseen. */
  void onEmpty() {
    caughtUpMs = time.wallClockMs();
  }

  /** Counts the time without writes from now on. */
  void restartQuiet() {
    quietSinceNanos = time.monotonicNanos();
  }

  void onGap(int partition, long fromOffset, long endOffset) {
    if (gaps.size() == MirrorImage.MAX_GAPS) {
      gaps.remove(0);
    }
    gaps.add(new Gap(partition, fromOffset, endOffset, time.wallClockMs()));
  }

  long caughtUpMs(MirrorImage mirror) {
    return Math.max(caughtUpMs, mirror.caughtUpMs());
  }

  MirrorStatus status(
      MirrorImage mirror, Partition partition, boolean isCompared, LagCause cause, String reason) {
    // Those that newer ones have displaced from the metadata are forgotten as well.
    gaps.removeIf(gap -> mirror.with(0, List.of(gap)).gaps().equals(mirror.gaps()));
    long end = partition.log().endOffset();
    return new MirrorStatus(
        mirror.state(),
        new PartitionEnd(end, sourceEnd, heardMs),
        partition.lastStableOffset() == end,
        isCompared,
        heardMs < 0 ? -1 : TimeUnit.NANOSECONDS.toMillis(heardNanos - quietSinceNanos),
        caughtUpMs(mirror),
        mirror.state() == MirrorState.STOPPED ? LagCause.STOPPED : cause,
        reason,
        List.copyOf(gaps));
  }
}
