package io.millrace.log;

import io.millrace.model.PartitionId;
import java.util.Map;
import java.util.function.Consumer;

/**
 * A node's write-ahead log, one fsync of which makes the newest records of many logs durable.
 *
 * <p>Threading: safe from any thread; no method blocks.
 */
public interface WriteAheadLog {
  /** Whether it would take this tail now. If not, it prepares for the partition's later ones. */
  boolean admits(PartitionId partition, int tailBytes);

  /** The bytes for which it has room now, roughly. */
  long roomBytes();

  /**
   * Makes the tails of a group of flushes durable. The caller must run each flush that it refuses.
   *
   * @param whenAnswered gets the durable end offsets of all others, on the log's own thread
   */
  void submit(Map<PartitionId, Flush> group, Consumer<Map<PartitionId, Long>> whenAnswered);
}
