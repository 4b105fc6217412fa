package io.millrace.share;

import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.limit.Backoff;
import io.millrace.model.share.ShareObstacle;
import io.millrace.model.share.ShareStateReply;
import io.millrace.model.share.ShareStateRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The writes of one loaded state to its coordinator. One is under way at a time, and all changes
 * that come meanwhile share the next. A write whose outcome is unknown is repeated as it was, so
 * workers keep their locks while the coordinator moves.
 */
final class StateWriter {
  /**
   * The number of changed pages from which no more records are looked at until they are written.
   */
  static final int MAX_CHANGED_PAGES = 512;

  private static final Backoff BACKOFF = new Backoff(20, 1_000);

  private final String groupId;
  private final PartitionId id;
  private final long stateEpoch;
  private final SharePartition partition;
  private final ShareLog log;
  private final ShareContext context;
  private final Listener listener;
  private List<Outcome> afterThis = new ArrayList<>();
  private List<Outcome> afterNext = new ArrayList<>();
  private ShareStateRequest.@Nullable Write underWay;
  private long sequence;
  private boolean isCheckDue;
  private boolean isFlushDue;
  private boolean isFull;
  private long retryMs;
  private OptionalLong retryNanos = OptionalLong.empty();
  private long answeredNanos;
  private @Nullable StreamException closed;

  interface Listener {
    void onWritten();

    /** Called when the state belongs to somebody else now. */
    void onFenced(StreamException cause);
  }

  /** The receiver of the outcome of a write. */
  interface Outcome {
    /**
     * @param failure null if the changes are committed
     */
    void onWritten(@Nullable StreamException failure);
  }

  StateWriter(
      String groupId,
      PartitionId id,
      long stateEpoch,
      SharePartition partition,
      ShareLog log,
      ShareContext context,
      Listener listener) {
    this.groupId = groupId;
    this.id = id;
    this.stateEpoch = stateEpoch;
    this.partition = partition;
    this.log = log;
    this.context = context;
    this.listener = listener;
    this.answeredNanos = context.time().monotonicNanos();
  }

  /** Calls back once all changes so far are committed, which may be at once. */
  void whenWritten(Outcome outcome) {
    if (closed != null) {
      outcome.onWritten(closed);
    } else if (isCheckDue || partition.isChanged()) {
      afterNext.add(outcome);
      flushSoon();
    } else if (underWay != null) {
      afterThis.add(outcome);
    } else {
      outcome.onWritten(null);
    }
  }

  /** Asks the coordinator whether the state is still this leader's, even if nothing has changed. */
  void check() {
    isCheckDue = true;
    flushSoon();
  }

  /** Writes the changes at the end of the present event, so that it makes only one write. */
  void flushSoon() {
    if (!isFlushDue && underWay == null) {
      isFlushDue = true;
      context.afterwards().execute(this::flush);
    }
  }

  private void flush() {
    isFlushDue = false;
    boolean isChanged = partition.isChanged();
    if (closed != null || underWay != null || !(isChanged || isCheckDue || !afterNext.isEmpty())) {
      return;
    }
    isCheckDue = false;
    sequence += isChanged ? 1 : 0;
    afterThis = afterNext;
    afterNext = new ArrayList<>();
    send(
        new ShareStateRequest.Write(
            groupId,
            id,
            stateEpoch,
            sequence,
            partition.takeProgress(log.latestEpoch()),
            partition.takePages()));
  }

  private void send(ShareStateRequest.Write write) {
    underWay = write;
    context.peers().ask(write, this::onAnswer);
  }

  private void onAnswer(ShareStateReply.Written answer) {
    if (closed != null) {
      return;
    } else if (answer.error() == ErrorCode.FENCED_STATE_EPOCH) {
      listener.onFenced(new StreamException(answer.error(), answer.reason()));
      return;
    } else if (answer.error() != ErrorCode.NONE) {
      retryMs = BACKOFF.nextMs(retryMs);
      retryNanos = OptionalLong.of(context.inMs(retryMs));
      partition.obstacles().note(ShareObstacle.STATE_WRITE, answer.reason());
      return;
    }
    partition.obstacles().clear(ShareObstacle.STATE_WRITE);
    retryMs = 0;
    isFull = answer.isFull();
    answeredNanos = context.time().monotonicNanos();
    underWay = null;
    List<Outcome> written = afterThis;
    afterThis = new ArrayList<>();
    written.forEach(outcome -> outcome.onWritten(null));
    flushSoon();
    listener.onWritten();
  }

  /** Repeats a failed write when its time has come. */
  void tick() {
    if (retryNanos.isPresent() && context.hasPassed(retryNanos.getAsLong()) && underWay != null) {
      retryNanos = OptionalLong.empty();
      send(underWay);
    }
  }

  /** The cause of {@link #close}; null before. */
  @Nullable StreamException closedBy() {
    return closed;
  }

  /** Whether the last attempt has failed. */
  boolean isFailing() {
    return retryMs > 0;
  }

  /** Whether all changes are committed. */
  boolean isIdle() {
    return underWay == null && !partition.isChanged();
  }

  /** Whether the coordinator's node has no memory for more state. */
  boolean isFull() {
    return isFull;
  }

  /** The time of the coordinator's last answer, monotonic. */
  long answeredNanos() {
    return answeredNanos;
  }

  /** Writes nothing more, and fails all that wait. */
  void close(StreamException cause) {
    closed = cause;
    List<Outcome> waiting = new ArrayList<>(afterThis);
    waiting.addAll(afterNext);
    afterThis.clear();
    afterNext.clear();
    waiting.forEach(outcome -> outcome.onWritten(cause));
  }
}
