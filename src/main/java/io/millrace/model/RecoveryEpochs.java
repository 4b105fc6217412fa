package io.millrace.model;

/** The jumps of epochs by which a possible loss of metadata shows in the history of a partition. */
public final class RecoveryEpochs {

  /** More epochs than the lost nodes can have begun without the survivor. */
  public static final int STEP = 1_000_000;

  /**
   * The terms and epochs that an election without an awaited voter leaves out. That voter may know
   * some that the others have forgotten. If those were used again, different entries and records
   * would pass as equal.
   */
  public static final int SKIP = 1_000;

  private RecoveryEpochs() {}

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
    return lastEpoch >= 0 && areSkipped(lastEpoch, leaderEpoch);
  }

  /** Whether a forced recovery may lie between two leader epochs; never after -1, which is none. */
  public static boolean separate(int earlier, int later) {
    return earlier >= 0 && later - earlier >= STEP / 2;
  }
}
