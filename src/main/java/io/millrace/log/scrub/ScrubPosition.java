package io.millrace.log.scrub;

import io.millrace.model.PartitionId;

/**
 * The next piece that a node's scrubbers read.
 *
 * @param endOffset the lowest durable end of the log during its turn, so that a growing log does
 *     not keep the turn
 */
public record ScrubPosition(PartitionId partition, long offset, long endOffset) {
  static ScrubPosition startOf(PartitionId partition) {
    return new ScrubPosition(partition, 0, Long.MAX_VALUE);
  }

  static ScrubPosition endOf(PartitionId partition) {
    return new ScrubPosition(partition, 0, 0);
  }
}
