package io.millrace.group;

import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicPartition;
import io.millrace.model.group.GroupError;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupReply.PartitionResult;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.GroupRequest.OffsetCommit;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TopicImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Handler of requests that commit and delete offsets. */
final class OffsetRequests {
  private final Groups groups;
  private final Offsets offsets;
  private final GroupAges ages;
  private final GroupConfig config;
  private final GroupGrowth growth;

  OffsetRequests(
      Groups groups, Offsets offsets, GroupAges ages, GroupConfig config, GroupGrowth growth) {
    this.ages = ages;
    this.growth = growth;
    this.groups = groups;
    this.offsets = offsets;
    this.config = config;
  }

  void commit(GroupBatch batch, long requestId, GroupRequest.CommitOffsets request) {
    GroupError refusal = checkCommit(batch, request);
    batch.reply(requestId, commitEach(batch, request, refusal, false, batch::append));
  }

  /**
   * Commits offsets in a transaction, after {@link #checkCommit} as far as the client identifies
   * itself.
   *
   * @return the records that take effect with the transaction
   */
  List<GroupRecord> commitPending(
      GroupBatch batch, long requestId, GroupRequest.CommitOffsets request) {
    GroupError refusal =
        request.identifiesMember() ? inTransaction(checkCommit(batch, request)) : GroupError.NONE;
    List<GroupRecord> records = new ArrayList<>();
    GroupReply.OffsetsCommitted reply = commitEach(batch, request, refusal, true, records::add);
    List<PartitionResult> results =
        reply.partitions().stream()
            .map(one -> new PartitionResult(one.partition(), inTransaction(one.error())))
            .toList();
    batch.reply(requestId, new GroupReply.OffsetsCommitted(refusal, results));
    return records;
  }

  /** Producers abort the transaction after ILLEGAL_GENERATION, and give up after other errors. */
  private static GroupError inTransaction(GroupError error) {
    return switch (error.code()) {
      // Members get their new partitions later, and then wait until the transaction has ended.
      case REBALANCE_IN_PROGRESS -> GroupError.NONE;
      case GROUP_ID_NOT_FOUND, STALE_MEMBER_EPOCH ->
          new GroupError(ErrorCode.ILLEGAL_GENERATION, error.reason());
      default -> error;
    };
  }

  private GroupReply.OffsetsCommitted commitEach(
      GroupBatch batch,
      GroupRequest.CommitOffsets request,
      GroupError refusal,
      boolean isTransactional,
      Consumer<GroupRecord> records) {
    GroupGrowth.Commit memory = growth.commit(request.groupId(), isTransactional);
    List<GroupRecord> accepted = new ArrayList<>();
    List<PartitionResult> results = new ArrayList<>();
    for (OffsetCommit commit : request.offsets()) {
      GroupError error =
          refusal.isError() ? refusal : commitOne(batch, request, commit, memory, accepted::add);
      if (memory.isRefusedWhole()) {
        return commitEach(batch, request, error, isTransactional, records);
      }
      results.add(new PartitionResult(commit.partition(), error));
    }
    accepted.forEach(records);
    return new GroupReply.OffsetsCommitted(refusal, results);
  }

  private GroupError checkCommit(GroupBatch batch, GroupRequest.CommitOffsets request) {
    Group group = groups.find(request.groupId());
    if (group != null) {
      return isResetOfUnreadTopics(group, request)
          ? GroupError.NONE
          : group.offsetRules().checkCommit(batch, request);
    }
    if (request.generation() < 0) {
      return GroupError.NONE;
    }
    return GroupError.of(
        offsets.hasAny(request.groupId())
            ? ErrorCode.UNKNOWN_MEMBER_ID
            : ErrorCode.GROUP_ID_NOT_FOUND);
  }

  /** No member's commit can undo such a reset, so the rule is that for deleting offsets. */
  private static boolean isResetOfUnreadTopics(Group group, GroupRequest.CommitOffsets request) {
    return !request.identifiesMember()
        && !request.offsets().isEmpty()
        && !group.offsetRules().checkOffsetDelete().isError()
        && request.offsets().stream()
            .map(commit -> commit.partition().topic())
            .distinct()
            .noneMatch(group::isSubscribedTo);
  }

  private GroupError commitOne(
      GroupBatch batch,
      GroupRequest.CommitOffsets request,
      OffsetCommit commit,
      GroupGrowth.Commit memory,
      Consumer<GroupRecord> records) {
    PartitionId partition = existing(batch.image(), commit.partition());
    if (partition == null) {
      return GroupError.of(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    }
    Group group = groups.find(request.groupId());
    GroupError refusal =
        group == null ? GroupError.NONE : group.offsetRules().checkCommitted(request, partition);
    if (refusal.isError()) {
      return refusal;
    }
    int metadataLength = commit.metadata().length();
    if (metadataLength > config.offsetMetadataMaxBytes()) {
      return new GroupError(
          ErrorCode.OFFSET_METADATA_TOO_LARGE,
          "the offset's metadata has %s characters, offset.metadata.max.bytes allows %s"
              .formatted(metadataLength, config.offsetMetadataMaxBytes()));
    }
    OffsetCommitValue value =
        new OffsetCommitValue(
            commit.partition().topic(),
            commit.offset(),
            commit.leaderEpoch(),
            commit.metadata(),
            batch.stampMs(),
            batch.image().version(),
            initialPartitionCount(batch.image(), request.groupId(), partition));
    GroupError error = memory.take(partition, value);
    if (!error.isError()) {
      records.accept(new GroupRecord.OffsetCommitted(request.groupId(), partition, value));
    }
    return error;
  }

  private int initialPartitionCount(ClusterImage image, String groupId, PartitionId partition) {
    OffsetCommitValue before = offsets.find(groupId, partition);
    if (before != null && before.initialPartitionCount() > 0) {
      return before.initialPartitionCount();
    }
    return image.topic(partition.topicId()).orElseThrow().partitions().size();
  }

  void delete(GroupBatch batch, long requestId, GroupRequest.DeleteOffsets request) {
    Group group = groups.find(request.groupId());
    GroupError refusal = checkDelete(group, request.groupId());
    if (refusal.isError()) {
      batch.reply(requestId, new GroupReply.OffsetsDeleted(refusal, List.of()));
      return;
    }
    List<PartitionResult> results = new ArrayList<>();
    for (TopicPartition partition : request.partitions()) {
      results.add(
          new PartitionResult(partition, deleteOne(batch, request.groupId(), group, partition)));
    }
    ages.onOffsetsDropped(
        batch,
        request.groupId(),
        results.stream()
            .filter(result -> !result.error().isError())
            .map(result -> Objects.requireNonNull(existing(batch.image(), result.partition())))
            .filter(partition -> offsets.has(request.groupId(), partition))
            .map(PartitionId::topicId));
    batch.reply(requestId, new GroupReply.OffsetsDeleted(GroupError.NONE, results));
  }

  private GroupError checkDelete(@Nullable Group group, String groupId) {
    if (group != null) {
      return group.offsetRules().checkOffsetDelete();
    }
    if (groupId.isEmpty()) {
      return GroupError.of(ErrorCode.INVALID_GROUP_ID);
    }
    return offsets.hasAny(groupId) ? GroupError.NONE : GroupError.of(ErrorCode.GROUP_ID_NOT_FOUND);
  }

  private GroupError deleteOne(
      GroupBatch batch, String groupId, @Nullable Group group, TopicPartition wanted) {
    PartitionId partition = existing(batch.image(), wanted);
    if (partition == null) {
      return GroupError.of(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
    }
    if (group != null && group.isSubscribedTo(wanted.topic())) {
      return GroupError.of(ErrorCode.GROUP_SUBSCRIBED_TO_TOPIC);
    }
    if (offsets.has(groupId, partition)) {
      Offsets.delete(batch, groupId, partition);
    }
    return GroupError.NONE;
  }

  /** The id of the partition; null if it does not exist. */
  static @Nullable PartitionId existing(ClusterImage image, TopicPartition partition) {
    Optional<TopicImage> topic = image.topic(partition.topic());
    return topic.isPresent() && topic.get().hasPartition(partition.partition())
        ? topic.get().partitionId(partition.partition())
        : null;
  }
}
