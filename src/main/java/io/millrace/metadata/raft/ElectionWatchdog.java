package io.millrace.metadata.raft;

import io.microraft.RaftNodeStatus;
import io.microraft.RaftRole;
import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.state.RaftState;
import java.util.concurrent.TimeUnit;

/**
 * Starts an election soon after the leader has been silent for too long. The library does the same,
 * but checks only once per heartbeat interval, so that the cluster would be without a leader for
 * longer.
 *
 * <p>Threading: the thread of Raft.
 */
final class ElectionWatchdog {
  private static final long CHECK_INTERVAL_MS = 250;

  private final RaftNodeImpl node;
  private final RaftLoop loop;
  private final Candidacy candidacy;

  ElectionWatchdog(RaftNodeImpl node, RaftLoop loop, Candidacy candidacy) {
    this.candidacy = candidacy;
    this.node = node;
    this.loop = loop;
  }

  /** Starts the periodic check. Thread-safe. */
  void begin() {
    loop.schedule(this::check, CHECK_INTERVAL_MS, TimeUnit.MILLISECONDS);
  }

  private void check() {
    if (!RaftNodeStatus.isTerminal(node.getStatus())) {
      RaftState state = node.state();
      if (state.leader() != null) {
        candidacy.onLeader();
      }
      if (state.leaderState() == null
          && state.leader() != null
          && node.isLeaderHeartbeatTimeoutElapsed()) {
        node.leader(null);
        if (state.role() == RaftRole.FOLLOWER
            && state.votingMembers().contains(node.getLocalEndpoint())) {
          startElection(state);
        }
      }
      begin();
    }
  }

  private void startElection(RaftState state) {
    if (state.leaderElectionQuorumSize() > 1) {
      node.runPreVote();
    } else {
      node.toSingletonLeader();
    }
  }

  /** Resigns leadership, if this member is the leader; the next leader has a later term. */
  void stepDown() {
    RaftState state = node.state();
    if (state.leaderState() != null && !RaftNodeStatus.isTerminal(node.getStatus())) {
      node.toFollower(state.term());
    }
  }
}
