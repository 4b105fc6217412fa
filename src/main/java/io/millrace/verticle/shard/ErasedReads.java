package io.millrace.verticle.shard;

import io.millrace.log.LogErasures;
import io.millrace.log.LogTask;
import io.millrace.log.segment.ErasureState;
import io.millrace.log.segment.SegmentedLog;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.StreamException;
import io.millrace.partition.Partition;
import io.millrace.record.BatchHeader;
import io.millrace.record.BatchHeaderIterator;
import io.millrace.record.BufferSlice;
import io.millrace.record.ErasureFilter;
import io.millrace.record.IndexedRead;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordSlice;
import io.millrace.record.SlicePart;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The results of a read request that may have erased records, which one task removes. A result
 * without any stays in its file. Of any other, only a short beginning is copied to the heap, and
 * the reader asks again for the rest.
 *
 * <p>Threading: filled on the shard's thread, then run on the read pool.
 */
final class ErasedReads implements LogTask<Map<Integer, ReadResult>> {
  private static final int COPIED_BYTES = 256 << 10;

  private final Map<Integer, Planned> planned = new HashMap<>();

  /**
   * @param isCommitted false if a new leader does not know yet whether the markers are committed
   */
  private record Planned(
      ReadResult read,
      RecordSlice slice,
      ErasureFilter filter,
      boolean isCommitted,
      long decompressionBytes,
      ErasureState erasures) {}

  /** Adds a result if a pending marker may name one of its records. */
  void add(int position, Partition partition, ReadResult read, RecordSlice slice) {
    LogErasures erasures = partition.log().erasures();
    boolean isCommitted =
        !erasures.hasPendingAbove(partition.highWatermark() - 1)
            || partition.reader().latest(Isolation.UNCOMMITTED).error()
                != ErrorCode.OFFSET_NOT_AVAILABLE;
    ErasureFilter filter =
        erasures.filter(isCommitted ? partition.highWatermark() : Long.MAX_VALUE);
    if (filter.nextCandidate(slice.baseOffset()) < slice.nextOffset()) {
      SegmentedLog log = (SegmentedLog) partition.log();
      planned.put(
          position,
          new Planned(
              read,
              slice,
              filter,
              isCommitted,
              log.compactable().decompressionBytes(),
              log.erasures()));
    }
  }

  /** The positions of the results. */
  Set<Integer> positions() {
    return planned.keySet();
  }

  /** The results that have changed, each with a reference of its own. */
  @Override
  public Map<Integer, ReadResult> run() throws IOException {
    Map<Integer, ReadResult> changed = new HashMap<>();
    for (Map.Entry<Integer, Planned> each : planned.entrySet()) {
      ReadResult result = withoutErased(each.getValue());
      if (result != null) {
        changed.put(each.getKey(), result);
      }
    }
    changed.values().stream()
        .flatMap(result -> result.slice().stream())
        .filter(SlicePart.class::isInstance)
        .forEach(RecordSlice::retain);
    return changed;
  }

  private static @Nullable ReadResult withoutErased(Planned plan) throws IOException {
    RecordSlice slice = plan.slice();
    // The slice of an index is on the heap already, and must cover its whole range.
    long maxCopiedBytes = plan.read().indexed().isPresent() ? Long.MAX_VALUE : COPIED_BYTES;
    List<ByteBuffer> copied = new ArrayList<>();
    boolean isChanged = false;
    for (BatchHeaderIterator header = new BatchHeaderIterator(slice); header.advance(); ) {
      long baseOffset = header.nextOffset() - header.offsetCount();
      boolean isCopied = header.position() < maxCopiedBytes;
      if (!isCopied
          && (isChanged || plan.filter().nextCandidate(baseOffset) >= slice.nextOffset())) {
        break;
      }
      ByteBuffer batch = ByteBuffer.allocate(header.sizeBytes());
      slice.readFully(batch, header.position());
      ByteBuffer rest;
      try {
        rest = plan.filter().apply(batch.flip(), 0, plan.decompressionBytes());
      } catch (StreamException e) {
        String cause = plan.erasures().onUnreadable(batch, 0, e).cause();
        if (header.position() == 0 || plan.read().indexed().isPresent()) {
          return ReadResult.failed(
              ErrorCode.CORRUPT_MESSAGE,
              "the batch at offsets %s to %s is not served: it may have erased records, and the server cannot read it: %s"
                  .formatted(baseOffset, header.nextOffset() - 1, cause));
        }
        return isChanged ? joined(plan, copied) : before(plan, header.position(), baseOffset);
      }
      if (rest != null && !plan.isCommitted()) {
        return ReadResult.failed(
            ErrorCode.OFFSET_NOT_AVAILABLE,
            "the new leader does not know yet whether an erasure is committed");
      } else if (isCopied) {
        copied.add(rest == null ? batch : rest);
        isChanged |= rest != null;
      } else if (rest != null) {
        return before(plan, header.position(), baseOffset);
      }
    }
    return isChanged ? joined(plan, copied) : null;
  }

  /** The result with only the batches before a position, none of which has changed. */
  private static ReadResult before(Planned plan, int position, long offset) {
    return plan.read()
        .withRecords(new SlicePart(plan.slice(), 0, position, plan.slice().baseOffset(), offset));
  }

  private static ReadResult joined(Planned plan, List<ByteBuffer> batches) {
    int records = batches.stream().mapToInt(batch -> BatchHeader.recordCount(batch, 0)).sum();
    ByteBuffer all = ByteBuffer.allocate(batches.stream().mapToInt(ByteBuffer::remaining).sum());
    batches.forEach(all::put);
    IndexedRead indexed = plan.read().indexed().orElse(null);
    if (indexed == null) {
      return plan.read().withRecords(BufferSlice.of(all.flip()));
    }
    RecordSlice slice = plan.slice();
    return plan.read()
        .withIndexed(
            BufferSlice.covering(all.flip(), slice.baseOffset(), slice.nextOffset(), records),
            new IndexedRead(records, indexed.readBytes(), indexed.isDense(), true));
  }
}
