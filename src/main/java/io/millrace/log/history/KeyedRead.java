package io.millrace.log.history;

import io.millrace.log.segment.BatchAddress;
import io.millrace.log.segment.SegmentBatches;
import io.millrace.log.segment.SegmentSnapshot;
import io.millrace.model.Isolation;
import io.millrace.model.StreamException;
import io.millrace.model.keys.KeyHint;
import io.millrace.model.keys.KeyRanges;
import io.millrace.record.BatchHeader;
import io.millrace.record.BatchRewriter;
import io.millrace.record.BufferSlice;
import io.millrace.record.CompressionType;
import io.millrace.record.Erasure;
import io.millrace.record.ErasureMarker;
import io.millrace.record.IndexedRead;
import io.millrace.record.RecordBatchBuilder;
import io.millrace.record.RecordReader;
import io.millrace.record.RecordSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A read of the records of some keys. It takes the batches that the index lists, and all batches
 * where the index has no usable file. It ends before a batch that it cannot read: the ordinary read
 * then downloads that batch, or reports its damage.
 *
 * <p>Threading: made on the log's owner thread, and run once on a pool thread.
 */
public final class KeyedRead {
  private static final Logger LOG = LoggerFactory.getLogger(KeyedRead.class);
  private static final int SCAN_BYTES = 256 << 10;
  private static final byte[] ANY_KEY = {};

  /** The work of looking up one range in a file, as bytes of batches that take as long. */
  private static final int LOOKUP_BYTES = 16 << 10;

  /** Half of the budget, so that a lookup of very many keys is followed by some batches. */
  private static final int MAX_CHARGED_RANGES = 512;

  /** A batch whose matches decompress to more is sent as it is stored. */
  private static final int MAX_BATCH_MATCH_BYTES = 2 << 20;

  private final KeyHistoryIndex index;
  private final List<SegmentSnapshot> segments;
  private final KeyHint hint;
  private final boolean isBackward;
  private final Isolation isolation;
  private final long fromOffset;
  private final long endOffset;
  private final Budget budget;

  /** A batch with the matches of each stored batch, in the order of their offsets. */
  private final ArrayDeque<ByteBuffer> found = new ArrayDeque<>();

  /** The boundary between the offsets that are done and the others. */
  private long position;

  private int records;
  private long readBytes;
  private double passedBytes;
  private boolean isCompacted;

  /** The limits that the reads of one request share. */
  public static final class Budget {
    private long replyBytes;
    private long workBytes = 16 << 20;

    public Budget(int replyBytes) {
      this.replyBytes = Math.max(1, replyBytes);
    }

    public boolean isSpent() {
      return replyBytes <= 0 || workBytes <= 0;
    }
  }

  /** The records that a read has found; the slice is on the heap. */
  public record Result(RecordSlice slice, IndexedRead summary) {}

  /**
   * @param segments consecutive ones, from which these offsets may be served
   * @param endOffset not above the end that the isolation level shows
   */
  public KeyedRead(
      KeyHistoryIndex index,
      List<SegmentSnapshot> segments,
      KeyHint hint,
      Isolation isolation,
      long fromOffset,
      long endOffset,
      Budget budget) {
    this.index = index;
    this.segments = segments;
    this.hint = hint;
    this.isBackward = hint.isBackward();
    this.isolation = isolation;
    this.fromOffset = fromOffset;
    this.endOffset = endOffset;
    this.budget = budget;
    this.position = isBackward ? endOffset : fromOffset;
  }

  /** Reads as far as the limits allow; empty if it cannot pass a single offset. Blocking. */
  public Optional<Result> run() {
    boolean goesOn = true;
    try {
      while (goesOn && position != (isBackward ? fromOffset : endOffset)) {
        goesOn = step() && !isFull();
      }
    } catch (IOException | StreamException e) {
      LOG.debug("leaving offset {} to an ordinary read", position, e);
    }
    boolean hasMoved = position != (isBackward ? endOffset : fromOffset);
    return hasMoved && segments.stream().allMatch(SegmentSnapshot::isCurrent)
        ? Optional.of(result())
        : Optional.empty();
  }

  private boolean isFull() {
    return budget.isSpent() || records >= hint.maxRecords();
  }

  /** Passes the range of one file, or some unindexed batches; false if the read ends there. */
  private boolean step() throws IOException {
    long offset = isBackward ? position - 1 : position;
    SegmentSnapshot segment = segmentAt(offset);
    IndexPart part = lastPartUpTo(offset);
    boolean fits =
        part != null
            && (segment == null ? part.isRemote() : segment.version().equals(part.version()));
    if (part != null && fits && offset < part.coverage().endOffset()) {
      Candidates listed = lookUp(part);
      if (listed != null) {
        return readListed(segment, part, listed);
      }
    }
    if (segment == null) {
      return false;
    }
    long known =
        part == null || !fits
            ? 0
            : offset < part.coverage().endOffset()
                ? part.coverage().first()
                : part.coverage().end();
    try (SegmentBatches batches = segment.open()) {
      Candidates all = walk(segment, batches, known);
      long before = readBytes;
      boolean isDone = read(batches, all, all.finish(), ANY_KEY);
      passedBytes += readBytes - before;
      return isDone;
    }
  }

  private @Nullable SegmentSnapshot segmentAt(long offset) {
    for (SegmentSnapshot segment : segments) {
      if (offset >= segment.baseOffset() && offset < segment.nextOffset()) {
        return segment;
      }
    }
    return null;
  }

  private @Nullable IndexPart lastPartUpTo(long offset) {
    List<IndexPart> parts = index.parts();
    int low = 0;
    for (int high = parts.size(); low < high; ) {
      int middle = (low + high) >>> 1;
      if (parts.get(middle).coverage().fromOffset() <= offset) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low == 0 ? null : parts.get(low - 1);
  }

  /** The candidates among those offsets of a range that are left. */
  private Candidates within(long segmentOffset, long from, long end, int maxBatchOffsets) {
    return new Candidates(
        segmentOffset,
        isBackward ? Math.max(from, fromOffset) : position,
        isBackward ? position : Math.min(end, endOffset),
        isBackward,
        maxBatchOffsets);
  }

  private @Nullable Candidates lookUp(IndexPart part) {
    Coverage coverage = part.coverage();
    Candidates listed =
        within(
            coverage.segmentOffset(),
            coverage.fromOffset(),
            coverage.endOffset(),
            coverage.maxBatchOffsets());
    budget.workBytes -=
        (long) LOOKUP_BYTES * Math.min(1 + hint.keys().ranges().size(), MAX_CHARGED_RANGES);
    try {
      return listed.lookUp(index.disk(), part, hint.keys()) ? listed : null;
    } catch (IOException e) {
      index.onUnreadable(part, e);
      return null;
    }
  }

  private boolean readListed(@Nullable SegmentSnapshot segment, IndexPart part, Candidates listed)
      throws IOException {
    Coverage coverage = part.coverage();
    isCompacted |= coverage.compactedEndOffset() > fromOffset;
    long[] addresses = listed.finish();
    long before = position;
    try (SegmentBatches batches =
        segment == null || addresses.length == 0 ? null : segment.open()) {
      boolean needsAllRecords =
          coverage.has(Terms.UNLISTED)
              || (hint.keys().withEncoded() && coverage.has(Terms.ENCODED));
      return read(
          batches, listed, addresses, needsAllRecords ? ANY_KEY : hint.keys().commonPrefix());
    } catch (IOException e) {
      if (segment != null && segment.isCurrent()) {
        index.onUnreadable(part, e);
      }
      throw e;
    } finally {
      passedBytes +=
          (double) coverage.logBytes()
              * Math.abs(position - before)
              / (coverage.endOffset() - coverage.fromOffset());
    }
  }

  /**
   * Lists all batches of about one block next to the position.
   *
   * @param known the address of a batch at or before the next offset, below which the block does
   *     not reach
   */
  private Candidates walk(SegmentSnapshot segment, SegmentBatches batches, long known)
      throws IOException {
    long base = segment.baseOffset();
    long offsets = Math.max(1, SCAN_BYTES * (segment.nextOffset() - base) / segment.sizeBytes());
    long knownOffset = base + BatchAddress.relativeOffset(known);
    Candidates all =
        within(
            base,
            Math.max(knownOffset, position - offsets),
            Math.min(segment.nextOffset(), position + offsets),
            Integer.MAX_VALUE);
    long address =
        all.fromOffset() - knownOffset < offsets ? known : batches.find(all.fromOffset());
    // A batch can be larger than the block, and is not to be read twice.
    long first = Long.MAX_VALUE;
    List<Long> passed = new ArrayList<>();
    batches.readAhead(SCAN_BYTES + SCAN_BYTES / 4);
    for (; all.baseOffset(address) < all.endOffset(); address = batches.nextAddress()) {
      batches.moveTo(address);
      if (batches.nextOffset() > all.fromOffset()) {
        first = Math.min(first, all.baseOffset(address));
        passed.add(address);
      }
    }
    batches.readAhead(0);
    Candidates whole = within(base, first, all.baseOffset(address), Integer.MAX_VALUE);
    passed.forEach(whole::add);
    return whole;
  }

  /**
   * @param batches null if the records are in the object store, or there are no addresses
   * @param keyPrefix of all wanted records; empty unless the records were verified for the index
   */
  private boolean read(
      @Nullable SegmentBatches batches, Candidates candidates, long[] addresses, byte[] keyPrefix)
      throws IOException {
    for (long address : addresses) {
      moveTo(candidates.nearEdge(address), candidates);
      if (batches == null || isFull()) {
        return false;
      }
      batches.moveTo(address);
      batches.load();
      readBytes += batches.sizeBytes();
      budget.workBytes -= batches.sizeBytes();
      isCompacted |=
          BatchHeader.isCompacted(batches.buffer(), batches.at())
              && batches.nextOffset() > fromOffset;
      boolean isHidden =
          BatchHeader.isControl(batches.buffer(), batches.at())
              || (isolation == Isolation.COMMITTED && batches.isAborted());
      if (!isHidden && !addMatches(batches, candidates, keyPrefix)) {
        return false;
      }
      moveTo(isBackward ? candidates.baseOffset(address) : batches.nextOffset(), candidates);
    }
    position = isBackward ? candidates.fromOffset() : candidates.endOffset();
    return true;
  }

  private void moveTo(long offset, Candidates range) {
    position =
        isBackward
            ? Math.max(range.fromOffset(), Math.min(position, offset))
            : Math.min(range.endOffset(), Math.max(position, offset));
  }

  /** False if the matches are too large. */
  private boolean addMatches(SegmentBatches batch, Candidates range, byte[] keyPrefix) {
    KeyRanges keys = hint.keys();
    boolean isCompressed = BatchHeader.compressionId(batch.buffer(), batch.at()) != 0;
    try (RecordReader record =
            RecordReader.of(batch.buffer(), batch.at(), index.decompressionBytes());
        RecordBatchBuilder matches = new RecordBatchBuilder(CompressionType.NONE, 512)) {
      // Each decompressed record counts for the budget.
      boolean readsAll =
          isCompressed || keyPrefix.length == 0 || ErasureMarker.isAt(batch.buffer(), batch.at());
      while (readsAll ? record.advance() : record.advanceTo(keyPrefix)) {
        budget.workBytes -= isCompressed ? record.valueSizeBytes() : 0;
        if (isWanted(record, keys)
            && record.offset() >= range.fromOffset()
            && record.offset() < range.endOffset()) {
          if (matches.sizeWithBytes(record.key(), record.value(), record.headers())
              > MAX_BATCH_MATCH_BYTES) {
            return false;
          }
          matches.appendAt(record);
        }
      }
      if (matches.recordCount() > 0) {
        records += matches.recordCount();
        budget.replyBytes -= matches.sizeBytes();
        if (isBackward) {
          found.addFirst(matches.build());
        } else {
          found.addLast(matches.build());
        }
      }
      return true;
    }
  }

  private static boolean isWanted(RecordReader record, KeyRanges keys) {
    ByteBuffer key = Erasure.keyOf(record);
    return key != null
        && (keys.contains(key) || (keys.withEncoded() && Terms.isEncoded(record, key)));
  }

  private Result result() {
    long first = isBackward ? position : fromOffset;
    long last = (isBackward ? endOffset : position) - 1;
    if (found.isEmpty() || BatchHeader.baseOffset(found.getFirst(), 0) > first) {
      found.addFirst(BatchRewriter.inPlaceOf(first, first, -1, -1));
    }
    if (BatchHeader.lastOffset(found.getLast(), 0) < last) {
      found.addLast(BatchRewriter.inPlaceOf(last, last, -1, -1));
    }
    ByteBuffer all = ByteBuffer.allocate(found.stream().mapToInt(ByteBuffer::remaining).sum());
    found.forEach(all::put);
    return new Result(
        BufferSlice.covering(all.flip(), first, last + 1, records),
        new IndexedRead(records, readBytes, 4.0 * readBytes >= passedBytes, isCompacted));
  }
}
