package io.millrace.bus.client;

import java.nio.ByteBuffer;
import java.util.List;

/** The result of looking up a key's latest record. */
public sealed interface LatestRecord {
  /** The key was never written, or is deleted. */
  record Absent() implements LatestRecord {}

  /**
   * The key's latest record.
   *
   * @param batch on the heap: a record batch that holds only this record, at its offset; compressed
   *     only if the record has more than 1 MiB
   */
  record Found(int partition, long offset, ByteBuffer batch) implements LatestRecord {}

  /** The key is in several partitions, whose records have no order among each other. */
  record Ambiguous(List<Integer> partitions) implements LatestRecord {}
}
