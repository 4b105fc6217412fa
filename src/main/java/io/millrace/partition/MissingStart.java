package io.millrace.partition;

import io.millrace.model.RecoveryEpochs;
import io.millrace.model.config.TieredTopics;
import io.millrace.model.image.TierPointer;
import java.util.function.IntPredicate;

/**
 * The records that a replica lacks before its local log, once it is asked to download them. The
 * request ends when it has them, when the topic gets a local retention, or with the process.
 *
 * <p>Threading: the partition's owner thread.
 */
public final class MissingStart {
  private final Partition partition;
  private boolean isRequested;
  private long startAfterCrash;

  MissingStart(Partition partition) {
    this.partition = partition;
  }

  public void request() {
    isRequested = true;
    partition.changed();
  }

  /** The number of offsets that are still to be downloaded. */
  public long offsets() {
    long missing = partition.log().startOffset() - partition.logStartOffset();
    isRequested =
        isRequested && missing > 0 && !TieredTopics.hasLocalRetention(partition.settings());
    return isRequested ? missing : 0;
  }

  /** Why the uploads cannot be joined to the local log now; empty if they can. */
  public String obstacle(TierPointer pointer) {
    if (!partition.canLead()
        || partition.replication().isTruncating()
        || !partition.tier().reachesPointer()) {
      return "the replica is offline, or has not caught up";
    } else if (partition.log().firstOffset() > pointer.endOffset()) {
      return "the uploads end before the local log begins";
    }
    return partition.log().erasures().lastMarkerOffset() >= pointer.erasedBelow()
        ? "the uploads may still have erased records"
        : "";
  }

  /** The former start of the log while a lower one is not checkpointed; otherwise 0. */
  public long startAfterCrash() {
    return startAfterCrash;
  }

  public void setStartAfterCrash(long offset) {
    startAfterCrash = offset;
  }

  /**
   * Whether the transaction markers of a leader epoch are of coordinators that the cluster
   * remembers.
   */
  public IntPredicate rememberedEpochs() {
    int present = partition.leaderEpoch();
    return epoch -> !RecoveryEpochs.separate(epoch, present);
  }
}
