package io.millrace.model.control;

import io.millrace.model.image.TierPointer;
import java.util.List;

/** A change of what the cluster knows of its object store. Each is safe to repeat. */
public sealed interface TierChange {
  /** The cluster has claimed the store under this owner number. */
  record SetOwner(int number) implements TierChange {}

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
}
