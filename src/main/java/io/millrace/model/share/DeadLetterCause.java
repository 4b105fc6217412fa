package io.millrace.model.share;

import java.util.Arrays;
import java.util.Optional;

/** The reason why a record is a dead letter. Its id is stored. */
public enum DeadLetterCause {
  REJECTED(0, "a worker rejected the record"),
  RELEASED(1, "the record was released in its last attempt (share.delivery.count.limit)"),
  EXPIRED(
      2,
      "the lock ended without an acknowledgement in the last attempt (share.delivery.count.limit)"),
  INVALID_DUE_TIME(
      3,
      "the header deliver-at is neither milliseconds since 1970 nor a time such as 2030-01-31T12:00:00Z");

  /** The sentence that replaces that of {@link #INVALID_DUE_TIME} if the header can be read. */
  public static final String DUE_TOO_LATE =
      "the topic's retention ends before the time in the header deliver-at; raise queue.retention.ms, and redeliver the job";

  private final int id;
  private final String sentence;

  DeadLetterCause(int id, String sentence) {
    this.id = id;
    this.sentence = sentence;
  }

  public int id() {
    return id;
  }

  /** The cause with this id; empty if there is none. */
  public static Optional<DeadLetterCause> of(long id) {
    return Arrays.stream(values()).filter(cause -> cause.id == id).findAny();
  }

  public String sentence() {
    return sentence;
  }
}
