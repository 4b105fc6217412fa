package io.millrace.partition.storage;

import io.millrace.log.Disk;
import io.millrace.log.PartitionLog;
import io.millrace.log.directory.PartitionCheckpoint;
import io.millrace.log.directory.PartitionDirectory;
import io.millrace.log.segment.BatchLookup;
import io.millrace.log.segment.Departure;
import io.millrace.log.segment.Departure.Piece;
import io.millrace.log.segment.LastStop;
import io.millrace.log.segment.SegmentExit;
import io.millrace.model.Removal;
import io.millrace.model.Removal.Cut;
import io.millrace.partition.UncomparedTail;
import java.io.IOException;
import java.util.Optional;

/**
 * The way from one open log to the {@link Disposal}. It adds what the log and its follower do not
 * know: any record that the log had at its opening may have been acknowledged. After a crash the
 * high watermark is that of the last checkpoint, and a follower that stops misses the last one.
 *
 * <p>Threading: the log's tasks, one at a time.
 */
final class ReplicaExit implements SegmentExit {
  private final Disposal disposal;
  private final PartitionDirectory place;
  private final UncomparedTail tail = new UncomparedTail();
  private PartitionCheckpoint known;
  private boolean opensUnderUncleanLeader;
  private volatile boolean hasCrashed;
  private volatile long unconfirmedEnd;
  private volatile long uncopiedBytes;

  ReplicaExit(
      Disposal disposal,
      PartitionDirectory place,
      PartitionCheckpoint known,
      boolean isLeaderUnclean) {
    this.disposal = disposal;
    this.place = place;
    this.known = known;
    this.opensUnderUncleanLeader = isLeaderUnclean;
  }

  /**
   * @param isTailUnacknowledged whether the log was closed with no acknowledged record above its
   *     high watermark
   */
  void onOpened(LastStop lastStop, long endOffset, boolean isTailUnacknowledged) {
    opensUnderUncleanLeader = false;
    hasCrashed = lastStop != LastStop.CLEAN;
    boolean isAsClosed = !hasCrashed && endOffset == known.recoveryPoint();
    unconfirmedEnd = isTailUnacknowledged && isAsClosed ? known.highWatermark() : endOffset;
  }

  UncomparedTail tail() {
    return tail;
  }

  /** Reads the batch that the leader must have too, after the log was opened or cut. */
  void readTail(Disk disk, PartitionLog log) throws IOException {
    long last = log.endOffset() - 1;
    tail.set(
        last < log.startOffset() ? Optional.empty() : BatchLookup.find(disk, place.path(), last));
  }

  /** The end of the records that the log had at a crash; 0 without one. Thread-safe. */
  long endAtCrash() {
    return hasCrashed ? unconfirmedEnd : 0;
  }

  /** The size of the records that a failed disposal had to copy. Thread-safe. */
  long uncopiedBytes() {
    return uncopiedBytes;
  }

  /** Notes the checkpoint that the next cut overwrites. */
  void beforeCut(PartitionCheckpoint last, long highWatermark) {
    known =
        new PartitionCheckpoint(
            last.recoveryPoint(),
            Math.max(last.highWatermark(), highWatermark),
            last.logStartOffset());
  }

  @Override
  public void dispose(Departure departure) throws IOException {
    Removal reason = departure.reason();
    if (reason == Cut.LEFT_BEHIND && opensUnderUncleanLeader) {
      reason = Cut.UNCLEAN; // The opening completes a reset that a crash has interrupted.
    } else if (isUnconfirmed(departure)) {
      reason = Cut.UNCONFIRMED;
    }
    uncopiedBytes =
        departure.pieces().stream().filter(Piece::isTail).mapToLong(Piece::sizeBytes).sum();
    disposal.dispose(place, reason, departure, known);
    uncopiedBytes = 0;
    if (reason instanceof Cut) {
      unconfirmedEnd = Math.min(unconfirmedEnd, departure.fromOffset());
    }
  }

  /**
   * A log that starts over is not compared with the leader's. A crash meanwhile takes its epochs.
   */
  private boolean isUnconfirmed(Departure departure) {
    return departure.reason() == Cut.LEFT_BEHIND
        ? disposal.mayBeForgotten(place.id(), Math.max(0, departure.lastEpoch()))
        : departure.reason() == Cut.DIVERGED && departure.fromOffset() < unconfirmedEnd;
  }
}
