package io.millrace.group;

import io.millrace.model.TopicName;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupState;
import io.millrace.model.group.GroupType;
import io.millrace.model.image.ImageChanges;

/**
 * A group of any protocol.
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

  /**
   * Whether it keeps its id without members: it neither expires nor gives way to a group of another
   * type.
   */
  default boolean isKeptEmpty() {
    return false;
  }

  /** Whether a member subscribes to the topic; also true if that is not known. */
  boolean isSubscribedTo(TopicName topic);

  OffsetRules offsetRules();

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
