package io.millrace.bus.request;

import io.millrace.model.Isolation;
import io.millrace.model.PartitionId;
import java.util.List;

/** A request to look up offsets by timestamp or by leader epoch. */
public record OffsetsRequest(List<Entry> entries, long imageVersion, long deadlineNanos) {
  /** The timestamp that stands for the high watermark, as in the Kafka protocol. */
  public static final long LATEST = -1;

  /** The timestamp that stands for the log start offset, as in the Kafka protocol. */
  public static final long EARLIEST = -2;

  /**
   * The timestamp that stands for the first record with the newest timestamp, as in the Kafka
   * protocol.
   */
  public static final long MAX_TIMESTAMP = -3;

  /**
   * The timestamp that stands for the first offset of the local log, as in the Kafka protocol; only
   * for tiered partitions, since older nodes do not know it.
   */
  public static final long EARLIEST_LOCAL = -4;

  /** The timestamp that stands for the end of a leader epoch; used only on this bus. */
  public static final long END_OF_EPOCH = -100;

  /** The leader epoch that marks the question of {@link Entry#timeInHistory}. */
  public static final int TIME_IN_HISTORY = -2;

  /** The leader epoch that marks the question of {@link Entry#startOfReplica}. */
  public static final int ANY_REPLICA = -3;

  /** The leader epoch that marks the request of {@link Entry#uploadToEnd}. */
  public static final int UPLOAD_TO_END = -4;

  /** The leader epoch that marks the request of {@link Entry#downloadToStart}. */
  public static final int DOWNLOAD_TO_START = -5;

  /** The leader epoch that marks the question of {@link Entry#splitBoundary}. */
  public static final int SPLIT_BOUNDARY = -6;

  /**
   * One partition.
   *
   * @param timestampMs the first offset whose timestamp is at least this, or LATEST, EARLIEST,
   *     MAX_TIMESTAMP, or END_OF_EPOCH: one more than the last offset of the largest epoch that is
   *     not above {@code leaderEpoch} (KIP-101, KIP-320), or the start of the first epoch if all
   *     are above it
   * @param leaderEpoch for END_OF_EPOCH, else -1
   * @param isolation COMMITTED for a lookup that ends at the last stable offset
   */
  public record Entry(
      PartitionId partition, long timestampMs, int leaderEpoch, Isolation isolation) {
    public Entry(PartitionId partition, long timestampMs, int leaderEpoch) {
      this(partition, timestampMs, leaderEpoch, Isolation.UNCOMMITTED);
    }

    public Entry(PartitionId partition, long timestampMs) {
      this(partition, timestampMs, -1);
    }

    /**
     * Asks any replica of a tiered partition for the first offset that it has without the store.
     * Nodes of older releases ignore the mark, and answer only as leaders.
     */
    public static Entry startOfReplica(PartitionId partition) {
      return new Entry(partition, EARLIEST_LOCAL, ANY_REPLICA);
    }

    /**
     * Asks as {@link #startOfReplica}, and has the replica download the records before that offset.
     */
    public static Entry downloadToStart(PartitionId partition) {
      return new Entry(partition, EARLIEST_LOCAL, DOWNLOAD_TO_START);
    }

    /** Has a leader upload its whole log now, and asks for the end of that log. */
    public static Entry uploadToEnd(PartitionId partition) {
      return new Entry(partition, LATEST, UPLOAD_TO_END);
    }

    /** Asks a leader for its boundary in the unfinished split of so many partitions. */
    public static Entry splitBoundary(PartitionId partition, int parents) {
      return new Entry(partition, parents, SPLIT_BOUNDARY);
    }

    /**
     * Asks a tiered partition for about the time of a record, which takes no download. The result's
     * offset is -1 unless only the object store has the record; its timestamp is -1 if not known.
     */
    public static Entry timeInHistory(PartitionId partition, long offset, Isolation isolation) {
      return new Entry(partition, offset, TIME_IN_HISTORY, isolation);
    }
  }
}
