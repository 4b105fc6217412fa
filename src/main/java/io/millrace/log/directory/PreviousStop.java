package io.millrace.log.directory;

import io.millrace.log.segment.LastStop;

/** The way in which the last process that used a data directory stopped. */
public enum PreviousStop {
  /** No process has used the directory. */
  NEVER_STARTED,
  /**
   * A clean stop: all logs were closed, the checkpoints are complete, and no log needs recovery.
   */
  CLEAN,
  /**
   * The process was killed, but the machine has kept running: all writes are still in the page
   * cache, and replicas stay in sync after their logs were checked.
   */
  PROCESS_KILLED,
  /**
   * The machine stopped, or may have, or a write-back failed: everything that was not fsynced may
   * be missing, and a replica with flush.mode=async leaves its in-sync replica set before it
   * serves.
   */
  MACHINE_LOST;

  public boolean needsRecovery() {
    return this == PROCESS_KILLED || this == MACHINE_LOST;
  }

  /** The corresponding value for opening logs. */
  public LastStop toLastStop() {
    return switch (this) {
      case NEVER_STARTED, CLEAN -> LastStop.CLEAN;
      case PROCESS_KILLED -> LastStop.PROCESS_DIED;
      case MACHINE_LOST -> LastStop.MACHINE_DIED;
    };
  }
}
