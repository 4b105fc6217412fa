package io.millrace.bus.request;

import io.millrace.model.Isolation;
import io.millrace.model.PartitionId;
import io.millrace.model.keys.KeyHint;
import java.util.List;
import java.util.Optional;

/**
 * A request to read from partitions in any shards.
 *
 * @param minBytes the minimum number of bytes in total that the fetch waits for, until the deadline
 * @param maxBytes the maximum number of bytes in total; the first non-empty partition returns at
 *     least one whole batch
 * @param imageVersion the version of the image in which the sender looked up the partitions
 * @param deadlineNanos monotonic; after it the fetch returns the available records
 * @param session if present, partitions of earlier fetches are read as well once they change
 */
public record FetchRequest(
    List<Entry> entries,
    int minBytes,
    int maxBytes,
    long imageVersion,
    long deadlineNanos,
    Optional<Session> session) {
  /** The minimum of a fetch that does not even wait for downloads from the object store. */
  public static final int AT_ONCE = -1;

  /** A fetch of these entries alone. */
  public FetchRequest(
      List<Entry> entries, int minBytes, int maxBytes, long imageVersion, long deadlineNanos) {
    this(entries, minBytes, maxBytes, imageVersion, deadlineNanos, Optional.empty());
  }

  /**
   * A series of fetches whose partitions the shards of this node go on watching. One that has
   * changed is in every reply as {@link FetchReply#news}, until it is an entry again or forgotten.
   *
   * @param id unique among the sessions of an event loop
   * @param forgotten the partitions that are no longer wanted
   */
  public record Session(int id, List<PartitionId> forgotten) {}

  /**
   * One partition.
   *
   * @param offset the first wanted offset; the result starts with the whole batch that contains it
   * @param currentLeaderEpoch the leader epoch that the reader knows, -1 if it sends none (KIP-320)
   * @param maxBytes the maximum number of bytes from this partition
   * @param fromFollower whether this node's replica may answer although another node leads
   *     (KIP-392); a client of the whole cluster asks it only while it is in sync
   * @param isolation which records of transactions the reader wants
   */
  public record Entry(
      PartitionId partition,
      long offset,
      int currentLeaderEpoch,
      int maxBytes,
      boolean fromFollower,
      Isolation isolation,
      Optional<KeyHint> hint) {
    /** An entry for the records of all keys. */
    public Entry(
        PartitionId partition,
        long offset,
        int currentLeaderEpoch,
        int maxBytes,
        boolean fromFollower,
        Isolation isolation) {
      this(
          partition,
          offset,
          currentLeaderEpoch,
          maxBytes,
          fromFollower,
          isolation,
          Optional.empty());
    }

    /** An entry that is read from the leader, perhaps for only some keys. */
    public Entry(
        PartitionId partition,
        long offset,
        int currentLeaderEpoch,
        int maxBytes,
        Isolation isolation,
        Optional<KeyHint> hint) {
      this(partition, offset, currentLeaderEpoch, maxBytes, false, isolation, hint);
    }

    /** An entry that is read from the leader, with all records of transactions. */
    public Entry(PartitionId partition, long offset, int currentLeaderEpoch, int maxBytes) {
      this(partition, offset, currentLeaderEpoch, maxBytes, Isolation.UNCOMMITTED);
    }

    /** An entry that is read from the leader. */
    public Entry(
        PartitionId partition,
        long offset,
        int currentLeaderEpoch,
        int maxBytes,
        Isolation isolation) {
      this(partition, offset, currentLeaderEpoch, maxBytes, false, isolation);
    }

    /** The same read with another limit; 0 asks only for the offsets of the partition. */
    public Entry withMaxBytes(int limitBytes) {
      return new Entry(
          partition, offset, currentLeaderEpoch, limitBytes, fromFollower, isolation, hint);
    }

    /** The same read from another offset. */
    public Entry at(long otherOffset) {
      return new Entry(
          partition, otherOffset, currentLeaderEpoch, maxBytes, fromFollower, isolation, hint);
    }
  }
}
