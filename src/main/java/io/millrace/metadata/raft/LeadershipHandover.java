package io.millrace.metadata.raft;

import io.microraft.RaftEndpoint;
import io.microraft.RaftNodeStatus;
import io.microraft.impl.RaftNodeImpl;
import io.microraft.impl.state.LeaderState;
import io.microraft.impl.state.RaftState;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The last act of a leader that stops or resigns: it asks another voter to take over, so that the
 * group has a leader again at once and not only when the others miss this one.
 *
 * <p>Threading: the thread of Raft.
 */
final class LeadershipHandover {
  private static final long TIMEOUT_MS = 1_000;

  private final RaftNodeImpl node;
  private final RaftLoop loop;

  LeadershipHandover(RaftNodeImpl node, RaftLoop loop) {
    this.node = node;
    this.loop = loop;
  }

  /**
   * Hands leadership over, then runs the task, always: at once if this member does not lead or is
   * the only voter, and after {@link #TIMEOUT_MS} if nobody has taken over.
   */
  void run(Runnable next) {
    RaftState state = node.state();
    Optional<RaftEndpoint> successor = successor(state);
    if (successor.isEmpty()) {
      next.run();
      return;
    }
    // The library refuses or delays a transfer while entries are not committed.
    CompletionStage<?> transferred =
        node.waitFor(state.log().lastLogOrSnapshotIndex(), Duration.ofMillis(TIMEOUT_MS))
            .thenCompose(committed -> node.transferLeadership(successor.get()));
    AtomicBoolean ended = new AtomicBoolean();
    Runnable end =
        () -> {
          if (ended.compareAndSet(false, true)) {
            next.run();
          }
        };
    // Not at once: this completes within a task of the library, which may still owe its vote.
    transferred.whenComplete((leader, error) -> loop.always(end));
    loop.always(end, TIMEOUT_MS);
  }

  /** The other voter that has most of the log, and of these the one that answered last. */
  private Optional<RaftEndpoint> successor(RaftState state) {
    LeaderState leading = state.leaderState();
    if (leading == null || RaftNodeStatus.isTerminal(node.getStatus())) {
      return Optional.empty();
    }
    return state.votingMembers().stream()
        .filter(voter -> !voter.equals(node.getLocalEndpoint()))
        .max(
            Comparator.comparingLong(
                    (RaftEndpoint voter) -> leading.getFollowerState(voter).matchIndex())
                .thenComparingLong(voter -> leading.getFollowerState(voter).responseTimestamp()));
  }
}
