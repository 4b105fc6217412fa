package io.millrace.endpoint.admin;

import io.millrace.bus.client.Retry;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.access.GroupAccess;
import io.millrace.model.ErrorCode;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupRequest;
import io.vertx.core.Future;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The client for requests to group coordinators. While there is no coordinator, or it is loading, a
 * request is retried until its deadline.
 *
 * <p>Threading: one event loop.
 */
public final class GroupRequests {
  private static final int RETRY_MS = 100;

  /** There is no coordinator at the moment. */
  public static final Set<ErrorCode> COORDINATOR_UNAVAILABLE =
      Set.of(
          ErrorCode.COORDINATOR_NOT_AVAILABLE,
          ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
          ErrorCode.NOT_COORDINATOR);

  private final AdminServices services;
  private final GroupAccess groups;

  public GroupRequests(AdminServices services, ClientAccess access) {
    this.services = services;
    this.groups = new GroupAccess(access, services.clients().groups());
  }

  /** For requests that are sent once. */
  public GroupAccess groups() {
    return groups;
  }

  /** Sends a request to a group's coordinator; an error in the reply fails the future as well. */
  public <R extends GroupReply> Future<R> ask(GroupRequest<R> request) {
    long deadline = services.requestDeadline();
    return retryUntil(
        deadline,
        COORDINATOR_UNAVAILABLE::contains,
        () ->
            groups
                .findCoordinator(GroupAccess.operation(request), request.groupId())
                .compose(found -> groups.ask(request, deadline).answer())
                .map(GroupReply::requireSuccess));
  }

  /** Retries until success, an error that does not match, or the deadline. */
  public <T> Future<T> retryUntil(
      long deadlineNanos, Predicate<ErrorCode> retried, Supplier<Future<T>> attempt) {
    return retryUntil(services, deadlineNanos, retried, attempt);
  }

  static <T> Future<T> retryUntil(
      AdminServices services,
      long deadlineNanos,
      Predicate<ErrorCode> retried,
      Supplier<Future<T>> attempt) {
    return new Retry(RETRY_MS, services.time()::monotonicNanos, services::later)
        .until(deadlineNanos, retried, attempt);
  }
}
