package io.millrace.group;

import io.millrace.group.GroupRecord.ReconciliationState;
import io.millrace.group.MemberTimers.Wait;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicName;
import io.millrace.model.config.OwnGroupSettings;
import io.millrace.model.group.GroupError;
import io.millrace.model.group.GroupReply.Described;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.GroupState;
import io.millrace.model.group.GroupType;
import io.millrace.model.group.Reader;
import io.millrace.model.image.ImageChanges;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A consumer group whose assignment the server computes (KIP-848). It may have members of the
 * classic protocol as well.
 *
 * <p>Its durable state changes only when records are {@link ConsumerGroupState replayed}.
 */
final class ConsumerGroup implements Group, ClassicProtocol, OffsetRules {
  private final String groupId;
  private final GroupContext context;
  private final ConsumerGroupState state = new ConsumerGroupState();
  private final TopicSubscriptions subscriptions;
  private final Assignors assignors;
  private final MemberTimers timers;
  private final MemberRemoval removal;
  private final ConsumerHeartbeats heartbeats;
  private final ClassicMembership classic;
  private final AssignmentWaiters news;
  private final SplitAnchors anchors;

  ConsumerGroup(String groupId, GroupContext context, GroupDowngrade downgrade) {
    this.groupId = groupId;
    this.context = context;
    this.subscriptions = new TopicSubscriptions(context.rights());
    this.assignors = context.assignors();
    this.timers = new MemberTimers(groupId, context.timers(), this::onTimeout);
    this.removal = new MemberRemoval(this, downgrade);
    this.anchors = new SplitAnchors(groupId, context);
    MemberUpdate update =
        new MemberUpdate(
            groupId,
            state,
            subscriptions,
            new TargetAssignment(groupId, state, subscriptions, context.assignors(), anchors),
            anchors);
    this.heartbeats = new ConsumerHeartbeats(this, update, context);
    this.classic = new ClassicMembership(this, update, context);
    this.news = new AssignmentWaiters(state, anchors, context);
  }

  @Override
  public String groupId() {
    return groupId;
  }

  @Override
  public GroupType type() {
    return GroupType.CONSUMER;
  }

  @Override
  public GroupState state() {
    return state.groupState();
  }

  @Override
  public String protocolType() {
    return ClassicGroup.CONSUMER_PROTOCOL;
  }

  @Override
  public boolean hasMembers() {
    return !state.isEmpty();
  }

  ConsumerGroupState durable() {
    return state;
  }

  MemberTimers timers() {
    return timers;
  }

  MemberRemoval removal() {
    return removal;
  }

  /** Call this before appending records. */
  void beginChange(GroupBatch batch) {
    timers.beginChange(batch);
  }

  @Override
  public boolean isSubscribedTo(TopicName topic) {
    return state.memberValues().stream().anyMatch(member -> subscriptions.wants(member, topic));
  }

  /** True if a partition of a split topic is known to be older than the subscription to it. */
  boolean foundAtSubscription(PartitionId partition) {
    return anchors.foundAtSubscription(partition);
  }

  @Override
  public OffsetRules offsetRules() {
    return this;
  }

  @Override
  public OptionalLong unusedSinceMs(OffsetCommitValue position) {
    // An empty group last changed when its last member left; a group with members no longer
    // subscribes to the topic.
    return state.isEmpty()
        ? OptionalLong.of(Math.max(state.sinceMs(), position.commitTimestampMs()))
        : OptionalLong.of(position.commitTimestampMs());
  }

  @Override
  public GroupError checkCommit(GroupBatch batch, GroupRequest.CommitOffsets request) {
    if (request.generation() < 0 && state.isEmpty()) {
      return GroupError.NONE;
    }
    ConsumerMember member = state.find(request.member().memberId());
    if (member == null) {
      return unknown(request.member());
    }
    GroupError error =
        request.generation() < member.memberEpoch()
            ? GroupError.NONE // checkCommitted decides per partition.
            : member.checkEpoch(request.generation());
    if (!error.isError() && member.isClassic()) {
      keepAlive(batch, member);
    }
    return error;
  }

  @Override
  public GroupError checkCommitted(GroupRequest.CommitOffsets request, PartitionId partition) {
    String memberId = request.member().memberId();
    ConsumerMember member = state.find(memberId);
    return member == null || state.hasOwnedSince(memberId, request.generation(), partition)
        ? GroupError.NONE
        : member.checkEpoch(request.generation());
  }

  @Override
  public GroupError checkFetch(GroupRequest.FetchOffsets request) {
    GroupRequest.Member member = request.member();
    return member == null || request.memberEpoch() < 0
        ? GroupError.NONE
        : checkPositions(member, request.memberEpoch());
  }

  private GroupError checkPositions(GroupRequest.Member who, int epoch) {
    ConsumerMember member = state.find(who.memberId());
    return member == null ? unknown(who) : member.checkEpoch(epoch);
  }

  private static GroupError unknown(GroupRequest.Member who) {
    return new GroupError(
        ErrorCode.UNKNOWN_MEMBER_ID,
        "there is no member '%s' in the group; while it has members, only they may commit"
            .formatted(who.memberId()));
  }

  @Override
  public GroupError checkOffsetDelete() {
    return GroupError.NONE;
  }

  void consumerHeartbeat(
      GroupBatch batch,
      long requestId,
      GroupRequest.ConsumerHeartbeat request,
      Optional<Reader> reader) {
    batch.reply(requestId, heartbeats.handle(batch, request, reader));
  }

  void awaitNews(GroupBatch batch, long requestId, GroupRequest.AwaitNews request) {
    news.await(batch, requestId, request.member().memberId());
  }

  @Override
  public void join(GroupBatch batch, long requestId, GroupRequest.Join request) {
    batch.reply(requestId, classic.join(batch, request));
  }

  @Override
  public void sync(GroupBatch batch, long requestId, GroupRequest.Sync request) {
    batch.reply(requestId, classic.sync(batch, request));
  }

  @Override
  public void heartbeat(GroupBatch batch, long requestId, GroupRequest.Heartbeat request) {
    batch.reply(requestId, classic.heartbeat(batch, request));
  }

  @Override
  public void leave(GroupBatch batch, long requestId, GroupRequest.Leave request) {
    batch.reply(requestId, removal.leave(batch, request));
  }

  @Override
  public Described describe() {
    return ConsumerGroupDescription.of(this);
  }

  @Override
  public void delete(GroupBatch batch) {
    for (String memberId : state.memberIds()) {
      MemberUpdate.appendTombstones(batch, groupId, memberId);
    }
    batch.append(new GroupRecord.TargetAssignmentEpoch(groupId, null));
    batch.append(new GroupRecord.ConsumerGroupEpoch(groupId, null));
  }

  /** Replays a record of this group; records of offsets and classic groups are ignored. */
  void replay(GroupRecord record) {
    if (record instanceof GroupRecord.ConsumerGroupEpoch epoch) {
      state.replay(epoch);
    } else if (record instanceof GroupRecord.ConsumerMemberStored member) {
      state.replay(member);
    } else if (record instanceof GroupRecord.TargetAssignmentEpoch epoch) {
      state.replay(epoch);
    } else if (record instanceof GroupRecord.TargetAssignmentStored target) {
      state.replay(target);
    } else if (record instanceof GroupRecord.CurrentAssignmentStored current) {
      state.replay(current);
    }
    news.onChange();
  }

  /** The assignor that the present members chose. */
  String assignorName() {
    return assignors.chosenBy(state.memberValues()).name();
  }

  @Override
  public void onImage(GroupBatch batch, ImageChanges changes) {
    // The target assignment is checked at the next heartbeat, whose response tells members of it.
    // After a split, half of the keys would wait for that.
    for (ImageChanges.Change change : changes.changed()) {
      if (change.now().splits().isStale(change.before().partitions().size())
          && isSubscribedTo(change.now().name())
          && state.epoch() == state.targetEpoch()) {
        beginChange(batch);
        MemberUpdate.appendEpoch(batch, groupId, state.epoch() + 1, RebalanceReasons.split());
        return;
      }
    }
  }

  @Override
  public void start(long nowNanos) {
    for (ConsumerMember member : state.members()) {
      timers.start(nowNanos, member.memberId(), Wait.HEARTBEAT, sessionTimeoutMs(member));
      if (isRevoking(member)) {
        timers.start(
            nowNanos, member.memberId(), Wait.REVOCATION, member.value().rebalanceTimeoutMs());
      }
    }
  }

  @Override
  public void stop() {
    timers.stopAll();
    news.stop();
  }

  @Override
  public void forget(long requestId) {
    news.forget(requestId);
  }

  /** Restarts the member's session timeout. */
  void keepAlive(GroupBatch batch, ConsumerMember member) {
    timers.start(batch.nowNanos(), member.memberId(), Wait.HEARTBEAT, sessionTimeoutMs(member));
  }

  private int sessionTimeoutMs(ConsumerMember member) {
    return member
        .classic()
        .map(GroupRecord.ClassicPart::sessionTimeoutMs)
        .orElseGet(() -> context.setting(groupId, OwnGroupSettings.CONSUMER_SESSION_TIMEOUT_MS));
  }

  /** Whether the member must revoke partitions in time; classic members have other timeouts. */
  static boolean isRevoking(ConsumerMember member) {
    return !member.isClassic()
        && member.progress().state() == ReconciliationState.UNREVOKED_PARTITIONS;
  }

  private void onTimeout(GroupBatch batch, String memberId, Wait wait, long timeoutMs) {
    ConsumerMember member = state.find(memberId);
    if (member != null) {
      removal.remove(
          batch,
          List.of(member),
          RebalanceReasons.timedOut(memberId, member.value().origin(), wait, timeoutMs));
    }
  }

  @Override
  public long sizeBytes() {
    return state.sizeBytes();
  }
}
