package io.millrace.metadata.raft;

import io.microraft.RaftEndpoint;
import io.microraft.RaftNodeStatus;
import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.state.RaftState;
import io.microraft.model.message.AppendEntriesRequest;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.PreVoteResponse;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.VoteRequest;
import io.millrace.model.RecoveryEpochs;
import io.millrace.model.config.RaftSettings;
import java.time.Clock;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The wait for absent voters of a member whose journal may be older than what it has promised. With
 * its vote, a bare majority could elect a leader that lacks committed entries.
 *
 * <p>Voters without a leader keep asking for votes, and each request tells where the sender's log
 * ends. This member takes part in an election once it has heard all voters, and then only for the
 * most recent log. The wait is over when the member has caught up with a leader, or its time is up.
 *
 * <p>Threading: the thread of Raft.
 */
final class VoterWait {
  private static final Logger LOGGER = LoggerFactory.getLogger(VoterWait.class);
  private static final long TELL_EVERY_MS = 10_000;
  private static final long FIRST_TELL_MS = 2_000;

  private final long waitMs;
  private final Clock clock;
  private final Map<RaftEndpoint, LogEnd> heard = new HashMap<>();
  private final Set<RaftEndpoint> refusing = new HashSet<>();
  private long lastArrivalMs;
  private long tellAtMs;
  private long leaderCommitIndex = Long.MAX_VALUE;
  private boolean isOver;

  /**
   * @param waitMs counted from the arrival of the last voter
   */
  VoterWait(long waitMs, Clock clock) {
    this.waitMs = waitMs;
    this.clock = clock;
    this.isOver = waitMs == 0;
  }

  /** Whether the member may handle a message now; one that is dropped will be sent again. */
  boolean admits(RaftNodeImpl node, RaftMessage message) {
    RaftState state = node.state();
    isOver = isOver || hasCaughtUp(state) || RaftNodeStatus.isTerminal(node.getStatus());
    if (isOver) {
      return true;
    }
    if (message instanceof PreVoteRequest ask) {
      return onCandidate(node, ask, new LogEnd(ask.getLastLogTerm(), ask.getLastLogIndex()));
    } else if (message instanceof VoteRequest ask) {
      return onCandidate(node, ask, new LogEnd(ask.getLastLogTerm(), ask.getLastLogIndex()));
    } else if (message instanceof PreVoteResponse answer && answer.isGranted()) {
      // A voter that grants has no later log, and may not know yet that it is a voter.
      hear(answer.getSender(), new LogEnd(0, 0));
      return mayElect(node, LogEnd.of(state));
    } else if (message instanceof PreVoteResponse && refusing.add(message.getSender())) {
      // It may lead without this member, which needs time to read that from its metadata.
      lastArrivalMs = clock.millis();
    } else if (message instanceof AppendEntriesRequest append && append.getTerm() >= state.term()) {
      leaderCommitIndex = append.getCommitIndex();
    }
    return true;
  }

  private boolean hasCaughtUp(RaftState state) {
    return state.leaderState() != null
        || (state.commitIndex() >= leaderCommitIndex
            && state.log().lastLogOrSnapshotTerm() == state.term());
  }

  private boolean onCandidate(RaftNodeImpl node, RaftMessage request, LogEnd end) {
    hear(request.getSender(), end);
    return mayElect(node, end);
  }

  /** Senders that are no voters by this member's log count too, since that log may be behind. */
  private void hear(RaftEndpoint voter, LogEnd end) {
    if (heard.put(voter, end) == null) {
      lastArrivalMs = clock.millis();
      tellAtMs = lastArrivalMs + FIRST_TELL_MS;
    }
  }

  private boolean mayElect(RaftNodeImpl node, LogEnd candidate) {
    RaftState state = node.state();
    List<RaftEndpoint> absent =
        state.remoteVotingMembers().stream().filter(voter -> !heard.containsKey(voter)).toList();
    if (absent.isEmpty() && heard.values().stream().noneMatch(end -> end.isAfter(candidate))) {
      return true;
    }
    if (state.leader() == null && clock.millis() - lastArrivalMs >= waitMs) {
      giveUp(node, absent);
    } else if (!absent.isEmpty() && clock.millis() >= tellAtMs) {
      tellAtMs = clock.millis() + TELL_EVERY_MS;
      tell(absent);
    }
    return false;
  }

  private void giveUp(RaftNodeImpl node, List<RaftEndpoint> absent) {
    LOGGER.warn("this node now votes without waiting any longer: absentVoters={}", absent);
    isOver = true;
    List<RaftEndpoint> voters =
        node.state().votingMembers().stream()
            .sorted(Comparator.comparingInt(voter -> RaftMember.idOf(voter).nodeId().value()))
            .toList();
    int absentBits = absent.stream().mapToInt(voter -> 1 << voters.indexOf(voter)).sum();
    node.toFollower(node.state().term() + RecoveryEpochs.skipWithout(absentBits));
    if (node.state().votingMembers().contains(node.getLocalEndpoint())) {
      node.runPreVote();
    }
  }

  private void tell(List<RaftEndpoint> absent) {
    if (waitMs == MemberHistory.WAIT_FOR_ALL) {
      LOGGER.warn(
          "the data directory is a copy, and may lack what this node has acknowledged: waiting"
              + " for the voters {}. Start them. If they are permanently lost, or the copy is up"
              + " to date, start this node with --set {}=true",
          absent,
          RaftSettings.TRUST_COPY);
    } else {
      LOGGER.info("waiting up to {} ms for the voters {}, which may know more", waitMs, absent);
    }
  }
}
