package io.millrace.group;

import io.millrace.group.GroupRecord.ConsumerMemberValue;
import io.millrace.group.TargetAssignment.HandOver;
import io.millrace.model.group.Reader;
import io.millrace.model.group.TopicPartitions;
import io.millrace.model.image.ClusterImage;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The update of a KIP-848 group on a heartbeat or join of a member, in either protocol: stores the
 * member's subscription; if that or the topics changed, begins a new group epoch with a new target
 * assignment; and moves the member one step towards its target.
 */
final class MemberUpdate {
  /** The epoch of a group without members, so that the first member's epoch is 2, as in Kafka. */
  private static final int FIRST_EPOCH = 1;

  private final String groupId;
  private final ConsumerGroupState state;
  private final TopicSubscriptions subscriptions;
  private final TargetAssignment targetAssignment;
  private final SplitAnchors anchors;

  /** The image for which the target was last found to cover all topics. */
  private @Nullable ClusterImage checkedImage;

  MemberUpdate(
      String groupId,
      ConsumerGroupState state,
      TopicSubscriptions subscriptions,
      TargetAssignment targetAssignment,
      SplitAnchors anchors) {
    this.anchors = anchors;
    this.groupId = groupId;
    this.state = state;
    this.subscriptions = subscriptions;
    this.targetAssignment = targetAssignment;
  }

  /**
   * A heartbeat or join of a member.
   *
   * @param base the member as it was, or as it begins
   * @param isNew whether it is new to the group; the successor of a static member is not
   * @param predecessor the member that it replaces; null unless it is a static member that rejoined
   * @param value its complete subscription as of now
   * @param owned the partitions that it reports as owned; null if it does not report them
   */
  record MemberRequest(
      ConsumerMember base,
      boolean isNew,
      @Nullable String predecessor,
      ConsumerMemberValue value,
      @Nullable List<TopicPartitions> owned) {

    String memberId() {
      return base.memberId();
    }

    @Nullable HandOver handOver() {
      return predecessor == null ? null : new HandOver(predecessor, memberId());
    }
  }

  /** Appends the records of the update, and returns the member as it is after them. */
  ConsumerMember apply(GroupBatch batch, MemberRequest request) {
    if (request.predecessor() != null) {
      appendTombstones(batch, groupId, request.predecessor());
    }
    boolean appears = request.isNew() || request.predecessor() != null;
    if (appears || !request.value().equals(request.base().value())) {
      batch.append(
          new GroupRecord.ConsumerMemberStored(groupId, request.memberId(), request.value()));
    }
    String cause = newEpochCause(batch, request);
    int epoch = Math.max(FIRST_EPOCH, state.epoch());
    if (cause != null) {
      epoch++;
      appendEpoch(batch, groupId, epoch, cause);
    }
    return reconcile(batch, request, epoch, target(batch, request, epoch));
  }

  static void appendEpoch(GroupBatch batch, String groupId, int epoch, String cause) {
    batch.append(
        new GroupRecord.ConsumerGroupEpoch(
            groupId, new GroupRecord.ConsumerGroupValue(epoch, batch.stampMs(), cause)));
  }

  static void appendTombstones(GroupBatch batch, String groupId, String memberId) {
    batch.append(new GroupRecord.CurrentAssignmentStored(groupId, memberId, null));
    batch.append(new GroupRecord.TargetAssignmentStored(groupId, memberId, null));
    batch.append(new GroupRecord.ConsumerMemberStored(groupId, memberId, null));
  }

  /** Why a new epoch begins, in one sentence; null if the epoch stays. */
  private @Nullable String newEpochCause(GroupBatch batch, MemberRequest request) {
    ConsumerMemberValue before = request.base().value();
    ConsumerMemberValue now = request.value();
    if (request.isNew()) {
      return RebalanceReasons.joined(request.memberId(), now.origin());
    }
    if (!now.subscribedTopicNames().equals(before.subscribedTopicNames())
        || !now.subscribedTopicRegex().equals(before.subscribedTopicRegex())
        || !TopicConditions.of(now).equals(TopicConditions.of(before))
        || !now.reader().map(Reader::user).equals(before.reader().map(Reader::user))
        || !now.reader().map(Reader::groups).equals(before.reader().map(Reader::groups))) {
      return RebalanceReasons.subscribed(request.memberId(), now.origin());
    }
    if (!now.serverAssignor().equals(before.serverAssignor())) {
      return RebalanceReasons.choseAssignor(request.memberId(), now.origin(), now.serverAssignor());
    }
    if (checkedImage != batch.image() && state.epoch() == state.targetEpoch()) {
      checkedImage = batch.image();
      if (!state.targetCovers(subscriptions.partitionCounts(state.memberValues(), batch.image()))
          || state.members().stream().anyMatch(member -> isBeyondRights(member, batch.image()))) {
        return RebalanceReasons.topicsChanged();
      }
    }
    return state.epoch() == state.targetEpoch() && targetAssignment.isOutdatedByCommits(batch, now)
        ? RebalanceReasons.crossedSplit()
        : null;
  }

  /** Whether a member is to read a topic that it may not read any more. */
  private boolean isBeyondRights(ConsumerMember member, ClusterImage image) {
    return member.value().reader().isPresent()
        && !subscriptions
            .topicsOf(member.value(), image)
            .containsAll(state.target(member.memberId()).topics());
  }

  private AssignedPartitions target(GroupBatch batch, MemberRequest request, int epoch) {
    if (epoch == state.targetEpoch()) {
      AssignedPartitions kept = targetAssignment.currentOf(request.memberId(), request.handOver());
      if (request.predecessor() != null) {
        batch.append(
            new GroupRecord.TargetAssignmentStored(
                groupId, request.memberId(), kept.toTopicPartitions()));
      }
      return kept;
    }
    Map<String, ConsumerMemberValue> members = new TreeMap<>();
    state.members().forEach(member -> members.put(member.memberId(), member.value()));
    members.put(request.memberId(), request.value());
    if (request.predecessor() != null) {
      members.remove(request.predecessor());
    }
    checkedImage = batch.image();
    return targetAssignment
        .compute(batch, epoch, members, request.handOver())
        .getOrDefault(request.memberId(), AssignedPartitions.EMPTY);
  }

  private ConsumerMember reconcile(
      GroupBatch batch, MemberRequest request, int epoch, AssignedPartitions target) {
    MemberProgress before = request.base().progress();
    MemberProgress after =
        new Reconciliation(
                epoch,
                target,
                anchors.restrict(
                    (topicId, partition) -> isFreeFor(request, state.owner(topicId, partition))),
                request.owned())
            .next(before);
    if (request.isNew() || request.predecessor() != null || !after.equals(before)) {
      batch.append(
          new GroupRecord.CurrentAssignmentStored(groupId, request.memberId(), after.toValue()));
    }
    return new ConsumerMember(request.memberId(), request.value(), after);
  }

  /** Whether a partition is free for the member: unowned, its own, or its predecessor's. */
  private static boolean isFreeFor(MemberRequest request, @Nullable String owner) {
    return owner == null || owner.equals(request.memberId()) || owner.equals(request.predecessor());
  }
}
