package io.millrace.replication;

import io.millrace.model.EpochEnd;
import io.millrace.model.ErrorCode;
import java.util.Optional;

/**
 * The leader's reply to a follower's fetch, without the batches.
 *
 * @param error NONE, or why there are no batches
 * @param reason what was wrong and what was expected; empty if nothing was
 * @param leaderEpoch of the replying leader, -1 if it does not lead
 * @param fetchOffset the fetch's
 * @param lastFetchedEpoch the fetch's; with the offset it identifies the log state that the reply
 *     is about
 * @param logStartOffset the first offset that exists; with OFFSET_OUT_OF_RANGE the first one from
 *     which batches can be copied; -1 on most errors
 * @param diverging where the logs diverge, if they do: the leader's largest epoch that is not above
 *     the follower's last one, and its end
 */
public record ReplicaReply(
    ErrorCode error,
    String reason,
    int leaderEpoch,
    long fetchOffset,
    int lastFetchedEpoch,
    long highWatermark,
    long logStartOffset,
    Optional<EpochEnd> diverging) {
  /** See {@link ReplicaFetch#COMPARISON}. */
  public boolean isComparison() {
    return highWatermark == ReplicaFetch.COMPARISON;
  }

  /** A reply without batches, for this reason. */
  public static ReplicaReply failed(
      ErrorCode error, String reason, int leaderEpoch, ReplicaFetch fetch) {
    return new ReplicaReply(
        error,
        reason,
        leaderEpoch,
        fetch.fetchOffset(),
        fetch.lastFetchedEpoch(),
        -1,
        -1,
        Optional.empty());
  }
}
