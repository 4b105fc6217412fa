package io.millrace.model.image;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;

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
 */
public record TierOwner(
    int number,
    String restoredFrom,
    boolean isRestoring,
    String claimedAs,
    boolean isSuspended,
    long backupIndex) {
  public static final int NO_NUMBER = -1;
  public static final TierOwner UNCLAIMED = new TierOwner(NO_NUMBER, "", false, "");

  /** The right of a cluster that has written no catalog under this number. */
  public TierOwner(int number, String restoredFrom, boolean isRestoring, String claimedAs) {
    this(number, restoredFrom, isRestoring, claimedAs, false, 0);
  }

  public TierOwner with(boolean suspended, long newBackupIndex) {
    return new TierOwner(number, restoredFrom, isRestoring, claimedAs, suspended, newBackupIndex);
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
