package io.millrace.model.group;

import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.TopicPartition;
import io.millrace.model.transaction.ProducerIdAndEpoch;
import io.millrace.model.transaction.TransactionVersion;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A request to a group coordinator. Each is answered once, by a response of its type; {@link Join}
 * and {@link Sync} may wait for other members first.
 *
 * @param <R> the type of its response
 */
public sealed interface GroupRequest<R extends GroupReply> {
  /** The generation or epoch of a commit by a client that is in no group. */
  int NO_GENERATION = -1;

  /** The group's id as the client sent it; may be empty. */
  String groupId();

  /** The same request of a client that ACLs bind; another object only where that matters. */
  default GroupRequest<R> by(Reader reader) {
    return this;
  }

  /**
   * The client that sent the request.
   *
   * @param clientHost the client's address, for display
   */
  record ClientOrigin(String clientId, String clientHost) {}

  /**
   * A member's identity.
   *
   * @param memberId empty if it has none yet
   * @param instanceId its {@code group.instance.id} if it is a static member (KIP-345)
   */
  record Member(String memberId, Optional<String> instanceId) {}

  /**
   * Classic protocol: joins the group, or joins again for the next generation.
   *
   * @param protocolType {@code consumer} for consumers, {@code connect} for Connect workers; other
   *     types may choose any text
   * @param protocols the assignment strategies that the member supports, in order of preference
   * @param requireKnownMemberId whether a member without an id gets one and must join again with it
   *     (KIP-394)
   * @param supportsSkippingAssignment whether the client understands a leader's reply that tells it
   *     to skip the assignment (KIP-814)
   * @param reason why the member joins, for display; empty if not given (KIP-800)
   */
  record Join(
      String groupId,
      Member member,
      ClientOrigin origin,
      int sessionTimeoutMs,
      int rebalanceTimeoutMs,
      String protocolType,
      List<Protocol> protocols,
      boolean requireKnownMemberId,
      boolean supportsSkippingAssignment,
      String reason)
      implements GroupRequest<GroupReply.Joined> {}

  /** An assignment strategy that a classic member supports, with its metadata for the leader. */
  record Protocol(String name, OpaqueBytes metadata) {}

  /**
   * Classic protocol: asks for the member's assignment; the leader sends all assignments with it.
   *
   * @param protocolType null if the client's version does not say
   * @param protocolName null if the client's version does not say
   * @param assignments by member id; empty except from the leader
   */
  record Sync(
      String groupId,
      Member member,
      int generation,
      @Nullable String protocolType,
      @Nullable String protocolName,
      Map<String, OpaqueBytes> assignments)
      implements GroupRequest<GroupReply.Synced> {}

  /** Classic protocol: keeps the member alive. */
  record Heartbeat(String groupId, Member member, int generation)
      implements GroupRequest<GroupReply.Done> {}

  /** Removes members from the group; a static member may be identified by its instance id alone. */
  record Leave(String groupId, List<Leaver> members) implements GroupRequest<GroupReply.Left> {}

  /**
   * A member that leaves.
   *
   * @param reason for display; empty if not given
   */
  record Leaver(Member member, String reason) {}

  /**
   * The only request of the consumer protocol (KIP-848): joins, reports changes, keeps the member
   * alive, leaves. Null means unchanged since the last heartbeat.
   *
   * @param memberEpoch 0 to join, -1 to leave, -2 to leave temporarily as a static member
   * @param rebalanceTimeoutMs -1 if unchanged
   * @param subscribedTopicRegex an RE2J expression; empty for none
   * @param serverAssignor empty for the server's choice
   * @param ownedPartitions the partitions that the member owns now
   */
  record ConsumerHeartbeat(
      String groupId,
      Member member,
      ClientOrigin origin,
      int memberEpoch,
      @Nullable String rackId,
      int rebalanceTimeoutMs,
      @Nullable List<String> subscribedTopicNames,
      @Nullable String subscribedTopicRegex,
      @Nullable String serverAssignor,
      @Nullable List<TopicPartitions> ownedPartitions)
      implements GroupRequest<GroupReply.ConsumerHeartbeatDone> {
    @Override
    public GroupRequest<GroupReply.ConsumerHeartbeatDone> by(Reader reader) {
      return reader.groups().isEmpty()
          ? new ReaderHeartbeat(this, reader.user(), reader.address())
          : new ReaderGroupsHeartbeat(this, reader);
    }
  }

  /** A heartbeat of a member that ACLs bind. */
  interface BoundHeartbeat {
    ConsumerHeartbeat heartbeat();

    Reader reader();
  }

  /** That of a user without groups. Only nodes that know users and ACLs understand it. */
  record ReaderHeartbeat(ConsumerHeartbeat heartbeat, String user, String address)
      implements GroupRequest<GroupReply.ConsumerHeartbeatDone>, BoundHeartbeat {
    @Override
    public String groupId() {
      return heartbeat.groupId();
    }

    @Override
    public Reader reader() {
      return new Reader(user, List.of(), address);
    }
  }

  /** That of a user with groups. Only nodes that know those understand it. */
  record ReaderGroupsHeartbeat(ConsumerHeartbeat heartbeat, Reader reader)
      implements GroupRequest<GroupReply.ConsumerHeartbeatDone>, BoundHeartbeat {
    @Override
    public String groupId() {
      return heartbeat.groupId();
    }
  }

  /**
   * The only request of the protocol of Kafka Streams (KIP-1071): joins, reports the tasks that the
   * client has, keeps it alive, leaves.
   *
   * @param memberEpoch 0 to join, -1 to leave
   * @param joining null except from a client that joins
   * @param owned the tasks that the client has now; null if unchanged since the last heartbeat
   * @param endpointsEpoch of the last {@link GroupReply.StreamsHeartbeatDone#endpoints}
   * @param shutsDown whether all clients of the application are to shut down
   */
  record StreamsHeartbeat(
      String groupId,
      String memberId,
      int memberEpoch,
      @Nullable StreamsJoin joining,
      @Nullable StreamsTasks owned,
      int endpointsEpoch,
      boolean shutsDown)
      implements GroupRequest<GroupReply.StreamsHeartbeatDone> {}

  /** What a client tells about itself and its application when it joins a Streams group. */
  record StreamsJoin(StreamsClient client, StreamsTopology topology) {}

  /** Describes a group as {@link Describe} does, with the details that only Streams groups have. */
  record DescribeStreams(String groupId) implements GroupRequest<GroupReply.StreamsDescribed> {}

  /**
   * Consumer protocol: a long poll that is answered as soon as a heartbeat would change the
   * member's assignment, so that the member can send one at once. This happens when the group has a
   * new target assignment or partitions have become free. Answered with UNKNOWN_MEMBER_ID if the
   * member is not, or no longer, in the group.
   */
  record AwaitNews(String groupId, Member member) implements GroupRequest<GroupReply.Done> {}

  /**
   * Commits offsets.
   *
   * @param generation generation or member epoch, {@link #NO_GENERATION} outside of a group
   */
  record CommitOffsets(String groupId, Member member, int generation, List<OffsetCommit> offsets)
      implements GroupRequest<GroupReply.OffsetsCommitted> {
    /** Whether the client says which member it is; one outside of a group does not. */
    public boolean identifiesMember() {
      return generation >= 0 || !member.memberId().isEmpty() || member.instanceId().isPresent();
    }
  }

  /**
   * An offset to commit.
   *
   * @param offset the offset of the next record to read
   * @param leaderEpoch of the last record read, -1 if unknown
   * @param metadata any text of the client, at most {@code offset.metadata.max.bytes}
   */
  record OffsetCommit(TopicPartition partition, long offset, int leaderEpoch, String metadata) {}

  /**
   * Reads committed offsets.
   *
   * @param member null if the client does not identify itself
   * @param memberEpoch {@link #NO_GENERATION} if not given
   * @param partitions null for all partitions with committed offsets
   */
  record FetchOffsets(
      String groupId,
      @Nullable Member member,
      int memberEpoch,
      @Nullable List<TopicPartition> partitions,
      boolean requireStable)
      implements GroupRequest<GroupReply.OffsetsFetched> {}

  /** A placeholder that no node sends or answers. Later requests need its position in the union. */
  record FindAddedPartitions(String groupId, List<TopicPartition> partitions)
      implements GroupRequest<GroupReply.AddedPartitions> {}

  /**
   * Stores the group's first subscription to each of these topics, and returns the origins of some
   * partitions. A group that is unknown begins with it.
   *
   * @param imageVersion of the image in which the reader subscribed
   * @param topics the names in the subscription, or the matches of its pattern in that image
   * @param pattern empty for none
   * @param ends the present ends of partitions. The group keeps the first ones that it is told
   */
  record FindOrigins(
      String groupId,
      long imageVersion,
      List<String> topics,
      String pattern,
      List<PartitionId> partitions,
      Map<PartitionId, Long> ends)
      implements GroupRequest<GroupReply.Origins> {
    public FindOrigins(String groupId, long imageVersion, List<String> topics, String pattern) {
      this(groupId, imageVersion, topics, pattern, List.of(), Map.of());
    }

    /** The same subscription, with the partitions that a reader begins. */
    public FindOrigins of(List<PartitionId> begun) {
      return new FindOrigins(groupId, imageVersion, topics, pattern, begun, ends);
    }

    public FindOrigins withEnds(Map<PartitionId, Long> found) {
      return new FindOrigins(groupId, imageVersion, topics, pattern, partitions, found);
    }
  }

  /** Tells that a member has got records of partitions that are new to its group. */
  record NoteDeliveries(String groupId, List<PartitionId> partitions)
      implements GroupRequest<GroupReply.Done> {}

  /** Deletes committed offsets of topics that no member is subscribed to (KIP-496). */
  record DeleteOffsets(String groupId, List<TopicPartition> partitions)
      implements GroupRequest<GroupReply.OffsetsDeleted> {}

  /** Deletes a group without members, and its committed offsets. */
  record DeleteGroup(String groupId) implements GroupRequest<GroupReply.Done> {}

  /**
   * The only request of a member of a share group (KIP-932): joins, changes its subscription, keeps
   * it alive, leaves.
   *
   * @param memberId chosen by the member
   * @param memberEpoch 0 to join, -1 to leave
   * @param rackId null if unchanged
   * @param subscribedTopicNames null if unchanged
   */
  record ShareHeartbeat(
      String groupId,
      String memberId,
      ClientOrigin origin,
      int memberEpoch,
      @Nullable String rackId,
      @Nullable List<String> subscribedTopicNames)
      implements GroupRequest<GroupReply.ConsumerHeartbeatDone> {}

  /**
   * Creates a share group without members, unless it exists; GROUP_ID_NOT_FOUND if the id belongs
   * to a group of another type.
   */
  record OpenShareGroup(String groupId) implements GroupRequest<GroupReply.Done> {}

  /**
   * As {@link OpenShareGroup}, for a worker that is no member, and waits so long for records. The
   * group cannot be deleted until a session timeout after that.
   */
  record NoteTake(String groupId, int waitMs) implements GroupRequest<GroupReply.Done> {}

  /** Returns the stored progress of a share group in all partitions that it has read. */
  record DescribeShareOffsets(String groupId) implements GroupRequest<GroupReply.ShareOffsets> {}

  /** Restarts a share group without members at these offsets; creates it if there is none. */
  record ResetShareOffsets(String groupId, Map<PartitionId, Long> startOffsets)
      implements GroupRequest<GroupReply.ShareOffsets> {}

  /** Deletes the progress of a share group without members in these topics, and returns it. */
  record DeleteShareOffsets(String groupId, Set<TopicId> topics)
      implements GroupRequest<GroupReply.ShareOffsets> {}

  /** Describes a group of any type, including the reason for its last rebalance. */
  record Describe(String groupId) implements GroupRequest<GroupReply.Described> {}

  /**
   * Commits offsets as a part of a producer's transaction (KIP-98, KIP-447): they take effect when
   * it commits.
   *
   * @param commit does not identify the member if the client's version cannot
   * @param version in {@link TransactionVersion#V1} the client has added the group to the
   *     transaction, in V2 the group coordinator does so
   */
  record CommitInTransaction(
      CommitOffsets commit,
      String transactionalId,
      ProducerIdAndEpoch producer,
      TransactionVersion version)
      implements GroupRequest<GroupReply.OffsetsCommitted> {
    @Override
    public String groupId() {
      return commit.groupId();
    }
  }

  /**
   * Ends a transaction for all groups of one coordinator; answered once the marker is committed and
   * the offsets have taken effect or are dropped. The coordinator is past a marker that it refuses.
   *
   * @param producer the id and epoch that the marker carries
   * @param coordinatorEpoch the epoch of the transaction coordinator that sends it
   * @param version the rule by which the marker is taken or refused
   */
  record WriteMarker(
      ProducerIdAndEpoch producer,
      boolean isCommit,
      int coordinatorEpoch,
      TransactionVersion version)
      implements GroupRequest<GroupReply.Done> {
    /** It is for no group in particular. */
    @Override
    public String groupId() {
      return "";
    }
  }
}
