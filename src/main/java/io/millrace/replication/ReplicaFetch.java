package io.millrace.replication;

/**
 * A follower's fetch request to its leader. The follower has every record below the fetch offset.
 *
 * @param leaderEpoch the epoch in which the sender follows
 * @param fetchOffset the end of the follower's log
 * @param durableOffset every record below is on the follower's stable storage; not above the fetch
 *     offset. Negative in a fetch {@link #asDurableOnly}
 * @param lastFetchedEpoch the epoch of the follower's last record, -1 if it has none (KIP-320,
 *     KIP-595)
 * @param highWatermark as the follower knows it, or {@link #COMPARISON}
 */
public record ReplicaFetch(
    int leaderEpoch,
    long fetchOffset,
    long durableOffset,
    int lastFetchedEpoch,
    long highWatermark) {
  /**
   * The high watermark of a fetch that only asks for the batch before its offset, and of the reply
   * with that batch. Earlier releases answer it like any fetch.
   */
  public static final long COMPARISON = -2;

  /**
   * The offset of a fetch that only asks where its last fetched epoch ends in the leader's log.
   * Earlier releases answer it only for a replica of the partition.
   */
  public static final long EPOCH_QUERY = Long.MAX_VALUE;

  public ReplicaFetch asComparison() {
    return new ReplicaFetch(leaderEpoch, fetchOffset, durableOffset, lastFetchedEpoch, COMPARISON);
  }

  public boolean isComparison() {
    return highWatermark == COMPARISON;
  }

  /**
   * The fetch of a follower that counts only with its synced records, even if its leader already
   * has flush.mode=async. It carries the complement of the durable offset, and needs metadata
   * version 9.
   */
  public ReplicaFetch asDurableOnly() {
    return new ReplicaFetch(
        leaderEpoch, fetchOffset, ~durableOffset, lastFetchedEpoch, highWatermark);
  }
}
