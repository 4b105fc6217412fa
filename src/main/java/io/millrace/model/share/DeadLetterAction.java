package io.millrace.model.share;

/** An operation on the dead letters that a queue remembers. Each can be repeated. */
public enum DeadLetterAction {
  /** The request is not about dead letters. */
  NONE,
  /** Lists those that can be delivered again. */
  LIST,
  /**
   * Makes them unfinished again; refused if they may be requeued, or in key order if their keys may
   * have moved.
   */
  REDELIVER,
  /** The same, without those refusals. */
  FORCE_REDELIVER,
  /** Gives them up for good. */
  PURGE,
  /**
   * Marks those with a given delivery count as REQUEUED, before their copies are written to the
   * topic, and lists all that the queue remembers in the range. Those that this claim does not have
   * are SETTLED, and forgotten offsets UNREAD. A redelivered record that is not done is AVAILABLE.
   */
  CLAIM,
  /** Undoes a claim, after the topic has refused the copies. */
  UNCLAIM,
  /**
   * Notes that copies are written to the partition without a claim, so that the dead letters so far
   * are redelivered only by force. Refused once the queue has redelivered in that partition.
   */
  NOTE_REQUEUE
}
