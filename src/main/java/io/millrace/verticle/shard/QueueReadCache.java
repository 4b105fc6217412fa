package io.millrace.verticle.shard;

import io.millrace.bus.Admission;
import io.millrace.bus.request.FetchRequest;
import io.millrace.model.Isolation;
import io.millrace.record.BatchHeaderIterator;
import io.millrace.record.BufferSlice;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordSlice;
import io.millrace.record.SlicePart;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The last disk read of a queue in one partition, while its workers take the records. A worker that
 * takes ten records from a batch of a thousand would otherwise read and verify it a hundred times.
 *
 * <p>Threading: the shard's thread.
 */
final class QueueReadCache {
  private static final int MAX_BYTES = 2 << 20;

  /** The number of upkeep ticks after which an idle queue leaves the memory to others. */
  private static final int MAX_TICKS = 30;

  private final Admission memory;

  /** The copies that use memory: the kept one, and those that deliveries still hold. */
  private final List<BufferSlice> copies = new ArrayList<>();

  private @Nullable Kept kept;
  private int ticks;
  private boolean isClosed;

  private record Kept(ReadResult result, Isolation isolation, BufferSlice slice) {}

  QueueReadCache(Admission memory) {
    this.memory = memory;
  }

  /**
   * The kept batches from the one with the entry's offset on; null if that is not kept.
   *
   * @param leaderEpoch the present one, since a log can be truncated between two
   */
  @Nullable ReadResult find(FetchRequest.Entry entry, int leaderEpoch) throws IOException {
    freeUnused();
    Kept last = kept;
    if (last == null
        || last.isolation != entry.isolation()
        || last.result.leaderEpoch() != leaderEpoch
        || entry.offset() < last.slice.baseOffset()) {
      return null;
    }
    BatchHeaderIterator batch = new BatchHeaderIterator(last.slice);
    while (batch.advance()) {
      if (batch.nextOffset() > entry.offset()) {
        RecordSlice rest =
            new SlicePart(
                last.slice.retain(),
                batch.position(),
                last.slice.sizeBytes() - batch.position(),
                batch.nextOffset() - batch.offsetCount(),
                last.slice.nextOffset());
        return last.result.withRecords(rest);
      }
    }
    return null;
  }

  /**
   * Keeps a read, and returns the result to use for it. Even a read that is wanted whole may be
   * left, since other partitions can fill the fetch first. Such a read does not replace a kept one.
   *
   * @throws IOException if the slice cannot be read; it is released then
   */
  ReadResult keep(FetchRequest.Entry entry, long lastOffset, ReadResult result) throws IOException {
    RecordSlice slice = result.slice().orElse(null);
    // A reader that starts behind an abort marker would hide the producer's later batches too.
    if (isClosed
        || slice == null
        || slice.sizeBytes() > MAX_BYTES
        || (result.hasMarkers() && !result.aborted().isEmpty())
        || (kept != null
            && slice.nextOffset() - 1 - lastOffset <= (lastOffset - entry.offset()) / 4)) {
      return result;
    }
    drop();
    if (!memory.tryTake(slice.sizeBytes())) {
      return result;
    }
    try {
      BufferSlice copy =
          BufferSlice.covering(
              slice.readAll(), slice.baseOffset(), slice.nextOffset(), slice.offsetCount());
      copies.add(copy);
      kept = new Kept(result, entry.isolation(), copy);
      ticks = 0;
      return result.withRecords(copy.retain());
    } catch (IOException e) {
      memory.release(slice.sizeBytes());
      throw e;
    } finally {
      slice.release();
    }
  }

  /** Drops the kept read once a worker has taken its last record. */
  void onTaken(long lastOffset) {
    if (kept != null && lastOffset >= kept.slice.nextOffset() - 1) {
      drop();
    }
  }

  void onUpkeepTick() {
    if (kept != null && ++ticks >= MAX_TICKS) {
      drop();
    } else {
      freeUnused();
    }
  }

  void close() {
    isClosed = true;
    drop();
  }

  void drop() {
    if (kept != null) {
      kept.slice.release();
      kept = null;
    }
    freeUnused();
  }

  private void freeUnused() {
    for (Iterator<BufferSlice> each = copies.iterator(); each.hasNext(); ) {
      BufferSlice copy = each.next();
      if (isClosed || copy.references() == 0) {
        memory.release(copy.sizeBytes());
        each.remove();
      }
    }
  }
}
