package io.millrace.endpoint.session.queue;

import io.millrace.endpoint.admin.GroupRequests;
import io.millrace.endpoint.session.LoopTimers;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupRequest;
import io.vertx.core.Future;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One stream's membership in its share group. It shows the worker to operators, and keeps the queue
 * from being reset or deleted; the assignment is not used.
 *
 * <p>Threading: its session's.
 */
final class QueueMembership {
  private static final int JOINING_EPOCH = 0;
  private static final int LEAVING_EPOCH = -1;
  private static final int RETRY_MS = 1_000;
  private static final Set<ErrorCode> REMOVED =
      Set.of(ErrorCode.UNKNOWN_MEMBER_ID, ErrorCode.FENCED_MEMBER_EPOCH);

  private final QueueAccess access;
  private final GroupRequests requests;
  private final GroupRequest.ClientOrigin origin;
  private final List<String> topics;
  private final Consumer<StreamException> whenRefused;
  private int epoch = JOINING_EPOCH;
  private boolean hasLeft;
  private LoopTimers.@Nullable Timer timer;

  /**
   * @param whenRefused called if the member cannot stay in the group that it has joined
   */
  QueueMembership(
      QueueAccess access,
      GroupRequest.ClientOrigin origin,
      List<String> topics,
      Consumer<StreamException> whenRefused) {
    this.access = access;
    this.requests = new GroupRequests(access.loop().admin(), access.client());
    this.origin = origin;
    this.topics = topics;
    this.whenRefused = whenRefused;
  }

  /** Joins the group, and stays in it; fails with the coordinator's refusal. */
  Future<Void> join() {
    return hasLeft
        ? Future.succeededFuture()
        : requests.ask(heartbeat(epoch)).onSuccess(this::onAnswer).mapEmpty();
  }

  private GroupRequest.ShareHeartbeat heartbeat(int ofEpoch) {
    return new GroupRequest.ShareHeartbeat(
        access.worker().groupId(),
        access.worker().memberId(),
        origin,
        ofEpoch,
        null,
        ofEpoch == JOINING_EPOCH ? topics : null);
  }

  private void onAnswer(GroupReply.ConsumerHeartbeatDone done) {
    boolean hasJoined = epoch == JOINING_EPOCH;
    epoch = done.memberEpoch();
    if (!hasLeft) {
      beatIn(done.heartbeatIntervalMs());
    } else if (hasJoined) {
      leave();
    }
  }

  private void beatIn(int delayMs) {
    timer = access.loop().after(delayMs, () -> join().onFailure(this::onFailure));
  }

  private void onFailure(Throwable cause) {
    StreamException why = StreamException.of(cause);
    if (hasLeft) {
      return;
    } else if (REMOVED.contains(why.code())) {
      epoch = JOINING_EPOCH;
      beatIn(0);
    } else if (why.retriable()) {
      beatIn(RETRY_MS);
    } else {
      whenRefused.accept(why);
    }
  }

  /** Leaves the group; it never fails. If the request is lost, the session timeout follows. */
  Future<Void> leave() {
    hasLeft = true;
    if (timer != null) {
      timer.cancel();
    }
    return epoch == JOINING_EPOCH
        ? Future.succeededFuture()
        : requests
            .groups()
            .ask(heartbeat(LEAVING_EPOCH), access.attemptDeadline(0))
            .answer()
            .transform(left -> Future.succeededFuture());
  }
}
