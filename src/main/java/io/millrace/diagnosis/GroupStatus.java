package io.millrace.diagnosis;

import io.millrace.model.TopicPartition;
import io.millrace.model.group.GroupState;
import io.millrace.model.group.MemberCondition;
import io.millrace.model.share.QueuePartition;
import io.millrace.model.transaction.BlockingTransaction;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The state of a consumer group, as far as it can explain unread records.
 *
 * @param rebalanceCause the reason for its last rebalance, one sentence; empty if there was none
 * @param topics those in which it has positions, or members that read them
 * @param unread the partitions in which it has unread records
 * @param blocking the open transaction behind which its readers of committed records wait, and its
 *     topic
 * @param queue the partitions that it has read, if it is a queue
 */
public record GroupStatus(
    String groupId,
    GroupState state,
    String rebalanceCause,
    List<Member> members,
    Set<String> topics,
    List<Unread> unread,
    Optional<Blocked> blocking,
    List<QueuePartition> queue,
    GroupSpread spread) {
  public GroupStatus {
    members = List.copyOf(members);
    topics = Set.copyOf(topics);
    unread = List.copyOf(unread);
    queue = List.copyOf(queue);
  }

  /** A group whose assignment is unknown. */
  public GroupStatus(
      String groupId,
      GroupState state,
      String rebalanceCause,
      List<Member> members,
      Set<String> topics,
      List<Unread> unread,
      Optional<Blocked> blocking,
      List<QueuePartition> queue) {
    this(
        groupId,
        state,
        rebalanceCause,
        members,
        topics,
        unread,
        blocking,
        queue,
        GroupSpread.UNKNOWN);
  }

  /** A group that is no queue. */
  public GroupStatus(
      String groupId,
      GroupState state,
      String rebalanceCause,
      List<Member> members,
      Set<String> topics,
      List<Unread> unread,
      Optional<Blocked> blocking) {
    this(groupId, state, rebalanceCause, members, topics, unread, blocking, List.of());
  }

  /**
   * A member.
   *
   * @param clientId the name that it gives itself; may be empty
   * @param host its address, numeric
   * @param positions the number of its partitions in which the group has committed
   * @param subscribed the names of its topics, and its pattern
   * @param condition see {@link io.millrace.model.group.MemberCondition}
   */
  public record Member(
      String memberId,
      String clientId,
      String host,
      long positions,
      List<String> subscribed,
      String condition) {
    /** A member that reads all records. */
    public Member(String memberId, String clientId, String host, long positions) {
      this(memberId, clientId, host, positions, List.of(), MemberCondition.NONE);
    }

    /** Its name as people know it, with its address. */
    public String name() {
      return (clientId.isEmpty() ? memberId : clientId) + " at " + host;
    }
  }

  /** A topic whose committed records end at an open transaction. */
  public record Blocked(String topic, BlockingTransaction transaction) {}

  /**
   * The unread records of a partition.
   *
   * @param memberId of the member that reads it; empty if none does
   * @param position what the group has committed; -1 if nothing
   * @param records how many it can read from there on: its lag; 0 without a position
   * @param deleted how many were deleted between its position and the first that there still is
   * @param behindTransaction how many more it cannot read until an open transaction ends
   * @param firstMs the timestamp of the first of them; {@link Long#MAX_VALUE} if unknown
   * @param unmovedMs for how long the group's position is known to have been here
   * @param retentionMs of the topic; -1 for ever
   * @param reader the member as the node knows it from which it reads, if that was looked up
   */
  public record Unread(
      TopicPartition partition,
      String memberId,
      long position,
      long records,
      long deleted,
      long behindTransaction,
      long firstMs,
      long unmovedMs,
      long retentionMs,
      Optional<Reader> reader) {
    /** Whether only an open transaction keeps the group from reading on. */
    public boolean isBlocked() {
      return records == 0 && behindTransaction > 0;
    }

    /** The same, with its reader. */
    public Unread readBy(Reader found) {
      return new Unread(
          partition,
          memberId,
          position,
          records,
          deleted,
          behindTransaction,
          firstMs,
          unmovedMs,
          retentionMs,
          Optional.of(found));
    }
  }

  /** Whether a rebalance is in progress. */
  public boolean isRebalancing() {
    return switch (state) {
      case PREPARING_REBALANCE, COMPLETING_REBALANCE, ASSIGNING, RECONCILING -> true;
      default -> false;
    };
  }

  /** All unread records. */
  public long unreadRecords() {
    return unread.stream().mapToLong(Unread::records).sum();
  }

  /** The time between now and the first unread record; 0 if there is none. */
  public long behindMs(long nowMs) {
    long firstMs = unread.stream().mapToLong(Unread::firstMs).min().orElse(nowMs);
    return Math.max(0, nowMs - firstMs);
  }

  /** All records that wait behind open transactions. */
  public long behindTransaction() {
    return unread.stream().mapToLong(Unread::behindTransaction).sum();
  }

  /** The records in a topic that wait behind open transactions. */
  public long behindTransaction(String topic) {
    return unreadIn(topic).mapToLong(Unread::behindTransaction).sum();
  }

  /** The number of unread records in a topic. */
  public long unreadRecords(String topic) {
    return unreadIn(topic).mapToLong(Unread::records).sum();
  }

  /**
   * The time between now and the first unread record in a topic; 0 if there is none, or its time is
   * not known.
   */
  public long behindMs(String topic, long nowMs) {
    long firstMs = unreadIn(topic).mapToLong(Unread::firstMs).min().orElse(nowMs);
    return Math.max(0, nowMs - firstMs);
  }

  private Stream<Unread> unreadIn(String topic) {
    return unread.stream().filter(one -> one.partition().topic().value().equals(topic));
  }
}
