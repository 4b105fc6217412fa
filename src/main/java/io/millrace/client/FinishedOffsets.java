package io.millrace.client;

import io.millrace.model.TopicPartition;

/** The application's progress in the records that were delivered to it. */
@FunctionalInterface
interface FinishedOffsets {
  /** The position before a partition's first unfinished record; its offset is -1 if unknown. */
  CommittedOffset finishedOffset(TopicPartition partition, ConsumerPositions.Place delivered);
}
