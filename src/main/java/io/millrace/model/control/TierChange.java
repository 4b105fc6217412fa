package io.millrace.model.control;

import io.millrace.model.image.TierPointer;
import java.util.List;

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
}
