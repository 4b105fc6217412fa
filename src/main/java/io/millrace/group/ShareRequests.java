package io.millrace.group;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.group.GroupError;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupReply.ConsumerHeartbeatDone;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.GroupRequest.ShareHeartbeat;
import io.millrace.model.group.ShareOffset;
import io.millrace.model.share.ShareStateReply;
import io.millrace.model.share.ShareStateRequest;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The entry point of the requests and records of share groups. A group's state is reset or deleted
 * only while it has no members, and none can join until that is done.
 */
final class ShareRequests {
  private final Groups groups;
  private final Offsets offsets;
  private final GroupAges ages;
  private final GroupContext context;
  private final GroupGrowth growth;

  /** The groups whose state is being changed. */
  private final Set<String> changing = new HashSet<>();

  ShareRequests(
      Groups groups, Offsets offsets, GroupAges ages, GroupContext context, GroupGrowth growth) {
    this.ages = ages;
    this.groups = groups;
    this.offsets = offsets;
    this.context = context;
    this.growth = growth;
  }

  /** Handles a request if it is about a share group; returns whether it is. */
  boolean handle(GroupBatch batch, long requestId, GroupRequest<?> request) {
    String groupId = request.groupId();
    switch (request) {
      case ShareHeartbeat heartbeat -> batch.reply(requestId, heartbeat(batch, heartbeat));
      case GroupRequest.OpenShareGroup _, GroupRequest.NoteTake _ -> {
        GroupError error = open(batch, groupId);
        if (!error.isError()) {
          ages.onMember(batch, groupId);
          if (request instanceof GroupRequest.NoteTake take) {
            ShareGroup group = findOrNew(groupId);
            groups.put(group);
            group.onTake(batch.nowNanos(), take.waitMs());
          }
        }
        batch.reply(requestId, new GroupReply.Done(error));
      }
      case GroupRequest.DescribeShareOffsets _ ->
          ask(
              batch,
              existing(groupId),
              new AskShareState(requestId, new ShareStateRequest.Describe(groupId), false));
      case GroupRequest.ResetShareOffsets reset ->
          change(
              batch,
              open(batch, groupId),
              new AskShareState(
                  requestId, new ShareStateRequest.Reset(groupId, reset.startOffsets()), false));
      case GroupRequest.DeleteShareOffsets delete when delete.topics().isEmpty() -> {
        GroupError error = existing(groupId);
        batch.reply(
            requestId,
            new GroupReply.ShareOffsets(error.isError() ? error : checkEmpty(groupId), List.of()));
      }
      case GroupRequest.DeleteShareOffsets delete ->
          change(
              batch,
              checkDeletable(batch, groupId),
              new AskShareState(
                  requestId, new ShareStateRequest.Delete(groupId, delete.topics()), false));
      case GroupRequest.DeleteGroup _ when groups.find(groupId) instanceof ShareGroup ->
          change(
              batch,
              checkDeletable(batch, groupId),
              new AskShareState(requestId, new ShareStateRequest.Delete(groupId, Set.of()), true));
      default -> {
        return false;
      }
    }
    return true;
  }

  private ConsumerHeartbeatDone heartbeat(GroupBatch batch, ShareHeartbeat request) {
    String groupId = request.groupId();
    ShareGroup group = findOrNew(groupId);
    GroupError error =
        Stream.<Supplier<GroupError>>of(
                () -> validate(request),
                () -> checkUsable(groupId),
                () -> group.check(request),
                () -> growth.check(groupId, bytesOf(request, group.find(request.memberId()))))
            .map(Supplier::get)
            .filter(GroupError::isError)
            .findFirst()
            .orElse(GroupError.NONE);
    if (error.isError()) {
      return ConsumerHeartbeatDone.refused(error);
    }
    ages.onMember(batch, groupId);
    groups.put(group);
    return group.heartbeat(batch, request);
  }

  private ShareGroup findOrNew(String groupId) {
    return groups.find(groupId) instanceof ShareGroup share
        ? share
        : new ShareGroup(groupId, context);
  }

  /** Gives the queues from before an upgrade an age, also while they have no workers. */
  void storeMissingAges(GroupBatch batch) {
    groups.all().stream()
        .filter(group -> group instanceof ShareGroup && !ages.has(group.groupId()))
        .forEach(group -> ages.onMember(batch, group.groupId()));
  }

  private static GroupError validate(ShareHeartbeat request) {
    List<String> topics = request.subscribedTopicNames();
    String wrong =
        request.groupId().isBlank()
            ? "group id is empty; set group.id"
            : request.memberId().isBlank()
                ? "member id is empty; members of share groups choose their own"
                : request.rackId() != null && request.rackId().isEmpty()
                    ? "rack id is empty; omit it or set a value"
                    : request.memberEpoch() < MemberProgress.LEAVING
                        ? "member epoch "
                            + request.memberEpoch()
                            + " is invalid, expected -1, or 0 and above"
                        : request.memberEpoch() == MemberProgress.JOINING
                                && (topics == null || topics.isEmpty())
                            ? "a joining member must send its subscription"
                            : null;
    return wrong == null ? GroupError.NONE : new GroupError(ErrorCode.INVALID_REQUEST, wrong);
  }

  private static long bytesOf(ShareHeartbeat request, @Nullable ShareMember known) {
    List<String> topics = request.subscribedTopicNames();
    if (topics == null) {
      return 0;
    }
    return GroupSizes.ofNames(topics)
        + (known == null
            ? GroupSizes.ofMember(
                request.memberId(), Optional.ofNullable(request.rackId()), request.origin())
            : -GroupSizes.ofNames(known.topics()));
  }

  /** Whether the id is, or can become, that of a share group now. */
  private GroupError checkUsable(String groupId) {
    Group group = groups.find(groupId);
    StreamException refusal = context.image().queuesRefusal().orElse(null);
    if (groupId.isBlank()) {
      return GroupError.of(ErrorCode.INVALID_GROUP_ID);
    } else if (refusal != null) {
      return new GroupError(refusal.code(), String.valueOf(refusal.getMessage()));
    } else if (group == null ? offsets.hasAny(groupId) : !(group instanceof ShareGroup)) {
      return new GroupError(
          ErrorCode.GROUP_ID_NOT_FOUND,
          "Group %s is not a share group. Choose another name for the queue, or delete that group."
              .formatted(groupId));
    } else if (changing.contains(groupId)) {
      return new GroupError(
          ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
          "the group's offsets are being changed; retry shortly");
    }
    return GroupError.NONE;
  }

  private GroupError open(GroupBatch batch, String groupId) {
    GroupError error = checkUsable(groupId);
    if (!error.isError() && groups.find(groupId) == null) {
      error = growth.check(groupId, 1);
      if (!error.isError()) {
        batch.append(new GroupRecord.ShareGroupStored(groupId, ShareGroup.NEW));
      }
    }
    return error;
  }

  private GroupError existing(String groupId) {
    Group group = groups.find(groupId);
    if (group instanceof ShareGroup) {
      return GroupError.NONE;
    }
    return groupId.isBlank()
        ? GroupError.of(ErrorCode.INVALID_GROUP_ID)
        : new GroupError(
            ErrorCode.GROUP_ID_NOT_FOUND,
            "Group %s %s."
                .formatted(
                    groupId,
                    group == null && !offsets.hasAny(groupId)
                        ? "not found"
                        : "is not a share group"));
  }

  /** A worker that still polls would start the queue again, and run its finished jobs. */
  private GroupError checkDeletable(GroupBatch batch, String groupId) {
    long leftMs =
        groups.find(groupId) instanceof ShareGroup group ? group.inUseMs(batch.nowNanos()) : 0;
    return leftMs > 0
        ? new GroupError(
            ErrorCode.NON_EMPTY_GROUP,
            ("queue %s is in use by an HTTP worker; stop that and retry in %s s, or cancel its"
                    + " jobs with 'millrace queue purge'")
                .formatted(groupId, Math.ceilDiv(leftMs, 1_000)))
        : existing(groupId);
  }

  private GroupError checkEmpty(String groupId) {
    return groups.find(groupId) instanceof ShareGroup group && group.hasMembers()
        ? GroupError.of(ErrorCode.NON_EMPTY_GROUP)
        : checkUsable(groupId);
  }

  private void change(GroupBatch batch, GroupError before, AskShareState question) {
    String groupId = question.request().groupId();
    GroupError error = before.isError() ? before : checkEmpty(groupId);
    if (!error.isError()) {
      changing.add(groupId);
    }
    ask(batch, error, question);
  }

  private static void ask(GroupBatch batch, GroupError error, AskShareState question) {
    if (error.isError()) {
      reply(batch, question, error, List.of());
    } else {
      batch.carryOut(question);
    }
  }

  void onAnswer(GroupBatch batch, AskShareState question, ShareStateReply.Offsets answer) {
    String groupId = question.request().groupId();
    if (!(question.request() instanceof ShareStateRequest.Describe)) {
      changing.remove(groupId);
    }
    GroupError error = new GroupError(answer.error(), answer.reason());
    if (question.deletesGroup()
        && !error.isError()
        && groups.find(groupId) instanceof ShareGroup group) {
      offsets.deleteAll(batch, groupId);
      ages.delete(batch, groupId);
      group.delete(batch);
    } else if (!error.isError() && question.request() instanceof ShareStateRequest.Delete delete) {
      ages.onOffsetsDropped(batch, groupId, delete.topics().stream());
    }
    reply(batch, question, error, answer.offsets());
  }

  private static void reply(
      GroupBatch batch, AskShareState question, GroupError error, List<ShareOffset> progress) {
    batch.reply(
        question.requestId(),
        question.deletesGroup()
            ? new GroupReply.Done(error)
            : new GroupReply.ShareOffsets(error, progress));
  }

  /** Replays a record if it is of a share group; returns whether it is. */
  boolean replay(GroupRecord record) {
    if (!(record instanceof GroupRecord.ShareGroupStored
        || record instanceof GroupRecord.ShareMemberStored)) {
      return false;
    }
    if (groups.find(record.groupId()) instanceof ShareGroup group) {
      group.replay(record);
      if (group.isDeleted()) {
        groups.remove(record.groupId());
      }
    } else if (!record.isTombstone()) {
      ShareGroup group = new ShareGroup(record.groupId(), context);
      groups.put(group);
      group.replay(record);
    }
    return true;
  }
}
