package io.millrace.endpoint.session;

import io.millrace.model.memory.WorkMemory;
import io.millrace.record.LargeRecordException;
import io.millrace.record.RecordSlice;
import io.millrace.record.StoredRecords;
import java.io.IOException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The {@link WorkMemory} for the scan of one block, and for its matches until they are delivered.
 * The size of a compressed record shows only during the scan. One that is too large ends the
 * attempt, and the scan queues again for more.
 *
 * <p>Threading: one event loop; {@link #open} also on the scan's worker.
 */
public final class ScanMemory {
  /** The block, its matches, and the copy from which they are delivered. */
  private static final int BLOCK_COPIES = 3;

  /** One more for a decompressed record, whose buffer grows. */
  private static final int RECORD_COPIES = 4;

  private static final int USUAL_RECORD_BYTES = 128 << 10;

  private final WorkMemory pool;
  private final Executor loop;
  private final long decompressionBytes;
  private final Consumer<WorkMemory.Reservation> onWaiting;
  private int recordBytes = USUAL_RECORD_BYTES;
  private WorkMemory.@Nullable Reservation reservation;

  ScanMemory(
      WorkMemory pool,
      Executor loop,
      long decompressionBytes,
      Consumer<WorkMemory.Reservation> onWaiting) {
    this.pool = pool;
    this.loop = loop;
    this.decompressionBytes = decompressionBytes;
    this.onWaiting = onWaiting;
  }

  /**
   * Releases what it holds, and reserves the memory for a block.
   *
   * @return true if it has the memory now; otherwise {@code whenGranted} runs later
   */
  public boolean reserve(RecordSlice block, Runnable whenGranted) {
    release();
    long sizeBytes =
        (long) BLOCK_COPIES * block.sizeBytes()
            + RECORD_COPIES * Math.min(recordBytes, decompressionBytes);
    WorkMemory.Reservation next = pool.reserve(WorkMemory.Use.COMPUTING, sizeBytes);
    reservation = next;
    if (next.isGranted()) {
      return true;
    }
    onWaiting.accept(next);
    // Another thread may grant it just now, and the caller must hear of that only later.
    next.whenGranted(Runnable::run, () -> loop.execute(() -> runIfHeld(next, whenGranted)));
    return false;
  }

  private static void runIfHeld(WorkMemory.Reservation held, Runnable task) {
    if (held.isGranted()) {
      task.run();
    }
  }

  /** The records of the block, which throw {@link LargeRecordException} beyond the reservation. */
  public StoredRecords open(RecordSlice block, long fromOffset) throws IOException {
    return StoredRecords.of(block, fromOffset, decompressionBytes).upTo(recordBytes);
  }

  /** Makes the next reservation large enough for this record, and for slightly larger ones. */
  public void growFor(LargeRecordException record) {
    recordBytes = (int) Math.min(Integer.MAX_VALUE, record.sizeBytes() * 5L / 4);
  }

  /** Returns the memory, or stops waiting for it. */
  public void release() {
    if (reservation != null) {
      reservation.release();
      reservation = null;
    }
  }
}
