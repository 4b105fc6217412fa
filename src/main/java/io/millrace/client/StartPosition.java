package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import java.util.Map;

/** A position at which a consumer begins to read, or to which it seeks. */
public sealed interface StartPosition {
  /** Begins with the first record that there is. */
  record Earliest() implements StartPosition {}

  /** Begins with the next record that is written. */
  record Latest() implements StartPosition {}

  /**
   * Begins at these offsets. Partitions that are not named begin with the next record that is
   * written or, in a seek, keep their position.
   */
  record Offsets(Map<TopicPartition, Long> offsets) implements StartPosition {
    public Offsets {
      offsets = Map.copyOf(offsets);
      offsets.forEach(
          (partition, offset) -> {
            if (offset < 0) {
              throw invalid("offset " + offset + " of " + partition + " is below 0");
            }
          });
    }
  }

  /**
   * Begins with the first record that has this timestamp or a later one, in milliseconds since 1970
   * UTC.
   */
  record Timestamp(long timestampMs) implements StartPosition {}

  /**
   * Continues from a resume token; partitions that it does not contain begin with their first
   * record. With a {@link TableListener}, the token of a table continues that table, or resets it
   * if the subscription differs.
   */
  record Resume(String token) implements StartPosition {}

  /** Begins this many offsets before the end of each partition. */
  record Last(long records) implements StartPosition {
    public Last {
      if (records < 0) {
        throw invalid("the last " + records + " records make no sense, expected 0 or more");
      }
    }
  }

  /**
   * Begins with the latest record of each key, in topics with {@code key.index.enable}. Once the
   * consumer has caught up, that table is complete; all changes follow, deletions as tombstones. A
   * row that stops matching the condition comes as a tombstone too. A table that is filtered by
   * value begins afresh after each lost connection, so it needs a {@link TableListener}. Not for
   * seeks or groups.
   */
  record Table() implements StartPosition {}

  static StartPosition table() {
    return new Table();
  }

  static StartPosition earliest() {
    return new Earliest();
  }

  static StartPosition latest() {
    return new Latest();
  }

  static StartPosition offsets(Map<TopicPartition, Long> offsets) {
    return new Offsets(offsets);
  }

  static StartPosition timestamp(long timestampMs) {
    return new Timestamp(timestampMs);
  }

  static StartPosition resume(String token) {
    return new Resume(token);
  }

  static StartPosition last(long records) {
    return new Last(records);
  }

  private static StreamException invalid(String message) {
    return new StreamException(ErrorCode.INVALID_START_OFFSET, message);
  }
}
