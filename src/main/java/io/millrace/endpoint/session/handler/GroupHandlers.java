package io.millrace.endpoint.session.handler;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.admin.GroupRequests;
import io.millrace.endpoint.session.GroupPositions;
import io.millrace.endpoint.session.Request;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.StreamSession;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.model.group.GroupReply.Listed;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.GroupRequest.OffsetCommit;
import io.millrace.model.group.GroupState;
import io.millrace.model.group.GroupType;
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
import io.netty.buffer.ByteBuf;
import io.vertx.core.Future;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The handlers of requests that list and delete groups, and read and change their offsets. */
final class GroupHandlers {
  private GroupHandlers() {}

  /** Deletes a group without members. */
  static void deleteGroup(
      StreamSession session, DeleteGroup message, ByteBuf frame, ClientAccess access) {
    Request request = Request.begin(session, message, frame.readableBytes());
    request.answer(
        new GroupRequests(session.loop().admin(), access)
            .ask(new GroupRequest.DeleteGroup(message.getGroup())),
        done -> new GroupDeleted(message.getRequestId(), message.getGroup()));
  }

  /**
   * @throws StreamException TOPIC_AUTHORIZATION_FAILED if the client may not do this with a topic
   */
  private static List<TopicPartition> named(
      List<StreamPartition> partitions, Operation operation, ClientAccess access) {
    partitions.forEach(one -> access.require(operation, ResourceType.TOPIC, one.getTopic()));
    return partitions.stream()
        .map(one -> TopicPartition.of(one.getTopic(), one.getPartition()))
        .toList();
  }

  /** Returns a group's committed positions. */
  static void fetchOffsets(
      StreamSession session, FetchOffsets message, ByteBuf frame, ClientAccess access) {
    List<TopicPartition> partitions = named(message.getPartitions(), Operation.DESCRIBE, access);
    GroupRequest.FetchOffsets question =
        new GroupRequest.FetchOffsets(
            message.getGroup(),
            null,
            GroupRequest.NO_GENERATION,
            partitions.isEmpty() ? null : partitions,
            false);
    Request request = Request.begin(session, message, frame.readableBytes());
    request.answer(
        new GroupRequests(session.loop().admin(), access).ask(question),
        fetched ->
            new OffsetsFetched(
                message.getRequestId(),
                message.getGroup(),
                access
                    .filter(
                        Operation.DESCRIBE,
                        ResourceType.TOPIC,
                        fetched.offsets(),
                        one -> one.partition().topic().value())
                    .stream()
                    .map(GroupPositions::fetched)
                    .toList()));
  }

  /** Deletes committed positions of a group in topics that none of its members reads. */
  static void deleteOffsets(
      StreamSession session, DeleteOffsets message, ByteBuf frame, ClientAccess access) {
    if (message.getPartitions().isEmpty()) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "the request has no partitions; to delete all positions of a group, use deleteGroup");
    }
    List<TopicPartition> partitions = named(message.getPartitions(), Operation.READ, access);
    Request request = Request.begin(session, message, frame.readableBytes());
    request.answer(
        new GroupRequests(session.loop().admin(), access)
            .ask(new GroupRequest.DeleteOffsets(message.getGroup(), partitions)),
        deleted ->
            new OffsetsDeleted(
                message.getRequestId(),
                message.getGroup(),
                deleted.partitions().stream().map(GroupPositions::deleted).toList()));
  }

  /** Sets the committed positions of a group without members. */
  static void resetOffsets(
      StreamSession session, ResetOffsets message, ByteBuf frame, ClientAccess access) {
    message
        .getOffsets()
        .forEach(one -> access.require(Operation.READ, ResourceType.TOPIC, one.getTopic()));
    List<OffsetCommit> offsets =
        message.getOffsets().stream().map(GroupPositions::toCommit).toList();
    GroupRequest.CommitOffsets commit =
        new GroupRequest.CommitOffsets(
            message.getGroup(),
            new GroupRequest.Member("", Optional.empty()),
            GroupRequest.NO_GENERATION,
            offsets);
    Request request = Request.begin(session, message, frame.readableBytes());
    request.answer(
        new GroupRequests(session.loop().admin(), access)
            .ask(commit)
            .recover(cause -> Future.failedFuture(hasMembers(message.getGroup(), cause))),
        done ->
            new OffsetsReset(
                message.getRequestId(),
                message.getGroup(),
                GroupPositions.committed(offsets, done.partitions())));
  }

  private static StreamException hasMembers(String group, Throwable cause) {
    StreamException known = StreamException.of(cause);
    boolean refusedToStrangers =
        known.code() == ErrorCode.UNKNOWN_MEMBER_ID
            || known.code() == ErrorCode.ILLEGAL_GENERATION
            || known.code() == ErrorCode.STALE_MEMBER_EPOCH;
    return refusedToStrangers
        ? new StreamException(
            ErrorCode.NON_EMPTY_GROUP,
            "group '"
                + group
                + "' has active members, whose commits would overwrite the reset; stop them first")
        : known;
  }

  /** Lists groups. */
  static void listGroups(
      StreamSession session, ListGroups message, ByteBuf frame, ClientAccess access) {
    SessionLoop loop = session.loop();
    Set<GroupState> states = chosen("state", message.getStates(), GroupState.values());
    Set<GroupType> types = chosen("type", message.getTypes(), GroupType.values());
    long deadline = loop.requestDeadline();
    GroupRequests requests = new GroupRequests(loop.admin(), access);
    Request request = Request.begin(session, message, frame.readableBytes());
    request.answer(
        requests.retryUntil(
            deadline,
            GroupRequests.FOR_NOW::contains,
            () -> requests.groups().list(states, types, deadline)),
        groups -> new GroupsListed(message.getRequestId(), toMessage(groups)));
  }

  private static List<ListedGroup> toMessage(List<Listed> groups) {
    return groups.stream()
        .sorted(Comparator.comparing(Listed::groupId))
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
