package io.millrace.share;

import io.millrace.model.share.AcquiredRecords;
import io.millrace.record.BatchRewriter;
import io.millrace.record.BufferSlice;
import io.millrace.record.RecordSlice;
import io.millrace.record.SlicePart;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The records that one fetch gets from one partition, in the order of the log, from one or several
 * reads. It holds a reference of their slices.
 */
final class Delivery {
  /** A smaller batch is sent whole, however few of its records the worker gets. */
  private static final int MIN_TRIMMED_BYTES = 2_048;

  private final PendingFetch fetch;
  private final List<RecordSlice> slices = new ArrayList<>(1);
  private final List<Part> parts = new ArrayList<>();
  private final List<AcquiredRecords> locked = new ArrayList<>(2);
  private final List<AcquiredRecords> ranges = new ArrayList<>(1);
  private int lockMs = Integer.MAX_VALUE;

  /** A batch, with the ranges of its records that are delivered. */
  private record Part(RecordSlice slice, Batch batch, List<AcquiredRecords> given) {
    int givenCount() {
      int count = 0;
      for (AcquiredRecords range : given) {
        count += range.count();
      }
      return count;
    }

    boolean isTrimmed() {
      return batch.sizeBytes() >= MIN_TRIMMED_BYTES && 2 * givenCount() < batch.recordCount();
    }
  }

  Delivery(PendingFetch fetch) {
    this.fetch = fetch;
  }

  PendingFetch fetch() {
    return fetch;
  }

  boolean isEmpty() {
    return locked.isEmpty();
  }

  int readCount() {
    return slices.size();
  }

  /** The lowest offset that can still be added. */
  long nextOffset() {
    return parts.isEmpty() ? 0 : parts.get(parts.size() - 1).batch().lastOffset() + 1;
  }

  /** The ranges as they were locked. */
  List<AcquiredRecords> locked() {
    return locked;
  }

  /** The same records, in as few ranges as the worker wants. */
  List<AcquiredRecords> ranges() {
    return ranges;
  }

  /** The shortest duration that locks had when these were made. */
  int lockMs() {
    return lockMs;
  }

  /** Adds records of these batches, and counts them against the budget. */
  void add(RecordSlice slice, List<Batch> batches, List<AcquiredRecords> records, int durationMs) {
    slices.add(slice.retain());
    locked.addAll(records);
    lockMs = Math.min(lockMs, durationMs);
    int firstPart = parts.size();
    for (AcquiredRecords range : records) {
      for (int i = Batch.indexOf(batches, range.firstOffset());
          i < batches.size() && batches.get(i).firstOffset() <= range.lastOffset();
          i++) {
        Batch batch = batches.get(i);
        boolean isNext = batch.firstOffset() >= nextOffset();
        if (isNext) {
          parts.add(new Part(slice, batch, new ArrayList<>(1)));
        }
        AcquiredRecords inBatch =
            new AcquiredRecords(
                Math.max(range.firstOffset(), batch.firstOffset()),
                Math.min(range.lastOffset(), batch.lastOffset()),
                range.deliveryCount());
        parts.get(parts.size() - 1).given().add(inBatch);
        addRange(inBatch, isNext);
      }
    }
    parts
        .subList(firstPart, parts.size())
        .forEach(part -> fetch.budget().take(part.givenCount(), part.batch().sizeBytes()));
  }

  private void addRange(AcquiredRecords range, boolean beginsBatch) {
    AcquiredRecords before = ranges.isEmpty() ? null : ranges.get(ranges.size() - 1);
    if (before != null
        && before.lastOffset() + 1 == range.firstOffset()
        && before.deliveryCount() == range.deliveryCount()
        && !(beginsBatch && before.count() >= fetch.budget().limits().rangeSize())) {
      ranges.set(
          ranges.size() - 1,
          new AcquiredRecords(before.firstOffset(), range.lastOffset(), range.deliveryCount()));
    } else {
      ranges.add(range);
    }
  }

  /**
   * The batches as they are in the log, with a reference for the caller; null if they need a {@link
   * #copy}.
   */
  @Nullable RecordSlice inPlace() {
    Batch first = parts.get(0).batch();
    int sizeBytes = 0;
    for (Part part : parts) {
      if (slices.size() > 1
          || part.batch().position() != first.position() + sizeBytes
          || part.isTrimmed()) {
        return null;
      }
      sizeBytes += part.batch().sizeBytes();
    }
    RecordSlice slice = slices.get(0).retain();
    return sizeBytes == slice.sizeBytes()
        ? slice
        : new SlicePart(slice, first.position(), sizeBytes, first.firstOffset(), nextOffset());
  }

  /** Copies the batches together, large ones without the records of others. Blocks. */
  RecordSlice copy(long decompressionBudgetBytes) throws IOException {
    List<ByteBuffer> batches = new ArrayList<>(parts.size());
    for (Part part : parts) {
      ByteBuffer bytes = part.batch().bytes(part.slice());
      batches.add(
          part.isTrimmed()
              ? BatchRewriter.keeping(
                  bytes, 0, kept(part), OptionalLong.empty(), decompressionBudgetBytes)
              : bytes);
    }
    ByteBuffer all = ByteBuffer.allocate(batches.stream().mapToInt(ByteBuffer::remaining).sum());
    batches.forEach(all::put);
    return BufferSlice.of(all.flip());
  }

  /** The indexes of the given records in their batch. */
  private static BitSet kept(Part part) {
    long base = part.batch().firstOffset();
    BitSet byOffset = new BitSet();
    part.given()
        .forEach(
            range ->
                byOffset.set(
                    (int) (range.firstOffset() - base), (int) (range.lastOffset() - base + 1)));
    List<ScannedRecord> records = part.batch().records();
    if (records == null) {
      return byOffset; // Sparse batches are always parsed.
    }
    BitSet byIndex = new BitSet();
    for (int i = 0; i < records.size(); i++) {
      byIndex.set(i, byOffset.get((int) (records.get(i).offset() - base)));
    }
    return byIndex;
  }

  /** Releases its references. */
  void release() {
    slices.forEach(RecordSlice::release);
    slices.clear();
  }
}
