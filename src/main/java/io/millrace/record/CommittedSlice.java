package io.millrace.record;

import io.millrace.model.AbortedTransaction;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.WritableByteChannel;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;

/**
 * The batches of a slice that a reader sees. For readers of committed records these are neither
 * markers nor batches of aborted transactions. They are not copied. The offsets are those of the
 * whole slice, so that the next read begins after the hidden batches; there may be no bytes at all.
 *
 * <p>Threading: as the slice.
 */
public final class CommittedSlice implements RecordSlice {
  private final RecordSlice whole;

  /** Where each run of visible batches ends in this slice. */
  private final int[] ends;

  /** How many bytes are hidden before each run. */
  private final int[] hiddenBefore;

  private final long offsetCount;

  private CommittedSlice(RecordSlice whole, int[] ends, int[] hiddenBefore, long offsetCount) {
    this.whole = whole;
    this.offsetCount = offsetCount;
    this.ends = ends;
    this.hiddenBefore = hiddenBefore;
  }

  /**
   * What the reader of a result sees of its slice: the slice itself if nothing is hidden, which
   * costs nothing where there are no transactions. References are shared with the slice.
   *
   * @throws IOException if the slice cannot be read; it stays the caller's
   */
  public static RecordSlice of(ReadResult result, RecordSlice slice) throws IOException {
    return result.hasMarkers() || !result.aborted().isEmpty()
        ? withoutHidden(slice, result.aborted())
        : slice;
  }

  /**
   * What a reader sees of a slice who wants the records of all transactions: no markers. References
   * are shared with the slice.
   *
   * @throws IOException if the slice cannot be read; it stays the caller's
   */
  public static RecordSlice withoutMarkers(RecordSlice slice) throws IOException {
    return withoutHidden(slice, List.of());
  }

  /**
   * The batches of a slice that have records, without some erasure markers. If none is left, an
   * empty one stands for the last, so that the reader moves past them all. The result takes over
   * the slice.
   *
   * @throws IOException if the slice cannot be read; it stays the caller's
   */
  public static RecordSlice withoutEmptyBatches(
      RecordSlice slice, Predicate<ByteBuffer> isHiddenMarker) throws IOException {
    RecordSlice filled =
        only(
            slice,
            batch ->
                batch.recordCount() > 0
                    && !(batch.isErasureMarker() && isHiddenMarker.test(batch.read())));
    if (filled.sizeBytes() > 0 || slice.sizeBytes() == 0) {
      return filled;
    }
    RecordSlice last =
        only(slice, batch -> batch.position() + batch.sizeBytes() == slice.sizeBytes());
    ByteBuffer bytes = last.readAll();
    if (!ErasureMarker.isAt(bytes, 0)) {
      return last;
    }
    slice.release();
    long offset = BatchHeader.baseOffset(bytes, 0);
    return BufferSlice.of(
        BatchRewriter.inPlaceOf(
            offset,
            offset,
            BatchHeader.leaderEpoch(bytes, 0),
            BatchHeader.maxTimestampMs(bytes, 0)));
  }

  /** The batches other than erasure markers without a key. References are shared with the slice. */
  public static RecordSlice withoutKeylessErasures(RecordSlice slice) throws IOException {
    return only(
        slice, batch -> !(batch.isErasureMarker() && ErasureMarker.isKeyless(batch.read(), 0)));
  }

  /** The batches that end after an offset. References are shared with the slice. */
  public static RecordSlice from(RecordSlice slice, long offset) throws IOException {
    return slice.baseOffset() >= offset ? slice : only(slice, batch -> batch.nextOffset() > offset);
  }

  private interface Visibility {
    boolean test(BatchHeaderIterator batch) throws IOException;
  }

  /**
   * The batches other than markers and those of some transactions. References are shared with the
   * slice.
   *
   * @param aborted sorted by their first offset
   */
  public static RecordSlice withoutHidden(RecordSlice slice, List<AbortedTransaction> aborted)
      throws IOException {
    AbortedBatchFilter filter = new AbortedBatchFilter(aborted);
    return only(
        slice,
        batch ->
            !filter.isAborted(
                    batch.producerId(),
                    batch.nextOffset(),
                    batch.isTransactional(),
                    batch.isControl())
                && !batch.isControl());
  }

  private static RecordSlice only(RecordSlice slice, Visibility isVisible) throws IOException {
    BatchHeaderIterator batches = new BatchHeaderIterator(slice);
    int[] ends = new int[4];
    int[] hiddenBefore = new int[4];
    int runs = 0;
    int visible = 0;
    long offsets = 0;
    while (batches.advance()) {
      if (isVisible.test(batches)) {
        int hidden = batches.position() - visible;
        if (runs == 0 || hiddenBefore[runs - 1] != hidden) {
          if (runs == ends.length) {
            ends = Arrays.copyOf(ends, 2 * runs);
            hiddenBefore = Arrays.copyOf(hiddenBefore, 2 * runs);
          }
          hiddenBefore[runs++] = hidden;
        }
        visible += batches.sizeBytes();
        offsets += batches.offsetCount();
        ends[runs - 1] = visible;
      }
    }
    return visible == slice.sizeBytes()
        ? slice
        : new CommittedSlice(
            slice, Arrays.copyOf(ends, runs), Arrays.copyOf(hiddenBefore, runs), offsets);
  }

  @Override
  public int sizeBytes() {
    return ends.length == 0 ? 0 : ends[ends.length - 1];
  }

  @Override
  public long baseOffset() {
    return whole.baseOffset();
  }

  @Override
  public long nextOffset() {
    return whole.nextOffset();
  }

  @Override
  public long offsetCount() {
    return offsetCount;
  }

  /** The run with the byte at this position, which is below the size. */
  private int runAt(long position) {
    int found = Arrays.binarySearch(ends, Math.toIntExact(position));
    return found >= 0 ? found + 1 : -found - 1;
  }

  @Override
  public long transferTo(WritableByteChannel target, long position, long maxBytes)
      throws IOException {
    if (position >= sizeBytes()) {
      return 0;
    }
    int run = runAt(position);
    return whole.transferTo(
        target, position + hiddenBefore[run], Math.min(maxBytes, ends[run] - position));
  }

  @Override
  public int read(ByteBuffer target, long position) throws IOException {
    int limit = target.limit();
    int start = target.position();
    long at = position;
    try {
      while (target.position() < limit && at < sizeBytes()) {
        int run = runAt(at);
        int most = (int) Math.min(limit - target.position(), ends[run] - at);
        target.limit(target.position() + most);
        int count = whole.read(target, at + hiddenBefore[run]);
        if (count <= 0) {
          break;
        }
        at += count;
      }
    } finally {
      target.limit(limit);
    }
    return target.position() - start;
  }

  @Override
  public RecordSlice retain() {
    whole.retain();
    return this;
  }

  @Override
  public void release() {
    whole.release();
  }
}
