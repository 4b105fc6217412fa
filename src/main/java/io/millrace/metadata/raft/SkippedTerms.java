package io.millrace.metadata.raft;

import io.microraft.persistence.RestoredRaftState;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * The terms that a restarted sole voter leaves out. Its disk may have been put back, and if it led
 * in a forgotten term again, Raft would join a learner's log to other entries.
 *
 * @param after the stored term
 * @param last the last term that is left out; the stored one if none is
 */
record SkippedTerms(int after, int last) {
  static final SkippedTerms NONE = new SkippedTerms(0, 0);

  /**
   * The term from which none is skipped, so that endless restarts do not use up terms or epochs.
   */
  private static final int MAX_TERM = 1 << 29;

  static SkippedTerms of(RestoredRaftState stored, RaftConfig config, RandomGenerator random) {
    int term = stored.getTermPersistentState().getTerm();
    return term < MAX_TERM && StoredJournal.votersOf(stored).equals(Set.of(config.self()))
        ? new SkippedTerms(term, term + config.history().termsToSkip(random))
        : NONE;
  }

  /** The state in the last skipped term. The election that follows stores the next one. */
  RestoredRaftState applyTo(RestoredRaftState stored) {
    return last == after
        ? stored
        : new RestoredRaftState(
            stored.getLocalEndpointPersistentState(),
            stored.getInitialGroupMembers(),
            RaftBytesReader.MODELS.createRaftTermPersistentStateBuilder().setTerm(last).build(),
            stored.getSnapshotEntry(),
            stored.getLogEntries());
  }

  boolean contains(long term) {
    return term > after && term <= last;
  }
}
