package io.millrace.log.compaction;

import io.millrace.log.LogTask;
import io.millrace.log.compaction.BatchCleaner.Verdict;
import io.millrace.log.segment.BatchInput;
import io.millrace.log.segment.ClosedSegment;
import io.millrace.log.segment.CompactedSegment;
import io.millrace.log.segment.SegmentWriter;
import io.millrace.record.BatchHeader;
import io.millrace.record.BatchRewriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The second phase of a compaction, for one group of segments that are merged: writes their
 * remaining records to a new segment. Removed batches are replaced by an empty batch, so that
 * offsets stay contiguous: a gap always means damage. An empty batch never spans the beginning of a
 * leader epoch.
 *
 * <p>A single segment is only read until a batch changes, so that one without changes costs no
 * writes. That batch then waits while those before it are copied.
 *
 * <p>Threading: one thread at a time; blocking.
 */
final class SegmentGroupCleaner {
  private final List<ClosedSegment> group;
  private final LogTask<SegmentWriter> begin;
  private final Judge cleaner;
  private final Iterator<ClosedSegment> segments;
  private @Nullable SegmentWriter writer;
  private @Nullable BatchInput input;
  private @Nullable FirstChange firstChange;
  private long unchangedEndOffset;
  private long unchangedRecords;
  private boolean complete;
  private boolean changed;
  private boolean hasGap;
  private long gapBase;
  private long gapLast;
  private int gapEpoch;
  private long gapNewestMs;

  /** The decision about each batch of the group, in their order. */
  interface Judge {
    Verdict judge(ByteBuffer buffer, int at, boolean isAborted) throws IOException;
  }

  /** The verdict on the input's present batch, and a second input for the batches before it. */
  private record FirstChange(Verdict verdict, BatchInput unchanged) {}

  SegmentGroupCleaner(List<ClosedSegment> group, LogTask<SegmentWriter> begin, Judge cleaner) {
    this.group = group;
    this.begin = begin;
    this.cleaner = cleaner;
    this.segments = group.iterator();
    this.changed = group.size() > 1;
  }

  List<ClosedSegment> group() {
    return group;
  }

  /** Processes about so many more bytes of input; returns how many it read and wrote. */
  long advance(int maxBytes) throws IOException {
    SegmentWriter target = writer;
    if (target == null) {
      target = begin.run();
      writer = target;
    }
    long read = 0;
    int before = target.sizeBytes();
    while (!complete && read < maxBytes) {
      BatchInput current = input;
      if (current == null) {
        if (!segments.hasNext()) {
          closeGap(target);
          complete = true;
          break;
        }
        input = segments.next().open();
      } else if (firstChange != null) {
        read += copyUpTo(firstChange, current, target);
      } else if (current.next()) {
        read += current.sizeBytes();
        clean(current, target);
      } else {
        current.close();
        input = null;
      }
    }
    return read + target.sizeBytes() - before;
  }

  private void clean(BatchInput current, SegmentWriter target) throws IOException {
    Verdict verdict = cleaner.judge(current.buffer(), current.at(), current.isAborted());
    changed |= isChange(verdict, current.buffer(), current.at());
    if (changed && target.nextOffset() < unchangedEndOffset) {
      firstChange = new FirstChange(verdict, group.get(0).open());
    } else {
      apply(verdict, current, target);
    }
  }

  private boolean isChange(Verdict verdict, ByteBuffer buffer, int at) {
    boolean isGap =
        BatchHeader.recordCount(buffer, at) == 0 && BatchHeader.producerId(buffer, at) < 0;
    // An empty batch of an earlier run that stays the same is not a change.
    return verdict instanceof Verdict.Replace
        || (verdict instanceof Verdict.Drop && (!isGap || hasGap));
  }

  /** Copies one unchanged batch, and applies the change after the last; returns the bytes read. */
  private int copyUpTo(FirstChange change, BatchInput current, SegmentWriter target)
      throws IOException {
    BatchInput unchanged = change.unchanged();
    if (!unchanged.next()) {
      throw new IOException(group.get(0) + " ends before offset " + unchangedEndOffset);
    }
    int sizeBytes = unchanged.sizeBytes();
    target.append(unchanged.buffer(), unchanged.at(), sizeBytes);
    if (target.nextOffset() == unchangedEndOffset) {
      unchanged.close();
      firstChange = null;
      apply(change.verdict(), current, target);
    }
    return sizeBytes;
  }

  private void apply(Verdict verdict, BatchInput current, SegmentWriter target) throws IOException {
    ByteBuffer buffer = current.buffer();
    int at = current.at();
    if (verdict instanceof Verdict.Drop) {
      drop(buffer, at, target);
      return;
    }
    closeGap(target);
    if (verdict instanceof Verdict.Replace replace) {
      append(target, replace.batch(), 0, replace.batch().limit());
    } else {
      append(target, buffer, at, current.sizeBytes());
    }
  }

  private void append(SegmentWriter target, ByteBuffer buffer, int at, int sizeBytes)
      throws IOException {
    if (changed) {
      target.append(buffer, at, sizeBytes);
    } else {
      unchangedEndOffset = BatchHeader.nextOffset(buffer, at);
      unchangedRecords += CompactedSegment.recordsIn(buffer, at);
    }
  }

  private void drop(ByteBuffer buffer, int at, SegmentWriter target) throws IOException {
    int epoch = BatchHeader.leaderEpoch(buffer, at);
    if (hasGap && epoch != gapEpoch) {
      closeGap(target);
    }
    if (!hasGap) {
      hasGap = true;
      gapBase = BatchHeader.baseOffset(buffer, at);
      gapEpoch = epoch;
      gapNewestMs = -1;
    }
    gapLast = BatchHeader.lastOffset(buffer, at);
    gapNewestMs = Math.max(gapNewestMs, BatchHeader.maxTimestampMs(buffer, at));
  }

  private void closeGap(SegmentWriter target) throws IOException {
    if (hasGap) {
      hasGap = false;
      ByteBuffer batch = BatchRewriter.inPlaceOf(gapBase, gapLast, gapEpoch, gapNewestMs);
      append(target, batch, 0, batch.limit());
    }
  }

  boolean isComplete() {
    return complete;
  }

  /** Whether the new segment differs from the old ones. */
  boolean isChanged() {
    return changed;
  }

  /** The segment that this compaction leaves, once complete. */
  CompactedSegment describe() {
    ClosedSegment first = group.get(0);
    return changed
        ? writer().describe()
        : new CompactedSegment(
            first.baseOffset(), first.nextOffset(), first.sizeBytes(), unchangedRecords);
  }

  /** The writer of the new segment, once complete. */
  SegmentWriter writer() {
    SegmentWriter written = writer;
    if (!complete || written == null) {
      throw new IllegalStateException("the segment is not complete yet");
    }
    return written;
  }

  /** Cancels and deletes the new segment. */
  void discard() throws IOException {
    BatchInput current = input;
    if (current != null) {
      current.close();
    }
    input = null;
    if (firstChange != null) {
      firstChange.unchanged().close();
      firstChange = null;
    }
    SegmentWriter written = writer;
    if (written != null) {
      written.discard();
    }
    complete = true;
  }
}
