package io.millrace.metadata.raft;

import io.microraft.RaftEndpoint;
import io.microraft.RaftNodeStatus;
import io.microraft.RaftRole;
import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.state.CandidateState;
import io.microraft.impl.state.RaftState;
import io.microraft.impl.task.LeaderElectionTask;
import io.microraft.model.message.PreVoteRequest;
import io.microraft.model.message.PreVoteResponse;
import io.microraft.model.message.RaftMessage;
import io.microraft.model.message.VoteRequest;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Decides when a voter stands for election, so that two rarely stand in one term. The library
 * relies on under 100 ms of randomness, which is less than a candidate's two fsyncs on a slow disk.
 *
 * <ul>
 *   <li>A voter that <i>yields</i> ignores the answers to its pre-vote requests for one timeout.
 *   <li>It yields to a rival that asks for pre-votes with a longer log, or with an equal log and a
 *       lower id. It does so once in a term, since that rival may be unable to win.
 *   <li>A follower yields to a candidate of its term.
 *   <li>A candidate whose time is up asks for pre-votes again, and still counts late votes.
 * </ul>
 *
 * <p>These rules only delay a candidacy. The library alone grants and counts votes.
 *
 * <p>Threading: the thread of Raft.
 */
final class Candidacy implements RaftLoop.ElectionTimer {
  private static final Logger LOGGER = LoggerFactory.getLogger(Candidacy.class);

  private final RaftNodeImpl node;
  private final RaftState state;
  private final RaftLoop loop;
  private final ElectionBackoff backoff = new ElectionBackoff();
  private final Set<RaftEndpoint> rivals = new HashSet<>();
  private int termOfRivals;
  private int yieldingInTerm = -1;
  private long timers;

  Candidacy(RaftNodeImpl node, RaftLoop loop) {
    this.node = node;
    this.state = node.state();
    this.loop = loop;
  }

  private boolean isYielding() {
    return yieldingInTerm == state.term();
  }

  /** Passes a message to the library, in its turn among those that the library has queued. */
  void deliver(RaftMessage message) {
    switch (message) {
      case PreVoteResponse answer -> loop.submit(() -> onPreVoteResponse(answer));
      case PreVoteRequest ask -> loop.submit(() -> onPreVoteRequest(ask));
      case VoteRequest ask -> loop.submit(() -> onVoteRequest(ask));
      default -> node.handle(message);
    }
  }

  private void onPreVoteRequest(PreVoteRequest ask) {
    loop.inline(() -> node.handle(ask));
    if (state.leaderState() == null
        && node.isLeaderHeartbeatTimeoutElapsed()
        && ask.getTerm() > state.term()
        && isPreferred(ask)
        && isNewRival(ask.getSender())) {
      startYielding();
    }
  }

  private boolean isPreferred(PreVoteRequest rival) {
    LogEnd own = LogEnd.of(state);
    LogEnd theirs = new LogEnd(rival.getLastLogTerm(), rival.getLastLogIndex());
    return theirs.equals(own)
        ? nodeIdOf(rival.getSender()) < nodeIdOf(node.getLocalEndpoint())
        : theirs.isAfter(own);
  }

  private boolean isNewRival(RaftEndpoint sender) {
    if (termOfRivals != state.term()) {
      termOfRivals = state.term();
      rivals.clear();
    }
    return state.isVotingMember(sender) && rivals.add(sender);
  }

  private static int nodeIdOf(RaftEndpoint voter) {
    return RaftMember.idOf(voter).nodeId().value();
  }

  private void onVoteRequest(VoteRequest ask) {
    loop.inline(() -> node.handle(ask));
    if (ask.getTerm() == state.term() && state.role() == RaftRole.FOLLOWER) {
      startYielding();
    }
  }

  private void startYielding() {
    yieldingInTerm = state.term();
    restartTimer(backoff.timeoutMs(node.getLeaderElectionTimeoutMs()));
  }

  private void onPreVoteResponse(PreVoteResponse answer) {
    // The library would also count a pre-vote for a term that has begun since.
    if (isYielding() || !answer.isGranted() || answer.getTerm() != state.term() + 1) {
      return;
    }
    CandidateState round = state.preCandidateState();
    if (state.role() != RaftRole.CANDIDATE) {
      loop.inline(() -> node.handle(answer));
    } else if (round != null && state.isVotingMember(answer.getSender())) {
      round.grantVote(answer.getSender());
      if (round.isMajorityGranted()) {
        new LeaderElectionTask(node, true).run();
      }
    }
  }

  @Override
  public void onPreVote(long timeoutMs) {
    if (!isYielding()) {
      restartTimer(timeoutMs);
    }
  }

  @Override
  public void onElection(long timeoutMs) {
    backoff.onElection();
    restartTimer(backoff.timeoutMs(timeoutMs));
  }

  /** Notes that the group has a leader. */
  void onLeader() {
    backoff.onLeader();
  }

  private void restartTimer(long timeoutMs) {
    long timer = ++timers;
    loop.schedule(
        () -> {
          if (timer == timers) {
            onTimeout();
          }
        },
        timeoutMs,
        TimeUnit.MILLISECONDS);
  }

  private void onTimeout() {
    yieldingInTerm = -1;
    if (state.role() == RaftRole.FOLLOWER) {
      node.runPreVote();
    } else if (state.role() == RaftRole.CANDIDATE && !RaftNodeStatus.isTerminal(node.getStatus())) {
      if (state.preCandidateState() == null) {
        LOGGER.warn("the controller election has no winner yet: term={}", state.term());
      }
      node.preCandidate();
    }
  }
}
