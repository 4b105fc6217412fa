package io.millrace.group;

import io.millrace.model.ErrorCode;
import io.millrace.model.group.GroupError;
import io.millrace.model.group.GroupReply.Done;
import io.millrace.model.group.GroupReply.Joined;
import io.millrace.model.group.GroupReply.LeaverResult;
import io.millrace.model.group.GroupReply.Left;
import io.millrace.model.group.GroupReply.Synced;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.GroupRequest.Join;
import java.util.List;

/**
 * The entry point of classic-protocol requests: finds or creates the group and passes the request
 * on.
 */
final class ClassicRequests {
  private static final GroupError OTHER_PROTOCOL =
      new GroupError(
          ErrorCode.INCONSISTENT_GROUP_PROTOCOL,
          "the group is a share group, or has members of Kafka Streams; choose another group.id");

  private final Groups groups;
  private final GroupContext context;

  ClassicRequests(Groups groups, GroupContext context) {
    this.groups = groups;
    this.context = context;
  }

  void join(GroupBatch batch, long requestId, Join request) {
    Group group = groups.find(request.groupId());
    GroupError refusal = check(request, group != null);
    if (refusal.isError()) {
      batch.reply(requestId, Joined.refused(refusal, request.member().memberId()));
      return;
    }
    if (group == null) {
      group = new ClassicGroup(request.groupId(), context);
      groups.put(group);
    }
    if (group instanceof ClassicProtocol classic) {
      classic.join(batch, requestId, request);
    } else {
      batch.reply(requestId, Joined.refused(OTHER_PROTOCOL, request.member().memberId()));
    }
  }

  private GroupError check(Join request, boolean exists) {
    GroupConfig config = context.config();
    if (request.groupId().isEmpty()) {
      return GroupError.of(ErrorCode.INVALID_GROUP_ID);
    }
    if (request.sessionTimeoutMs() < config.minSessionTimeoutMs()
        || request.sessionTimeoutMs() > config.maxSessionTimeoutMs()) {
      return new GroupError(
          ErrorCode.INVALID_SESSION_TIMEOUT,
          String.format(
              "the session timeout is %s ms, group.min.session.timeout.ms and"
                  + " group.max.session.timeout.ms allow %s to %s",
              request.sessionTimeoutMs(),
              config.minSessionTimeoutMs(),
              config.maxSessionTimeoutMs()));
    }
    if (request.protocolType().isEmpty() || request.protocols().isEmpty()) {
      return new GroupError(
          ErrorCode.INCONSISTENT_GROUP_PROTOCOL,
          "a member must send its protocol type and at least one assignment protocol");
    }
    return exists || request.member().memberId().isEmpty()
        ? GroupError.NONE
        : GroupError.of(ErrorCode.UNKNOWN_MEMBER_ID);
  }

  void sync(GroupBatch batch, long requestId, GroupRequest.Sync request) {
    if (groups.find(request.groupId()) instanceof ClassicProtocol group) {
      group.sync(batch, requestId, request);
    } else {
      batch.reply(requestId, Synced.refused(unknown(request.groupId())));
    }
  }

  void heartbeat(GroupBatch batch, long requestId, GroupRequest.Heartbeat request) {
    if (groups.find(request.groupId()) instanceof ClassicProtocol group) {
      group.heartbeat(batch, requestId, request);
    } else {
      batch.reply(requestId, new Done(unknown(request.groupId())));
    }
  }

  void leave(GroupBatch batch, long requestId, GroupRequest.Leave request) {
    Group group = groups.find(request.groupId());
    GroupError error = unknown(request.groupId());
    if (group instanceof ClassicProtocol classic) {
      classic.leave(batch, requestId, request);
    } else if (group != null || error.code() == ErrorCode.INVALID_GROUP_ID) {
      batch.reply(requestId, new Left(error, List.of()));
    } else {
      List<LeaverResult> results =
          request.members().stream()
              .map(leaver -> new LeaverResult(leaver.member(), error))
              .toList();
      batch.reply(requestId, new Left(GroupError.NONE, results));
    }
  }

  private static GroupError unknown(String groupId) {
    return GroupError.of(
        groupId.isEmpty() ? ErrorCode.INVALID_GROUP_ID : ErrorCode.UNKNOWN_MEMBER_ID);
  }
}
