package io.millrace.endpoint.access;

import io.millrace.bus.client.CoordinatorLocation;
import io.millrace.bus.client.GroupClient;
import io.millrace.model.StreamException;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.GroupState;
import io.millrace.model.group.GroupType;
import io.vertx.core.Future;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A client's access to group coordinators: the requests of a {@link GroupClient}, each after the
 * decision whether the client may send it. Refused ones fail with GROUP_AUTHORIZATION_FAILED.
 *
 * <p>Threading: the client's event loop.
 */
public final class GroupAccess {
  /** The rights that the requests need on their group. */
  private static final Map<Class<?>, Operation> OPERATIONS =
      Map.ofEntries(
          Map.entry(GroupRequest.Join.class, Operation.READ),
          Map.entry(GroupRequest.Sync.class, Operation.READ),
          Map.entry(GroupRequest.Heartbeat.class, Operation.READ),
          Map.entry(GroupRequest.Leave.class, Operation.READ),
          Map.entry(GroupRequest.ConsumerHeartbeat.class, Operation.READ),
          Map.entry(GroupRequest.ReaderGroupsHeartbeat.class, Operation.READ),
          Map.entry(GroupRequest.ReaderHeartbeat.class, Operation.READ),
          Map.entry(GroupRequest.StreamsHeartbeat.class, Operation.READ),
          Map.entry(GroupRequest.ShareHeartbeat.class, Operation.READ),
          Map.entry(GroupRequest.OpenShareGroup.class, Operation.READ),
          Map.entry(GroupRequest.NoteTake.class, Operation.READ),
          Map.entry(GroupRequest.ResetShareOffsets.class, Operation.READ),
          Map.entry(GroupRequest.DescribeShareOffsets.class, Operation.DESCRIBE),
          Map.entry(GroupRequest.DeleteShareOffsets.class, Operation.DELETE),
          Map.entry(GroupRequest.AwaitNews.class, Operation.READ),
          Map.entry(GroupRequest.CommitOffsets.class, Operation.READ),
          Map.entry(GroupRequest.CommitInTransaction.class, Operation.READ),
          Map.entry(GroupRequest.FetchOffsets.class, Operation.DESCRIBE),
          Map.entry(GroupRequest.FindOrigins.class, Operation.READ),
          Map.entry(GroupRequest.NoteDeliveries.class, Operation.READ),
          Map.entry(GroupRequest.Describe.class, Operation.DESCRIBE),
          Map.entry(GroupRequest.DescribeStreams.class, Operation.DESCRIBE),
          Map.entry(GroupRequest.DeleteOffsets.class, Operation.DELETE),
          Map.entry(GroupRequest.DeleteGroup.class, Operation.DELETE));

  /** The requests of operators that the audit log records, beside resets of committed offsets. */
  private static final Set<Class<?>> CHANGES =
      Set.of(
          GroupRequest.ResetShareOffsets.class,
          GroupRequest.DeleteShareOffsets.class,
          GroupRequest.DeleteOffsets.class,
          GroupRequest.DeleteGroup.class);

  private final ClientAccess access;
  private final GroupClient groups;

  public GroupAccess(ClientAccess access, GroupClient groups) {
    this.access = access;
    this.groups = groups;
  }

  private record Refused<R extends GroupReply>(Future<R> answer) implements GroupClient.Asked<R> {
    @Override
    public void forget() {
      // Nothing was sent.
    }
  }

  /** See {@link GroupClient#ask}. */
  public <R extends GroupReply> GroupClient.Asked<R> ask(
      GroupRequest<R> request, long deadlineNanos) {
    try {
      access.require(operation(request), ResourceType.GROUP, request.groupId());
      GroupClient.Asked<R> asked =
          groups.ask(access.reader().map(request::by).orElse(request), deadlineNanos);
      if (CHANGES.contains(request.getClass())
          || (request instanceof GroupRequest.CommitOffsets commit && !commit.identifiesMember())) {
        asked.answer().onSuccess(reply -> audit(request, reply));
      }
      return asked;
    } catch (StreamException e) {
      return new Refused<>(Future.failedFuture(e));
    }
  }

  private void audit(GroupRequest<?> request, GroupReply reply) {
    boolean isMade = !reply.error().isError();
    if (isMade && reply instanceof GroupReply.OffsetsCommitted committed) {
      isMade =
          committed.partitions().stream().anyMatch(each -> !each.error().isError())
              && access.auditsCommit(request.groupId());
    }
    if (isMade) {
      access.auditChange(request, true);
    }
  }

  /** The right that a request needs on its group. */
  public static Operation operation(GroupRequest<?> request) {
    Operation operation = OPERATIONS.get(request.getClass());
    if (operation == null) {
      throw new IllegalStateException("clients do not send " + request.getClass());
    }
    return operation;
  }

  /**
   * Finds the coordinator of a group; see {@link GroupClient#findCoordinator}.
   *
   * @param operation what the client wants to do with the group
   */
  public Future<CoordinatorLocation> findCoordinator(Operation operation, String groupId) {
    try {
      access.require(operation, ResourceType.GROUP, groupId);
      return groups.findCoordinator(groupId);
    } catch (StreamException e) {
      return Future.failedFuture(e);
    }
  }

  /** The groups that the client may see; all if it may describe the cluster. */
  public Future<List<GroupReply.Listed>> list(
      Set<GroupState> states, Set<GroupType> types, long deadlineNanos) {
    return groups
        .list(states, types, deadlineNanos)
        .map(
            all ->
                List.copyOf(
                    access.filter(
                        Operation.DESCRIBE, ResourceType.GROUP, all, GroupReply.Listed::groupId)));
  }

  /** See {@link GroupClient#writeMarker}. */
  public Future<GroupReply.Done> writeMarker(
      int partition, GroupRequest.WriteMarker marker, long deadlineNanos) {
    access.require(Operation.ALTER);
    return groups.writeMarker(partition, marker, deadlineNanos);
  }
}
