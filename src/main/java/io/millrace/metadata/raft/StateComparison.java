package io.millrace.metadata.raft;

import io.millrace.metadata.MemberId;
import io.millrace.metadata.MetadataState;
import java.util.Optional;

/**
 * The comparison of the committed state in a restarted member's journal with the one that it
 * observes. No leader writes to a removed member, so {@link CommitWatch} cannot see its fork.
 *
 * <p>Threading: the owner's thread.
 */
final class StateComparison {
  private final MemberId self;
  private MetadataState own = MetadataState.empty();
  private MetadataState observed = MetadataState.empty();

  StateComparison(MemberId self) {
    this.self = self;
  }

  /** Notes the newest state of one side; returns whether no history can have both. */
  boolean showsFork(MetadataState state, boolean isObserved) {
    if (isObserved) {
      observed = state;
    } else {
      own = state;
    }
    return observed.index() > own.index()
        ? observed.controllerTerm() < own.controllerTerm()
        : observed.controllerTerm() > own.controllerTerm()
            || startIn(observed).orElse(0L) > startIn(own).orElse(Long.MAX_VALUE);
  }

  /** The number of this node's registered process, which only rises. */
  private Optional<Long> startIn(MetadataState state) {
    return state
        .cluster()
        .broker(self.nodeId())
        .filter(broker -> broker.directoryId().equals(self.directoryId()))
        .map(broker -> broker.life().start());
  }
}
