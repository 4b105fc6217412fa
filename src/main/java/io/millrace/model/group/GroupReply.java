package io.millrace.model.group;

import io.millrace.model.PartitionId;
import io.millrace.model.StartRule;
import io.millrace.model.TopicPartition;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A group coordinator's response to a {@link GroupRequest}. */
public sealed interface GroupReply {
  /** The error of the request as a whole. */
  GroupError error();

  /** Returns the reply, or throws its error as a StreamException. */
  static <R extends GroupReply> R requireSuccess(R reply) {
    reply.error().requireNone();
    return reply;
  }

  /** A response without further content. */
  record Done(GroupError error) implements GroupReply {}

  /**
   * The response to {@link GroupRequest.Join}: a new generation has begun.
   *
   * @param protocolType null if the request was refused before the group had one
   * @param protocolName the chosen strategy; null as above
   * @param memberId the member's id, also if it must join again with that id
   * @param members all members, in the leader's response; empty for other members
   * @param skipAssignment whether the leader must skip the assignment (KIP-814)
   */
  record Joined(
      GroupError error,
      int generation,
      @Nullable String protocolType,
      @Nullable String protocolName,
      String leaderId,
      boolean skipAssignment,
      String memberId,
      List<JoinedMember> members)
      implements GroupReply {
    public static Joined refused(GroupError error, String memberId) {
      return new Joined(error, -1, null, null, "", false, memberId, List.of());
    }
  }

  /** A member in the response to the group's leader. */
  record JoinedMember(String memberId, Optional<String> instanceId, OpaqueBytes metadata) {}

  /** A classic member's assignment. */
  record Synced(
      GroupError error,
      @Nullable String protocolType,
      @Nullable String protocolName,
      OpaqueBytes assignment)
      implements GroupReply {
    public static Synced refused(GroupError error) {
      return new Synced(error, null, null, OpaqueBytes.EMPTY);
    }
  }

  /** One result per leaving member, in the order of the request. */
  record Left(GroupError error, List<LeaverResult> members) implements GroupReply {}

  /** The result for one leaving member. */
  record LeaverResult(GroupRequest.Member member, GroupError error) {}

  /**
   * The response to a heartbeat of the consumer protocol.
   *
   * @param memberId empty on error
   * @param assignment the partitions that the member should own; null if unchanged since the last
   *     response, and for a new member whose condition has yet to take over
   */
  record ConsumerHeartbeatDone(
      GroupError error,
      String memberId,
      int memberEpoch,
      int heartbeatIntervalMs,
      @Nullable List<TopicPartitions> assignment)
      implements GroupReply {
    public static ConsumerHeartbeatDone refused(GroupError error) {
      return new ConsumerHeartbeatDone(error, "", 0, 0, null);
    }
  }

  /**
   * The response to a heartbeat of the Streams protocol.
   *
   * @param assignment the tasks that the client should have; null if it has them or was told
   * @param missingTopics the topics to create before tasks can be assigned
   * @param endpointsEpoch differs whenever {@code endpoints} does
   * @param endpoints the partitions that each process can answer queries about; null if the client
   *     knows them
   */
  record StreamsHeartbeatDone(
      GroupError error,
      int memberEpoch,
      int heartbeatIntervalMs,
      List<StreamsStatus> statuses,
      @Nullable StreamsTasks assignment,
      List<StreamsTopology.InternalTopic> missingTopics,
      int endpointsEpoch,
      @Nullable List<EndpointPartitions> endpoints)
      implements GroupReply {
    public static StreamsHeartbeatDone refused(GroupError error) {
      return new StreamsHeartbeatDone(error, 0, 0, List.of(), null, List.of(), 0, null);
    }
  }

  /** The progress of a share group in some partitions. */
  record ShareOffsets(GroupError error, List<ShareOffset> offsets) implements GroupReply {}

  /** The input partitions of the tasks of one process. */
  record EndpointPartitions(
      StreamsClient.Endpoint endpoint,
      List<TopicPartitions> active,
      List<TopicPartitions> standby) {}

  /** One result per offset, in the order of the request. */
  record OffsetsCommitted(GroupError error, List<PartitionResult> partitions)
      implements GroupReply {}

  /** The result for one partition. */
  record PartitionResult(TopicPartition partition, GroupError error) {}

  /** One offset per requested partition, or all committed offsets of the group. */
  record OffsetsFetched(GroupError error, List<CommittedOffset> offsets) implements GroupReply {}

  /**
   * A group's committed offset in one partition.
   *
   * @param offset -1 if there is none
   * @param leaderEpoch -1 if unknown
   */
  record CommittedOffset(
      TopicPartition partition, long offset, int leaderEpoch, String metadata, GroupError error) {}

  /** One result per partition, in the order of the request. */
  record OffsetsDeleted(GroupError error, List<PartitionResult> partitions) implements GroupReply {}

  /** A placeholder that no node sends. Later replies need its position in the union. */
  record AddedPartitions(GroupError error, List<TopicPartition> partitions) implements GroupReply {}

  /**
   * The origins of partitions, in the order of the request.
   *
   * @param withoutEnds the partitions of the topics that the group has yet to begin, and whose ends
   *     it has not been told
   */
  record Origins(GroupError error, List<PartitionOrigin> partitions, List<PartitionId> withoutEnds)
      implements GroupReply {
    public static Origins refused(GroupError error) {
      return new Origins(error, List.of(), List.of());
    }
  }

  /**
   * A group's past in one partition.
   *
   * @param isCommitted false also for the offset 0 that is assumed in the child of a split
   * @param firstEndOffset its stored start: its end at the first subscription, or 0 in a new
   *     partition of which a member has got records; -1 if there is none
   * @param isStartKept whether a member still begins at that start
   */
  record PartitionOrigin(
      StartRule.Origin origin, boolean isCommitted, long firstEndOffset, boolean isStartKept) {
    public PartitionOrigin(StartRule.Origin origin) {
      this(origin, false, -1, false);
    }

    /** Whether a member starts where it asks, although the partition may be new to its group. */
    public boolean hasStartExpired() {
      return firstEndOffset >= 0 && !isStartKept;
    }
  }

  /**
   * The description of a group. A group that does not exist is {@link GroupState#DEAD} with
   * GROUP_ID_NOT_FOUND.
   *
   * @param epoch generation, or group epoch
   * @param assignmentEpoch of the target assignment; the generation in a classic group
   * @param protocolType {@code consumer} and so on; empty if the group never had members
   * @param protocolName the chosen strategy, or the server's assignor; empty if none
   * @param rebalanceCause the reason for the last rebalance, one sentence; while it lasts, also for
   *     which members it waits; empty if there was none
   */
  record Described(
      GroupError error,
      String groupId,
      GroupType type,
      GroupState state,
      int epoch,
      int assignmentEpoch,
      String protocolType,
      String protocolName,
      String rebalanceCause,
      List<DescribedMember> members)
      implements GroupReply {}

  /**
   * The description of a member. Fields that only one protocol has are empty in the other.
   *
   * @param type the protocol that the member uses
   * @param memberEpoch generation in a classic group
   * @param metadata classic: the member's metadata for the leader
   * @param classicAssignment classic: the assignment from the leader
   * @param subscribedTopicRegex empty if none
   * @param assignment consumer: the partitions that the member may own now, including those that it
   *     must revoke
   * @param targetAssignment consumer: the partitions that the member will own after the rebalance
   */
  record DescribedMember(
      GroupRequest.Member member,
      GroupRequest.ClientOrigin origin,
      GroupType type,
      int memberEpoch,
      Optional<String> rackId,
      OpaqueBytes metadata,
      OpaqueBytes classicAssignment,
      List<String> subscribedTopicNames,
      String subscribedTopicRegex,
      List<TopicPartitions> assignment,
      List<TopicPartitions> targetAssignment) {}

  /**
   * The description of a Streams group.
   *
   * @param topology null for a group of another type
   * @param members empty for a group of another type
   */
  record StreamsDescribed(
      Described group, @Nullable StreamsTopology topology, List<DescribedStreamsMember> members)
      implements GroupReply {
    @Override
    public GroupError error() {
      return group.error();
    }
  }

  /**
   * The description of a member of a Streams group.
   *
   * @param assignment the tasks that it may have now
   * @param target the tasks that it will have after the rebalance
   */
  record DescribedStreamsMember(
      String memberId,
      int memberEpoch,
      StreamsClient client,
      StreamsTasks assignment,
      StreamsTasks target) {}

  /**
   * An entry in the list of groups.
   *
   * @param protocolType empty if the group never had members
   */
  record Listed(String groupId, String protocolType, GroupState state, GroupType type) {}
}
