package io.millrace.endpoint.session.group;

import io.millrace.endpoint.admin.GroupRequests;
import io.millrace.endpoint.session.LoopTimers;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.read.RecordStream;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.group.GroupReply.PartitionResult;
import io.millrace.model.group.GroupRequest.CommitOffsets;
import io.millrace.model.group.GroupRequest.OffsetCommit;
import io.millrace.protocol.stream.message.CommitPosition;
import io.millrace.protocol.stream.message.Committed;
import io.millrace.protocol.stream.message.CommittedPosition;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The committer of a group member's positions: those that its client sends, and at an interval
 * those that the client has acknowledged.
 *
 * <p>Threading: its session's.
 */
public final class OffsetCommitter {
  private static final Logger LOG = LoggerFactory.getLogger(OffsetCommitter.class);

  private final GroupStream member;
  private final RecordStream stream;
  private final GroupOptions options;
  private final GroupMembership membership;
  private final GroupRequests requests;
  private final MemberPositions acknowledgements;
  private final SessionLoop loop;
  private final OperationQueue commits = new OperationQueue();
  private int lostMemberships;
  private LoopTimers.@Nullable Timer timer;
  private boolean committing;

  OffsetCommitter(
      GroupStream member,
      RecordStream stream,
      GroupOptions options,
      GroupMembership membership,
      GroupRequests requests,
      MemberPositions acknowledgements) {
    this.member = member;
    this.stream = stream;
    this.options = options;
    this.membership = membership;
    this.requests = requests;
    this.acknowledgements = acknowledgements;
    this.loop = stream.session().loop();
  }

  /** Commits acknowledged positions from now on, if the client wants that. */
  void start() {
    if (options.commitsByItself()) {
      timer =
          loop.after(
              options.autoCommitIntervalMs(),
              () -> {
                start();
                if (!committing) {
                  commitAcknowledged(partition -> true);
                }
              });
    }
  }

  void stop() {
    if (timer != null) {
      timer.cancel();
    }
  }

  /**
   * The positions in a commit message; everything delivered if it has none.
   *
   * @throws StreamException if the stream does not have one of the partitions
   */
  public List<OffsetCommit> toCommit(List<CommitPosition> positions) {
    if (positions.isEmpty()) {
      return acknowledgements.delivered();
    }
    List<OffsetCommit> offsets = new ArrayList<>();
    for (CommitPosition position : positions) {
      OffsetCommit offset = GroupPositions.toCommit(position);
      if (acknowledgements.find(offset.partition()) == null) {
        throw new StreamException(
            ErrorCode.ILLEGAL_GENERATION,
            "stream "
                + stream.id()
                + " does not have partition "
                + offset.partition()
                + ", or no longer");
      }
      offsets.add(acknowledgements.withEpoch(offset));
    }
    return offsets;
  }

  /** Commits positions that the client sent. */
  public Future<List<CommittedPosition>> commit(List<OffsetCommit> offsets) {
    for (OffsetCommit each : offsets) {
      PartitionId partition = acknowledgements.find(each.partition());
      if (partition != null) {
        acknowledgements.wanted(partition, each.offset());
      }
    }
    return send(offsets)
        .map(
            results -> {
              noteCommitted(offsets, results, true);
              member.onActivity();
              return GroupPositions.committed(offsets, results);
            });
  }

  /**
   * Sends a commit when all earlier ones are done, so that an older position never overwrites a
   * newer one; with no positions, completes then. Temporary failures are retried: repeating a
   * commit has no effect. So are stale member epochs, since the next heartbeat returns the new one.
   */
  private Future<List<PartitionResult>> send(List<OffsetCommit> offsets) {
    long deadline = loop.requestDeadline();
    int memberships = lostMemberships;
    return commits.add(
        () ->
            offsets.isEmpty()
                ? Future.succeededFuture(List.of())
                : requests.retryUntil(
                    deadline, ErrorCode::retriable, () -> ask(offsets, deadline, memberships)),
        results -> results);
  }

  private Future<List<PartitionResult>> ask(
      List<OffsetCommit> offsets, long deadlineNanos, int memberships) {
    // A commit that is retried must not be sent as the member that has joined again since.
    if (memberships != lostMemberships || membership.isSuperseded()) {
      return Future.failedFuture(membership.superseded());
    }
    CommitOffsets request =
        new CommitOffsets(membership.group(), membership.member(), membership.epoch(), offsets);
    return requests
        .groups()
        .ask(request, deadlineNanos)
        .answer()
        .map(
            answer -> {
              answer.error().requireNone();
              return answer.partitions();
            });
  }

  /** Fails all unfinished commits, because the stream is no longer a member. */
  void onLost(StreamException why) {
    lostMemberships++;
    commits.fail(why);
  }

  private void noteCommitted(
      List<OffsetCommit> offsets, List<PartitionResult> results, boolean byClient) {
    for (int i = 0; i < offsets.size(); i++) {
      PartitionId partition = acknowledgements.find(offsets.get(i).partition());
      if (partition != null && !results.get(i).error().isError()) {
        acknowledgements.committed(partition, offsets.get(i).offset(), byClient);
      }
    }
  }

  /**
   * Commits the acknowledged positions of the partitions that match, after all earlier commits. If
   * that fails, the next commit includes them.
   */
  Future<Void> commitAcknowledged(Predicate<PartitionId> of) {
    List<OffsetCommit> offsets =
        options.commitsByItself() ? acknowledgements.uncommitted(of) : List.of();
    committing = true;
    return send(offsets)
        .onSuccess(
            results -> {
              noteCommitted(offsets, results, false);
              if (!offsets.isEmpty()) {
                stream
                    .session()
                    .send(
                        new Committed(
                            null, stream.id(), GroupPositions.committed(offsets, results)));
              }
            })
        .onFailure(cause -> onFailed(StreamException.of(cause)))
        .onComplete(done -> committing = false)
        .mapEmpty();
  }

  /**
   * Reports a temporary failure to the client. It hears of a lost membership anyway, and any other
   * permanent error will recur with the next commit.
   */
  private void onFailed(StreamException why) {
    if (why.code().retriable()) {
      member.onUnavailable(why);
    } else {
      LOG.debug("commit failed for group {}", options.group(), why);
    }
  }
}
