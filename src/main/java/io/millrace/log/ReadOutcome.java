package io.millrace.log;

import io.millrace.model.AbortedTransaction;
import io.millrace.record.RecordSlice;
import java.util.List;

/** The result of a read. */
public sealed interface ReadOutcome {
  /**
   * Verified batches; the receiver releases the slice.
   *
   * @param aborted for a reader of committed data: the transactions whose records in the slice it
   *     must skip, by their first offset
   * @param hasMarkers for a reader of committed data: whether there may be markers of transactions
   *     among the batches, which it must skip as well
   */
  record Batches(RecordSlice slice, List<AbortedTransaction> aborted, boolean hasMarkers)
      implements ReadOutcome {
    public Batches(RecordSlice slice) {
      this(slice, List.of(), false);
    }
  }

  /**
   * The data is not known to be intact and in memory: run the task on the read pool; it returns one
   * of the other outcomes.
   */
  record Cold(ColdRead task) implements ReadOutcome {}

  /** The records are in the object store, and have not arrived; the reason says why. */
  record Pending(String reason) implements ReadOutcome {}

  /** The object with the records is damaged or missing; the local log is not to blame. */
  record Unreadable(String reason) implements ReadOutcome {}

  /** There are no records at or after the offset and below the limit. */
  record Nothing() implements ReadOutcome {}

  /** The offset is below the log start offset or above the log end offset, both as given. */
  record OutOfRange(long logStartOffset, long logEndOffset) implements ReadOutcome {}

  /** The stored data is damaged and is not served. */
  record Damaged(String reason) implements ReadOutcome {}
}
