package io.millrace.model.share;

/** The records that a worker holds when it fetches, which decide about last attempts. */
public enum Hand {
  /** Kafka's rules apply: a last attempt is alone in its fetch, whatever else the worker holds. */
  UNKNOWN,
  /**
   * The worker holds nothing, and fetches nothing more while it has a last attempt that came alone.
   */
  EMPTY,
  /**
   * The worker holds records, or prefers other jobs now, and so gets no attempt that comes alone.
   */
  HOLDING
}
