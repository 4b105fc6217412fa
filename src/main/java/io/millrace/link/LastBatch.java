package io.millrace.link;

import io.millrace.log.LogTask;
import io.millrace.log.PartitionLog;
import io.millrace.log.ReadOutcome;
import io.millrace.record.BatchHeader;
import io.millrace.record.BatchIdentity;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The header of a mirror's last batch, which is compared with the source's after each break. Epochs
 * do not show that a source was restored from a backup: it may use the same ones again.
 *
 * <p>Threading: the partition's owner thread.
 */
final class LastBatch {
  private final PartitionLog log;
  private @Nullable ByteBuffer header;
  private boolean wasBeyondSource;

  LastBatch(PartitionLog log) {
    this.log = log;
  }

  /** Reads the header from the log, for {@link #set}; empty if there is none. */
  LogTask<Optional<ByteBuffer>> read() {
    ReadOutcome outcome = log.readForReplica(log.endOffset() - 1, 1);
    return () -> headerOf(outcome instanceof ReadOutcome.Cold cold ? cold.task().run() : outcome);
  }

  private static Optional<ByteBuffer> headerOf(ReadOutcome outcome) throws IOException {
    if (!(outcome instanceof ReadOutcome.Batches found)) {
      return Optional.empty();
    }
    try {
      ByteBuffer header = ByteBuffer.allocate(BatchHeader.SIZE_BYTES);
      found.slice().readFully(header, 0);
      return Optional.of(header.flip());
    } finally {
      found.slice().release();
    }
  }

  void set(ByteBuffer batch) {
    header = ByteBuffer.allocate(BatchHeader.SIZE_BYTES).put(0, batch, 0, BatchHeader.SIZE_BYTES);
  }

  void onSourceEnd(long highWatermark) {
    wasBeyondSource = highWatermark < log.endOffset();
  }

  /** Whether the source ended before this log at the last attempt to compare them. */
  boolean wasBeyondSource() {
    return wasBeyondSource;
  }

  /** Whether the log is known to end with offsets that have no records. */
  boolean isHole() {
    return header != null
        && (BatchHeader.nextOffset(header, 0) < log.endOffset() || MirrorBatches.isHole(header));
  }

  /** Whether the log ends with a batch that is as the source has sent it. */
  boolean isComparable() {
    return header != null
        && BatchHeader.nextOffset(header, 0) == log.endOffset()
        && log.endOffset() > log.startOffset()
        && isAsWritten(header);
  }

  /**
   * Whether the source has another batch in its place.
   *
   * @param theirs the source's first batch that ends at or behind the last offset here
   */
  boolean differsFrom(ByteBuffer theirs) {
    ByteBuffer ours = Objects.requireNonNull(header);
    BatchHeader.requireValid(theirs, 0);
    return BatchHeader.baseOffset(theirs, 0) < log.endOffset()
        && isAsWritten(theirs)
        && (BatchHeader.baseOffset(theirs, 0) != BatchHeader.baseOffset(ours, 0)
            || BatchHeader.crc(theirs, 0) != BatchHeader.crc(ours, 0));
  }

  /** Compaction changes batches on each side in its own time. */
  private static boolean isAsWritten(ByteBuffer batch) {
    return BatchIdentity.of(batch, 0).isAsWritten();
  }
}
