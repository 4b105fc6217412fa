package io.millrace.endpoint.session.read;

import io.millrace.endpoint.session.feed.ReplicaReads;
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
 *   any -- topic deleted, or reading failed permanently --> ENDED
 * </pre>
 */
public final class StreamCursor {
  /** How the cursor is read. */
  enum State {
    BEHIND,
    TAILING,
    SCANNING,
    RETRYING,
    ENDED
  }

  public final PartitionId partition;
  final TopicName topic;
  final String topicIdText;
  public long position;
  public int leaderEpoch = -1;

  /**
   * Whether the records before the position are known to have existed: they were delivered, now or
   * earlier.
   */
  boolean proven;

  State state = State.BEHIND;
  boolean paused;

  /** Set by {@link SplitOrder}; null before its first look. */
  @Nullable List<TopicSplits.Boundary> ancestors;

  boolean awaitsAncestor;

  /** Whether a shared reader stopped reading for it because its client did not keep up. */
  boolean slow;

  /**
   * The progress rounds in which its client's pace or credit has kept it from returning to the end.
   */
  int heldRounds;

  /** Whether it waits until this node learns of another leader epoch. */
  public boolean fenced;

  /** Whether its next read goes to the leader, since this node's replica had no records for it. */
  boolean asksLeader;

  /**
   * An end that the leader has had since the cursor was last moved. From there on, it may count as
   * caught up.
   */
  long seenEndOffset = Long.MAX_VALUE;

  /** The number of consecutive failed reads. */
  int failures;

  /** The number of its latest backoff. The timer of an earlier one has no effect. */
  int backoffs;

  /** Whether the client has heard of those failures. */
  boolean isFailureTold;

  /** The scan of a filtered cursor, whose position counts if it is larger than this one. */
  @Nullable SharedScan scan;

  /** The last stable offset at the last read of a filtered cursor. */
  long endOffset;

  /** Whether a filtered cursor must get past a block before it shares a scan again. */
  boolean scansAlone;

  /** Whether a filtered cursor has delivered records since its stream's last progress round. */
  boolean isBusy;

  @Nullable TableCursor table;

  /** The rows that the client has, if its table is filtered by value. */
  LiveViews.@Nullable Rows rows;

  public StreamCursor(PartitionId partition, TopicName topic, long position) {
    this.partition = partition;
    this.topic = topic;
    this.topicIdText = partition.topicId().toString().intern();
    this.position = position;
  }

  /** Whether it is in the first pass of a table. */
  boolean isInFirstPass() {
    return table != null && position < table.endOffset();
  }

  /** Whether this leader came after the position's, and so may lack records before it. */
  boolean precedes(int epoch) {
    return leaderEpoch >= 0 && epoch > leaderEpoch;
  }

  boolean isOfOtherLeader(int epoch) {
    return leaderEpoch >= 0 && epoch != leaderEpoch;
  }

  /**
   * Whether this node's replica may serve its next read. The leader serves a table, whose rows its
   * key index names, and a cursor that skips to its end. It also gives a filtered cursor the end at
   * which that has caught up.
   */
  boolean mayReadReplica(RecordStream stream) {
    return !asksLeader
        && table == null
        && !stream.skips(this)
        && (stream.filter() == null || position < endOffset)
        && ReplicaReads.areAllowed(stream.session().loop(), partition);
  }

  /** Whether new records are delivered to it at once. */
  boolean isAtEnd() {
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
}
