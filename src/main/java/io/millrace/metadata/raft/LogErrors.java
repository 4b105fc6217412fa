package io.millrace.metadata.raft;

import io.microraft.exception.CannotReplicateException;
import io.microraft.exception.IndeterminateStateException;
import io.microraft.exception.NotLeaderException;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;

/** The mapping of the Raft library's exceptions to {@link StreamException}s. */
final class LogErrors {
  private LogErrors() {}

  static StreamException of(Throwable error) {
    return switch (error) {
      case StreamException known -> known;
      case NotLeaderException _ -> notLeader();
      case IndeterminateStateException _ ->
          new StreamException(
              ErrorCode.LEADER_NOT_AVAILABLE,
              "this node lost leadership of the metadata log before the result of the change was known;"
                  + " check whether it was made, then retry",
              error);
      case CannotReplicateException _ ->
          new StreamException(
              ErrorCode.THROTTLED,
              "the metadata log accepts no changes at the moment; retry shortly",
              error);
      default ->
          new StreamException(
              ErrorCode.LEADER_NOT_AVAILABLE, "the metadata log did not accept the change", error);
    };
  }

  static StreamException notLeader() {
    return new StreamException(
        ErrorCode.LEADER_NOT_AVAILABLE, "this node is not the leader of the metadata log; retry");
  }
}
