package io.millrace.model.share;

/** An operation on the dead letters that a queue remembers. Each can be repeated. */
public enum DeadLetterAction {
  /** The request is not about dead letters. */
  NONE,
  /** Lists those that can be delivered again. */
  LIST,
  /** Makes them unfinished again; refused in key order if their keys may have moved. */
  REDELIVER,
  /** The same, even if their keys may have moved. */
  FORCE_REDELIVER,
  /** Gives them up for good. */
  PURGE,
  /**
   * Marks those with a given delivery count as REQUEUED, before their copies are written to the
   * topic, and lists all that the queue remembers in the range. Those that this claim does not have
   * are SETTLED, and forgotten offsets UNREAD.
   */
  CLAIM,
  /** Undoes a claim, after the topic has refused the copies. */
  UNCLAIM
}
