package io.millrace.log.scrub;

import io.millrace.log.LogTask;
import io.millrace.log.PartitionLog;
import io.millrace.log.ReadOutcome;

/**
 * One pass over the records that a log had when the pass began, which reads each batch from its
 * file and checks its CRC. The log reports damage itself, and the pass never gets beyond it.
 *
 * <p>Threading: the log's owner thread; one piece at a time, whose task runs on the read pool.
 */
public final class Verification {
  private final PartitionLog log;
  private final long endOffset;
  private long nextOffset;
  private long verifiedBytes;

  public Verification(PartitionLog log) {
    this.log = log;
    this.endOffset = log.endOffset();
  }

  /** Whether everything was read, and the log is intact. */
  public boolean hasPassed() {
    return log.damage().isEmpty() && offset() >= Math.min(endOffset, log.endOffset());
  }

  /** Whether the records of the pass are on stable storage. */
  public boolean isDurable() {
    return log.durableEndOffset() >= Math.min(endOffset, log.endOffset());
  }

  /** The read of the next piece; pass its result to {@link #onRead}. */
  public LogTask<ReadOutcome> next(int maxBytes) {
    ReadOutcome outcome = log.verify(offset(), maxBytes);
    return outcome instanceof ReadOutcome.Cold cold ? cold.task() : () -> outcome;
  }

  /** Takes the result of a piece, and returns whether the pass has advanced. */
  public boolean onRead(ReadOutcome outcome) {
    if (!(outcome instanceof ReadOutcome.Batches batches)) {
      return false;
    }
    nextOffset = batches.slice().nextOffset();
    verifiedBytes += batches.slice().sizeBytes();
    batches.slice().release();
    return true;
  }

  public long verifiedBytes() {
    return verifiedBytes;
  }

  /** About the size of the records that are still to be read. */
  public long bytesLeft() {
    return hasPassed()
        ? 0
        : Math.max(1, log.sizeBytesFrom(offset()) - log.sizeBytesFrom(endOffset));
  }

  private long offset() {
    return Math.max(nextOffset, log.firstOffset());
  }
}
