package io.millrace.endpoint.session.cursor;

import io.millrace.bus.request.OffsetsRequest;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;

/**
 * The meaning of a change of leader for a position (KIP-320). A new leader may lack the last
 * records of the old one. So a position has the epoch of the leader that served it, or -1 if that
 * is unknown. A later leader is asked for the common end of the two logs before it serves the
 * position.
 */
public final class LeaderChange {
  private LeaderChange() {}

  /** Whether a read has failed only because its partition is changing its leader. */
  public static boolean explains(ErrorCode error) {
    return switch (error) {
      case NOT_LEADER_OR_FOLLOWER,
          LEADER_NOT_AVAILABLE,
          FENCED_LEADER_EPOCH,
          UNKNOWN_LEADER_EPOCH ->
          true;
      default -> false;
    };
  }

  /** Whether this leader came after the position's, and so may lack records before it. */
  public static boolean isLater(int positionEpoch, int leaderEpoch) {
    return positionEpoch >= 0 && leaderEpoch > positionEpoch;
  }

  /** Whether this leader's records may not continue at the position. */
  public static boolean isOther(int positionEpoch, int leaderEpoch) {
    return positionEpoch >= 0 && leaderEpoch != positionEpoch;
  }

  /** The request for the offset up to which the present log is still that of an epoch. */
  public static OffsetsRequest.Entry commonEnd(PartitionId partition, int positionEpoch) {
    return new OffsetsRequest.Entry(partition, OffsetsRequest.END_OF_EPOCH, positionEpoch);
  }

  /** Whether records before a position are lost, so that it has to go back to the common end. */
  public static boolean hasTruncated(long position, long commonEndOffset) {
    return commonEndOffset < position;
  }
}
