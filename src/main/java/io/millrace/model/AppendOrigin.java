package io.millrace.model;

/** The writer of a batch, which decides what the batch may contain and how it is checked. */
public enum AppendOrigin {
  /** A client. A batch that would begin a transaction is returned as unverified, not appended. */
  CLIENT,

  /** A client whose transaction has this partition, as its coordinator has confirmed. */
  VERIFIED_CLIENT,

  /** A group coordinator: positions that take effect with a transaction, without a sequence. */
  COORDINATOR,

  /** A transaction coordinator: the end of a transaction, with a raised producer epoch. */
  MARKER,

  /** The same by the protocol before {@code transaction.version} 2, which keeps the epoch. */
  OLD_MARKER,

  /**
   * As {@link #VERIFIED_CLIENT}, by the protocol before {@code transaction.version} 2, whose
   * sequences go on from one transaction to the next.
   */
  VERIFIED_OLD_CLIENT,
  /** A queue: its dead letters, which need not have the schema that the topic demands. */
  DEAD_LETTERS,
  /** An endpoint: clients' writes with message ids, under a {@link MessageIdProducers} id. */
  MESSAGE_IDS,
  /** An erasure, whose marker no client can write. */
  ERASURE,

  /**
   * A Kafka client outside transactions, with no refused or unanswered batch before this one on its
   * connection. If the log does not know the producer, any sequence may come first. This origin and
   * the next are never sent to another node.
   */
  RESUMING_CLIENT,

  /**
   * The same for a client that has gone back to its first unacknowledged batch, or that cannot
   * safely be told to do so.
   */
  RESENDING_CLIENT;

  /** True if a producer that the log does not know may begin with any sequence. */
  public boolean allowsAnyFirstSequence() {
    return this == RESUMING_CLIENT || this == RESENDING_CLIENT;
  }

  /** Whether the batch is the marker of a transaction's end. */
  public boolean isMarker() {
    return this == MARKER || this == OLD_MARKER;
  }
}
