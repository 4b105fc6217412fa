package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import io.millrace.protocol.stream.message.CommitPosition;
import io.millrace.protocol.stream.message.CommittedPosition;
import io.millrace.protocol.stream.message.DeleteGroup;
import io.millrace.protocol.stream.message.DeleteOffsets;
import io.millrace.protocol.stream.message.DescribeGroup;
import io.millrace.protocol.stream.message.FetchOffsets;
import io.millrace.protocol.stream.message.GroupDeleted;
import io.millrace.protocol.stream.message.GroupDescribed;
import io.millrace.protocol.stream.message.GroupMember;
import io.millrace.protocol.stream.message.GroupsListed;
import io.millrace.protocol.stream.message.ListGroups;
import io.millrace.protocol.stream.message.OffsetsDeleted;
import io.millrace.protocol.stream.message.OffsetsFetched;
import io.millrace.protocol.stream.message.OffsetsReset;
import io.millrace.protocol.stream.message.ResetOffsets;
import io.millrace.protocol.stream.message.StreamPartition;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Sends the group requests of an {@link Admin}, and turns the replies into its result types.
 *
 * <p>Threading: any.
 */
final class AdminGroupRequests {
  private final AdminRequests requests;

  AdminGroupRequests(AdminRequests requests) {
    this.requests = requests;
  }

  Future<List<GroupListing>> list(List<String> states, List<String> types) {
    return requests.ask(
        id -> new ListGroups(id, states, types),
        true,
        GroupsListed.class,
        listed ->
            listed.getGroups().stream()
                .map(
                    each ->
                        new GroupListing(
                            each.getGroup(),
                            each.getGroupType(),
                            each.getState(),
                            each.getProtocolType()))
                .toList());
  }

  Future<GroupDetails> describe(String group) {
    return requests.ask(
        id -> new DescribeGroup(id, group),
        true,
        GroupDescribed.class,
        AdminGroupRequests::details);
  }

  private static GroupDetails details(GroupDescribed group) {
    return new GroupDetails(
        group.getGroup(),
        group.getGroupType(),
        group.getState(),
        group.getEpoch(),
        group.getAssignor(),
        group.getRebalanceCause(),
        group.getMembers().stream().map(AdminGroupRequests::member).toList());
  }

  private static GroupDetails.Member member(GroupMember member) {
    return new GroupDetails.Member(
        member.getMemberId(),
        member.getInstanceId(),
        member.getClientId(),
        member.getClientHost(),
        member.getMemberType(),
        member.getMemberEpoch(),
        partitions(member.getAssignment()),
        partitions(member.getTargetAssignment()));
  }

  static List<StreamPartition> named(Collection<TopicPartition> partitions) {
    return partitions.stream()
        .map(each -> new StreamPartition(each.topic().value(), each.partition()))
        .toList();
  }

  static List<TopicPartition> partitions(List<StreamPartition> partitions) {
    return partitions.stream()
        .map(each -> TopicPartition.of(each.getTopic(), each.getPartition()))
        .toList();
  }

  Future<Map<TopicPartition, CommittedOffset>> committed(String group) {
    return requests.ask(
        id -> new FetchOffsets(id, group, List.of()),
        true,
        OffsetsFetched.class,
        fetched -> taken(fetched.getOffsets()));
  }

  /**
   * Committed offsets by partition.
   *
   * @throws StreamException as the first one that was refused
   */
  static Map<TopicPartition, CommittedOffset> taken(List<CommittedPosition> positions) {
    Map<TopicPartition, CommittedOffset> taken = new LinkedHashMap<>();
    for (CommittedPosition each : positions) {
      ErrorCode error = ErrorCode.of(each.getErrorCode());
      TopicPartition partition = TopicPartition.of(each.getTopic(), each.getPartition());
      if (error != ErrorCode.NONE) {
        String reason =
            each.getErrorMessage().isEmpty() ? error.sentence() : each.getErrorMessage();
        throw new StreamException(error, "the committed offset in " + partition + ": " + reason);
      }
      taken.put(
          partition,
          new CommittedOffset(each.getOffset(), each.getLeaderEpoch(), each.getMetadata()));
    }
    return taken;
  }

  Future<Void> reset(String group, Map<TopicPartition, Long> offsets) {
    List<CommitPosition> positions = new ArrayList<>();
    offsets.forEach((partition, offset) -> positions.add(CommittedOffset.at(offset).in(partition)));
    return requests
        .ask(
            id -> new ResetOffsets(id, group, positions),
            // The same positions once more are the same positions.
            true,
            OffsetsReset.class,
            reset -> taken(reset.getOffsets()))
        .mapEmpty();
  }

  Future<Void> deleteOffsets(String group, Collection<TopicPartition> partitions) {
    List<StreamPartition> named = named(partitions);
    return requests
        .ask(
            id -> new DeleteOffsets(id, group, named),
            // What is gone is gone.
            true,
            OffsetsDeleted.class,
            deleted -> taken(deleted.getOffsets()))
        .mapEmpty();
  }

  Future<Void> delete(String group) {
    return requests
        .ask(id -> new DeleteGroup(id, group), false, GroupDeleted.class, deleted -> deleted)
        .mapEmpty();
  }
}
