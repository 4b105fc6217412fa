package io.millrace.bus.request;

import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import java.util.List;

/**
 * A follower's fetch of records from a leader. Each shard of the leader answers for its own
 * partitions with one {@link ReplicaFetchReply} of this correlation id; together they answer every
 * entry once. An idle fetch gets several from each shard.
 *
 * @param replica the follower
 * @param brokerEpoch the follower's broker epoch
 * @param imageVersion the version of the image in which the follower looked up the leader; a shard
 *     with an older one waits for it
 * @param maxBytes the maximum number of bytes in total; the first partition with records returns at
 *     least one batch
 * @param waitUntilNanos monotonic: how long a shard without new records waits for some
 * @param deadlineNanos monotonic; a request that is read later is not executed
 * @param hasReaders whether consumers read the follower, and so wait for each new high watermark
 * @param idleMs how long the partitions of an idle fetch wait beyond {@code waitUntilNanos}, which
 *     is when its first heartbeat is due
 * @param heartbeatMs the time between the heartbeats of an idle fetch, and 0 in any other
 */
public record ReplicaFetchRequest(
    long correlationId,
    Address<ReplyBatch> replyTo,
    NodeId replica,
    long brokerEpoch,
    long imageVersion,
    int maxBytes,
    long waitUntilNanos,
    long deadlineNanos,
    List<Entry> entries,
    boolean hasReaders,
    int idleMs,
    int heartbeatMs)
    implements BusMessage {
  /** The size of a reply that flow control always allows. */
  public static final int BASE_BYTES = 128 * 1024;

  /** The approximate size of an entry. */
  private static final int ENTRY_BYTES = 48;

  public ReplicaFetchRequest {
    entries = List.copyOf(entries);
  }

  /** The fetch of a follower that no consumer reads. The codec finds this form by reflection. */
  public ReplicaFetchRequest(
      long correlationId,
      Address<ReplyBatch> replyTo,
      NodeId replica,
      long brokerEpoch,
      long imageVersion,
      int maxBytes,
      long waitUntilNanos,
      long deadlineNanos,
      List<Entry> entries) {
    this(
        correlationId,
        replyTo,
        replica,
        brokerEpoch,
        imageVersion,
        maxBytes,
        waitUntilNanos,
        deadlineNanos,
        entries,
        false);
  }

  /** An ordinary fetch, which is not idle. The codec finds this form by reflection. */
  public ReplicaFetchRequest(
      long correlationId,
      Address<ReplyBatch> replyTo,
      NodeId replica,
      long brokerEpoch,
      long imageVersion,
      int maxBytes,
      long waitUntilNanos,
      long deadlineNanos,
      List<Entry> entries,
      boolean hasReaders) {
    this(
        correlationId,
        replyTo,
        replica,
        brokerEpoch,
        imageVersion,
        maxBytes,
        waitUntilNanos,
        deadlineNanos,
        entries,
        hasReaders,
        0,
        0);
  }

  /** Whether the leader answers only the partitions with news, and keeps the others waiting. */
  public boolean isIdle() {
    return heartbeatMs > 0;
  }

  @Override
  public long sizeBytes() {
    return (long) entries.size() * ENTRY_BYTES;
  }

  /**
   * One partition.
   *
   * @param leaderEpoch the epoch in which the sender follows the partition
   * @param fetchOffset the end of the follower's log
   * @param durableOffset every record below is on the follower's stable storage
   * @param lastFetchedEpoch the epoch of the follower's last record, -1 if it has none
   * @param highWatermark as the follower knows it; the leader answers at once if its own is higher
   */
  public record Entry(
      PartitionId partition,
      int leaderEpoch,
      long fetchOffset,
      long durableOffset,
      int lastFetchedEpoch,
      long highWatermark) {}

  /** A copy of the request for some of its partitions. */
  public ReplicaFetchRequest of(List<Entry> some, int theirMaxBytes) {
    return new ReplicaFetchRequest(
        correlationId,
        replyTo,
        replica,
        brokerEpoch,
        imageVersion,
        theirMaxBytes,
        waitUntilNanos,
        deadlineNanos,
        some,
        hasReaders,
        idleMs,
        heartbeatMs);
  }
}
