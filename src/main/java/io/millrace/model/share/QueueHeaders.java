package io.millrace.model.share;

/** The names of the record headers that queues read and write. All values are text in UTF-8. */
public final class QueueHeaders {
  /**
   * The time before which a record is not delivered, in a group with {@code share.schedule.enable}.
   */
  public static final String DELIVER_AT = "deliver-at";

  /** The beginning of the names that tell the origin of a dead letter (KIP-1191). */
  public static final String DEAD_LETTER_PREFIX = "__dlq.errors.";

  public static final String TOPIC = DEAD_LETTER_PREFIX + "topic";
  public static final String PARTITION = DEAD_LETTER_PREFIX + "partition";
  public static final String OFFSET = DEAD_LETTER_PREFIX + "offset";
  public static final String GROUP = DEAD_LETTER_PREFIX + "group";
  public static final String DELIVERY_COUNT = DEAD_LETTER_PREFIX + "delivery.count";
  public static final String MESSAGE = DEAD_LETTER_PREFIX + "message";

  /**
   * Marks a dead letter that is no whole copy: {@code value}, or {@code record} if key and headers
   * are missing too.
   */
  public static final String OMITTED = DEAD_LETTER_PREFIX + "omitted";

  /** The id of the record's topic, which tells it from a later topic of the same name. */
  public static final String TOPIC_ID = DEAD_LETTER_PREFIX + "topic.id";

  /** Marks the copy of a record that was not committed: {@link #ABORTED} or {@link #UNDECIDED}. */
  public static final String TRANSACTION = DEAD_LETTER_PREFIX + "transaction";

  public static final String ABORTED = "aborted";
  public static final String UNDECIDED = "undecided";

  private QueueHeaders() {}
}
