package io.millrace.model;

import java.util.List;
import java.util.Set;

/**
 * The reason of a refusal for everybody but its sender, such as the log and {@code why}. Their
 * readers may lack the permission to read the topic, so it has no part of a key, a value or a
 * header, and no name from within them. It may have positions, sizes, timestamps, settings, and
 * whatever the schema says.
 */
public record PublicReason(String text) {
  public static final String NO_KEY =
      "has no key; the topic is compacted (cleanup.policy), so every record needs one";
  public static final String NO_SCHEMA =
      "names no schema, which the topic demands (confluent.*.schema.validation)";
  public static final String UNKNOWN_SCHEMA = "which the registry does not have for this topic";

  /** The errors that a partition finds by sizes, times and settings. */
  private static final Set<ErrorCode> OF_BOUNDS =
      Set.of(ErrorCode.MESSAGE_TOO_LARGE, ErrorCode.INVALID_TIMESTAMP, ErrorCode.POLICY_VIOLATION);

  /** The standard sentence of an error. */
  public static PublicReason of(ErrorCode error) {
    return new PublicReason(error.sentence());
  }

  /**
   * The reason why a partition has refused a batch. A partition of any release gives only one text,
   * which is for the sender. If it has looked into the records, that text only selects a constant.
   */
  public static PublicReason ofBatch(ErrorCode error, String reason) {
    if (error == ErrorCode.INVALID_RECORD || error == ErrorCode.CORRUPT_MESSAGE) {
      return new PublicReason(brokenRule(reason));
    }
    boolean isOfPartition = error.retriable() || OF_BOUNDS.contains(error);
    return isOfPartition && !reason.isEmpty() ? new PublicReason(reason) : of(error);
  }

  private static String brokenRule(String reason) {
    for (String rule : List.of(NO_KEY, NO_SCHEMA)) {
      if (reason.contains(rule)) {
        return "a record " + rule;
      }
    }
    return reason.contains(UNKNOWN_SCHEMA)
        ? "a record names a schema " + UNKNOWN_SCHEMA
        : "the batch is malformed, or of a kind that the topic does not take; see its producer's error";
  }
}
