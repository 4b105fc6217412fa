package io.millrace.group;

import io.millrace.model.ErrorCode;
import io.millrace.model.group.GroupError;
import io.millrace.model.group.GroupReply.ConsumerHeartbeatDone;
import io.millrace.model.group.GroupReply.Done;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.GroupRequest.ConsumerHeartbeat;
import io.millrace.model.group.Reader;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The entry point of consumer-protocol requests and records: finds or creates the group and passes
 * them on.
 */
final class ConsumerRequests {
  private final Groups groups;
  private final GroupAges ages;
  private final GroupContext context;
  private final GroupDowngrade downgrade;
  private final GroupUpgrade upgrade;
  private final HeartbeatRules rules;

  ConsumerRequests(Groups groups, GroupAges ages, GroupContext context) {
    this.ages = ages;
    this.groups = groups;
    this.context = context;
    this.downgrade = new GroupDowngrade(groups, context);
    this.upgrade = new GroupUpgrade(groups, context, downgrade);
    this.rules = new HeartbeatRules(context.consumerConfig(), context.assignors());
  }

  /**
   * @param reader the member, if ACLs bind it
   */
  void heartbeat(
      GroupBatch batch, long requestId, ConsumerHeartbeat request, Optional<Reader> reader) {
    GroupError error = rules.check(request);
    Group group = groups.find(request.groupId());
    if (!error.isError() && !(group instanceof ConsumerGroup)) {
      error = checkBegin(request, group);
    }
    if (error.isError()) {
      batch.reply(requestId, ConsumerHeartbeatDone.refused(error));
      return;
    }
    ages.onMember(batch, request.groupId());
    groupFor(batch, request.groupId(), group).consumerHeartbeat(batch, requestId, request, reader);
  }

  /** Fails at once if there is no such group, or if it is a classic one. */
  void awaitNews(GroupBatch batch, long requestId, GroupRequest.AwaitNews request) {
    if (groups.find(request.groupId()) instanceof ConsumerGroup group) {
      group.awaitNews(batch, requestId, request);
    } else {
      batch.reply(requestId, new Done(GroupError.of(ErrorCode.UNKNOWN_MEMBER_ID)));
    }
  }

  /** Only a request to join can create a group. */
  private GroupError checkBegin(ConsumerHeartbeat request, @Nullable Group group) {
    if (request.memberEpoch() != MemberProgress.JOINING) {
      return GroupError.of(ErrorCode.UNKNOWN_MEMBER_ID);
    }
    if ((group instanceof StreamsGroup && group.hasMembers())
        || (group != null && group.isKeptEmpty())) {
      return new GroupError(
          ErrorCode.GROUP_ID_NOT_FOUND, "Group " + group.groupId() + " is not a consumer group.");
    }
    return group instanceof ClassicGroup classic ? upgrade.check(classic) : GroupError.NONE;
  }

  private ConsumerGroup groupFor(GroupBatch batch, String groupId, @Nullable Group group) {
    if (group instanceof ConsumerGroup consumer) {
      return consumer;
    }
    if (group instanceof ClassicGroup classic) {
      return upgrade.upgrade(batch, classic);
    }
    if (group != null) {
      group.delete(batch);
    }
    return begin(groupId);
  }

  private ConsumerGroup begin(String groupId) {
    ConsumerGroup group = new ConsumerGroup(groupId, context, downgrade);
    groups.put(group);
    return group;
  }

  /**
   * Deletes an empty group of another protocol when a classic member wants to join, which then
   * creates a classic one.
   */
  void deleteEmptyGroup(GroupBatch batch, String groupId) {
    Group group = groups.find(groupId);
    if (group != null
        && !(group instanceof ClassicGroup)
        && !group.hasMembers()
        && !group.isKeptEmpty()) {
      group.delete(batch);
      groups.remove(groupId);
    }
  }

  /**
   * Replays a record of a KIP-848 group. Tombstones of a group that has become a classic one are
   * ignored.
   */
  void replay(GroupRecord record) {
    Group group = groups.find(record.groupId());
    if (group instanceof ConsumerGroup consumer) {
      consumer.replay(record);
      if (consumer.durable().isDeleted()) {
        groups.remove(record.groupId());
      }
    } else if (!record.isTombstone()) {
      begin(record.groupId()).replay(record);
    }
  }
}
