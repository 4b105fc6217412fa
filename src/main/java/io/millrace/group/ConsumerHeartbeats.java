package io.millrace.group;

import io.millrace.group.GroupRecord.ConsumerMemberValue;
import io.millrace.group.MemberTimers.Wait;
import io.millrace.group.MemberUpdate.MemberRequest;
import io.millrace.model.ErrorCode;
import io.millrace.model.config.OwnGroupSettings;
import io.millrace.model.group.GroupError;
import io.millrace.model.group.GroupReply.ConsumerHeartbeatDone;
import io.millrace.model.group.GroupRequest.ConsumerHeartbeat;
import io.millrace.model.group.Reader;
import io.millrace.model.group.TopicPartitions;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The handler of ConsumerGroupHeartbeat requests of one group: members join, stay alive and leave
 * by them. Requests were checked by {@link HeartbeatRules} before.
 */
final class ConsumerHeartbeats {
  private final ConsumerGroup group;
  private final ConsumerGroupState state;
  private final MemberUpdate update;
  private final ConsumerGroupConfig config;
  private final GroupContext context;

  ConsumerHeartbeats(ConsumerGroup group, MemberUpdate update, GroupContext context) {
    this.group = group;
    this.state = group.durable();
    this.update = update;
    this.config = context.consumerConfig();
    this.context = context;
  }

  /**
   * @param reader the member, if ACLs bind it
   */
  ConsumerHeartbeatDone handle(
      GroupBatch batch, ConsumerHeartbeat request, Optional<Reader> reader) {
    if (request.memberEpoch() == MemberProgress.LEAVING
        || request.memberEpoch() == MemberProgress.STATIC_MEMBER_LEFT) {
      return leave(batch, request);
    }
    if (request.memberEpoch() == MemberProgress.JOINING) {
      return join(batch, request, reader);
    }
    ConsumerMember member = state.find(request.member());
    GroupError error = checkMembership(request, member);
    if (member == null || error.isError()) {
      return ConsumerHeartbeatDone.refused(error);
    }
    return proceed(batch, request, reader, member, false, null);
  }

  private ConsumerHeartbeatDone join(
      GroupBatch batch, ConsumerHeartbeat request, Optional<Reader> reader) {
    String memberId = request.member().memberId();
    if (memberId.isEmpty()) {
      memberId = context.ids().get().toString();
    }
    ConsumerMember known = state.find(memberId);
    ConsumerMember holder = request.member().instanceId().map(state::findStatic).orElse(null);
    if (holder != null && !holder.memberId().equals(memberId)) {
      if (!holder.isClassic() && holder.memberEpoch() != MemberProgress.STATIC_MEMBER_LEFT) {
        return instanceIdInUse(holder);
      }
      group.timers().forget(holder.memberId());
      ConsumerMember successor =
          new ConsumerMember(memberId, holder.value(), holder.progress().handedOver());
      return proceed(batch, request, reader, successor, false, holder.memberId());
    }
    if (known != null && known.memberEpoch() == MemberProgress.STATIC_MEMBER_LEFT) {
      return proceed(
          batch, request, reader, known.with(known.progress().handedOver()), false, null);
    }
    if (known != null) {
      // The member was fenced and has revoked all partitions, or the response to its first join was
      // lost.
      return proceed(batch, request, reader, known, false, null);
    }
    if (state.size() >= config.maxSize()) {
      return ConsumerHeartbeatDone.refused(
          new GroupError(
              ErrorCode.GROUP_MAX_SIZE_REACHED,
              "the group has %s members, the most that group.consumer.max.size allows"
                  .formatted(state.size())));
    }
    ConsumerMember fresh = new ConsumerMember(memberId, nothing(request), MemberProgress.NEW);
    return proceed(batch, request, reader, fresh, true, null);
  }

  private static ConsumerMemberValue nothing(ConsumerHeartbeat request) {
    return new ConsumerMemberValue(
        Optional.empty(),
        Optional.empty(),
        request.origin(),
        0,
        List.of(),
        "",
        "",
        Optional.empty(),
        Optional.empty());
  }

  private static ConsumerHeartbeatDone instanceIdInUse(ConsumerMember holder) {
    return ConsumerHeartbeatDone.refused(
        new GroupError(
            ErrorCode.UNRELEASED_INSTANCE_ID,
            "member %s uses this group.instance.id and has not left or timed out yet"
                .formatted(holder.memberId())));
  }

  private ConsumerHeartbeatDone proceed(
      GroupBatch batch,
      ConsumerHeartbeat request,
      Optional<Reader> reader,
      ConsumerMember base,
      boolean isNew,
      @Nullable String predecessor) {
    group.beginChange(batch);
    ConsumerMember after =
        update.apply(
            batch,
            new MemberRequest(
                base,
                isNew,
                predecessor,
                newValue(request, reader, base.value()),
                request.ownedPartitions()));
    group.keepAlive(batch, after);
    updateRevocationTimeout(batch, base, after);
    boolean tells =
        !after.progress().assigned().equals(base.progress().assigned())
            || (isFull(request) && !(isNew && TopicConditions.isTakingOver(state, after)));
    return new ConsumerHeartbeatDone(
        GroupError.NONE,
        after.memberId(),
        after.memberEpoch(),
        context.setting(group.groupId(), OwnGroupSettings.CONSUMER_HEARTBEAT_INTERVAL_MS),
        tells ? after.progress().assigned().toTopicPartitions() : null);
  }

  /** The timeout runs from the first request to revoke partitions. */
  private void updateRevocationTimeout(
      GroupBatch batch, ConsumerMember before, ConsumerMember after) {
    group.timers().stop(after.memberId(), Wait.JOIN);
    group.timers().stop(after.memberId(), Wait.SYNC);
    if (!ConsumerGroup.isRevoking(after)) {
      group.timers().stop(after.memberId(), Wait.REVOCATION);
    } else if (!after.progress().equals(before.progress())) {
      group
          .timers()
          .start(
              batch.nowNanos(),
              after.memberId(),
              Wait.REVOCATION,
              after.value().rebalanceTimeoutMs());
    }
  }

  /**
   * Whether the request has all fields, as after a join or a lost response; the response then has
   * all, too.
   */
  private static boolean isFull(ConsumerHeartbeat request) {
    return request.memberEpoch() == MemberProgress.JOINING
        || (request.rebalanceTimeoutMs() >= 0
            && (request.subscribedTopicNames() != null || request.subscribedTopicRegex() != null)
            && request.ownedPartitions() != null);
  }

  /** The member's last subscription, updated with the fields that the request has. */
  private static ConsumerMemberValue newValue(
      ConsumerHeartbeat request, Optional<Reader> reader, ConsumerMemberValue last) {
    List<String> names = request.subscribedTopicNames();
    String regex =
        Objects.requireNonNullElse(request.subscribedTopicRegex(), last.subscribedTopicRegex());
    // A static member that joins again without its condition has none.
    boolean keepsRack =
        request.rackId() == null
            && (request.memberEpoch() != MemberProgress.JOINING
                || TopicConditions.of(last).isEmpty());
    return new ConsumerMemberValue(
        request.member().instanceId().or(last::instanceId),
        keepsRack ? last.rackId() : Optional.ofNullable(request.rackId()),
        request.origin(),
        request.rebalanceTimeoutMs() < 0 ? last.rebalanceTimeoutMs() : request.rebalanceTimeoutMs(),
        names == null ? last.subscribedTopicNames() : names.stream().distinct().sorted().toList(),
        regex,
        Objects.requireNonNullElse(request.serverAssignor(), last.serverAssignor()),
        Optional.empty(),
        regex.isEmpty() ? Optional.empty() : reader);
  }

  private ConsumerHeartbeatDone leave(GroupBatch batch, ConsumerHeartbeat request) {
    ConsumerMember member = state.find(request.member());
    GroupError error = checkIdentity(request, member);
    if (member == null || error.isError()) {
      return ConsumerHeartbeatDone.refused(error);
    }
    if (request.memberEpoch() == MemberProgress.STATIC_MEMBER_LEFT) {
      // The session keeps running: a static member must rejoin before it ends.
      group.beginChange(batch);
      group.timers().stop(member.memberId(), Wait.REVOCATION);
      batch.append(
          new GroupRecord.CurrentAssignmentStored(
              group.groupId(), member.memberId(), member.progress().staticMemberLeft().toValue()));
    } else {
      group
          .removal()
          .remove(
              batch,
              List.of(member),
              RebalanceReasons.left(member.memberId(), member.value().origin(), ""));
    }
    return new ConsumerHeartbeatDone(
        GroupError.NONE, member.memberId(), request.memberEpoch(), 0, null);
  }

  private static GroupError checkIdentity(
      ConsumerHeartbeat request, @Nullable ConsumerMember member) {
    if (member == null) {
      return GroupError.of(ErrorCode.UNKNOWN_MEMBER_ID);
    }
    return member.memberId().equals(request.member().memberId())
        ? GroupError.NONE
        : GroupError.of(ErrorCode.FENCED_INSTANCE_ID);
  }

  private static GroupError checkMembership(
      ConsumerHeartbeat request, @Nullable ConsumerMember member) {
    GroupError error = checkIdentity(request, member);
    return member == null || error.isError() ? error : checkEpoch(request, member);
  }

  /**
   * A member may be one epoch behind if it owns only partitions of the last response: then that
   * response was lost. Any other member is fenced and must rejoin.
   */
  private static GroupError checkEpoch(ConsumerHeartbeat request, ConsumerMember member) {
    int requestEpoch = request.memberEpoch();
    List<TopicPartitions> owned = request.ownedPartitions();
    MemberProgress progress = member.progress();
    boolean isResponseLost =
        requestEpoch < progress.memberEpoch()
            && requestEpoch == progress.previousMemberEpoch()
            && owned != null
            && progress.assigned().containsAll(owned);
    if (requestEpoch == progress.memberEpoch() || isResponseLost) {
      return GroupError.NONE;
    }
    return new GroupError(
        ErrorCode.FENCED_MEMBER_EPOCH,
        "member %s is at epoch %s, not %s; it must revoke its partitions and rejoin"
            .formatted(member.memberId(), progress.memberEpoch(), requestEpoch));
  }
}
