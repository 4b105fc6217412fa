package io.millrace.client;

import io.millrace.model.TopicPartition;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * One partition of a {@link GroupWorker}. It outlasts a lost connection, so that the records that
 * were handled but not committed are not handled again.
 *
 * <pre>
 * Lost --assigned--> Reading --revoked--> Revoked --idle and committed--> Lost
 * any --connection or membership lost--> Lost
 * </pre>
 *
 * <p>Invariant: at most one {@link Turn} runs, also across assignments.
 *
 * <p>Threading: the loop.
 */
final class WorkerPartition {
  private sealed interface State {}

  private record Reading() implements State {}

  private record Revoked(Promise<Void> released) implements State {}

  private record Lost() implements State {}

  final TopicPartition name;
  private final List<ConsumerEvent> arrived = new ArrayList<>();
  private final NavigableMap<Long, Long> checksums = new ConcurrentSkipListMap<>();
  private State state = new Lost();
  private String topicId = "";
  private CommittedOffset handled = CommittedOffset.NONE;
  private long committedOffset = -1;
  private @Nullable PartitionBacklog backlog;
  private PendingResults.@Nullable Assignment results; // Null unless the handler has results.
  private @Nullable Turn turn;
  private boolean isInBackoff;
  private long passedOffset; // Up to here, the present assignment has left its backlog.
  private long arrivedBytes;
  private long backlogBytes;

  /** A series of handler calls, to which the backlog belongs meanwhile. */
  static final class Turn {
    final PartitionBacklog backlog;
    final long begunNanos;
    volatile boolean mayContinue = true;
    volatile @Nullable Thread thread;

    /** True if the group was moved back meanwhile, or the topic replaced. */
    private boolean isVoid;

    private Turn(PartitionBacklog backlog, long begunNanos) {
      this.backlog = backlog;
      this.begunNanos = begunNanos;
    }
  }

  WorkerPartition(TopicPartition name) {
    this.name = name;
  }

  void onAssigned(ConsumerPositions.Place start) {
    toLost();
    boolean continues = start.topicId().equals(topicId) && start.nextOffset() >= committedOffset;
    if (!continues && turn != null) {
      turn.isVoid = true;
    }
    if (!continues || start.nextOffset() > handled.offset()) {
      handled = new CommittedOffset(start.nextOffset(), start.leaderEpoch(), "");
    }
    state = new Reading();
    passedOffset = start.nextOffset();
    topicId = start.topicId();
    committedOffset = start.nextOffset();
  }

  /**
   * Sets the place for this assignment's results. Those of the last one are gone, so it starts
   * over.
   */
  void writeTo(PendingResults.Assignment assignment, ConsumerPositions.Place start) {
    onSought(start);
    results = assignment;
  }

  /** Continues at the position of a seek, whatever was handled before. */
  void onSought(ConsumerPositions.Place start) {
    if (state instanceof Reading) {
      topicId = "";
      onAssigned(start);
    }
  }

  /** Stops the handling; completes when the partition may go to another member. */
  Future<Void> toRevoked() {
    dropRecords();
    Promise<Void> released = Promise.promise();
    state = new Revoked(released);
    return released.future();
  }

  void toLost() {
    dropRecords();
    State before = state;
    state = new Lost();
    if (before instanceof Revoked revoked) {
      revoked.released().complete();
    }
  }

  private void dropRecords() {
    if (turn != null) {
      turn.mayContinue = false;
      // A child's commit takes this position along, without waiting for the end of the turn.
      handled = turn.backlog == backlog ? turn.backlog.handled() : handled;
    } else if (backlog != null) {
      backlog.close();
    }
    backlog = null;
    arrived.clear();
    arrivedBytes = 0;
    backlogBytes = 0;
    isInBackoff = false;
  }

  void add(ConsumerEvent event) {
    arrived.add(event);
    arrivedBytes += event instanceof RecordChunk chunk ? chunk.sizeBytes() : 0;
  }

  /** As {@link RecordTarget#dropWaiting}, for the records that no turn has taken. */
  long dropArrived() {
    for (int at = 0; at < arrived.size(); at++) {
      if (arrived.get(at) instanceof RecordChunk first) {
        arrived.subList(at, arrived.size()).clear();
        arrivedBytes = 0;
        return first.firstOffset();
      }
    }
    return SplitAncestry.NO_RECORD;
  }

  /**
   * A lower bound for the offsets of the records that it has and has not finished. Those with
   * uncommitted results count, since a refusal has them handled again.
   */
  long unfinishedOffset() {
    // A running turn moves records from the refusal to the backlog to the results, so these are
    // read
    // in that order.
    if (state instanceof Reading && results != null && results.hasRefusal()) {
      return results.committed().offset();
    }
    long offset = turn == null ? SplitAncestry.NO_RECORD : turn.backlog.unfinishedOffset();
    if (turn == null && backlog != null && !backlog.isEmpty()) {
      offset = backlog.unfinishedOffset();
    }
    for (ConsumerEvent event : arrived) {
      if (event instanceof RecordChunk first) {
        offset = Math.min(offset, first.firstOffset());
        break;
      }
    }
    return results == null || results.isCommitted()
        ? offset
        : Math.min(offset, results.committed().offset());
  }

  long sizeBytes() {
    return arrivedBytes + backlogBytes;
  }

  boolean isAssigned() {
    return !(state instanceof Lost);
  }

  /** True if it was revoked, and its handler has returned. */
  boolean isLeaving() {
    return state instanceof Revoked && turn == null;
  }

  /** True if a turn can begin. */
  boolean isReady() {
    return turn == null && !isInBackoff && hasWork();
  }

  /** True if all that was delivered is handled. */
  boolean isIdle() {
    return state instanceof Reading && turn == null && !hasWork();
  }

  boolean isInBackoff() {
    return isInBackoff;
  }

  private boolean hasWork() {
    return !arrived.isEmpty()
        || (backlog != null && !backlog.isEmpty())
        || (state instanceof Reading && results != null && results.hasRefusal());
  }

  Turn beginTurn(GroupHandling handling, ClientMetrics metrics, long nowNanos) {
    PartitionBacklog work =
        backlog == null
            ? new PartitionBacklog(handling, metrics, handled, checksums, results)
            : backlog;
    backlog = work;
    work.moveTo(handled);
    arrived.forEach(work::add);
    arrived.clear();
    arrivedBytes = 0;
    backlogBytes = work.sizeBytes();
    turn = new Turn(work, nowNanos);
    return turn;
  }

  void endTurn(Turn ended) {
    turn = null;
    CommittedOffset reached = ended.backlog.handled();
    if (ended.backlog == backlog) {
      handled = reached;
      passedOffset = ended.backlog.decodedOffset();
      backlogBytes = ended.backlog.sizeBytes();
      isInBackoff = ended.backlog.failures() > 0;
    } else {
      ended.backlog.close();
      if (!ended.isVoid && reached.offset() > handled.offset()) {
        handled = reached;
      }
    }
  }

  void endBackoff(Turn failed) {
    isInBackoff &= failed.backlog != backlog;
  }

  /**
   * Moves past the offsets without records, such as transaction markers, if nothing waits.
   *
   * @return the position up to which everything is handled
   */
  CommittedOffset advance(ConsumerPositions.Place delivered) {
    if (turn != null && turn.backlog == backlog) {
      handled = turn.backlog.handled();
    } else if (isIdle() && delivered.nextOffset() > handled.offset()) {
      handled = new CommittedOffset(delivered.nextOffset(), delivered.leaderEpoch(), "");
    }
    return handled;
  }

  /** A record with results is finished only when they are committed. */
  CommittedOffset finishedOffset(ConsumerPositions.Place delivered) {
    return results == null ? advance(delivered) : results.committed();
  }

  /** True if records were handled that the group does not know of. */
  boolean isAhead() {
    return handled.offset() > committedOffset;
  }

  void onCommitted(long offset) {
    // The present assignment may still deliver the batches below its first commit.
    checksums.headMap(Math.min(offset, passedOffset), true).clear();
    committedOffset = offset;
  }
}
