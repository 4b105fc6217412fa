package io.millrace.verticle.replication;

import io.millrace.bus.request.ReplicaFetchRequest;
import io.millrace.model.NodeId;
import io.millrace.partition.Partition;
import io.millrace.replication.ReplicaFetch;

/**
 * A partition that this node follows, and the state of its next fetch.
 *
 * <pre>
 *   READY -> IN_FLIGHT -> READY
 *                      -> DELAYED   (fetch failed)                    -> READY
 *                      -> FLUSHING  (fsync before next fetch) -> READY
 *                      -> BUSY      (truncating its log)         -> READY
 * </pre>
 *
 * <p>Threading: the shard's thread.
 */
final class FollowedPartition {
  enum State {
    READY,
    IN_FLIGHT,
    DELAYED,
    FLUSHING,
    BUSY
  }

  /** The time for which a leader lets writes wait for a replica that is about to join. */
  private static final long JOINING_NANOS = 2_000_000_000;

  /** The bytes that a replica that catches up copies before the others have their turns. */
  private static final int RUN_BYTES = 16 << 20;

  private final HostedReplica hosted;
  private final NodeId leader;
  private final int leaderEpoch;
  private final boolean adding;
  private State state = State.READY;
  private long callNumber;
  private int askedEpoch;
  private long retryAtNanos;
  private int failures;
  private boolean hasLeadersStart;
  private boolean gotRecords;
  private boolean hasUnreportedRecords;
  private long gotRecordsNanos;
  private boolean isInSync;
  private boolean isBehind = true;
  private long caughtUpNanos;
  private boolean expectsMuch;
  private boolean keepsTurn;
  private boolean hasBacklog;
  private long backlogSinceNanos;
  private long runBytes;

  FollowedPartition(HostedReplica hosted, NodeId leader, int leaderEpoch, boolean adding) {
    this.hosted = hosted;
    this.leader = leader;
    this.leaderEpoch = leaderEpoch;
    this.adding = adding;
  }

  HostedReplica hosted() {
    return hosted;
  }

  NodeId leader() {
    return leader;
  }

  /**
   * Whether this replica is being added by a reassignment, so that the replication throttle
   * applies.
   */
  boolean isAdding() {
    return adding;
  }

  boolean isOf(NodeId otherLeader, int otherEpoch, boolean otherAdding) {
    return leader.equals(otherLeader) && leaderEpoch == otherEpoch && adding == otherAdding;
  }

  State state() {
    return state;
  }

  void toReady() {
    state = State.READY;
  }

  void toInFlight(long number, int lastFetchedEpoch) {
    state = State.IN_FLIGHT;
    callNumber = number;
    askedEpoch = lastFetchedEpoch;
    hasLeadersStart = false;
    keepsTurn = false;
    hasUnreportedRecords = mustFlushFirst();
  }

  /** Whether its next fetch acknowledges records. */
  boolean hasUnreportedRecords() {
    return hasUnreportedRecords;
  }

  /**
   * Whether a fetch that waits must follow an fsync: the leader counts only durable records, and
   * would learn of them too late from a fetch that it holds until there are new records.
   */
  boolean mustFlushFirst() {
    Partition partition = hosted.partition();
    return (partition.countsDurable() || partition.replication().mayConfirmUnsynced())
        && FollowerReplyHandler.hasUnsynced(partition);
  }

  void onLeadersStart() {
    hasLeadersStart = true;
  }

  /** Whether the last fetch was answered, and the log has the start offset of that reply. */
  boolean hasLeadersStart() {
    return hasLeadersStart;
  }

  /** The epoch of the log's last record at the last fetch. */
  int askedEpoch() {
    return askedEpoch;
  }

  boolean isIn(long number) {
    return state == State.IN_FLIGHT && callNumber == number;
  }

  /**
   * Whether it goes first in the next fetch, if it is catching up. Turns that follow each other
   * share an fsync, while each turn of a long round has its own.
   */
  boolean keepsTurn() {
    return keepsTurn;
  }

  /** Called when a reply had so many bytes of records for it. */
  void onRecords(int bytes, long nowNanos) {
    keepsTurn = runBytes + bytes < RUN_BYTES;
    runBytes = keepsTurn ? runBytes + bytes : 0;
    gotRecords = true;
    hasUnreportedRecords = true;
    gotRecordsNanos = nowNanos;
  }

  boolean gotRecordsAfter(long nanos) {
    return gotRecords && gotRecordsNanos - nanos > 0;
  }

  /** Whether the metadata has this replica among the in-sync replicas. */
  boolean isInSync() {
    return isInSync;
  }

  void setInSync(boolean inSync) {
    isInSync = inSync;
  }

  /** Notes whether the log ends below the high watermark of the leader's last reply. */
  void onPosition(boolean isBelow, long nowNanos) {
    if (!isBelow) {
      isBehind = false;
      caughtUpNanos = nowNanos;
    } else if (nowNanos - caughtUpNanos > JOINING_NANOS) {
      isBehind = true;
    }
  }

  /** Whether it is in sync, and neither it nor its leader has anything to tell the other. */
  boolean isSettled() {
    return isInSync && !adding && hasLeadersStart && hosted.isStartStored() && isAtHighWatermark();
  }

  /**
   * Whether the leader's picture of it is out of date, although nothing has arrived since it sent
   * this entry in an idle fetch. It may have left the in-sync replicas, or found damage.
   */
  boolean hasChangedSince(ReplicaFetchRequest.Entry sent) {
    if (!isInSync || !isAtHighWatermark()) {
      return true;
    }
    Partition partition = hosted.partition();
    long durableOffset = partition.replication().nextFetch().durableOffset();
    return durableOffset != sent.durableOffset()
        && (partition.countsDurable() || sent.durableOffset() < 0);
  }

  private boolean isAtHighWatermark() {
    Partition partition = hosted.partition();
    if (partition.replication().leaderToFetchFrom().isEmpty()) {
      return false;
    }
    ReplicaFetch next = partition.replication().nextFetch();
    return next.fetchOffset() == partition.log().endOffset()
        && next.highWatermark() == next.fetchOffset();
  }

  /** Whether no write waits for this replica, so that it goes after the others. */
  boolean isCatchingUp() {
    return !isInSync && isBehind;
  }

  /**
   * Notes the size of a reply that it was in.
   *
   * @param isBacklog whether the leader filled the reply without waiting for records
   */
  void onReply(boolean isLarge, boolean isBacklog, long nowNanos) {
    expectsMuch = isLarge;
    if (!hasBacklog || !isBacklog) {
      backlogSinceNanos = nowNanos;
    }
    hasBacklog = isBacklog;
  }

  boolean expectsMuch() {
    return expectsMuch;
  }

  /** The time for which each reply has shown a backlog. */
  long backlogNanos(long nowNanos) {
    return nowNanos - backlogSinceNanos;
  }

  void toBusy() {
    state = State.BUSY;
  }

  void toFlushing() {
    failures = 0;
    state = State.FLUSHING;
  }

  void succeeded() {
    failures = 0;
  }

  /** Delays the next fetch; the delay doubles with each consecutive failure, up to the maximum. */
  void toDelayed(long nowNanos, long firstNanos, long mostNanos) {
    long delay = Math.min(mostNanos, firstNanos << Math.min(failures, 20));
    failures++;
    state = State.DELAYED;
    retryAtNanos = nowNanos + delay;
  }

  boolean isDelayOver(long nowNanos) {
    return nowNanos - retryAtNanos >= 0;
  }
}
