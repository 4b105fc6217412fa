package io.millrace.client;

import java.util.List;

/** The answer to {@link Producer#sendIf}. */
public sealed interface SendOutcome {
  /** All records are written, one after the other. */
  record Written(List<RecordMetadata> records) implements SendOutcome {}

  /**
   * The condition does not hold, and nothing is written.
   *
   * @param actualOffset the key's latest offset or {@link SendCondition#ABSENT}, or the end of the
   *     partition
   * @param message the same as a sentence
   */
  record Conflict(int partition, long actualOffset, String message) implements SendOutcome {}

  default boolean isWritten() {
    return this instanceof Written;
  }
}
