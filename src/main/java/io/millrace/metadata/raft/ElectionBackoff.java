package io.millrace.metadata.raft;

/**
 * The time that a voter gives an election, which doubles while elections fail. The library's is
 * fixed: on a machine where a vote takes longer, each election is disturbed by the next, and nobody
 * is ever elected. The first repetition has the usual timeout, since a split vote is its usual
 * cause.
 *
 * <p>Threading: the thread of Raft.
 */
final class ElectionBackoff {
  private static final int QUICK_ELECTIONS = 2;
  private static final int MAX_DOUBLINGS = 3;

  private long electionsWithoutLeader;

  /** Counts an election in which this member stands. */
  void onElection() {
    electionsWithoutLeader++;
  }

  /** The timeout of the election that began last. */
  long timeoutMs(long usualMs) {
    long doublings = electionsWithoutLeader - QUICK_ELECTIONS;
    return usualMs << Math.max(0, Math.min(MAX_DOUBLINGS, doublings));
  }

  void onLeader() {
    electionsWithoutLeader = 0;
  }
}
