package io.millrace.endpoint.session.group;

import io.millrace.endpoint.access.GroupAccess;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.read.SubscribedTopics;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.access.Operation;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupReply.ConsumerHeartbeatDone;
import io.millrace.model.group.GroupRequest.ClientOrigin;
import io.millrace.model.group.GroupRequest.ConsumerHeartbeat;
import io.millrace.model.group.GroupRequest.Member;
import io.millrace.model.group.TopicPartitions;
import io.vertx.core.Future;
import java.util.List;

/**
 * The heartbeats of one member to its group's coordinator (KIP-848). One that follows a failure has
 * all fields again, so that nothing in a lost answer is missed.
 *
 * <p>Threading: its session's.
 */
final class MemberRequests {
  static final int JOINING_EPOCH = 0;

  private final SessionLoop loop;
  private final GroupOptions options;
  private final ClientOrigin origin;
  private final SubscribedTopics topics;
  private final GroupAccess groups;
  private boolean tellsAll = true;
  private boolean needsCoordinator = true;

  MemberRequests(
      SessionLoop loop,
      GroupOptions options,
      ClientOrigin origin,
      SubscribedTopics topics,
      GroupAccess groups) {
    this.loop = loop;
    this.options = options;
    this.origin = origin;
    this.topics = topics;
    this.groups = groups;
  }

  GroupAccess groups() {
    return groups;
  }

  /** Sends a heartbeat; fails with StreamException also if the coordinator refuses it. */
  Future<ConsumerHeartbeatDone> beat(Member member, int epoch, List<TopicPartitions> owned) {
    boolean joining = epoch == JOINING_EPOCH;
    boolean all = tellsAll || joining;
    return send(new ConsumerHeartbeat(
            options.group(),
            member,
            origin,
            epoch,
            all ? options.condition() : null,
            all ? options.rebalanceTimeoutMs() : -1,
            all ? topics.names() : null,
            all ? topics.patternText() : null,
            all ? options.assignor() : null,
            joining ? List.of() : owned))
        .map(GroupReply::requireSuccess)
        .onSuccess(done -> tellsAll = false)
        .onFailure(cause -> tellsAll = true);
  }

  /** Ends a membership; succeeds also if there is none. */
  Future<Void> leave(Member member, int leavingEpoch) {
    return send(new ConsumerHeartbeat(
            options.group(), member, origin, leavingEpoch, null, -1, null, null, null, null))
        .mapEmpty();
  }

  private Future<ConsumerHeartbeatDone> send(ConsumerHeartbeat request) {
    long deadline = loop.requestDeadline();
    Future<ConsumerHeartbeatDone> answer =
        needsCoordinator
            ? groups
                .findCoordinator(Operation.READ, options.group())
                .compose(found -> groups.ask(request, deadline).answer())
            : groups.ask(request, deadline).answer();
    return answer
        .onSuccess(done -> needsCoordinator = false)
        .onFailure(
            cause ->
                needsCoordinator |=
                    StreamException.of(cause).code() == ErrorCode.COORDINATOR_NOT_AVAILABLE);
  }
}
