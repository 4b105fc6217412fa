package io.millrace.record;

import io.millrace.model.AbortedTransaction;
import io.millrace.model.ErrorCode;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/**
 * The result of reading from one partition.
 *
 * @param error NONE, or why there are no records
 * @param reason what was wrong and what was expected; empty if nothing was
 * @param slice whole batches below the high watermark, if there are any; the receiver releases it
 * @param highWatermark one more than the last offset that consumers may see, as the replying
 *     replica knows it; -1 if it neither leads nor follows
 * @param logStartOffset the first offset that exists
 * @param leaderEpoch the leader epoch of the replying leader, or of a follower whose log that
 *     leader has accepted; otherwise -1
 * @param lastStableOffset where a read of committed records ends: the first offset of the first
 *     transaction that is undecided; for other reads the high watermark
 * @param aborted the transactions whose records in the batches a reader of committed records must
 *     skip, by their first offset; empty for other reads
 * @param hasMarkers whether there may be markers of transactions among the batches, which such a
 *     reader must skip as well; false for other reads
 * @param indexed present if the slice has only some keys: those of the read's hint, or of a sieve
 */
public record ReadResult(
    ErrorCode error,
    String reason,
    Optional<RecordSlice> slice,
    long highWatermark,
    long logStartOffset,
    int leaderEpoch,
    long lastStableOffset,
    List<AbortedTransaction> aborted,
    boolean hasMarkers,
    Optional<IndexedRead> indexed) {
  public ReadResult {
    aborted = List.copyOf(aborted);
  }

  /** The result of a read of all keys. */
  public ReadResult(
      ErrorCode error,
      String reason,
      Optional<RecordSlice> slice,
      long highWatermark,
      long logStartOffset,
      int leaderEpoch,
      long lastStableOffset,
      List<AbortedTransaction> aborted,
      boolean hasMarkers) {
    this(
        error,
        reason,
        slice,
        highWatermark,
        logStartOffset,
        leaderEpoch,
        lastStableOffset,
        aborted,
        hasMarkers,
        Optional.empty());
  }

  /** The result of a read of all records. */
  public ReadResult(
      ErrorCode error,
      String reason,
      Optional<RecordSlice> slice,
      long highWatermark,
      long logStartOffset,
      int leaderEpoch) {
    this(
        error,
        reason,
        slice,
        highWatermark,
        logStartOffset,
        leaderEpoch,
        highWatermark,
        List.of(),
        false);
  }

  public static ReadResult failed(ErrorCode error, String reason) {
    return new ReadResult(error, reason, Optional.empty(), -1, -1, -1);
  }

  public static ReadResult unreadable(IOException cause) {
    return failed(
        ErrorCode.STORAGE_ERROR, "cannot read the records from disk: " + cause.getMessage());
  }

  /** Whether there are records that have not arrived from the object store; the reason says why. */
  public boolean isPending() {
    return error == ErrorCode.NONE && !reason.isEmpty();
  }

  /** Whether a read from this offset has left records that the reader may see. */
  public boolean isCutShort(long offset) {
    long next = slice.isPresent() ? slice.get().nextOffset() : offset;
    return next < lastStableOffset && error == ErrorCode.NONE && !isPending();
  }

  /** Whether a read from this offset has left all such records. */
  public boolean isOmitted(long offset) {
    return slice.isEmpty() && isCutShort(offset);
  }

  /** The same result for a reader that waits no longer: a retriable error if it is pending. */
  public ReadResult unlessPending() {
    return isPending()
        ? new ReadResult(
            ErrorCode.OFFSET_NOT_AVAILABLE,
            reason,
            slice,
            highWatermark,
            logStartOffset,
            leaderEpoch)
        : this;
  }

  /** Releases the records; returns the result without them. */
  public ReadResult releaseRecords() {
    slice.ifPresent(RecordSlice::release);
    return withoutRecords();
  }

  /** The result without the records, which stay with their owner. */
  public ReadResult withoutRecords() {
    return new ReadResult(
        error,
        reason,
        Optional.empty(),
        highWatermark,
        logStartOffset,
        leaderEpoch,
        lastStableOffset,
        List.of(),
        false);
  }

  /** The same result for a reader of committed records. */
  public ReadResult committed(
      long endOffset, List<AbortedTransaction> abortedInSlice, boolean markersInSlice) {
    return new ReadResult(
        error,
        reason,
        slice,
        highWatermark,
        logStartOffset,
        leaderEpoch,
        endOffset,
        abortedInSlice,
        markersInSlice);
  }

  /** The same with other batches, which stand for all or the first of its own. */
  public ReadResult withRecords(RecordSlice batches) {
    return new ReadResult(
        error,
        reason,
        Optional.of(batches),
        highWatermark,
        logStartOffset,
        leaderEpoch,
        lastStableOffset,
        aborted,
        hasMarkers);
  }

  /** The same offsets with the records that the key history index has found. */
  public ReadResult withIndexed(RecordSlice found, IndexedRead summary) {
    return new ReadResult(
        error,
        reason,
        Optional.of(found),
        highWatermark,
        logStartOffset,
        leaderEpoch,
        lastStableOffset,
        List.of(),
        false,
        Optional.of(summary));
  }

  /** Whether the key history index has found no record in the range of the slice. */
  public boolean isSkipped() {
    return indexed.isPresent() && indexed.get().records() == 0;
  }

  /** Whether compaction may have removed some of its records, from this offset on. */
  public boolean isCompactedFrom(long fromOffset) throws IOException {
    if (indexed.isPresent() || slice.isEmpty()) {
      return indexed.filter(IndexedRead::isCompacted).isPresent();
    }
    long expected = fromOffset;
    for (BatchHeaderIterator batch = new BatchHeaderIterator(slice.get()); batch.advance(); ) {
      if (batch.nextOffset() > fromOffset) {
        if (batch.recordCount() < batch.offsetCount()
            || batch.nextOffset() - batch.offsetCount() > expected) {
          return true;
        }
        expected = batch.nextOffset();
      }
    }
    return false;
  }
}
