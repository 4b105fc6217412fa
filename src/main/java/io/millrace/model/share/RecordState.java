package io.millrace.model.share;

/** The state of a record that a queue has not finished, or remembers as a dead letter. */
public enum RecordState {
  /** The next worker may get it. */
  AVAILABLE(0),
  /** It is locked for a worker. */
  GIVEN(1),
  /** It was released, and waits for its next attempt. */
  DELAYED(2),
  /** It is being copied to the dead-letter topic. */
  MOVING(3),
  /** It waits for the time in its header. */
  SCHEDULED(4),
  /** It waits for an earlier record with its key. */
  WITHHELD(5),
  /** Its key or its time has to be read before it can be given out. */
  UNREAD(6),
  /** It is a dead letter that can be delivered again. */
  DEAD(7),
  /** It was a dead letter, and was delivered again or purged. */
  SETTLED(8),
  /** It was a dead letter, whose copy is written to its topic again. */
  REQUEUED(9);

  private final int id;

  RecordState(int id) {
    this.id = id;
  }

  /** The number that is stored, which is also its index in {@link #values}. */
  public int id() {
    return id;
  }

  /** Whether records in this state wait for a time. */
  public boolean isTimed() {
    return this == DELAYED || this == SCHEDULED;
  }
}
