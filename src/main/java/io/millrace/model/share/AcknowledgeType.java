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
  /** From endpoints only: the record never reached its worker, and is delivered again at once. */
  UNDELIVERED
}
