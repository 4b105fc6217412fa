package io.millrace.endpoint.session.cursor;

import io.millrace.model.PartitionId;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.image.TopicSplits;
import io.millrace.protocol.stream.message.Position;
import io.millrace.protocol.stream.message.StreamPartition;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A stream's position in one partition, and how it is read.
 *
 * <pre>
 *   BEHIND -- nothing left below the last stable offset --> TAILING
 *   TAILING -- cannot take a delivery, is paused or moved --> BEHIND
 *   BEHIND -- a block is filtered --> SCANNING --> BEHIND
 *   BEHIND -- read failed, retriable --> RETRYING -- after a delay --> BEHIND
 *   BEHIND -- another leader answers --> RETRYING -- its log is compared --> BEHIND
 *   any -- topic deleted, or reading failed permanently --> ENDED -- a seek --> BEHIND
 * </pre>
 *
 * <p>Any other transition throws an {@link IllegalStateException}. A cursor leaves TAILING only
 * after its shared reader has released it. The end of a stream can come within any write, so an
 * ended cursor ignores the steps that its caller still takes.
 */
public final class StreamCursor {
  /** How the cursor is read. */
  public enum State {
    BEHIND,
    TAILING,
    SCANNING,
    RETRYING,
    ENDED;

    private boolean leadsTo(State next) {
      return switch (next) {
        case BEHIND, ENDED -> true;
        case TAILING, SCANNING -> this == BEHIND;
        case RETRYING -> this == BEHIND || this == RETRYING;
      };
    }
  }

  /** A reader that cursors share: a broadcast or a shared scan. */
  public interface SharedReader {
    /** Stops reading for a cursor, whose position is then up to date. */
    void remove(StreamCursor cursor);
  }

  private final PartitionId partition;
  private final TopicName topic;
  private final String topicIdText;
  private long position;
  private int leaderEpoch = -1;

  /** Whether the records before the position are known to have existed: a client got them. */
  private boolean proven;

  private State state = State.BEHIND;
  private boolean paused;

  /** The ancestors of its partition; null before its stream has looked them up. */
  private @Nullable List<TopicSplits.Boundary> ancestors;

  /** Whether a shared reader stopped reading for it because its client did not keep up. */
  private boolean slow;

  /**
   * The progress rounds in which its client's pace or credit has kept it from returning to the end.
   */
  private int heldRounds;

  /** Whether it waits until this node learns of another leader epoch. */
  private boolean fenced;

  /** Whether its next read goes to the leader, since this node's replica had no records for it. */
  private boolean asksLeader;

  /**
   * An end that the leader has had since the cursor was last moved. From there on, it may count as
   * caught up.
   */
  private long seenEndOffset = Long.MAX_VALUE;

  /** The number of consecutive failed reads. */
  private int failures;

  /** The number of its latest backoff. The timer of an earlier one has no effect. */
  private int backoffs;

  /** Whether the client has heard of those failures. */
  private boolean isFailureTold;

  /** Its reader while TAILING. The position of a shared scan counts if it is the larger one. */
  private @Nullable SharedReader reader;

  /** The last stable offset at the last read of a filtered cursor. */
  private long endOffset;

  /** Whether a filtered cursor must get past a block before it shares a scan again. */
  private boolean scansAlone;

  /** Whether a filtered cursor has delivered records since its stream's last progress round. */
  private boolean isBusy;

  private @Nullable TableCursor table;

  /** The rows that the client has, if its table is filtered by value. */
  private LiveViews.@Nullable Rows rows;

  public StreamCursor(PartitionId partition, TopicName topic, long position) {
    this.partition = partition;
    this.topic = topic;
    this.topicIdText = partition.topicId().toString().intern();
    this.position = position;
  }

  private void enter(State next) {
    if (state == State.ENDED && (next == State.BEHIND || next == State.RETRYING)) {
      return;
    } else if (reader != null || !state.leadsTo(next)) {
      throw new IllegalStateException(
          "the cursor of %s is %s%s, and cannot become %s"
              .formatted(name(), state, reader == null ? "" : " in a shared reader", next));
    }
    state = next;
  }

  public void toBehind() {
    enter(State.BEHIND);
  }

  public void toScanning() {
    enter(State.SCANNING);
  }

  public void toRetrying() {
    enter(State.RETRYING);
  }

  public void toTailing() {
    enter(State.TAILING);
    // A filtered cursor joins a shared scan before it has reached the end.
    seenEndOffset = position < endOffset ? Math.min(seenEndOffset, endOffset) : position;
    slow = false;
    heldRounds = 0;
    LatestRows latest = latestRows();
    if (latest != null) {
      latest.onShared(position);
    }
  }

  public void toEnded() {
    enter(State.ENDED);
    if (rows != null) {
      rows.close();
    }
  }

  /** Notes the reader that has taken it, or with null that it has left. */
  public void attach(@Nullable SharedReader shared) {
    reader = shared;
  }

  /** Sets its position, from which it can be read again if it had ended. */
  public void startAt(StartPosition start) {
    state = state == State.ENDED ? State.BEHIND : state;
    position = start.offset();
    leaderEpoch = start.leaderEpoch();
    proven = start.proven();
    seenEndOffset = start.endOffset();
  }

  /** Makes it a cursor that had caught up at its position when it was folded. */
  public void restore(int epoch, boolean isProven) {
    enter(State.TAILING);
    leaderEpoch = epoch;
    proven = isProven;
    endOffset = position;
  }

  /** Moves it without a delivery, as over a gap. */
  public void moveTo(long offset) {
    position = offset;
  }

  public void onDelivered(long nextOffset) {
    position = nextOffset;
    proven = true;
  }

  /** Notes the leader whose records it takes. */
  public void onServedBy(int epoch) {
    leaderEpoch = epoch;
  }

  /** Notes a leader's answer. A late one of an earlier leader does not lower the epoch. */
  public void onAnswered(int epoch, long stableEndOffset) {
    leaderEpoch = Math.max(leaderEpoch, epoch);
    endOffset = stableEndOffset;
    LatestRows latest = latestRows();
    if (latest != null) {
      latest.onRead(position, stableEndOffset, isInFirstPass());
    }
  }

  /** Continues with a new leader, whose log has been compared with the position. */
  public void onCompared(int newEpoch, long commonEndOffset) {
    leaderEpoch = newEpoch;
    endOffset = Math.min(endOffset, commonEndOffset);
  }

  /** Notes that it has been read to the leader's end. */
  public void onEndRead() {
    seenEndOffset = position;
  }

  /** Notes that it could not take shared records, for its client's pace or credit. */
  public void onHeldBack(boolean isSlow) {
    slow |= isSlow;
    heldRounds = 1;
  }

  /** Counts a progress round without credit. A burst holds back a fast client for less than one. */
  public void onHeldRound() {
    slow |= heldRounds > 0 && heldRounds++ > 1;
  }

  public void onSkippedToEnd() {
    slow = false;
  }

  /** Notes that its shared reader has sent it back to its stream. */
  public void onDismissed(boolean mustScanAlone) {
    scansAlone = mustScanAlone;
    // It has not been too slow for records that it has only just asked for. But the rounds count
    // for a reader that has once been at the end.
    if (position < endOffset) {
      slow = false;
      heldRounds = hasSeenEnd() ? heldRounds : 0;
    }
  }

  public void onReadSucceeded() {
    failures = 0;
  }

  /** Notes a retriable failure; true once in a series, when that has reached the limit. */
  public boolean onReadFailed(boolean awaitsLeader, int limit) {
    fenced = awaitsLeader;
    isFailureTold &= failures > 0;
    boolean tells = failures >= limit && !isFailureTold;
    isFailureTold |= tells;
    return tells;
  }

  /** Begins to wait after a failure, and returns the number of this backoff. */
  public int toBackoff() {
    enter(State.RETRYING);
    failures++;
    return ++backoffs;
  }

  /** Notes a new image, which may have the awaited leader; true if it should retry now. */
  public boolean unfence() {
    boolean retries = fenced && state == State.RETRYING;
    fenced = false;
    // This attempt is an extra one, which must not bring the error for the client nearer.
    failures -= retries && failures > 1 ? 1 : 0;
    return retries;
  }

  public void pause(boolean isPaused) {
    paused = isPaused;
  }

  public void askLeader(boolean asks) {
    asksLeader = asks;
  }

  public void scanAlone(boolean isAlone) {
    scansAlone = isAlone;
  }

  public void markBusy(boolean hasDelivered) {
    isBusy = hasDelivered;
  }

  public void onAncestorsFound(List<TopicSplits.Boundary> found) {
    ancestors = found;
  }

  /** Begins a table, or with null ends it. */
  public void useTable(@Nullable TableCursor state, LiveViews.@Nullable Rows ofView) {
    table = state;
    rows = ofView;
  }

  public boolean isIn(State expected) {
    return state == expected;
  }

  public boolean hasSeenEnd() {
    return position >= seenEndOffset;
  }

  /** Whether it is in the first pass of a table. */
  public boolean isInFirstPass() {
    return table != null && position < table.endOffset();
  }

  /** Its table, if that leaves out records of a scan at its position. */
  public @Nullable TableCursor tableInPass() {
    return isInFirstPass() || latestRows() != null ? table : null;
  }

  /** The most bytes to read at its position. */
  public int readBytes(int usual) {
    return table == null ? usual : table.readBytes(position, usual);
  }

  /** Null unless it is of a table with {@code onSlow=latest}. */
  public @Nullable LatestRows latestRows() {
    return table == null ? null : table.latest();
  }

  /** Whether its client has all rows, although it may never reach the end. */
  public boolean hasAllRows() {
    LatestRows latest = latestRows();
    return latest != null && latest.isCompleteAt(position);
  }

  /** See {@link LeaderChange#isLater}. */
  public boolean precedes(int epoch) {
    return LeaderChange.isLater(leaderEpoch, epoch);
  }

  /** Whether new records are delivered to it at once. */
  public boolean isAtEnd() {
    return state == State.TAILING && position >= endOffset;
  }

  public TopicPartition name() {
    return new TopicPartition(topic, partition.partition());
  }

  /** Whether a client means this partition. */
  public boolean is(StreamPartition named) {
    return partition.partition() == named.getPartition() && topic.value().equals(named.getTopic());
  }

  public StreamPartition toPartition() {
    return new StreamPartition(topic.value(), partition.partition());
  }

  public Position toMessage() {
    return new Position(topic.value(), topicIdText, partition.partition(), position, leaderEpoch);
  }

  public PartitionId partition() {
    return partition;
  }

  public TopicName topic() {
    return topic;
  }

  public long position() {
    return position;
  }

  public int leaderEpoch() {
    return leaderEpoch;
  }

  public long endOffset() {
    return endOffset;
  }

  public boolean isProven() {
    return proven;
  }

  public boolean isPaused() {
    return paused;
  }

  public boolean isSlow() {
    return slow;
  }

  public boolean isBusy() {
    return isBusy;
  }

  public boolean asksLeader() {
    return asksLeader;
  }

  public boolean scansAlone() {
    return scansAlone;
  }

  public int failures() {
    return failures;
  }

  public int backoffs() {
    return backoffs;
  }

  public @Nullable List<TopicSplits.Boundary> ancestors() {
    return ancestors;
  }

  public @Nullable SharedReader reader() {
    return reader;
  }

  public @Nullable TableCursor table() {
    return table;
  }

  public LiveViews.@Nullable Rows rows() {
    return rows;
  }

  public String topicIdText() {
    return topicIdText;
  }
}
