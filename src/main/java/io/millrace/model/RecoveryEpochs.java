package io.millrace.model;

/** The jump of leader epochs by which a forced recovery shows in the history of a partition. */
public final class RecoveryEpochs {

  /** More epochs than the lost nodes can have begun without the survivor. */
  public static final int STEP = 1_000_000;

  private RecoveryEpochs() {}

  /** Whether a forced recovery may lie between two leader epochs; never after -1, which is none. */
  public static boolean separate(int earlier, int later) {
    return earlier >= 0 && later - earlier >= STEP / 2;
  }
}
