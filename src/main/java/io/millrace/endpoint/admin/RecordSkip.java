package io.millrace.endpoint.admin;

import static io.millrace.model.access.Operation.READ;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.Topics;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.OffsetResult;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TopicPartition;
import io.millrace.model.group.GroupReply.CommittedOffset;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.GroupType;
import io.millrace.model.image.TopicImage;
import io.vertx.core.Future;
import java.util.List;

/**
 * The operation that moves a group past a record that its consumers cannot process; it needs {@link
 * GroupAdmin#TO_RESET}.
 *
 * <p>A coordinator has no conditional commit. So the position is read after the group was seen
 * without members and right before the commit, which is refused if one has joined since.
 */
public final class RecordSkip {
  private final AdminServices services;
  private final GroupAdmin groups;
  private final GroupRequests requests;
  private final String group;
  private final TopicPartition partition;
  private final PartitionId id;

  /**
   * @throws StreamException if there is no such partition, or the client may not read it
   */
  public RecordSkip(
      AdminServices services, ClientAccess access, String group, String topic, int partition) {
    TopicImage found = access.requireTopic(READ, topic);
    this.services = services;
    this.groups = new GroupAdmin(services, access);
    this.requests = new GroupRequests(services, access);
    this.group = group;
    this.id = Topics.requirePartition(found, partition);
    this.partition = new TopicPartition(found.name(), partition);
  }

  /**
   * Commits the offset behind a record, with the metadata that the position has.
   *
   * @param position the committed offset as the caller has seen it
   * @param offset of the record: the position, or later if no record is there
   * @return the new position; fails with NON_EMPTY_GROUP while the group has members, and with
   *     INVALID_REQUEST if its position is another one or the offset is not unread
   */
  public Future<Long> skip(long position, long offset) {
    return groups
        .whileLeased(
            requireUnread(position, offset)
                .compose(unread -> requireNoMembers())
                .compose(empty -> requireAt(position)))
        .map(now -> new GroupRequest.OffsetCommit(partition, offset + 1, -1, now.metadata()))
        .compose(commit -> groups.reset(group, List.of(commit)))
        .map(
            results -> {
              results.forEach(GroupAdmin::requireMoved);
              return offset + 1;
            });
  }

  private Future<Void> requireUnread(long position, long offset) {
    return services
        .clients()
        .endOffsets(List.of(id), Isolation.UNCOMMITTED, services.requestDeadline())
        .compose(
            ends -> {
              OffsetResult end = ends.get(0);
              if (end.error() != ErrorCode.NONE) {
                return refuse(end.error(), end.reason());
              }
              return position <= offset && offset < end.offset()
                  ? Future.succeededFuture()
                  : refuse(
                      ErrorCode.INVALID_REQUEST,
                      ("offset %s is not between the committed offset %s and the partition's end"
                              + " %s")
                          .formatted(offset, position, end.offset()));
            });
  }

  private Future<Void> requireNoMembers() {
    return requests
        .ask(new GroupRequest.Describe(group))
        .compose(
            described ->
                described.type() == GroupType.SHARE
                    ? refuse(
                        ErrorCode.INVALID_REQUEST,
                        "'%s' is a queue; purge the record instead".formatted(group))
                    : described.members().isEmpty()
                        ? Future.succeededFuture()
                        : refuse(
                            ErrorCode.NON_EMPTY_GROUP,
                            "group '%s' is running; stop its consumers, skip the record, then start them again"
                                .formatted(group)));
  }

  /** Offsets that an open transaction has committed would replace the new position. */
  private Future<CommittedOffset> requireAt(long position) {
    return requests
        .ask(
            new GroupRequest.FetchOffsets(
                group, null, GroupRequest.NO_GENERATION, List.of(partition), true))
        .compose(
            fetched -> {
              CommittedOffset now = fetched.offsets().get(0);
              now.error().requireNone();
              return now.offset() == position
                  ? Future.succeededFuture(now)
                  : refuse(
                      ErrorCode.INVALID_REQUEST,
                      ("the group's committed offset in partition %s is %s now, not %s; nothing"
                              + " was skipped")
                          .formatted(
                              partition.partition(),
                              now.offset() < 0 ? "unset" : now.offset(),
                              position));
            });
  }

  private static <T> Future<T> refuse(ErrorCode code, String reason) {
    return Future.failedFuture(new StreamException(code, reason));
  }
}
