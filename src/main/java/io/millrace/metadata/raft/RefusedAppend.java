package io.millrace.metadata.raft;

import io.microraft.RaftEndpoint;
import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.state.FollowerState;
import io.microraft.impl.state.LeaderState;
import io.microraft.model.message.AppendEntriesFailureResponse;

/**
 * The answer of a member that rejects an append because it lacks the entry before it, extended by
 * the end of its log. The library's leader goes back by one entry per rejection, so a new member,
 * or one that was offline for long, would cost one round trip for every missing entry. With the end
 * of the log the leader goes back there at once (Raft paper, section 5.3: "the protocol can be
 * optimized to reduce the number of rejected AppendEntries RPCs").
 *
 * @param answer the library's answer
 * @param lastLogIndex index of the last entry that the sender has, 0 for none; only a hint: entries
 *     are still compared before any is appended
 */
record RefusedAppend(AppendEntriesFailureResponse answer, long lastLogIndex)
    implements AppendEntriesFailureResponse {
  static RefusedAppend by(RaftNodeImpl sender, AppendEntriesFailureResponse answer) {
    return new RefusedAppend(answer, sender.state().log().lastLogOrSnapshotIndex());
  }

  /**
   * Moves the leader's next index back to the end of the sender's log.
   *
   * @return the answer for the library, which goes back by one entry more
   */
  AppendEntriesFailureResponse rewind(RaftNodeImpl leader) {
    LeaderState leading = leader.state().leaderState();
    FollowerState follower =
        leading == null ? null : leading.getFollowerStateOrNull(answer.getSender());
    if (follower == null
        || answer.getTerm() != leader.state().term()
        || follower.nextIndex() != answer.getExpectedNextIndex()) {
      return answer;
    }
    if (lastLogIndex < follower.matchIndex()) {
      // Its disk was restored from a copy, and the library never goes back behind a match. If the
      // answer is merely late, some entries are sent again.
      follower.matchIndex(0);
    }
    long last = Math.max(lastLogIndex, follower.matchIndex());
    if (last >= follower.nextIndex() - 2) {
      return answer;
    }
    long next = last + 2;
    follower.nextIndex(next);
    return RaftBytesReader.MODELS
        .createAppendEntriesFailureResponseBuilder()
        .setGroupId(answer.getGroupId())
        .setSender(answer.getSender())
        .setTerm(answer.getTerm())
        .setExpectedNextIndex(next)
        .setQuerySequenceNumber(answer.getQuerySequenceNumber())
        .setFlowControlSequenceNumber(answer.getFlowControlSequenceNumber())
        .build();
  }

  @Override
  public Object getGroupId() {
    return answer.getGroupId();
  }

  @Override
  public RaftEndpoint getSender() {
    return answer.getSender();
  }

  @Override
  public int getTerm() {
    return answer.getTerm();
  }

  @Override
  public long getExpectedNextIndex() {
    return answer.getExpectedNextIndex();
  }

  @Override
  public long getQuerySequenceNumber() {
    return answer.getQuerySequenceNumber();
  }

  @Override
  public long getFlowControlSequenceNumber() {
    return answer.getFlowControlSequenceNumber();
  }
}
