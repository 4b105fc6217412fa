package io.millrace.endpoint.session.group;

import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.admin.GroupRequests;
import io.millrace.endpoint.session.LoopTimers;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.StreamSession;
import io.millrace.endpoint.session.cursor.StartPosition;
import io.millrace.endpoint.session.cursor.StreamCursor;
import io.millrace.endpoint.session.read.RecordStream;
import io.millrace.endpoint.session.read.StartSpec;
import io.millrace.endpoint.session.read.StreamMember;
import io.millrace.endpoint.session.read.SubscribedTopics;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.config.OwnGroupSettings;
import io.millrace.model.group.TopicPartitions;
import io.millrace.protocol.stream.message.Assigned;
import io.millrace.protocol.stream.message.Revoked;
import io.millrace.protocol.stream.message.StreamPartition;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The group membership of a stream: it receives the assignment from the coordinator, announces it
 * to the client, and releases revoked partitions once the client has let go of them and everything
 * is committed.
 *
 * <p>Delivery is at least once: no position is committed automatically that the client has not
 * acknowledged, and no partition is given up before the commits of it are done.
 *
 * <p>The assignment, acknowledgements and commits are in classes of their own; here is what they do
 * to the partitions of the stream.
 *
 * <p>Threading: its session's.
 */
public final class GroupStream implements StreamMember {
  private static final int MEMBER_BYTES = 3_200;
  private static final int ASSIGNED_BYTES = 350;

  private final RecordStream stream;
  private final StreamSession session;
  private final SessionLoop loop;
  private final GroupOptions options;
  private final ClientAccess access;
  private final GroupMembership membership;
  private final GroupStartResolver starts;
  private final DeliveryNotices deliveries;
  private final GroupAssignment assignment;
  private final MemberPositions acknowledgements;
  private final OffsetCommitter committer;
  private final PollTimeout pollTimeout;
  private final Promise<Void> joined = Promise.promise();

  /** When the client must have released each revoked partition. */
  private final Map<StreamCursor, LoopTimers.Timer> deadlines = new HashMap<>();

  private boolean closed;
  private Future<Void> finished = Future.succeededFuture();

  GroupStream(
      RecordStream stream,
      MemberClaims claims,
      GroupOptions options,
      SubscribedTopics topics,
      StartSpec start,
      ClientAccess access) {
    this.stream = stream;
    this.session = stream.session();
    this.loop = session.loop();
    this.options = options;
    this.access = access;
    GroupRequests requests = new GroupRequests(loop.admin(), access);
    this.membership =
        new GroupMembership(
            loop,
            session.liveness,
            claims,
            options,
            new MemberRequests(loop, options, session.origin(), topics, requests.groups()),
            this);
    this.starts = new GroupStartResolver(stream, requests, options, start, topics);
    this.deliveries = new DeliveryNotices(requests, options.group());
    this.assignment = new GroupAssignment(loop, access, starts, this);
    this.acknowledgements = new MemberPositions(options.commitsByItself());
    this.committer =
        new OffsetCommitter(this, stream, options, membership, requests, acknowledgements);
    this.pollTimeout = new PollTimeout(loop, options.maxPollIntervalMs(), this::onSilence);
    stream.reportTo(this);
  }

  /** Completes when the stream is a member; fails if it cannot become one. */
  Future<Void> join() {
    starts.storeSubscription();
    membership.join();
    return joined.future();
  }

  String id() {
    return options.group();
  }

  public OffsetCommitter committer() {
    return committer;
  }

  /** The partitions that the member owns now. */
  List<TopicPartitions> owned() {
    return assignment.owned();
  }

  /**
   * The coordinator answered a heartbeat.
   *
   * @param wanted what the member should have; null if that has not changed
   */
  void onAnswered(@Nullable List<TopicPartitions> wanted, boolean epochChanged) {
    if (closed) {
      return;
    }
    boolean isFirst = !joined.future().isComplete();
    if (isFirst) {
      stream.open();
      committer.start();
      joined.complete();
    }
    // The first "assigned" waits for the partitions' starts, so the client misses nothing after it.
    // It also waits while a member with another condition may pass the client's records.
    if (isFirst ? wanted != null && wanted.isEmpty() : epochChanged) {
      tellAssigned(List.of());
    }
    if (wanted != null) {
      assignment.want(wanted);
    }
  }

  void begin(List<StreamCursor> cursors, GroupStartResolver.Found found) {
    boolean isResumed = options.memberEpoch() > MemberRequests.JOINING_EPOCH;
    for (StreamCursor cursor : cursors) {
      StartPosition place = found.place(cursor.partition());
      acknowledgements.begin(
          cursor.partition(),
          cursor.name(),
          place.offset(),
          found.committed().contains(cursor.partition()) ? place.offset() : -1,
          place.leaderEpoch());
      if (found.fresh().contains(cursor.partition())) {
        deliveries.expect(cursor.partition());
        if (isResumed && place.offset() > 0 && place.skipped() == null) {
          // It has had records here. Their notice may have ended with its last connection's node.
          deliveries.onDelivered(cursor.partition());
        }
      }
    }
    try {
      stream.assign(cursors, found.positions());
    } catch (StreamException e) {
      onRefused(e);
      return;
    }
    tellAssigned(cursors);
    pollTimeout.expectActivity(isActivityExpected());
    cursors.forEach(stream::toBehind);
    stream.pump();
  }

  private void tellAssigned(List<StreamCursor> cursors) {
    session.send(
        new Assigned(
            stream.id(),
            membership.member().memberId(),
            membership.epoch(),
            cursors.stream().map(StreamCursor::toMessage).toList()));
  }

  void stop(List<StreamCursor> cursors) {
    revoke(cursors, options.rebalanceTimeoutMs(), false);
    cursors.forEach(
        cursor ->
            deadlines.put(cursor, loop.after(options.rebalanceTimeoutMs(), this::onNotReleased)));
  }

  private void revoke(List<StreamCursor> cursors, int deadlineMs, boolean lost) {
    stream.revoke(cursors);
    cursors.forEach(cursor -> deliveries.forget(cursor.partition()));
    List<StreamPartition> partitions = cursors.stream().map(StreamCursor::toPartition).toList();
    session.send(new Revoked(stream.id(), partitions, deadlineMs, lost));
  }

  /** A partition was given up before the client heard of it. */
  void onFreed() {
    membership.beat();
  }

  /** The client has released these partitions, or all revoked ones. */
  public void released(List<StreamPartition> named) {
    onActivity();
    List<StreamCursor> released =
        assignment.revoked().stream()
            .filter(cursor -> named.isEmpty() || named.stream().anyMatch(cursor::is))
            .filter(this::cancelDeadline)
            .toList();
    Set<PartitionId> partitions =
        released.stream().map(cursor -> cursor.partition()).collect(Collectors.toSet());
    Future<Void> committed = committer.commitAcknowledged(partitions::contains);
    // From here on the client's acknowledgements are not for these partitions: it may have dropped
    // their records.
    partitions.forEach(acknowledgements::end);
    committed.onComplete(
        done -> {
          assignment.released(released);
          membership.beat();
        });
  }

  private boolean cancelDeadline(StreamCursor cursor) {
    LoopTimers.Timer timer = deadlines.remove(cursor);
    if (timer != null) {
      timer.cancel();
    }
    return timer != null;
  }

  /** The topic of this partition was deleted. */
  void onDeleted(StreamCursor cursor) {
    assignment.gone(cursor);
    deliveries.forget(cursor.partition());
    forget(cursor);
  }

  private void forget(StreamCursor cursor) {
    acknowledgements.end(cursor.partition());
    cancelDeadline(cursor);
  }

  void onImage() {
    assignment.reconcile();
  }

  /** The group has removed the member; it joins again. */
  void onLost(StreamException why) {
    committer.onLost(why);
    List<StreamCursor> lost = assignment.lose();
    boolean slow = !deadlines.isEmpty();
    if (!lost.isEmpty() && !closed) {
      revoke(lost, 0, true);
    }
    lost.forEach(this::forget);
    if (slow && !closed) {
      onNotReleased();
    }
  }

  /** The coordinator cannot be reached at the moment; the request is retried. */
  void onUnavailable(StreamException why) {
    if (!closed) {
      // A client takes THROTTLED for a refusal, and would subscribe again.
      boolean isThrottled = why.code() == ErrorCode.THROTTLED;
      stream.sendError(
          isThrottled
              ? new StreamException(
                  ErrorCode.COORDINATOR_NOT_AVAILABLE, String.valueOf(why.getMessage()))
              : why);
    }
  }

  /** The coordinator refuses the member permanently. */
  void onRefused(StreamException why) {
    if (!joined.tryFail(why)) {
      endWith(why);
    }
  }

  private void onNotReleased() {
    endWith(
        new StreamException(
            ErrorCode.MEMBER_TOO_SLOW,
            "the client did not answer revoked with released within "
                + options.rebalanceTimeoutMs()
                + " ms; subscribe again, or with a larger rebalanceTimeoutMs"));
  }

  private void onSilence() {
    endWith(
        new StreamException(
            ErrorCode.MEMBER_TOO_SLOW,
            "the client sent neither credit nor a commit within "
                + options.maxPollIntervalMs()
                + " ms; subscribe again, or with a larger maxPollIntervalMs"));
  }

  private void endWith(StreamException why) {
    if (!closed) {
      stream.sendError(why);
      stream.end(String.valueOf(why.getMessage()));
    }
  }

  /** Called for every message of the client for this stream. */
  void onActivity() {
    pollTimeout.onActivity(isActivityExpected());
  }

  @Override
  public void onCredit(long records) {
    acknowledgements.credited(records);
    onActivity();
  }

  @Override
  public void onDelivered(StreamCursor cursor, long records) {
    acknowledgements.delivered(
        cursor.partition(), cursor.position(), cursor.leaderEpoch(), records);
    if (records > 0) {
      deliveries.onDelivered(cursor.partition());
    }
    pollTimeout.expectActivity(isActivityExpected());
  }

  /** True if the client sends its own commits. */
  @Override
  public boolean isCommittedByClient() {
    return !options.commitsByItself();
  }

  @Override
  public void onMoved(StreamCursor cursor) {
    acknowledgements.moved(cursor.partition(), cursor.position(), cursor.leaderEpoch());
  }

  private boolean isActivityExpected() {
    return acknowledgements.areExpected() || (assignment.isReading() && !stream.credit().isOpen());
  }

  /**
   * Commits the acknowledged positions and ends the membership; completes when both are done.
   *
   * @param forGood whether the member leaves even if it could be resumed
   */
  Future<Void> finish(boolean forGood) {
    if (closed) {
      return finished;
    }
    closed = true;
    assignment.close();
    pollTimeout.close();
    committer.stop();
    List.copyOf(deadlines.keySet()).forEach(this::cancelDeadline);
    boolean kept = options.memberId().isPresent() || options.instanceId().isPresent();
    finished =
        committer
            .commitAcknowledged(partition -> true)
            .transform(done -> membership.stop(forGood || !kept));
    return finished;
  }

  int sessionTimeoutMs() {
    return access
        .settingsOfMember(loop.settings(), options.group())
        .get(OwnGroupSettings.CONSUMER_SESSION_TIMEOUT_MS);
  }

  /** An estimate of its heap, with so many assigned partitions. */
  long heapBytes(int partitions) {
    return MEMBER_BYTES + (long) partitions * ASSIGNED_BYTES + acknowledgements.waitingHeapBytes();
  }
}
