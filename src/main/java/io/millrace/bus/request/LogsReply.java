package io.millrace.bus.request;

import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.control.ReplicaPosition;
import io.millrace.model.status.LogDescription;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The reply to a request for log descriptions: one result per partition, in the order of the
 * request.
 */
public record LogsReply(List<Result> results) {
  private static final LogDescription NOTHING = new LogDescription(0, -1, -1, -1, List.of());

  /**
   * The description of one partition's log.
   *
   * @param error NONE, or why there is no description
   * @param reason what was wrong and what was expected; empty if nothing was
   * @param log the description; without content on error
   * @param position the replica's position, also if it is offline; told within a node only
   */
  public record Result(
      ErrorCode error, String reason, LogDescription log, Optional<ReplicaPosition> position) {
    /** A result as other nodes get it. */
    public Result(ErrorCode error, String reason, LogDescription log) {
      this(error, reason, log, Optional.empty());
    }

    /** This result with the position of the replica. */
    public Result at(Optional<ReplicaPosition> replica) {
      return new Result(error, reason, log, replica);
    }

    public static Result failed(ErrorCode error, String reason) {
      return new Result(error, reason, NOTHING);
    }
  }

  /** The positions of those of the requested partitions that this node has. */
  public Map<PartitionId, ReplicaPosition> positions(List<PartitionId> requested) {
    Map<PartitionId, ReplicaPosition> known = new HashMap<>();
    for (int i = 0; i < requested.size(); i++) {
      PartitionId id = requested.get(i);
      results.get(i).position().ifPresent(position -> known.put(id, position));
    }
    return known;
  }
}
