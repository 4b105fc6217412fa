package io.millrace.diagnosis;

import io.millrace.model.TopicPartition;

/** The partition and the offset of a record. */
public record RecordOffset(TopicPartition partition, long offset) {
  /** As in {@code orders 2 at offset 141}; the offset has no separators, so it can be pasted. */
  @Override
  public String toString() {
    return partition.topic() + " " + partition.partition() + " at offset " + offset;
  }
}
