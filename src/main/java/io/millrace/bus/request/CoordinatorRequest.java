package io.millrace.bus.request;

import io.millrace.model.group.GroupRequest;
import io.millrace.model.group.GroupState;
import io.millrace.model.group.GroupType;
import io.millrace.model.share.ShareStateRequest;
import java.util.Set;

/**
 * A request to the coordinators of one kind on a node. Each is answered by one {@link
 * CoordinatorReply} with its correlation id, except {@link Forget}, which makes the coordinator
 * answer the request that it names at once.
 */
public sealed interface CoordinatorRequest extends BusMessage {
  /** Unique among the requests of its reply address. */
  long correlationId();

  Address<ReplyBatch> replyTo();

  /**
   * A request for one coordinator; answered by {@link CoordinatorReply.Answered} or {@link
   * CoordinatorReply.Failed}.
   *
   * @param partition of the coordinators' topic
   * @param request of the kind's {@link CoordinatorKind#requestType()}
   * @param deadlineNanos monotonic; a request that is read later is refused, not executed
   */
  record Ask(
      long correlationId,
      Address<ReplyBatch> replyTo,
      CoordinatorKind kind,
      int partition,
      Object request,
      long deadlineNanos)
      implements CoordinatorRequest {
    public Ask {
      if (!kind.requestType().isInstance(request)) {
        throw new IllegalArgumentException(
            "not a request to %s coordinators: %s".formatted(kind.label(), request.getClass()));
      }
    }

    @Override
    public long sizeBytes() {
      if (request instanceof ShareStateRequest<?> ofQueue) {
        return ofQueue.sizeBytes();
      }
      return request instanceof GroupRequest<?> ofGroup ? GroupRequestSize.bytes(ofGroup) : 0;
    }
  }

  /**
   * Waits until a coordinator is loaded, without a deadline of its own; answered by {@link
   * CoordinatorReply.Loaded}, at once if it is not on this node, or {@link CoordinatorReply.Failed}
   * if loading is abandoned.
   *
   * @param partition of the coordinators' topic
   */
  record AwaitLoaded(long correlationId, Address<ReplyBatch> replyTo, int partition)
      implements CoordinatorRequest {}

  /** Cancels the request with this correlation id; it is answered now if it was not yet. */
  record Forget(long correlationId, Address<ReplyBatch> replyTo) implements CoordinatorRequest {}

  /**
   * Lists groups, answered by {@link CoordinatorReply.Listed} or {@link CoordinatorReply.Failed}.
   */
  record ListGroups(
      long correlationId, Address<ReplyBatch> replyTo, Set<GroupState> states, Set<GroupType> types)
      implements CoordinatorRequest {}
}
