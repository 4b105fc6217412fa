package io.millrace.partition;

import io.millrace.log.ColdRead;
import io.millrace.record.ReadResult;

/** The result of a fetch from one partition. */
public sealed interface PartitionRead {
  record Ready(ReadResult result) implements PartitionRead {}

  /**
   * The records must be read from disk: run the task, and pass its result to {@link
   * PartitionReader#finishRead} or {@link PartitionReader#finishCommitted}.
   */
  record Cold(ColdRead task) implements PartitionRead {}
}
