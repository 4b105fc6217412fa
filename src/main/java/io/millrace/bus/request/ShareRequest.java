package io.millrace.bus.request;

import io.millrace.model.PartitionId;
import io.millrace.model.share.Acknowledgement;
import io.millrace.model.share.Hand;
import io.millrace.model.share.ShareLimits;
import io.millrace.model.share.Worker;
import java.util.List;

/**
 * A worker's request to the partitions of a queue, in any shards: acknowledgements first, then a
 * fetch.
 *
 * @param entries at most one for each partition
 * @param maxWaitMs how long the fetch waits if there are no records
 * @param imageVersion the version of the image in which the sender looked up the partitions
 * @param deadlineNanos monotonic, and later than the wait; after it the outcome is unknown
 * @param reason for the dead letters that the acknowledgements make; may be empty
 */
public record ShareRequest(
    Worker worker,
    List<Entry> entries,
    ShareLimits limits,
    int maxWaitMs,
    long imageVersion,
    long deadlineNanos,
    String reason) {

  public ShareRequest(
      Worker worker,
      List<Entry> entries,
      ShareLimits limits,
      int maxWaitMs,
      long imageVersion,
      long deadlineNanos) {
    this(worker, entries, limits, maxWaitMs, imageVersion, deadlineNanos, "");
  }

  /** Whether it has parts that nodes before metadata version 8 do not know. */
  public boolean hasHandOrReason() {
    return limits.hand() != Hand.UNKNOWN || !reason.isEmpty();
  }

  /** The step that follows the acknowledgements of a partition. */
  public enum Action {
    NONE,
    /** Takes records. */
    FETCH,
    /** Releases all records of the worker. */
    LEAVE,
    /**
     * Releases the records that the worker got on its connection, which has ended; in key order it
     * keeps them.
     */
    DISCONNECT
  }

  /** One partition. */
  public record Entry(
      PartitionId partition, List<Acknowledgement> acknowledgements, Action action) {
    public Entry(PartitionId partition, Action action) {
      this(partition, List.of(), action);
    }
  }

  /** A request that fetches nothing. */
  public static ShareRequest of(
      Worker worker, List<Entry> entries, long imageVersion, long deadlineNanos) {
    return new ShareRequest(worker, entries, ShareLimits.NONE, 0, imageVersion, deadlineNanos);
  }
}
