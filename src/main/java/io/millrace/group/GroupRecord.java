package io.millrace.group;

import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.group.GroupRequest.ClientOrigin;
import io.millrace.model.group.GroupRequest.Protocol;
import io.millrace.model.group.OpaqueBytes;
import io.millrace.model.group.Reader;
import io.millrace.model.group.StreamsTopology;
import io.millrace.model.group.SubscriptionCodec.Subscription;
import io.millrace.model.group.TopicPartitions;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A record about a group, as stored in {@code __consumer_offsets}. All components but the value are
 * its key; a later record with the same key replaces it, and one with a null value deletes it.
 */
public sealed interface GroupRecord {
  /** The id of the group. */
  String groupId();

  /** What it says; null if it deletes its key. */
  @Nullable Object value();

  default boolean isTombstone() {
    return value() == null;
  }

  /** The committed offset of a group in a partition. */
  record OffsetCommitted(String groupId, PartitionId partition, @Nullable OffsetCommitValue value)
      implements GroupRecord {}

  /**
   * The age of a queue, or a group of the consumer protocol; it can outlast the group's other
   * records.
   */
  record GroupAgeStored(String groupId, @Nullable GroupAge value) implements GroupRecord {}

  /**
   * The age of a group.
   *
   * @param imageVersion topics that were created in a later image are newer than the group
   * @param idleSinceMs since when it has had neither members nor offsets; -1 while it has some
   * @param droppedTopics newer topics that count as old, since its offsets in them were dropped
   */
  record GroupAge(long imageVersion, long idleSinceMs, List<TopicId> droppedTopics) {
    public GroupAge {
      droppedTopics = List.copyOf(droppedTopics);
    }
  }

  /** A group's first subscription to a topic or a pattern; it lasts as long as the group's age. */
  record FirstSubscriptionStored(String groupId, Subscribed to, @Nullable FirstSubscription value)
      implements GroupRecord {}

  /**
   * The first delivery to a group without commits, in a partition that it starts at offset 0.
   *
   * @param value its time in milliseconds since 1970
   */
  record FirstDeliveryStored(String groupId, PartitionId partition, @Nullable Long value)
      implements GroupRecord {}

  /** The name of a topic, or a pattern. */
  record Subscribed(String name, boolean isPattern) {}

  /**
   * The state of a topic at a group's first subscription to it.
   *
   * @param imageVersion a topic that was created in a later image did not exist then
   * @param sinceMs the time of the subscription; without a topic, since when that is missing
   * @param topicId empty for a pattern, and for a topic that was missing or has been deleted
   * @param partitionCount 0 unless the group has seen a topic of that name
   * @param endOffsets of each partition then, or -1; empty if none is known
   * @param begunMs when a reader first began one of the partitions; -1 before that
   */
  record FirstSubscription(
      long imageVersion,
      long sinceMs,
      Optional<TopicId> topicId,
      int partitionCount,
      List<Long> endOffsets,
      long begunMs) {
    public FirstSubscription {
      endOffsets = List.copyOf(endOffsets);
    }

    FirstSubscription(long imageVersion, long sinceMs) {
      this(imageVersion, sinceMs, Optional.empty(), 0, List.of(), -1);
    }

    FirstSubscription with(List<Long> ends, long atMs) {
      return new FirstSubscription(imageVersion, sinceMs, topicId, partitionCount, ends, atMs);
    }

    boolean isBegun() {
      return begunMs >= 0;
    }
  }

  /** The state of a classic group when its last generation became stable or it became empty. */
  record ClassicGroupStored(String groupId, @Nullable ClassicGroupValue value)
      implements GroupRecord {}

  /**
   * A generation of a classic group.
   *
   * @param protocolType {@code consumer} and so on
   * @param protocolName the chosen assignment protocol; null in an empty group
   * @param leaderId the member that computes assignments; null in an empty group
   * @param sinceMs when this state began, in milliseconds of wall-clock time
   * @param rebalanceCause why this generation was begun, in one sentence
   */
  record ClassicGroupValue(
      String protocolType,
      int generation,
      @Nullable String protocolName,
      @Nullable String leaderId,
      long sinceMs,
      String rebalanceCause,
      List<ClassicMemberValue> members) {
    public ClassicGroupValue {
      members = List.copyOf(members);
    }
  }

  /**
   * A member of a classic group.
   *
   * @param metadata its metadata for the leader under the chosen assignment protocol
   * @param assignment its assignment, as the leader sent it
   */
  record ClassicMemberValue(
      String memberId,
      Optional<String> instanceId,
      ClientOrigin origin,
      int rebalanceTimeoutMs,
      int sessionTimeoutMs,
      OpaqueBytes metadata,
      OpaqueBytes assignment) {}

  /** The epoch of a KIP-848 group; it exists as long as this record does. */
  record ConsumerGroupEpoch(String groupId, @Nullable ConsumerGroupValue value)
      implements GroupRecord {}

  /**
   * A KIP-848 group.
   *
   * @param epoch grows whenever its members, their subscriptions or their topics change
   * @param sinceMs when it grew last, in milliseconds of wall-clock time
   * @param rebalanceCause why it grew last, in one sentence
   */
  record ConsumerGroupValue(int epoch, long sinceMs, String rebalanceCause) {}

  /** A member of a KIP-848 group. */
  record ConsumerMemberStored(String groupId, String memberId, @Nullable ConsumerMemberValue value)
      implements GroupRecord {}

  /**
   * The subscription of a member of a KIP-848 group, as its heartbeats sent it.
   *
   * @param subscribedTopicRegex empty for none
   * @param serverAssignor empty for the server's choice
   * @param classic the classic-protocol part; empty for members of the consumer protocol
   * @param reader the member, if it has a pattern and ACLs bind it
   */
  record ConsumerMemberValue(
      Optional<String> instanceId,
      Optional<String> rackId,
      ClientOrigin origin,
      int rebalanceTimeoutMs,
      List<String> subscribedTopicNames,
      String subscribedTopicRegex,
      String serverAssignor,
      Optional<ClassicPart> classic,
      Optional<Reader> reader) {
    public ConsumerMemberValue {
      subscribedTopicNames = List.copyOf(subscribedTopicNames);
    }

    /** The same for a member of the classic protocol. */
    static ConsumerMemberValue ofClassic(
        Optional<String> instanceId,
        ClientOrigin origin,
        int rebalanceTimeoutMs,
        ClassicPart classic,
        Subscription subscription) {
      return new ConsumerMemberValue(
          instanceId,
          subscription.rackId(),
          origin,
          rebalanceTimeoutMs,
          subscription.topics().stream().distinct().sorted().toList(),
          "",
          "",
          Optional.of(classic),
          Optional.empty());
    }
  }

  /** The classic-protocol part of a member's subscription, from its JoinGroup request. */
  record ClassicPart(int sessionTimeoutMs, List<Protocol> protocols) {
    public ClassicPart {
      protocols = List.copyOf(protocols);
    }
  }

  /** The group epoch that the target assignment of a KIP-848 group was computed for. */
  record TargetAssignmentEpoch(String groupId, @Nullable Integer value) implements GroupRecord {}

  /** The target assignment of a member of a KIP-848 group. */
  record TargetAssignmentStored(
      String groupId, String memberId, @Nullable List<TopicPartitions> value)
      implements GroupRecord {}

  /** The current assignment of a member of a KIP-848 group. */
  record CurrentAssignmentStored(
      String groupId, String memberId, @Nullable CurrentAssignmentValue value)
      implements GroupRecord {}

  /**
   * The current assignment of a member and its epoch.
   *
   * @param previousMemberEpoch also accepted, from a member that missed the last response
   * @param assigned the partitions that it may own
   * @param pendingRevocation the partitions that it must revoke and may still own
   */
  record CurrentAssignmentValue(
      int memberEpoch,
      int previousMemberEpoch,
      ReconciliationState state,
      List<TopicPartitions> assigned,
      List<TopicPartitions> pendingRevocation) {
    public CurrentAssignmentValue {
      assigned = List.copyOf(assigned);
      pendingRevocation = List.copyOf(pendingRevocation);
    }
  }

  /** A Streams group (KIP-1071); it exists as long as this record does. */
  record StreamsGroupStored(String groupId, @Nullable StreamsGroupValue value)
      implements GroupRecord {}

  /**
   * A Streams group.
   *
   * @param epoch grows whenever its members, its topics or their settings change
   * @param targetEpoch the epoch that the members' targets were computed for
   * @param standbyReplicas the number that they were computed with
   * @param sinceMs when the epoch grew last, in milliseconds of wall-clock time
   * @param rebalanceCause why it grew last, in one sentence
   */
  record StreamsGroupValue(
      int epoch, int targetEpoch, int standbyReplicas, long sinceMs, String rebalanceCause) {}

  /** The topology of a Streams group. */
  record StreamsTopologyStored(String groupId, @Nullable StreamsTopology value)
      implements GroupRecord {}

  /** A member of a Streams group. */
  record StreamsMemberStored(String groupId, String memberId, @Nullable StreamsMember value)
      implements GroupRecord {}

  /** A share group (KIP-932); it exists as long as this record does. */
  record ShareGroupStored(String groupId, @Nullable ShareGroupValue value) implements GroupRecord {}

  /**
   * A share group.
   *
   * @param epoch grows whenever its members, their subscriptions or their topics change
   * @param topicsHash of the ids and partition counts of the topics that were assigned
   * @param rebalanceCause why the epoch grew last, in one sentence
   */
  record ShareGroupValue(int epoch, long topicsHash, String rebalanceCause) {}

  /** A member of a share group. */
  record ShareMemberStored(String groupId, String memberId, @Nullable ShareMember value)
      implements GroupRecord {}

  /** The reconciliation state of a member of a KIP-848 group. */
  enum ReconciliationState {
    /** Its assignment is the target of its epoch. */
    STABLE,
    /** It must revoke partitions and has not confirmed that yet. */
    UNREVOKED_PARTITIONS,
    /** It waits for partitions that other members have not revoked yet. */
    UNRELEASED_PARTITIONS
  }
}
