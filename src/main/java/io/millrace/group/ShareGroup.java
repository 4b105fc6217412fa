package io.millrace.group;

import io.millrace.group.GroupRecord.ShareGroupValue;
import io.millrace.group.MemberTimers.Wait;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicName;
import io.millrace.model.config.OwnShareSettings;
import io.millrace.model.group.GroupError;
import io.millrace.model.group.GroupReply.ConsumerHeartbeatDone;
import io.millrace.model.group.GroupReply.Described;
import io.millrace.model.group.GroupReply.DescribedMember;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.GroupRequest.ShareHeartbeat;
import io.millrace.model.group.GroupState;
import io.millrace.model.group.GroupType;
import io.millrace.model.group.OpaqueBytes;
import io.millrace.model.group.TopicPartitions;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.ImageChanges;
import io.millrace.model.image.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The workers of a queue (KIP-932). Several may have one partition, so a new assignment holds at
 * once, and each member learns of it with its next heartbeat. The group has no committed offsets:
 * its progress is with the coordinator of its state, and it stays until it is deleted.
 *
 * <p>Its durable state changes only when records are replayed.
 */
final class ShareGroup implements Group, OffsetRules {
  /** A group that has had no members; the first one's epoch is 2, as in Kafka. */
  static final ShareGroupValue NEW = new ShareGroupValue(1, 0, "");

  private static final String ASSIGNOR = "simple";

  private final String groupId;
  private final GroupContext context;
  private final MemberTimers timers;
  private final TreeMap<String, ShareMember> members = new TreeMap<>();
  private @Nullable ShareGroupValue value;
  private long sizeBytes;

  /** The image in which the assigned topics were last found unchanged. */
  private @Nullable ClusterImage checkedIn;

  /**
   * The end of the latest wait of a worker that is no member. A new coordinator learns it again.
   */
  private OptionalLong takenUntilNanos = OptionalLong.empty();

  ShareGroup(String groupId, GroupContext context) {
    this.groupId = groupId;
    this.context = context;
    this.timers = new MemberTimers(groupId, context.timers(), this::onTimeout);
  }

  @Nullable ShareMember find(String memberId) {
    return members.get(memberId);
  }

  void onTake(long nowNanos, int waitMs) {
    long endNanos = nowNanos + TimeUnit.MILLISECONDS.toNanos(waitMs);
    if (endNanos - takenUntilNanos.orElse(endNanos) >= 0) {
      takenUntilNanos = OptionalLong.of(endNanos);
    }
  }

  /** The time for which workers that are no members still count as present; 0 or less if none. */
  long inUseMs(long nowNanos) {
    return takenUntilNanos.isEmpty()
        ? 0
        : TimeUnit.NANOSECONDS.toMillis(takenUntilNanos.getAsLong() - nowNanos)
            + context.setting(groupId, OwnShareSettings.SESSION_TIMEOUT_MS);
  }

  /** Why this heartbeat is refused; none if it is not. */
  GroupError check(ShareHeartbeat request) {
    ShareMember member = members.get(request.memberId());
    if (request.memberEpoch() == MemberProgress.JOINING) {
      int maxSize = context.config().maxShareSize();
      return member == null && members.size() >= maxSize
          ? new GroupError(
              ErrorCode.GROUP_MAX_SIZE_REACHED,
              "the group has as many members as group.share.max.size allows: " + maxSize)
          : GroupError.NONE;
    } else if (member == null) {
      return GroupError.of(ErrorCode.UNKNOWN_MEMBER_ID);
    }
    int epoch = request.memberEpoch();
    return epoch == MemberProgress.LEAVING
            || epoch == member.epoch()
            || epoch == member.previousEpoch()
        ? GroupError.NONE
        : new GroupError(
            ErrorCode.FENCED_MEMBER_EPOCH,
            "member %s is at epoch %s, not %s; it must rejoin"
                .formatted(request.memberId(), member.epoch(), epoch));
  }

  /** Handles a heartbeat that has passed {@link #check}. */
  ConsumerHeartbeatDone heartbeat(GroupBatch batch, ShareHeartbeat request) {
    String memberId = request.memberId();
    ShareMember known = members.get(memberId);
    if (known != null && request.memberEpoch() == MemberProgress.LEAVING) {
      remove(batch, memberId, RebalanceReasons.left(memberId, known.origin(), ""));
      return new ConsumerHeartbeatDone(GroupError.NONE, memberId, MemberProgress.LEAVING, 0, null);
    }
    timers.beginChange(batch);
    startSession(batch.nowNanos(), memberId);
    ShareMember member = updated(known, request);
    String cause =
        known == null
            ? RebalanceReasons.joined(memberId, member.origin())
            : !known.topics().equals(member.topics())
                ? RebalanceReasons.subscribed(memberId, member.origin())
                : haveTopicsChanged(batch.image()) ? RebalanceReasons.topicsChanged() : null;
    if (cause == null) {
      member = member.at(value().epoch());
    } else {
      TreeMap<String, ShareMember> next = new TreeMap<>(members);
      next.put(memberId, member);
      member = member.withAssigned(rebalance(batch, next, memberId, cause)).at(value().epoch() + 1);
    }
    if (!member.equals(known)) {
      batch.append(new GroupRecord.ShareMemberStored(groupId, memberId, member));
    }
    boolean tells =
        request.memberEpoch() != member.epoch() || request.subscribedTopicNames() != null;
    return new ConsumerHeartbeatDone(
        GroupError.NONE,
        memberId,
        member.epoch(),
        context.setting(groupId, OwnShareSettings.HEARTBEAT_INTERVAL_MS),
        tells ? member.assigned() : null);
  }

  private static ShareMember updated(@Nullable ShareMember known, ShareHeartbeat request) {
    ShareMember base =
        known == null
            ? new ShareMember(request.origin(), Optional.empty(), List.of(), 0, 0, List.of())
            : known;
    List<String> names = request.subscribedTopicNames();
    return new ShareMember(
        request.origin(),
        Optional.ofNullable(request.rackId()).or(base::rackId),
        names == null ? base.topics() : names.stream().distinct().sorted().toList(),
        base.epoch(),
        base.previousEpoch(),
        base.assigned());
  }

  private boolean haveTopicsChanged(ClusterImage image) {
    if (image == checkedIn) {
      return false;
    }
    checkedIn = image;
    return hashOf(topicsOf(members, image)) != value().topicsHash();
  }

  /**
   * Begins an epoch with these members. Stores those whose partitions change, except one, whose
   * partitions it returns.
   */
  private List<TopicPartitions> rebalance(
      GroupBatch batch, SortedMap<String, ShareMember> next, String exceptId, String cause) {
    List<TopicImage> topics = topicsOf(next, batch.image());
    Map<String, List<TopicPartitions>> assigned = ShareAssignor.assign(next, topics);
    batch.append(
        new GroupRecord.ShareGroupStored(
            groupId, new ShareGroupValue(value().epoch() + 1, hashOf(topics), cause)));
    next.forEach(
        (memberId, member) -> {
          List<TopicPartitions> partitions = assigned.getOrDefault(memberId, List.of());
          if (!memberId.equals(exceptId) && !partitions.equals(member.assigned())) {
            batch.append(
                new GroupRecord.ShareMemberStored(
                    groupId, memberId, member.withAssigned(partitions)));
          }
        });
    return assigned.getOrDefault(exceptId, List.of());
  }

  private static List<TopicImage> topicsOf(Map<String, ShareMember> of, ClusterImage image) {
    return of.values().stream()
        .flatMap(member -> member.topics().stream())
        .distinct()
        .sorted()
        .filter(TopicName::isValid)
        .flatMap(name -> image.topic(new TopicName(name)).stream())
        .toList();
  }

  private static long hashOf(List<TopicImage> topics) {
    long hash = 0;
    for (TopicImage topic : topics) {
      hash =
          31 * hash
              + topic.id().leastSignificantBits() * (2L * topic.partitions().size() + 1)
              + topic.partitions().size();
    }
    return hash;
  }

  private void remove(GroupBatch batch, String memberId, String cause) {
    timers.beginChange(batch);
    timers.forget(memberId);
    TreeMap<String, ShareMember> next = new TreeMap<>(members);
    next.remove(memberId);
    batch.append(new GroupRecord.ShareMemberStored(groupId, memberId, null));
    rebalance(batch, next, memberId, cause);
  }

  private void startSession(long nowNanos, String memberId) {
    timers.start(
        nowNanos,
        memberId,
        Wait.HEARTBEAT,
        context.setting(groupId, OwnShareSettings.SESSION_TIMEOUT_MS));
  }

  private void onTimeout(GroupBatch batch, String memberId, Wait wait, long timeoutMs) {
    ShareMember member = members.get(memberId);
    if (member != null) {
      remove(
          batch, memberId, RebalanceReasons.timedOut(memberId, member.origin(), wait, timeoutMs));
    }
  }

  /** Replays a record of this group; they may come in any order that compaction can leave. */
  void replay(GroupRecord record) {
    if (record instanceof GroupRecord.ShareGroupStored stored) {
      value = stored.value();
    } else if (record instanceof GroupRecord.ShareMemberStored stored) {
      ShareMember member = stored.value();
      ShareMember before =
          member == null
              ? members.remove(stored.memberId())
              : members.put(stored.memberId(), member);
      sizeBytes +=
          GroupSizes.of(stored.memberId(), member) - GroupSizes.of(stored.memberId(), before);
    }
  }

  boolean isDeleted() {
    return value == null && members.isEmpty();
  }

  private ShareGroupValue value() {
    return Objects.requireNonNullElse(value, NEW);
  }

  @Override
  public String groupId() {
    return groupId;
  }

  @Override
  public GroupType type() {
    return GroupType.SHARE;
  }

  @Override
  public GroupState state() {
    return hasMembers() ? GroupState.STABLE : GroupState.EMPTY;
  }

  @Override
  public String protocolType() {
    return "share";
  }

  @Override
  public boolean hasMembers() {
    return !members.isEmpty();
  }

  @Override
  public boolean isKeptEmpty() {
    return true;
  }

  @Override
  public boolean isSubscribedTo(TopicName topic) {
    return members.values().stream().anyMatch(member -> member.topics().contains(topic.value()));
  }

  @Override
  public Described describe() {
    List<DescribedMember> described = new ArrayList<>();
    members.forEach(
        (memberId, member) ->
            described.add(
                new DescribedMember(
                    new GroupRequest.Member(memberId, Optional.empty()),
                    member.origin(),
                    GroupType.SHARE,
                    member.epoch(),
                    member.rackId(),
                    OpaqueBytes.EMPTY,
                    OpaqueBytes.EMPTY,
                    member.topics(),
                    "",
                    member.assigned(),
                    member.assigned())));
    int epoch = value().epoch();
    return new Described(
        GroupError.NONE,
        groupId,
        type(),
        state(),
        epoch,
        epoch,
        protocolType(),
        ASSIGNOR,
        value().rebalanceCause(),
        described);
  }

  @Override
  public void delete(GroupBatch batch) {
    batch.append(new GroupRecord.ShareGroupStored(groupId, null));
  }

  @Override
  public void onImage(GroupBatch batch, ImageChanges changes) {
    // The topics are checked at the next heartbeat, whose response tells of new partitions.
  }

  @Override
  public void start(long nowNanos) {
    members.keySet().forEach(memberId -> startSession(nowNanos, memberId));
  }

  @Override
  public void stop() {
    timers.stopAll();
  }

  @Override
  public void forget(long requestId) {
    // No request waits here.
  }

  @Override
  public long sizeBytes() {
    return sizeBytes;
  }

  @Override
  public OffsetRules offsetRules() {
    return this;
  }

  @Override
  public OptionalLong unusedSinceMs(OffsetCommitValue position) {
    return OptionalLong.of(position.commitTimestampMs());
  }

  @Override
  public GroupError checkCommit(GroupBatch batch, GroupRequest.CommitOffsets request) {
    return checkOffsetDelete();
  }

  @Override
  public GroupError checkCommitted(GroupRequest.CommitOffsets request, PartitionId partition) {
    return checkOffsetDelete();
  }

  @Override
  public GroupError checkFetch(GroupRequest.FetchOffsets request) {
    return GroupError.NONE;
  }

  @Override
  public GroupError checkOffsetDelete() {
    return new GroupError(
        ErrorCode.GROUP_ID_NOT_FOUND,
        "Group %s is a share group, which has no committed offsets.".formatted(groupId));
  }
}
