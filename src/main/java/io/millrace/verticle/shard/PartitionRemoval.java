package io.millrace.verticle.shard;

import io.millrace.model.PartitionId;
import io.millrace.model.image.ClusterImage;
import io.millrace.partition.PartitionLogs;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The removal of partitions that were deleted or have moved to other nodes: closes each, then gives
 * up the files of all in one task. Failures are logged.
 *
 * <p>Threading: the shard's thread.
 */
final class PartitionRemoval {
  private static final Logger LOGGER = LoggerFactory.getLogger(PartitionRemoval.class);

  private final PartitionLogs logs;
  private final Tasks tasks;

  PartitionRemoval(PartitionLogs logs, Tasks tasks) {
    this.logs = logs;
    this.tasks = tasks;
  }

  /**
   * @param ids the partitions to remove, including those whose log could not be opened
   * @param open those of them that are open
   */
  void remove(
      List<PartitionId> ids, List<HostedPartition> open, ClusterImage image, Runnable whenDone) {
    Set<HostedPartition> closing = new HashSet<>(open);
    if (open.isEmpty()) {
      removeFiles(ids, image, whenDone);
    }
    for (HostedPartition hosted : open) {
      close(
          hosted,
          () -> {
            closing.remove(hosted);
            if (closing.isEmpty()) {
              removeFiles(ids, image, whenDone);
            }
          });
    }
  }

  /** Closes a partition whose files are not needed as they are, so that a failure is harmless. */
  void close(HostedPartition hosted, Runnable whenDone) {
    hosted.close(
        whenDone,
        failure -> {
          LOGGER.warn(
              "cannot close the log of a removed partition cleanly: topic={} partition={} cause={}",
              hosted.partition().name().topic(),
              hosted.partition().name().partition(),
              failure.getMessage());
          whenDone.run();
        });
  }

  private void removeFiles(List<PartitionId> ids, ClusterImage image, Runnable whenDone) {
    tasks.run(
        Tasks.Pool.MAINTENANCE,
        HostedPartition.ignoringResult(logs.remove(ids, image)),
        done -> whenDone.run(),
        failure -> {
          LOGGER.warn(
              "cannot remove the files of partitions, the next start tries again: partitions={}"
                  + " cause={}",
              ids.size(),
              failure.toString());
          whenDone.run();
        });
  }
}
