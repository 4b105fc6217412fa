package io.millrace.model.image;

/**
 * The cluster's right to the object store.
 *
 * @param number that of the object {@code owners/<n>} which names this cluster; -1 for none
 * @param restoredFrom the catalog from which the cluster is or was restored; empty for none
 * @param isRestoring whether that restore is unfinished
 */
public record TierOwner(int number, String restoredFrom, boolean isRestoring) {
  public static final int NO_NUMBER = -1;
  public static final TierOwner UNCLAIMED = new TierOwner(NO_NUMBER, "", false);

  /** Whether the cluster has neither claimed the store nor been restored from it. */
  public boolean isUnclaimed() {
    return equals(UNCLAIMED);
  }

  /** Whether the cluster only reads the store of another. */
  public boolean isReadOnly() {
    return number == NO_NUMBER && !restoredFrom.isEmpty();
  }
}
