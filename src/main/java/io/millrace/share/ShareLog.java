package io.millrace.share;

import io.millrace.model.Isolation;
import io.millrace.model.OffsetResult;
import io.millrace.model.TopicPartition;
import io.millrace.record.ReadResult;
import java.util.function.Consumer;

/**
 * The log of the partition that a queue reads.
 *
 * <p>Threading: called on the partition's thread, and calls back there, at once or later.
 */
public interface ShareLog {
  TopicPartition name();

  /**
   * The end of what such a reader sees, with the log's start and the leader epoch; an error unless
   * this node leads the partition and has its lease.
   */
  OffsetResult end(Isolation isolation);

  /**
   * Reads at least one batch from the one with this offset on, if there is one. The receiver
   * releases the slice.
   *
   * @param lastOffset the last one that is wanted; the slice may have more
   */
  void read(
      long offset,
      long lastOffset,
      int maxBytes,
      Isolation isolation,
      Consumer<ReadResult> whenRead);

  /** Notes that a worker has taken the records of the last read up to this offset. */
  default void onTaken(long lastOffset) {}

  /** Finds the first record that is at least this new; its offset is -1 if there is none. */
  void find(long timestampMs, Consumer<OffsetResult> whenFound);

  /**
   * Runs the action once, when such a reader has more to read or the leadership ends; replaces the
   * last one.
   */
  void watch(Isolation isolation, Runnable action);

  /** The leader epoch of the newest batch; -1 if there is none. */
  int latestEpoch();

  /** The offset at which the batches of later leader epochs begin, or the log ends. */
  long endOfEpoch(int leaderEpoch);

  /** Whether an offset without a record is taken for erased, rather than for lost. */
  boolean isErasedGap(long offset);

  /** The longest time for which the log keeps a record that a queue needs; -1 for no limit. */
  long retentionMs();

  /** An estimate of the size of the log from this offset on. */
  long sizeBytesFrom(long offset);
}
