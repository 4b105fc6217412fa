package io.millrace.bus.client;

import io.millrace.bus.Admission;
import io.millrace.bus.LoopBus;
import io.millrace.bus.request.CoordinatorReply;
import io.millrace.bus.request.CoordinatorRequest;
import io.millrace.bus.request.GroupRequestSize;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.CoordinatorSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.GroupState;
import io.millrace.model.group.GroupType;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.Set;

/**
 * The implementation of {@link GroupClient} on the event bus.
 *
 * <p>Threading: the loop of its {@link LoopBus}.
 */
public final class BusGroupClient implements GroupClient {
  private final CoordinatorClient coordinators;

  /**
   * A client for one loop that reaches the coordinators on all nodes.
   *
   * @param admission shared by the clients of all loops
   * @param settings the broker's
   */
  public BusGroupClient(
      LoopBus loop, MetadataClient metadata, Admission admission, SettingValues settings) {
    this(loop, metadata, admission, settings, false);
  }

  /**
   * A client for one loop.
   *
   * @param localOnly whether to use only this node's coordinators, for a protocol whose clients
   *     find the others themselves
   */
  public BusGroupClient(
      LoopBus loop,
      MetadataClient metadata,
      Admission admission,
      SettingValues settings,
      boolean localOnly) {
    this.coordinators =
        new CoordinatorClient(
            loop, metadata, admission, CoordinatorTopic.ofGroups(settings), settings, localOnly);
  }

  /** A new admission, for the clients of all loops of a node. */
  public static Admission newAdmission(SettingValues settings) {
    return new Admission(
        settings.get(CoordinatorSettings.GROUP_COORDINATOR_PENDING_REQUESTS),
        settings.get(CoordinatorSettings.GROUP_COORDINATOR_PENDING_BYTES));
  }

  @Override
  public <R extends GroupReply> Asked<R> ask(GroupRequest<R> request, long deadlineNanos) {
    Promise<CoordinatorReply> promise = Promise.promise();
    CoordinatorCall call =
        coordinators.ask(
            request.groupId(), request, GroupRequestSize.bytes(request), deadlineNanos, promise);
    @SuppressWarnings("unchecked") // each request names the kind of its response
    Future<R> answer = promise.future().map(reply -> (R) response(reply));
    return new Asking<>(call, answer);
  }

  @Override
  public Future<GroupReply.Done> writeMarker(
      int partition, GroupRequest.WriteMarker marker, long deadlineNanos) {
    Promise<CoordinatorReply> promise = Promise.promise();
    coordinators.ask(partition, marker, GroupRequestSize.bytes(marker), deadlineNanos, promise);
    return promise.future().map(reply -> (GroupReply.Done) response(reply));
  }

  /**
   * A coordinator of an older release, which does not support {@link GroupRequest.AwaitNews},
   * answers only that it is loaded.
   */
  private static GroupReply response(CoordinatorReply reply) {
    if (reply instanceof CoordinatorReply.Answered answered) {
      return (GroupReply) answered.response();
    }
    throw new StreamException(
        ErrorCode.UNSUPPORTED_VERSION,
        "the group's coordinator runs an older release that does not support this request");
  }

  @Override
  public Future<CoordinatorLocation> findCoordinator(String groupId) {
    return coordinators.find(groupId);
  }

  @Override
  public Future<List<GroupReply.Listed>> list(
      Set<GroupState> states, Set<GroupType> types, long deadlineNanos) {
    List<Future<CoordinatorReply>> lists =
        coordinators.askAll(
            deadlineNanos,
            (id, replyTo) ->
                new CoordinatorRequest.ListGroups(
                    id, replyTo, Set.copyOf(states), Set.copyOf(types)));
    return Future.all(lists)
        .map(
            all ->
                lists.stream()
                    .flatMap(list -> ((CoordinatorReply.Listed) list.result()).groups().stream())
                    .toList());
  }

  private record Asking<R extends GroupReply>(CoordinatorCall call, Future<R> answer)
      implements Asked<R> {
    @Override
    public void forget() {
      call.forget();
    }
  }
}
