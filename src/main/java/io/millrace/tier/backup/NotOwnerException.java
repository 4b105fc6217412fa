package io.millrace.tier.backup;

import java.io.IOException;

/** Thrown if the store answers, and shows that this cluster may neither write nor delete there. */
public final class NotOwnerException extends IOException {
  private static final long serialVersionUID = 1L;

  private final boolean isStoreNewer;

  NotOwnerException(String message) {
    this(message, false);
  }

  NotOwnerException(String message, boolean isStoreNewer) {
    super(message);
    this.isStoreNewer = isStoreNewer;
  }

  /** Whether the store is this cluster's, and has a backup that the metadata does not know. */
  boolean isStoreNewer() {
    return isStoreNewer;
  }
}
