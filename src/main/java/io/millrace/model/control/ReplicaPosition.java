package io.millrace.model.control;

import io.millrace.model.status.RecordLoss;
import java.util.Comparator;
import java.util.Optional;

/**
 * The end of a replica's log, as leader epoch and offset. Of two positions, the replica with the
 * larger one has all that the other has.
 *
 * @param lastEpoch the leader epoch of the last record, -1 if there is none
 * @param endOffset the offset after the last record
 * @param highWatermark every record below is committed, as far as the replica knows
 * @param leaderEpoch that of the image that the replica has applied, or {@link #UNKNOWN_EPOCH}
 * @param isOffline whether the log cannot be used, so that its end is not known
 * @param loss the records that it has lost with its files and not fetched again
 * @param startOffset the records below are deleted; 0 if they may be in an object store
 * @param committedEpoch the leader epoch of the record before the high watermark; -1 if not known
 */
public record ReplicaPosition(
    int lastEpoch,
    long endOffset,
    long highWatermark,
    int leaderEpoch,
    boolean isOffline,
    Optional<RecordLoss> loss,
    long startOffset,
    int committedEpoch)
    implements Comparable<ReplicaPosition> {
  /** The leader epoch in the heartbeats of earlier releases. */
  public static final int UNKNOWN_EPOCH = -1;

  private static final Comparator<ReplicaPosition> ORDER =
      Comparator.comparingInt(ReplicaPosition::lastEpoch)
          .thenComparingLong(ReplicaPosition::endOffset);

  /** A position as metadata version 7 reports it. */
  public ReplicaPosition(
      int lastEpoch,
      long endOffset,
      long highWatermark,
      int leaderEpoch,
      boolean isOffline,
      Optional<RecordLoss> loss) {
    this(lastEpoch, endOffset, highWatermark, leaderEpoch, isOffline, loss, 0, -1);
  }

  /** A position as earlier releases report it. */
  public ReplicaPosition(int lastEpoch, long endOffset) {
    this(lastEpoch, endOffset, 0, UNKNOWN_EPOCH, false, Optional.empty());
  }

  /** The position of a replica whose log cannot be used. */
  public static ReplicaPosition offline(int leaderEpoch, Optional<RecordLoss> loss) {
    return new ReplicaPosition(-1, 0, 0, leaderEpoch, true, loss);
  }

  /** Whether the replica can serve all that its log ever had, as far as it can tell. */
  public boolean isWhole() {
    return !isOffline && loss.isEmpty();
  }

  @Override
  public int compareTo(ReplicaPosition other) {
    return ORDER.compare(this, other);
  }
}
