package io.millrace.model.share;

import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.group.ShareProgress;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A request to the coordinator that stores the state of a queue.
 *
 * @param <R> the type of its response
 */
public sealed interface ShareStateRequest<R extends ShareStateReply> {
  String groupId();

  /** An estimate of its memory, for its admission. */
  default long sizeBytes() {
    return groupId().length();
  }

  /** The response that stands for an error. */
  R failed(ErrorCode error, String reason);

  /**
   * Takes over the state of a partition: begins a new state epoch, and returns the first pages.
   * FENCED_LEADER_EPOCH if a later leader has done so.
   *
   * @param startOffset where the queue begins if there is no state; {@link #NO_START} to create
   *     none
   */
  record Load(String groupId, PartitionId partition, int leaderEpoch, long startOffset)
      implements ShareStateRequest<ShareStateReply.Loaded> {
    public static final long NO_START = -1;

    @Override
    public ShareStateReply.Loaded failed(ErrorCode error, String reason) {
      return ShareStateReply.Loaded.failed(error, reason);
    }
  }

  /** Returns the pages from this number on. FENCED_STATE_EPOCH if the epoch has ended. */
  record LoadMore(String groupId, PartitionId partition, long stateEpoch, long fromPage)
      implements ShareStateRequest<ShareStateReply.Loaded> {
    @Override
    public ShareStateReply.Loaded failed(ErrorCode error, String reason) {
      return ShareStateReply.Loaded.failed(error, reason);
    }
  }

  /**
   * Stores the progress and the changed pages, all or none. FENCED_STATE_EPOCH if the epoch has
   * ended or a write is missing.
   *
   * @param sequence 1 for the first write of a state epoch. A write with the sequence of the last
   *     one changes nothing, so it may be repeated, also to learn whether the epoch lasts
   */
  record Write(
      String groupId,
      PartitionId partition,
      long stateEpoch,
      long sequence,
      ShareProgress progress,
      List<SharePage> pages)
      implements ShareStateRequest<ShareStateReply.Written> {
    @Override
    public ShareStateReply.Written failed(ErrorCode error, String reason) {
      return ShareStateReply.Written.failed(error, reason);
    }

    @Override
    public long sizeBytes() {
      long sum = groupId.length();
      for (SharePage page : pages) {
        sum += Long.BYTES + page.runs().size();
      }
      return sum;
    }
  }

  /** Returns the pages from this number on, and leaves the state with its leader. */
  record Read(String groupId, PartitionId partition, long fromPage)
      implements ShareStateRequest<ShareStateReply.Loaded> {
    @Override
    public ShareStateReply.Loaded failed(ErrorCode error, String reason) {
      return ShareStateReply.Loaded.failed(error, reason);
    }
  }

  /** Returns the progress in all partitions that have state. */
  record Describe(String groupId) implements ShareStateRequest<ShareStateReply.Offsets> {
    @Override
    public ShareStateReply.Offsets failed(ErrorCode error, String reason) {
      return ShareStateReply.Offsets.failed(error, reason);
    }
  }

  /** Makes the queue begin again at these offsets. */
  record Reset(String groupId, Map<PartitionId, Long> startOffsets)
      implements ShareStateRequest<ShareStateReply.Offsets> {
    @Override
    public ShareStateReply.Offsets failed(ErrorCode error, String reason) {
      return ShareStateReply.Offsets.failed(error, reason);
    }
  }

  /**
   * Deletes state, and returns the progress that it had.
   *
   * @param topics empty for all
   */
  record Delete(String groupId, Set<TopicId> topics)
      implements ShareStateRequest<ShareStateReply.Offsets> {
    @Override
    public ShareStateReply.Offsets failed(ErrorCode error, String reason) {
      return ShareStateReply.Offsets.failed(error, reason);
    }
  }

  /**
   * Returns, as start offsets, the first unfinished record or dead letter that any queue of one
   * coordinator has in these partitions. Topics that none of its queues reads are left out.
   *
   * @param coordinator its partition of the state's topic
   */
  record FindNeeded(int coordinator, Set<PartitionId> partitions)
      implements ShareStateRequest<ShareStateReply.Offsets> {
    @Override
    public String groupId() {
      return "";
    }

    @Override
    public ShareStateReply.Offsets failed(ErrorCode error, String reason) {
      return ShareStateReply.Offsets.failed(error, reason);
    }
  }
}
