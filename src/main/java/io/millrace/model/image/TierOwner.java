package io.millrace.model.image;

import io.millrace.model.ErrorCode;
import io.millrace.model.InternalTopics;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import java.util.Optional;

/**
 * The cluster's right to the object store.
 *
 * @param number that of the object {@code owners/<n>} which names this cluster; -1 for none
 * @param restoredFrom the catalog from which the cluster is or was restored; empty for none
 * @param isRestoring whether that restore is unfinished
 * @param claimedAs the cluster's id when it got the number; {@code cluster recover} draws another
 * @param isSuspended whether the store has contradicted that right
 * @param backupIndex that of the last catalog which was begun under this number; 0 for none. A
 *     store with a later catalog shows that this metadata is an older copy
 * @param isBehind whether the store has, or may have, what this metadata lacks, so that writes are
 *     refused: to all topics while a restore is unfinished, and otherwise to the tiered ones
 */
public record TierOwner(
    int number,
    String restoredFrom,
    boolean isRestoring,
    String claimedAs,
    boolean isSuspended,
    long backupIndex,
    boolean isBehind) {
  public static final int NO_NUMBER = -1;
  public static final TierOwner UNCLAIMED = new TierOwner(NO_NUMBER, "", false, "");

  /** The right of a cluster that has written no catalog under this number. */
  public TierOwner(int number, String restoredFrom, boolean isRestoring, String claimedAs) {
    this(number, restoredFrom, isRestoring, claimedAs, false, 0, false);
  }

  /** A copy that stays behind only if it stays suspended. */
  public TierOwner with(boolean suspended, long newBackupIndex) {
    return new TierOwner(
        number,
        restoredFrom,
        isRestoring,
        claimedAs,
        suspended,
        newBackupIndex,
        isBehind && (suspended || isRestoring));
  }

  /** A copy that is behind the store. */
  public TierOwner behind() {
    return new TierOwner(
        number, restoredFrom, isRestoring, claimedAs, isSuspended, backupIndex, true);
  }

  /**
   * Whether the right is from before {@code cluster recover}, which has drawn this id. A cluster
   * that is suspended and not behind has gone on without the store, as earlier releases did.
   */
  boolean awaitsTakeoverBy(String clusterId) {
    return number != NO_NUMBER
        && !isRestoring
        && (!isSuspended || isBehind)
        && !claimedAs.equals(clusterId);
  }

  /**
   * The reason why a partition takes no writes now; empty if it does.
   *
   * @param hasPointer whether the store may have records of the partition
   */
  public Optional<String> writeRefusal(TopicName topic, boolean hasPointer) {
    if (!isBehind || topic.isInternal() || topic.equals(InternalTopics.SCHEMAS)) {
      return Optional.empty();
    } else if (isRestoring) {
      return Optional.of(
          "the cluster is being restored, and takes writes when that has ended; if 'millrace cluster restore' has failed, repeat it");
    }
    return hasPointer
        ? Optional.of(
            "the object store is newer than this cluster's data, and may have other records at these offsets; 'millrace why' tells what to do")
        : Optional.empty();
  }

  /** Whether the cluster has neither claimed the store nor been restored from it. */
  public boolean isUnclaimed() {
    return equals(UNCLAIMED);
  }

  /**
   * Checks that a restore of this cluster may begin.
   *
   * @throws StreamException POLICY_VIOLATION
   */
  public static void requireRestorable(ClusterImage cluster) {
    TierOwner owner = cluster.tiers().owner();
    String obstacle =
        owner.isRestoring()
            ? "another restore of it has begun, which can be repeated"
            : !owner.restoredFrom().isEmpty()
                ? "it is restored already"
                : cluster.topics().stream()
                    .filter(topic -> !topic.isInternal())
                    .findFirst()
                    .map(topic -> "it has topic '" + topic.name() + "'")
                    .orElse(owner.isUnclaimed() ? "" : "it has written to the object store");
    if (!obstacle.isEmpty()) {
      throw new StreamException(
          ErrorCode.POLICY_VIOLATION,
          "only an empty cluster can be restored, and "
              + obstacle
              + "; start nodes with empty data directories, or use 'topic restore' for a deleted topic");
    }
  }

  /** Whether the cluster only reads the store of another. */
  public boolean isReadOnly() {
    return number == NO_NUMBER && !restoredFrom.isEmpty();
  }
}
