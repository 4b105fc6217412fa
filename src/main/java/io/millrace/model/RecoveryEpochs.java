package io.millrace.model;

import java.util.random.RandomGenerator;

/** The jumps of epochs by which a possible loss of metadata shows in the history of a partition. */
public final class RecoveryEpochs {

  /** More epochs than the lost nodes can have begun without the survivor. */
  public static final int STEP = 1_000_000;

  /**
   * The unit of the terms and epochs that an election without an awaited voter leaves out. That
   * voter may know some that the others have forgotten. If those were used again, different entries
   * and records would pass as equal.
   */
  public static final int SKIP = 1_000;

  /** The most units at once, which keeps a skip far below a {@link #STEP}. */
  private static final int MAX_SKIPS = 127;

  private RecoveryEpochs() {}

  /**
   * The terms to leave out without these voters. A forgotten history may have skipped too, but
   * without others, so the two end up apart: three voters skip 4, 5 or 7 units.
   *
   * @param absentVoters a bit for each voter, in the order of their node ids
   */
  public static int skipWithout(int absentVoters) {
    return SKIP * (3 + absentVoters % MAX_SKIPS);
  }

  /**
   * The terms that a restarted sole voter leaves out. Nothing tells its start from one that it has
   * forgotten, so chance keeps them apart.
   *
   * @param lacksPeer whether a node that may know more is absent, so that epochs are skipped too
   */
  public static int skipAlone(boolean lacksPeer, RandomGenerator random) {
    return lacksPeer ? random.nextInt(SKIP, 14 * SKIP) : random.nextInt(2 * SKIP / 5);
  }

  /** The epochs to leave out for the terms that were skipped between these two. */
  public static int skipBetween(long earlierTerm, long laterTerm) {
    return (int) Math.min(MAX_SKIPS * SKIP, laterTerm - earlierTerm);
  }

  /** Whether a {@link #SKIP} may lie between two terms, or two epochs. */
  public static boolean areSkipped(long earlier, long later) {
    return later - earlier >= SKIP / 2;
  }

  /**
   * Whether the cluster may have forgotten that it acknowledged the last records of a log.
   *
   * @param lastEpoch the leader epoch of the log's last record; -1 if it has none
   */
  public static boolean mayBeForgotten(int lastEpoch, int leaderEpoch) {
    return lastEpoch >= 0 && (lastEpoch > leaderEpoch || areSkipped(lastEpoch, leaderEpoch));
  }

  /** Whether a forced recovery may lie between two leader epochs; never after -1, which is none. */
  public static boolean separate(int earlier, int later) {
    return earlier >= 0 && later - earlier >= STEP / 2;
  }
}
