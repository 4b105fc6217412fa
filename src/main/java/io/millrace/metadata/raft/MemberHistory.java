package io.millrace.metadata.raft;

import java.util.random.RandomGenerator;

/**
 * A node's knowledge of its earlier runs, kept outside the journal. Raft assumes that a member
 * forgets nothing, which does not hold for a disk that was put back from a snapshot or a backup.
 *
 * <p>Threading: safe from any thread.
 */
public interface MemberHistory {
  /** The wait of a member that votes only once it has heard every voter. */
  long WAIT_FOR_ALL = Long.MAX_VALUE;

  /** The history of a member whose journal is beyond doubt. */
  MemberHistory NONE =
      new MemberHistory() {
        @Override
        public long voterWaitMs() {
          return 0;
        }

        @Override
        public Commit lastCommit() {
          return new Commit(0, 0);
        }

        @Override
        public void onCommit(Commit commit) {}

        @Override
        public void onFork() {}
      };

  /**
   * An entry that the member has seen committed.
   *
   * @param term the member's term then; no entry up to the index is of a later one
   */
  record Commit(long index, long term) {}

  /**
   * How long the member withholds its vote while a voter is absent; 0 for not at all. May block.
   */
  long voterWaitMs();

  /** The terms that the member leaves out if it restarts as the only voter. */
  default int termsToSkip(RandomGenerator random) {
    return 0;
  }

  /** The last commit that was noted; index 0 if there is none. */
  Commit lastCommit();

  /** Notes a later commit, which a crash may lose. Does not block. */
  void onCommit(Commit commit);

  /** Durably notes that the cluster has gone on without entries of this member. Blocks. */
  void onFork();
}
