package io.millrace.bus.request;

import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.record.RecordSlice;
import java.util.List;
import java.util.Optional;

/**
 * The reply of one of the leader's shards to a {@link ReplicaFetchRequest}. The receiver releases
 * every slice.
 *
 * @param heldMs how long the shard waited for new records, which does not count as part of the
 *     round trip
 * @param shard in a part of an idle fetch, the answering shard, counted from 1; otherwise 0
 * @param waiting in such a part, the number of partitions that still wait at that shard
 * @param brokerEpoch in such a part, that of the request: an idle fetch may outlive its sender's
 *     process, and the next process uses the same correlation ids
 */
public record ReplicaFetchReply(
    long correlationId, int heldMs, List<Result> results, int shard, int waiting, long brokerEpoch)
    implements BusReply {
  /** The {@code divergingEndOffset} of a result without divergence. */
  public static final long NOT_DIVERGING = -1;

  public ReplicaFetchReply {
    results = List.copyOf(results);
  }

  /** A reply for all partitions that a shard was asked for. */
  public ReplicaFetchReply(long correlationId, int heldMs, List<Result> results) {
    this(correlationId, heldMs, results, 0, 0, 0);
  }

  /**
   * Whether this is one of a shard's parts of an idle fetch; one without results is a heartbeat.
   */
  public boolean isOfIdleFetch() {
    return shard > 0;
  }

  /**
   * The result for one partition.
   *
   * @param error NONE, or why there are no batches
   * @param reason what was wrong and what was expected; empty if nothing was
   * @param leaderEpoch the leader epoch of the replying node, -1 if it does not lead
   * @param fetchOffset the fetch offset in the request
   * @param logStartOffset the first offset that exists; -1 on most errors
   * @param divergingEpoch the leader's largest epoch that is not above the follower's last one
   * @param divergingEndOffset the end of that epoch on the leader; {@link #NOT_DIVERGING} if the
   *     logs agree
   * @param slice whole batches from the fetch offset on, if there are any
   */
  public record Result(
      PartitionId partition,
      ErrorCode error,
      String reason,
      int leaderEpoch,
      long fetchOffset,
      long highWatermark,
      long logStartOffset,
      int divergingEpoch,
      long divergingEndOffset,
      Optional<RecordSlice> slice) {
    /** A result without batches, for this reason. */
    public static Result failed(
        PartitionId partition, ErrorCode error, String reason, long fetchOffset) {
      return new Result(
          partition, error, reason, -1, fetchOffset, -1, -1, -1, NOT_DIVERGING, Optional.empty());
    }

    private Result throttled() {
      return slice.isEmpty()
          ? this
          : failed(
              partition,
              ErrorCode.THROTTLED,
              "the leader has no room for the reply (replica.fetch.memory.bytes); retry later",
              fetchOffset);
    }

    /** The size of its batches in bytes. */
    public int recordBytes() {
      return slice.isPresent() ? slice.get().sizeBytes() : 0;
    }

    public void discard() {
      slice.ifPresent(RecordSlice::release);
    }
  }

  /** A copy in which each partition with batches is told to fetch them again. It owns no slice. */
  public ReplicaFetchReply throttled() {
    return new ReplicaFetchReply(
        correlationId,
        heldMs,
        results.stream().map(Result::throttled).toList(),
        shard,
        waiting,
        brokerEpoch);
  }

  /** The size of all batches in bytes. */
  public long recordBytes() {
    long bytes = 0;
    for (Result result : results) {
      bytes += result.recordBytes();
    }
    return bytes;
  }

  @Override
  public long sizeBytes() {
    return recordBytes();
  }

  @Override
  public void discard() {
    results.forEach(Result::discard);
  }
}
