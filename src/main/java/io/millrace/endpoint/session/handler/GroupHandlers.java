package io.millrace.endpoint.session.handler;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.admin.GroupAdmin;
import io.millrace.endpoint.admin.UnstartedQueues;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.group.GroupPositions;
import io.millrace.endpoint.session.handler.AdminHandler.Call;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import io.millrace.model.group.GroupReply.Listed;
import io.millrace.model.group.GroupRequest.OffsetCommit;
import io.millrace.model.group.GroupState;
import io.millrace.model.group.GroupType;
import io.millrace.model.share.QueueDescription;
import io.millrace.protocol.stream.message.DeleteGroup;
import io.millrace.protocol.stream.message.DeleteOffsets;
import io.millrace.protocol.stream.message.FetchOffsets;
import io.millrace.protocol.stream.message.GroupDeleted;
import io.millrace.protocol.stream.message.GroupsListed;
import io.millrace.protocol.stream.message.ListGroups;
import io.millrace.protocol.stream.message.ListedGroup;
import io.millrace.protocol.stream.message.OffsetsDeleted;
import io.millrace.protocol.stream.message.OffsetsFetched;
import io.millrace.protocol.stream.message.OffsetsReset;
import io.millrace.protocol.stream.message.ResetOffsets;
import io.millrace.protocol.stream.message.StreamPartition;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The handlers of requests that list and delete groups, and read and change their offsets. */
final class GroupHandlers {
  private GroupHandlers() {}

  private static GroupAdmin admin(SessionLoop loop, ClientAccess access) {
    return new GroupAdmin(loop.admin(), access);
  }

  private static List<TopicPartition> named(List<StreamPartition> partitions) {
    return partitions.stream()
        .map(one -> TopicPartition.of(one.getTopic(), one.getPartition()))
        .toList();
  }

  /** Deletes a group without members. */
  static Call<?> deleteGroup(SessionLoop loop, DeleteGroup message, ClientAccess access) {
    return new Call<>(
        () -> admin(loop, access).delete(message.getGroup()),
        done -> new GroupDeleted(message.getRequestId(), message.getGroup()));
  }

  /** Returns a group's committed positions. */
  static Call<?> fetchOffsets(SessionLoop loop, FetchOffsets message, ClientAccess access) {
    return new Call<>(
        () -> admin(loop, access).offsets(message.getGroup(), named(message.getPartitions())),
        offsets ->
            new OffsetsFetched(
                message.getRequestId(),
                message.getGroup(),
                offsets.stream().map(GroupPositions::fetched).toList()));
  }

  /** Deletes committed positions of a group in topics that none of its members reads. */
  static Call<?> deleteOffsets(SessionLoop loop, DeleteOffsets message, ClientAccess access) {
    if (message.getPartitions().isEmpty()) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "the request has no partitions; to delete all committed offsets of a group, use"
              + " deleteGroup");
    }
    return new Call<>(
        () -> admin(loop, access).deleteOffsets(message.getGroup(), named(message.getPartitions())),
        results ->
            new OffsetsDeleted(
                message.getRequestId(),
                message.getGroup(),
                results.stream().map(GroupPositions::deleted).toList()));
  }

  /** Sets the committed positions of a group without members. */
  static Call<?> resetOffsets(SessionLoop loop, ResetOffsets message, ClientAccess access) {
    List<OffsetCommit> offsets =
        message.getOffsets().stream().map(GroupPositions::toCommit).toList();
    return new Call<>(
        () -> admin(loop, access).reset(message.getGroup(), offsets),
        results ->
            new OffsetsReset(
                message.getRequestId(),
                message.getGroup(),
                GroupPositions.committed(offsets, results)));
  }

  /** Lists groups. */
  static Call<?> listGroups(SessionLoop loop, ListGroups message, ClientAccess access) {
    if (message.getStates().equals(List.of(QueueDescription.NOT_STARTED))) {
      return new Call<>(
          () -> UnstartedQueues.list(loop.admin(), access),
          names ->
              new GroupsListed(
                  message.getRequestId(),
                  names.stream()
                      .map(
                          name ->
                              new ListedGroup(name, "share", QueueDescription.NOT_STARTED, "share"))
                      .toList()));
    }
    Set<GroupState> states = chosen("state", message.getStates(), GroupState.values());
    Set<GroupType> types = chosen("type", message.getTypes(), GroupType.values());
    return new Call<>(
        () -> admin(loop, access).list(states, types),
        groups -> new GroupsListed(message.getRequestId(), toMessage(groups)));
  }

  private static List<ListedGroup> toMessage(List<Listed> groups) {
    return groups.stream()
        .map(
            group ->
                new ListedGroup(
                    group.groupId(),
                    group.type().toString(),
                    group.state().toString(),
                    group.protocolType()))
        .toList();
  }

  private static <E extends Enum<E>> Set<E> chosen(String what, List<String> names, E[] all) {
    Set<E> chosen = new LinkedHashSet<>();
    for (String name : names) {
      chosen.add(
          Arrays.stream(all)
              .filter(one -> one.toString().equalsIgnoreCase(name))
              .findFirst()
              .orElseThrow(
                  () ->
                      new StreamException(
                          ErrorCode.INVALID_REQUEST,
                          "there is no " + what + " of that name; use " + Arrays.toString(all))));
    }
    return chosen;
  }
}
