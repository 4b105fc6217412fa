package io.millrace.group;

import io.millrace.model.PartitionId;
import io.millrace.model.TopicName;
import io.millrace.model.group.GroupError;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.GroupState;
import io.millrace.model.group.GroupType;
import io.millrace.model.image.ImageChanges;
import java.util.OptionalLong;

/**
 * A consumer group of either protocol. Committed offsets are kept elsewhere ({@link Offsets}); the
 * group decides who may write them.
 *
 * <p>Every request is handled in a {@link GroupBatch}: transient state (waiting requests, timers)
 * may change at once; durable changes are appended as records.
 */
interface Group {
  String groupId();

  GroupType type();

  GroupState state();

  /** {@code consumer} and so on; empty if it never had members. */
  String protocolType();

  /** Whether the group has members. */
  boolean hasMembers();

  /** Whether a member subscribes to the topic; also true if that is not known. */
  boolean isSubscribedTo(TopicName topic);

  /**
   * Since when this committed offset is unused, in milliseconds of wall-clock time; empty while it
   * is in use. It expires {@code offsets.retention.minutes} later.
   */
  OptionalLong unusedSinceMs(OffsetCommitValue position);

  /** Whether this client may commit; a member's commit also shows that it is alive. */
  GroupError checkCommit(GroupBatch batch, GroupRequest.CommitOffsets request);

  /**
   * Whether a client that passed {@link #checkCommit} may commit this partition: a member that does
   * not know its new epoch yet may commit the partitions that it keeps.
   */
  GroupError checkCommitted(GroupRequest.CommitOffsets request, PartitionId partition);

  /** Whether this client may read committed offsets. */
  GroupError checkFetch(GroupRequest.FetchOffsets request);

  /** Whether committed offsets may be deleted at all, whatever the topic. */
  GroupError checkOffsetDelete();

  void join(GroupBatch batch, long requestId, GroupRequest.Join request);

  void sync(GroupBatch batch, long requestId, GroupRequest.Sync request);

  void heartbeat(GroupBatch batch, long requestId, GroupRequest.Heartbeat request);

  void leave(GroupBatch batch, long requestId, GroupRequest.Leave request);

  GroupReply.Described describe();

  /** Appends the tombstones that delete the group; only called when it has no members. */
  void delete(GroupBatch batch);

  /** Topics changed. */
  void onImage(GroupBatch batch, ImageChanges changes);

  /** The group was loaded from the log: the sessions of its members begin. */
  void start(long nowNanos);

  /** The group was deleted or replaced: stops all of its timers. */
  void stop();

  /** The client that sent this request disconnected, so no reply is needed. */
  void forget(long requestId);

  /** An estimate of the heap that its members and their assignments take. */
  long sizeBytes();
}
