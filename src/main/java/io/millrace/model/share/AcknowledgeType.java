package io.millrace.model.share;

/** The outcome that a worker reports for records that it holds. */
public enum AcknowledgeType {
  /** The record is done. */
  ACCEPT,
  /** The attempt has failed; the record is delivered again, unless it was the last attempt. */
  RELEASE,
  /** The record cannot be processed, and is a dead letter. */
  REJECT,
  /** The worker needs more time: the lock begins again (KIP-1222). */
  RENEW,
  /** The delivery was no attempt: the record gets back the count that it had before. */
  UNDELIVERED,
  /**
   * From endpoints only: as UNDELIVERED, for a record that a leader locked just before it was
   * replaced. That lock may never have been stored, so this applies only to one that was taken
   * over.
   */
  UNSENT,
  /**
   * From endpoints only: as UNDELIVERED, for all records of fetches that never reach the worker.
   * Its range is of fetch numbers, not of offsets, so it can be repeated.
   */
  DISOWN;

  /**
   * Whether the count goes back. The next delivery then has the same count, so such an
   * acknowledgement is never repeated once it may have been applied.
   */
  public boolean returns() {
    return this == UNDELIVERED || this == UNSENT;
  }
}
