package io.millrace.endpoint.session.feed;

import io.millrace.bus.request.FetchRequest;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.image.ClusterImage;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordSlice;

/**
 * The rules by which a stream reads its own node's replica, so that the records do not cross the
 * network again. A follower only supplies records that continue at the stream's position. Whatever
 * else it answers, the leader is asked: only the leader knows the log's end, its gaps and its
 * start.
 */
public final class ReplicaReads {
  private ReplicaReads() {}

  /**
   * Whether this node's replica may serve a partition. A follower learns late that an erasure is
   * committed, and would show the erased records until then. So erasable topics read the leader,
   * and so do mirrors, which copy their source's erasures.
   */
  public static boolean areAllowed(SessionLoop loop, PartitionId partition) {
    ClusterImage image = loop.image();
    NodeId self = new NodeId(loop.services().nodeId().getAsInt());
    return image.partition(partition).filter(known -> known.isInSyncFollower(self)).isPresent()
        && loop.services().lease().isValid()
        && !image.mayGetErasures(partition.topicId());
  }

  /** Whether a follower has answered with neither usable records nor a full fetch. */
  public static boolean needsLeader(
      SessionLoop loop, FetchRequest.Entry entry, ReadResult result, boolean anySlice) {
    boolean hasRecords =
        result.slice().isPresent() || (anySlice && result.isOmitted(entry.offset()));
    return entry.fromFollower() && (!hasRecords || isRejected(loop, entry, result));
  }

  /** Whether a follower's result has an error, or records that the stream must not take. */
  static boolean isRejected(SessionLoop loop, FetchRequest.Entry entry, ReadResult result) {
    RecordSlice slice = result.slice().orElse(null);
    return result.error() != ErrorCode.NONE
        || (slice != null
            && (slice.baseOffset() > entry.offset()
                || result.leaderEpoch() != entry.currentLeaderEpoch()
                || !areAllowed(loop, entry.partition())));
  }
}
