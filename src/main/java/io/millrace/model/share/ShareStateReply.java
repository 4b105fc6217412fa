package io.millrace.model.share;

import io.millrace.model.ErrorCode;
import io.millrace.model.group.ShareOffset;
import io.millrace.model.group.ShareProgress;
import java.util.List;
import java.util.Optional;

/** The response to a {@link ShareStateRequest}; whatever it tells is committed. */
public sealed interface ShareStateReply {
  ErrorCode error();

  /** What was wrong and what to do; empty on success. */
  String reason();

  /**
   * The state of a partition, or a part of it.
   *
   * @param progress empty if there is no state
   * @param pages in ascending order
   * @param isAdded without state: whether the partition was added to a topic that the queue already
   *     read
   */
  record Loaded(
      ErrorCode error,
      String reason,
      long stateEpoch,
      Optional<ShareProgress> progress,
      List<SharePage> pages,
      boolean hasMore,
      boolean isAdded)
      implements ShareStateReply {
    public static Loaded failed(ErrorCode error, String reason) {
      return new Loaded(error, reason, 0, Optional.empty(), List.of(), false, false);
    }
  }

  /**
   * @param isFull whether the coordinator's node has no memory for more state
   */
  record Written(ErrorCode error, String reason, boolean isFull) implements ShareStateReply {
    public static Written failed(ErrorCode error, String reason) {
      return new Written(error, reason, false);
    }
  }

  /** The progress in some partitions. */
  record Offsets(ErrorCode error, String reason, List<ShareOffset> offsets)
      implements ShareStateReply {
    public static Offsets failed(ErrorCode error, String reason) {
      return new Offsets(error, reason, List.of());
    }
  }
}
