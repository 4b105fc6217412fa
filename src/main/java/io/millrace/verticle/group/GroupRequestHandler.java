package io.millrace.verticle.group;

import io.millrace.bus.request.Caller;
import io.millrace.bus.request.CoordinatorReply;
import io.millrace.bus.request.CoordinatorRequest;
import io.millrace.group.GroupCoordinator;
import io.millrace.group.GroupRecord;
import io.millrace.model.ErrorCode;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupRequest;
import io.millrace.verticle.coordinator.CoordinatorRuntime;
import java.util.List;

/**
 * The handler of requests to this node's group coordinators.
 *
 * <p>Threading: the verticle's context.
 */
final class GroupRequestHandler {
  private final CoordinatorRuntime<GroupCoordinator, GroupRecord, GroupReply> runtime;

  GroupRequestHandler(CoordinatorRuntime<GroupCoordinator, GroupRecord, GroupReply> runtime) {
    this.runtime = runtime;
  }

  void onRequest(CoordinatorRequest request) {
    if (request instanceof CoordinatorRequest.Ask ask
        && ask.request() instanceof GroupRequest<?> asked) {
      runtime.call(
          Caller.of(ask),
          ask.partition(),
          ask.deadlineNanos(),
          (coordinator, id, nowNanos, nowMs) -> coordinator.handle(id, asked, nowNanos, nowMs));
    } else if (request instanceof CoordinatorRequest.ListGroups list) {
      runtime.reply(Caller.of(list), list(list));
    } else {
      runtime.onRequest(request);
    }
  }

  private CoordinatorReply list(CoordinatorRequest.ListGroups list) {
    return runtime
        .loaded()
        .<CoordinatorReply>map(
            coordinators ->
                new CoordinatorReply.Listed(list.correlationId(), groups(coordinators, list)))
        .orElseGet(
            () ->
                new CoordinatorReply.Failed(
                    list.correlationId(),
                    ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
                    "some group coordinators are still loading; retry shortly"));
  }

  private static List<GroupReply.Listed> groups(
      List<GroupCoordinator> coordinators, CoordinatorRequest.ListGroups list) {
    return coordinators.stream()
        .flatMap(coordinator -> coordinator.list(list.states(), list.types()).stream())
        .toList();
  }
}
