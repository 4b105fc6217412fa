package io.millrace.partition.storage;

import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.RecoveryEpochs;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import java.io.IOException;

/**
 * The decision about a partition's directory. Only a committed fact deletes one: that the metadata
 * lacks a partition proves nothing, since the metadata may be older than the directory.
 */
final class RemovalRule {
  private RemovalRule() {}

  enum Decision {
    /** The partition is assigned to this node. */
    KEEP,
    DELETE,
    /** The directory is set aside until the metadata names it again. */
    STRAY,
    /** The directory is set aside: no leader has compared it since its node started. */
    UNCONFIRMED,
    /** The directory is set aside for good: a forced recovery went on without its records. */
    OVERRULED
  }

  /** The leader epoch of the last record in a directory; -1 if it has none. Blocking. */
  interface LastEpoch {
    int read() throws IOException;
  }

  /**
   * @param wasAssigned whether an earlier image of this process had assigned the partition here
   * @param isInDoubt whether no leader has confirmed the records that the log was opened with
   */
  static Decision decide(
      ClusterImage image,
      NodeId self,
      PartitionId id,
      boolean wasAssigned,
      boolean isInDoubt,
      LastEpoch lastEpoch)
      throws IOException {
    PartitionImage partition = image.partition(id).orElse(null);
    if (partition == null) {
      return image.deletedTopics().contains(id.topicId()) ? Decision.DELETE : Decision.STRAY;
    }
    if (partition.replicas().contains(self)) {
      return Decision.KEEP;
    }
    int last = lastEpoch.read();
    if (!wasAssigned && RecoveryEpochs.separate(last, partition.leaderEpoch())) {
      return Decision.OVERRULED;
    }
    if (partition.leaderEpoch() <= last) {
      return Decision.STRAY;
    }
    return last >= 0 && (isInDoubt || !wasAssigned) ? Decision.UNCONFIRMED : Decision.DELETE;
  }
}
