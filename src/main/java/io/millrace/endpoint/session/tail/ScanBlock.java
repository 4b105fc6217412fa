package io.millrace.endpoint.session.tail;

import io.millrace.endpoint.session.ScanMemory;
import io.millrace.record.LargeRecordException;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordSlice;
import io.millrace.record.StoredRecords;
import java.io.IOException;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The records of one read of a shared scan, and the memory for them. They are copied only once that
 * is granted, and again if a record needs more.
 *
 * <p>Threading: its loop's event loop.
 */
final class ScanBlock {
  final ReadResult read;
  boolean schemasAreCurrent;

  private final RecordSlice slice;
  private final ScanMemory memory;
  private @Nullable StoredRecords records;
  private boolean needsMemory = true;

  /**
   * @param slice is released by {@link #close}
   */
  ScanBlock(ReadResult read, RecordSlice slice, ScanMemory memory) {
    this.read = read;
    this.slice = slice;
    this.memory = memory;
  }

  /** Whether it cannot continue before {@link #reserve}. */
  boolean needsMemory() {
    return needsMemory;
  }

  /**
   * Queues for memory. All matches must have been handed out, since they are views of the records.
   *
   * @return true if it has the memory now; otherwise {@code whenGranted} runs later
   */
  boolean reserve(Runnable whenGranted) {
    closeRecords();
    needsMemory = false;
    return memory.reserve(slice, whenGranted);
  }

  /** Copies the records from this offset on, unless it has them. */
  void open(long fromOffset) throws IOException {
    if (records == null) {
      records = memory.open(slice, fromOffset);
    }
  }

  /** The open records; while it needs memory, only their next offset may be asked for. */
  StoredRecords records() {
    return Objects.requireNonNull(records);
  }

  /** Whether there is another record that is undamaged, and that the memory suffices for. */
  boolean hasRecord() {
    try {
      return !needsMemory && records().hasMore() && !records().isDamaged();
    } catch (LargeRecordException e) {
      memory.growFor(e);
      needsMemory = true;
      return false;
    }
  }

  void close() {
    memory.release();
    slice.release();
    if (records != null) {
      records.close();
    }
  }

  private void closeRecords() {
    if (records != null) {
      records.close();
      records = null;
    }
  }
}
