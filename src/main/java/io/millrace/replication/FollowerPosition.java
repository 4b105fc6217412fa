package io.millrace.replication;

/**
 * A follower's position in the log, as its leader knows it from the follower's fetches.
 *
 * <p>Threading: immutable.
 *
 * @param endOffset the follower has every record below
 * @param durableOffset every record below is on the follower's stable storage; see {@link
 *     ReplicaFetch#asDurableOnly}
 * @param brokerEpoch the follower's broker epoch at its last fetch
 * @param caughtUpNanos when the follower last had all records of the leader; the start of the
 *     leader epoch if it never had
 * @param markOffset the leader's end offset at {@code markNanos}, which the follower has yet to
 *     reach
 * @param leaderEndOffset the leader's end offset at the last fetch, -1 before the first fetch
 * @param keepsUp whether the follower had, at its last fetch, all that the leader had at the fetch
 *     before
 */
record FollowerPosition(
    long endOffset,
    long durableOffset,
    long brokerEpoch,
    long caughtUpNanos,
    long markOffset,
    long markNanos,
    long leaderEndOffset,
    boolean keepsUp) {

  /**
   * The position of a follower that has not fetched in this epoch yet: its first fetch sets the
   * mark.
   */
  static FollowerPosition unknown(long brokerEpoch, long epochStartNanos) {
    return new FollowerPosition(
        -1, -1, brokerEpoch, epochStartNanos, -1, epochStartNanos, -1, false);
  }

  /** The end offset that counts towards the high watermark. */
  long share(boolean durableCounts) {
    return share(endOffset, durableOffset, durableCounts);
  }

  private static long share(long endOffset, long durableOffset, boolean durableCounts) {
    if (durableOffset < 0) {
      return Math.min(~durableOffset, endOffset);
    }
    return durableCounts ? durableOffset : endOffset;
  }

  /**
   * The position after a fetch from an offset. A follower that has reached its mark has all that
   * the leader had when the mark was set.
   */
  FollowerPosition fetching(
      long fetchOffset,
      long durable,
      long epoch,
      boolean durableCounts,
      long leaderEnd,
      long nowNanos) {
    long reached = share(fetchOffset, durable, durableCounts);
    boolean hasAll = reached >= leaderEnd;
    boolean hasMark = hasAll || reached >= markOffset;
    // A follower that goes back has lost records, and may take long to fetch them again.
    boolean isNear = leaderEndOffset >= 0 && reached >= leaderEndOffset && fetchOffset >= endOffset;
    return new FollowerPosition(
        fetchOffset,
        durable,
        epoch,
        hasAll ? nowNanos : hasMark ? markNanos : caughtUpNanos,
        hasMark ? leaderEnd : markOffset,
        hasMark ? nowNanos : markNanos,
        leaderEnd,
        hasAll || isNear);
  }
}
