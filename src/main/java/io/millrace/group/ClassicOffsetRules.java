package io.millrace.group;

import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.group.GroupError;
import io.millrace.model.group.GroupRequest.CommitOffsets;
import io.millrace.model.group.GroupRequest.FetchOffsets;
import io.millrace.model.group.GroupState;
import java.util.OptionalLong;

/**
 * The rules for committed offsets of a classic group: who may commit, and how long a committed
 * offset is in use.
 */
final class ClassicOffsetRules implements OffsetRules {
  private final ClassicGroup group;
  private final ClassicTopics topics;

  ClassicOffsetRules(ClassicGroup group, ClassicTopics topics) {
    this.group = group;
    this.topics = topics;
  }

  /** Any client may commit while the group is empty, otherwise only members of this generation. */
  @Override
  public GroupError checkCommit(GroupBatch batch, CommitOffsets request) {
    if (group.state() == GroupState.EMPTY && request.generation() < 0) {
      return GroupError.NONE;
    }
    if (!request.identifiesMember()) {
      return new GroupError(
          ErrorCode.UNKNOWN_MEMBER_ID,
          "the group has members, and only they may commit; stop them before you reset its"
              + " offsets");
    }
    GroupError member = group.checkMember(request.member());
    if (member.isError()) {
      return member;
    }
    if (request.generation() != group.generation()) {
      return group.generationMismatch(request.generation());
    }
    if (group.state() == GroupState.COMPLETING_REBALANCE) {
      // The generation is current, but the partitions that it read were assigned in the one before.
      return GroupError.of(ErrorCode.REBALANCE_IN_PROGRESS);
    }
    group.keepAlive(batch, request.member().memberId());
    return GroupError.NONE;
  }

  /**
   * Offsets can be deleted only if the subscriptions are known, which is so for consumers alone.
   */
  @Override
  public GroupError checkOffsetDelete() {
    return group.state() == GroupState.EMPTY
            || group.protocolType().equals(ClassicGroup.CONSUMER_PROTOCOL)
        ? GroupError.NONE
        : GroupError.of(ErrorCode.NON_EMPTY_GROUP);
  }

  @Override
  public GroupError checkCommitted(CommitOffsets request, PartitionId partition) {
    return GroupError.NONE;
  }

  @Override
  public GroupError checkFetch(FetchOffsets request) {
    return GroupError.NONE;
  }

  @Override
  public OptionalLong unusedSinceMs(OffsetCommitValue position) {
    if (group.protocolType().isEmpty()) {
      return OptionalLong.of(position.commitTimestampMs());
    }
    if (group.state() == GroupState.EMPTY) {
      return OptionalLong.of(Math.max(group.sinceMs(), position.commitTimestampMs()));
    }
    return group.state() == GroupState.STABLE && topics.areKnown()
        ? OptionalLong.of(position.commitTimestampMs())
        : OptionalLong.empty();
  }
}
