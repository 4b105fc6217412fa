package io.millrace.group;

import io.millrace.model.ErrorCode;
import io.millrace.model.group.GroupError;
import io.millrace.model.group.GroupReply.Described;
import io.millrace.model.group.GroupReply.StreamsDescribed;
import io.millrace.model.group.GroupReply.StreamsHeartbeatDone;
import io.millrace.model.group.GroupRequest.StreamsHeartbeat;
import java.util.List;

/**
 * The entry point of the requests and records of Streams groups: finds or creates the group and
 * passes them on.
 */
final class StreamsRequests {
  private final Groups groups;
  private final GroupContext context;

  StreamsRequests(Groups groups, GroupContext context) {
    this.groups = groups;
    this.context = context;
  }

  void heartbeat(GroupBatch batch, long requestId, StreamsHeartbeat request) {
    Group group = groups.find(request.groupId());
    if (group instanceof StreamsGroup streams) {
      streams.heartbeat(batch, requestId, request);
      return;
    }
    GroupError error = GroupError.NONE;
    if (request.joining() == null) {
      error = GroupError.of(ErrorCode.UNKNOWN_MEMBER_ID);
    } else if (group != null && (group.hasMembers() || group.isKeptEmpty())) {
      error =
          new GroupError(
              ErrorCode.GROUP_ID_NOT_FOUND,
              "Group %s is not a streams group. Stop its members first."
                  .formatted(request.groupId()));
    }
    if (error.isError()) {
      batch.reply(requestId, StreamsHeartbeatDone.refused(error));
      return;
    }
    if (group != null) {
      group.delete(batch);
    }
    begin(request.groupId()).heartbeat(batch, requestId, request);
  }

  private StreamsGroup begin(String groupId) {
    StreamsGroup group = new StreamsGroup(groupId, context);
    groups.put(group);
    return group;
  }

  /**
   * @param described the same group, as requests for groups of any type describe it
   */
  StreamsDescribed describe(Described described) {
    return groups.find(described.groupId()) instanceof StreamsGroup group
        ? group.describeStreams()
        : new StreamsDescribed(described, null, List.of());
  }

  /**
   * Replays a record of a Streams group. Tombstones of one that has become another group are
   * ignored.
   *
   * @return whether it is such a record
   */
  boolean replay(GroupRecord record) {
    if (!(record instanceof GroupRecord.StreamsGroupStored
        || record instanceof GroupRecord.StreamsTopologyStored
        || record instanceof GroupRecord.StreamsMemberStored)) {
      return false;
    }
    Group group = groups.find(record.groupId());
    if (group instanceof StreamsGroup streams) {
      streams.durable().replay(record);
      if (streams.durable().isDeleted()) {
        groups.remove(record.groupId());
      }
    } else if (!record.isTombstone()) {
      begin(record.groupId()).durable().replay(record);
    }
    return true;
  }
}
