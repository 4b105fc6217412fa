package io.millrace.model.control;

import io.millrace.model.TopicName;
import io.millrace.model.image.TierPointer;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A change of what the cluster knows of its object store. Each is safe to repeat. */
public sealed interface TierChange {
  /** The store names this cluster under this owner number. Ends a suspension. */
  record SetOwner(int number) implements TierChange {}

  /** The store is another cluster's, or not the one that was claimed: uploads stop. */
  record Suspend() implements TierChange {}

  /**
   * A catalog is about to be written. A repetition is refused, so each has one writer.
   *
   * @param index above that of the last catalog, and at most the present index of the log
   */
  record BeginBackup(long index) implements TierChange {}

  /**
   * These released folders are deleted, or in use again.
   *
   * @param folders at most {@link TierPointer#MAX_PER_COMMAND}
   */
  record ForgetFolders(List<String> folders) implements TierChange {
    public ForgetFolders {
      folders = List.copyOf(folders);
    }
  }

  /**
   * An empty cluster begins to load a backup, or continues.
   *
   * @param number the owner number that it claims next; -1 to only read the store
   * @param leastProducerId above those of the backup, whose clients may still run
   */
  record BeginRestore(String catalog, int number, long leastProducerId) implements TierChange {}

  /**
   * The backup that is being loaded does not need these folders, or a topic that the metadata has
   * lost is about to be restored from them.
   *
   * @param folders at most {@link TierPointer#MAX_PER_COMMAND}
   */
  record ReleaseFolders(List<String> folders) implements TierChange {
    public ReleaseFolders {
      folders = List.copyOf(folders);
    }
  }

  /**
   * Creates partitions of a topic of a backup, and with the first of them the topic. Unless the
   * cluster is being restored, their folders must be released; they stay so until they are
   * forgotten.
   *
   * @param replicationFactor -1 for the default
   * @param partitionCount of the whole topic
   * @param first the number of the first of these partitions
   * @param partitions at most {@link TierPointer#MAX_PER_COMMAND}
   */
  record RestorePartitions(
      TopicName name,
      Map<String, String> settings,
      int replicationFactor,
      int partitionCount,
      int first,
      List<RestoredPartition> partitions)
      implements TierChange {
    public RestorePartitions {
      settings = Map.copyOf(settings);
      partitions = List.copyOf(partitions);
    }
  }

  /**
   * A partition of a backup.
   *
   * @param leaderEpoch its first one in this cluster
   * @param pointer empty if it returns without records
   */
  record RestoredPartition(int leaderEpoch, Optional<TierPointer> pointer) {}

  /** The backup is loaded. */
  record FinishRestore() implements TierChange {}
}
