package io.millrace.verticle.shard;

import io.millrace.model.EpochEnd;
import io.millrace.model.PartitionId;
import io.millrace.model.image.ClusterImage;
import io.millrace.partition.PartitionLogs;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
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
  private final RemovedReplicas removed;

  PartitionRemoval(PartitionLogs logs, Tasks tasks, RemovedReplicas removed) {
    this.logs = logs;
    this.tasks = tasks;
    this.removed = removed;
  }

  /**
   * @param ids the partitions to remove, including those whose log could not be opened
   * @param unsure further ones, whose records must be confirmed by their leader first
   * @param open those of both that are open
   */
  void remove(
      List<PartitionId> ids,
      List<PartitionId> unsure,
      List<HostedPartition> open,
      ClusterImage image,
      Runnable whenDone) {
    Set<HostedPartition> closing = new HashSet<>(open);
    if (open.isEmpty()) {
      removeFiles(ids, unsure, image, whenDone);
    }
    for (HostedPartition hosted : open) {
      close(
          hosted,
          () -> {
            closing.remove(hosted);
            if (closing.isEmpty()) {
              removeFiles(ids, unsure, image, whenDone);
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

  private void removeFiles(
      List<PartitionId> ids, List<PartitionId> unsure, ClusterImage image, Runnable whenDone) {
    Map<PartitionId, EpochEnd> toConfirm = new LinkedHashMap<>(); // The task fills both.
    List<PartitionId> now = new ArrayList<>(ids);
    Runnable finish =
        () -> {
          removed.add(toConfirm, image);
          whenDone.run();
        };
    tasks.run(
        Tasks.Pool.MAINTENANCE,
        () -> {
          for (PartitionId id : unsure) {
            image
                .partition(id)
                .flatMap(living -> logs.endToConfirm(id))
                .ifPresentOrElse(end -> toConfirm.put(id, end), () -> now.add(id));
          }
          logs.remove(now, image).run();
          return true;
        },
        done -> finish.run(),
        failure -> {
          LOGGER.warn(
              "cannot remove the files of partitions, the next start tries again: partitions={}"
                  + " cause={}",
              now.size(),
              failure.toString());
          finish.run();
        });
  }
}
