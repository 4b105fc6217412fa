package io.millrace.metadata.raft;

/**
 * The timeout of a candidate's elections, which doubles while they fail. The library's is fixed: on
 * a machine where a vote takes longer, each vote arrives for a term that is over, and nobody is
 * ever elected. The first repetition has the usual timeout, since a split vote is its usual cause.
 *
 * <p>Threading: the thread of Raft.
 */
final class ElectionBackoff {
  private static final int QUICK_ELECTIONS = 2;
  private static final int MAX_DOUBLINGS = 3;

  private long elections;
  private long electionsAtLastLeader;

  /**
   * Counts an election that begins.
   *
   * @return its timeout task, which does nothing once a later election has begun
   */
  Runnable onElection(Runnable onTimeout) {
    long election = ++elections;
    return () -> {
      if (election == elections) {
        onTimeout.run();
      }
    };
  }

  /** The timeout of the election that began last. */
  long timeoutMs(long usualMs) {
    long doublings = elections - electionsAtLastLeader - QUICK_ELECTIONS;
    return usualMs << Math.max(0, Math.min(MAX_DOUBLINGS, doublings));
  }

  void onLeader() {
    electionsAtLastLeader = elections;
  }
}
