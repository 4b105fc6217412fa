package io.millrace.log;

import io.millrace.model.AppendOrigin;
import io.millrace.model.EpochEnd;
import io.millrace.model.Removal.Cut;
import io.millrace.model.Removal.Trim;
import io.millrace.model.config.SettingValues;
import io.millrace.model.status.LogDescription;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The log of one partition. Invariants, checked in production: {@code startOffset <=
 * durableEndOffset <= endOffset}; offsets and leader epochs never decrease along the log; a batch
 * is served only after this process has verified its CRC.
 *
 * <p>Threading: all methods on the owner thread; {@link LogTask}s on a pool, at most one flush and
 * one maintenance task at a time.
 */
public interface PartitionLog {
  long startOffset();

  /** The log end offset: the offset of the next record. */
  long endOffset();

  /** The offset below which all records are on stable storage. */
  long durableEndOffset();

  /** The offset below which a recovery may trust the log: its records and epochs are stored. */
  default long recoveryPoint() {
    return durableEndOffset();
  }

  /** The epoch of the newest batch, -1 in an empty log. */
  int latestEpoch();

  long sizeBytes();

  /** Why this log accepts no writes and its replica must not lead; empty if all is well. */
  Optional<String> damage();

  /**
   * The offset at which damaged data begins; everything below is intact, as far as is known. Empty
   * if nothing is damaged, the place is unknown, or the disk has failed.
   */
  OptionalLong damagedFrom();

  /**
   * Validates one batch, assigns its offsets and this epoch, and writes it. The caller keeps the
   * buffer; base offset and epoch are set in place, as are the newest timestamp and the CRC if the
   * header was wrong or the topic uses LogAppendTime.
   */
  default AppendOutcome append(ByteBuffer batch, int leaderEpoch, AppendOrigin origin) {
    return append(batch, leaderEpoch, origin, Precondition.NONE);
  }

  /** Appends as above, if the batch is valid, is no duplicate, and then meets the precondition. */
  AppendOutcome append(
      ByteBuffer batch, int leaderEpoch, AppendOrigin origin, Precondition precondition);

  /** Appends as above, without the work that this batch's preparation has done. */
  default AppendOutcome append(
      ByteBuffer batch,
      int leaderEpoch,
      AppendOrigin origin,
      Precondition precondition,
      @Nullable Preparation prepared) {
    return append(batch, leaderEpoch, origin, precondition);
  }

  /** Appends a client's batch. */
  default AppendOutcome append(ByteBuffer batch, int leaderEpoch) {
    return append(batch, leaderEpoch, AppendOrigin.CLIENT);
  }

  /** The work on the records of a client's batch, not yet done; null if its append reads none. */
  default @Nullable Preparation preparationOf(ByteBuffer batch) {
    return null;
  }

  /**
   * Writes batches as the leader of their epoch stored them, with its offsets and epochs. Each is
   * checked: it begins where the log ends, its epoch is neither older than the newest here nor
   * newer than {@code leaderEpoch}, its CRC is right. Those before the first that is refused are
   * appended; {@link #endOffset} says how many.
   */
  AppendOutcome appendAsFollower(ByteBuffer batches, int leaderEpoch);

  /**
   * Reads whole batches from the one that contains {@code offset}, up to {@code maxBytes} but at
   * least one batch, none of which contains an offset at or past {@code limitOffsetExclusive}.
   */
  ReadOutcome read(long offset, int maxBytes, long limitOffsetExclusive);

  /**
   * Reads committed data, as {@link #read} does below the last stable offset; the outcome has the
   * aborted transactions of the range that it covers.
   */
  ReadOutcome readCommitted(long offset, int maxBytes, long lastStableOffset);

  /**
   * The offset below which the outcome of all transactions is decided for good: the lowest of the
   * high watermark and the first offset of each transaction that is open, or whose marker is not
   * below the high watermark; never below the log start offset. Without transactions it is the high
   * watermark. The high watermark given must be committed.
   */
  long lastStableOffset(long highWatermark);

  /**
   * The base offset of the oldest batch in the log. It is below the start offset if records before
   * that were deleted but their batches are still stored. Replicas copy from here, since batches
   * are always copied whole.
   */
  long firstOffset();

  /**
   * Reads for a replica: from {@link #firstOffset} up to the log end, including the empty batches
   * that compaction leaves, which other readers do not get.
   */
  ReadOutcome readForReplica(long offset, int maxBytes);

  /** Reads as for a replica, and checks the stored bytes even of batches that were just written. */
  default ReadOutcome verify(long offset, int maxBytes) {
    return readForReplica(offset, maxBytes);
  }

  /**
   * Starts an fsync of everything written so far; pass its result to {@link #flushed}, an exception
   * to {@link #failed}.
   */
  LogTask<Long> beginFlush();

  /** The same, but it leaves the epochs that a small tail has begun to a later flush. */
  default Flush beginAwaitedFlush() {
    return beginFlush()::run;
  }

  /** The size of the {@link Flush.Tail}, if that is all to flush; otherwise 0. */
  default int smallTailBytes() {
    return 0;
  }

  /** Whether the {@link #recoveryPoint} waits for epochs that no flush has been asked to store. */
  default boolean hasUnstoredEpochs() {
    return false;
  }

  /** Makes a flush needed that stores those epochs. */
  default void requireEpochs() {}

  /**
   * Whether a flush is needed: for records, or for files that retention, compaction or the next
   * start depend on.
   */
  boolean needsFlush();

  /** Whether retention has closed the newest segment, which it deletes after the next flush. */
  boolean retentionAwaitsFlush();

  /** Removes idempotent producers that expired or exceed the memory limit. */
  void expireProducers();

  /**
   * Forgets what producers wrote below an offset, except open transactions. The log may know it
   * again after it is opened or truncated.
   */
  void forgetProducersBefore(long offset);

  /**
   * Closes the files that are open for appends if all data is flushed; the next append opens them
   * again, which may fail temporarily.
   */
  void closeIdleFiles();

  /** A flush completed: all records below this offset are durable. */
  void flushed(long durableEndOffset);

  /** A write or an fsync failed: the log is offline from now on; it is never retried. */
  void failed(IOException cause);

  /**
   * The first offset whose record's timestamp is at least this; empty if there is none. Blocking.
   */
  LogTask<Optional<TimestampOffset>> offsetForTimestamp(long timestampMs);

  /**
   * The first record with the newest timestamp in the log; empty if no record has a timestamp.
   * Blocking.
   */
  LogTask<Optional<TimestampOffset>> offsetForNewestTimestamp();

  /** The end offset of the largest epoch that is not above this one (KIP-101, KIP-320). */
  EpochEnd endOfEpoch(int leaderEpoch);

  /**
   * Removes every record at or past this offset, durably. The offset must not be below the high
   * watermark, unless the caller knows that this is safe. Before running the task, the caller must
   * checkpoint a recovery point at or below the offset: otherwise, after a power loss, records that
   * are appended there would look damaged.
   */
  LogTask<?> truncateTo(long offset, Cut reason);

  /**
   * Removes every record at or past {@link #damagedFrom}, durably; the rest of the log is intact
   * and accepts appends again. The caller must know that another replica has the committed records
   * among them, and must checkpoint a recovery point first, as for {@link #truncateTo}.
   */
  LogTask<?> cutDamage();

  /**
   * Deletes all records, durably, and restarts the log at an offset above its end: for a follower
   * whose records are all older than its leader's log. Before running the task, the caller must
   * checkpoint the new log start offset, which takes effect at once.
   */
  default LogTask<?> startOverAt(long offset, Cut reason) {
    return startOverAt(offset, ByteBuffer.allocate(0), reason);
  }

  /**
   * Starts over as above, and then knows the producers of the records before the offset.
   *
   * @param producers of an {@link UploadPoint} at this offset; without bytes for none
   */
  LogTask<?> startOverAt(long offset, ByteBuffer producers, Cut reason);

  /** The offset below which compaction has been through this log. */
  long compactedEndOffset();

  /** The erasure markers of the log. */
  default LogErasures erasures() {
    return LogErasures.NONE;
  }

  /** About the size of the records from this offset on; exact from a segment's boundary. */
  long sizeBytesFrom(long offset);

  /**
   * An offset below which all records were appended to this replica before a time, in ms since
   * 1970. It follows the broker's clock and not the records' timestamps, and may be too low.
   */
  default long firstOffsetWrittenSince(long timeMs) {
    return firstOffset();
  }

  /** The first offset from this one on at which a segment begins; else the log's end. */
  long segmentBoundary(long offset);

  /**
   * The end of the log, or of a closed segment if more than {@code maxBytes} lie between the offset
   * and that segment's end.
   */
  UploadPoint uploadPoint(long fromOffset, long maxBytes);

  /**
   * Raises the log start offset (DeleteRecords) and removes whole segments below it. The returned
   * task deletes the files. The caller must checkpoint the new log start offset before it
   * acknowledges it, since the log's own files do not contain it.
   */
  LogTask<?> deleteRecordsBefore(long offset, Trim reason);

  /**
   * Applies retention.ms and retention.bytes below the last stable offset; the returned task
   * deletes files.
   *
   * @param neededOffset the first offset that a queue may need, from which queue.retention.ms holds
   */
  LogTask<?> enforceRetention(long nowMs, long lastStableOffset, long neededOffset);

  /** Applies retention as if queues needed every record. */
  default LogTask<?> enforceRetention(long nowMs, long lastStableOffset) {
    return enforceRetention(nowMs, lastStableOffset, 0);
  }

  /**
   * The time, in ms since 1970, before which retention finds nothing more to do unless the log or
   * its settings change; the largest long for never.
   */
  long retentionDueMs();

  /** A description of the log, including its idempotent producers. */
  LogDescription describe();

  /** Sets new topic settings, which apply from the next append or retention pass on. */
  void configure(SettingValues topicSettings);

  /**
   * Syncs everything and closes the files once the last slice is released. Blocking; after it every
   * call is refused.
   */
  LogTask<?> close();

  /** The last check before a batch is written. */
  @FunctionalInterface
  interface Precondition {
    Precondition NONE = batch -> null;

    /** Null if the batch may be written; otherwise the outcome of its append. */
    @Nullable AppendOutcome check(ByteBuffer batch);
  }

  /**
   * An offset between two batches at which the state of the producers is known.
   *
   * @param lastEpoch of the batch before it
   * @param producers returns their snapshot, or no bytes if it is lost
   */
  record UploadPoint(long offset, int lastEpoch, LogTask<ByteBuffer> producers) {}

  /** A record's offset and timestamp. */
  record TimestampOffset(long timestampMs, long offset, int leaderEpoch) {}
}
