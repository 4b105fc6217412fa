package io.millrace.endpoint.session.group;

import io.millrace.endpoint.session.Liveness;
import io.millrace.endpoint.session.LoopTimers;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.group.GroupReply.ConsumerHeartbeatDone;
import io.millrace.model.group.GroupRequest.Member;
import io.millrace.model.limit.Backoff;
import io.vertx.core.Future;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One stream's membership in its group (KIP-848): it joins, sends heartbeats, and leaves.
 *
 * <pre>
 *   JOINING -- answered --> MEMBER
 *   JOINING -- the id may be a member already --> ends that membership, then JOINING
 *   MEMBER -- removed from the group --> JOINING
 *   any -- refused permanently, or closed --> OVER
 * </pre>
 *
 * <p>It sends no heartbeat for a client that answers no ping. So the group's session timeout and
 * that of the connection run at the same time, and a member that continues on another connection is
 * not disturbed.
 *
 * <p>Threading: its session's.
 */
final class GroupMembership {
  private static final int LEAVING_EPOCH = -1;
  private static final int LEFT_FOR_A_WHILE_EPOCH = -2;
  private static final int RETRY_MS = 100;
  private static final Backoff BACKOFF = new Backoff(RETRY_MS, 2_000);
  private static final int MAX_TAKEOVERS = 3;

  private final SessionLoop loop;
  private final Liveness liveness;
  private final MemberClaims claims;
  private final GroupOptions options;
  private final GroupStream stream;
  private final MemberRequests requests;
  private final AssignmentWatch news;
  private MemberClaims.@Nullable Claim claim;
  private String memberId;
  private int epoch;
  private int intervalMs;
  private boolean isMember;
  private boolean endsPredecessor;
  private boolean asking;
  private boolean again;
  private boolean closed;
  private int failures;
  private int takeovers;
  private long failingSinceNanos;
  private boolean troubleTold;
  private LoopTimers.@Nullable Timer timer;

  GroupMembership(
      SessionLoop loop,
      Liveness liveness,
      MemberClaims claims,
      GroupOptions options,
      MemberRequests requests,
      GroupStream stream) {
    this.loop = loop;
    this.liveness = liveness;
    this.claims = claims;
    this.options = options;
    this.stream = stream;
    this.requests = requests;
    this.news = new AssignmentWatch(loop, requests.groups(), this::beat);
    this.memberId = options.memberId().orElseGet(GroupMembership::newId);
    this.epoch = options.memberEpoch();
  }

  private static String newId() {
    return UUID.randomUUID().toString();
  }

  String group() {
    return options.group();
  }

  Member member() {
    return new Member(memberId, options.instanceId());
  }

  int epoch() {
    return epoch;
  }

  /** Whether another connection of this node has taken over this member. */
  boolean isSuperseded() {
    return claim != null && claim.isLost();
  }

  /** Joins the group; a member id that the client chose belongs to this stream from now on. */
  void join() {
    if (options.memberId().isPresent()) {
      claim = claims.claim(group(), memberId);
      // The previous owner of this member id must not continue beside it, on whichever node it is
      // connected.
      endsPredecessor = epoch == MemberRequests.JOINING_EPOCH && options.instanceId().isEmpty();
    }
    beat();
  }

  /** Sends a heartbeat at once. */
  void beat() {
    if (closed) {
      return;
    }
    if (isSuperseded()) {
      stream.onLost(superseded());
      refuse(superseded());
      return;
    }
    if (asking) {
      again = true;
      return;
    }
    if (liveness.isSilentFor(intervalMs, loop.nowNanos())) {
      beatIn(RETRY_MS);
      return;
    }
    cancelTimer();
    asking = true;
    again = false;
    if (endsPredecessor) {
      requests
          .leave(member(), LEAVING_EPOCH)
          .onComplete(
              left -> {
                asking = false;
                if (left.failed()) {
                  onFailure(StreamException.of(left.cause()));
                } else {
                  endsPredecessor = false;
                  beat();
                }
              });
      return;
    }
    requests
        .beat(member(), epoch, stream.owned())
        .onComplete(
            answer -> {
              asking = false;
              if (answer.failed()) {
                onFailure(StreamException.of(answer.cause()));
              } else {
                onDone(answer.result());
              }
            });
  }

  private void onDone(ConsumerHeartbeatDone done) {
    failures = 0;
    troubleTold = false;
    boolean joined = !isMember;
    isMember = true;
    boolean epochChanged = epoch != done.memberEpoch();
    memberId = done.memberId();
    epoch = done.memberEpoch();
    intervalMs = done.heartbeatIntervalMs();
    if (closed) {
      if (joined) {
        // The membership was closed before the answer to the join arrived.
        requests.leave(member(), LEAVING_EPOCH);
      }
      return;
    }
    stream.onAnswered(done.assignment(), epochChanged);
    if (again) {
      beat();
    } else {
      beatIn(intervalMs);
    }
    if (!closed) {
      news.await(group(), member(), epochChanged || done.assignment() != null);
    }
  }

  private void onFailure(StreamException why) {
    ErrorCode code = why.code();
    boolean unknown = code == ErrorCode.UNKNOWN_MEMBER_ID || code == ErrorCode.GROUP_ID_NOT_FOUND;
    if (closed) {
      return;
    }
    if (!unknown && code != ErrorCode.FENCED_MEMBER_EPOCH) {
      retryOrRefuse(why);
    } else if (isMember) {
      onFenced(why, unknown);
    } else if (++takeovers > MAX_TAKEOVERS) {
      refuse(why);
    } else {
      // The id is the client's secret: a client that knows it may end the earlier membership.
      // A static member rejoins in its place, since leaving would give its partitions to others.
      endsPredecessor = !unknown && options.instanceId().isEmpty();
      epoch = MemberRequests.JOINING_EPOCH;
      beat();
    }
  }

  private void onFenced(StreamException why, boolean unknown) {
    isMember = false;
    news.stop();
    epoch = MemberRequests.JOINING_EPOCH;
    if (!unknown && options.memberId().isPresent()) {
      stream.onLost(why);
      refuse(superseded());
      return;
    }
    if (!unknown) {
      memberId = newId();
    }
    stream.onLost(why);
    beatIn(RETRY_MS);
  }

  StreamException superseded() {
    return new StreamException(
        ErrorCode.FENCED_MEMBER_EPOCH,
        "another connection has taken over member '" + memberId + "' of the group");
  }

  private void retryOrRefuse(StreamException why) {
    if (!why.code().retriable()) {
      refuse(why);
      return;
    }
    if (failures++ == 0) {
      failingSinceNanos = loop.nowNanos();
    }
    long failingMs = TimeUnit.NANOSECONDS.toMillis(loop.nowNanos() - failingSinceNanos);
    boolean isForOthers = why.code() == ErrorCode.UNRELEASED_INSTANCE_ID;
    if (!troubleTold && (isForOthers || failingMs >= loop.limits().requestTimeoutMs())) {
      troubleTold = true;
      stream.onUnavailable(why);
    }
    beatIn(BACKOFF.delayMs(failures));
  }

  private void refuse(StreamException why) {
    closed = true;
    news.stop();
    stream.onRefused(why);
  }

  private void beatIn(long delayMs) {
    cancelTimer();
    timer =
        loop.after(
            delayMs,
            () -> {
              timer = null;
              beat();
            });
  }

  private void cancelTimer() {
    if (timer != null) {
      timer.cancel();
      timer = null;
    }
  }

  /**
   * Stops the heartbeats. If the last one is lost, the session timeout removes the member.
   *
   * @param forGood whether the member leaves; else it is kept for its session timeout
   */
  Future<Void> stop(boolean forGood) {
    // That message would give a static member a second session timeout.
    boolean leavesForAWhile =
        options.instanceId().isPresent() && !liveness.hasSessionExpired(loop.nowNanos());
    boolean told = !closed && isMember && !isSuperseded() && (forGood || leavesForAWhile);
    closed = true;
    cancelTimer();
    news.stop();
    if (claim != null) {
      claim.release();
    }
    return told
        ? requests
            .leave(member(), forGood ? LEAVING_EPOCH : LEFT_FOR_A_WHILE_EPOCH)
            .transform(left -> Future.succeededFuture())
        : Future.succeededFuture();
  }
}
