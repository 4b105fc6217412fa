package io.millrace.log.segment;

import io.millrace.log.AtomicFile;
import io.millrace.log.Disk;
import io.millrace.model.Removal;
import io.millrace.model.Removal.Cut;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The records that are leaving a log.
 *
 * @param fromOffset the first offset that the log no longer serves
 * @param endOffset the offset after the last such one
 * @param lastEpoch the leader epoch of the log's last record before; -1 if it is unknown
 * @param remainingBytes the size of the log afterwards
 * @param pieces in an order in which a crash leaves no gap in the log; none if the records are only
 *     hidden
 */
public record Departure(
    Removal reason,
    long fromOffset,
    long endOffset,
    int lastEpoch,
    long remainingBytes,
    List<Piece> pieces) {

  public Departure {
    pieces = pieces.stream().filter(piece -> piece.sizeBytes() > 0).toList();
  }

  /** The departure of all segments of a log, oldest first. */
  static Departure ofAll(Disk disk, Cut reason, SegmentList segments, int lastEpoch)
      throws IOException {
    return new Departure(
        reason,
        segments.first().baseOffset(),
        segments.active().nextOffset(),
        lastEpoch,
        0,
        Piece.ofWhole(disk, segments.all()));
  }

  public long sizeBytes() {
    return pieces.stream().mapToLong(Piece::sizeBytes).sum();
  }

  /**
   * The bytes of a segment's file from a position to its end.
   *
   * @param isTail whether the file stays in the log, so that keeping the bytes takes a copy
   */
  public record Piece(
      Path file, long baseOffset, long nextOffset, long position, long sizeBytes, boolean isTail) {

    /** Closes the segments to new readers. A damaged one's file may be longer than it knows. */
    static List<Piece> ofWhole(Disk disk, List<Segment> segments) throws IOException {
      List<Piece> pieces = new ArrayList<>();
      for (Segment segment : segments) {
        segment.log().markDeleted();
        pieces.add(of(segment, sizeOf(disk, segment)));
      }
      return pieces;
    }

    static Piece of(Segment segment, long sizeBytes) {
      return new Piece(
          segment.log().path(), segment.baseOffset(), segment.nextOffset(), 0, sizeBytes, false);
    }

    static Piece ofTail(Disk disk, Segment segment, BatchPosition from) throws IOException {
      long size = sizeOf(disk, segment) - from.position();
      return new Piece(
          segment.log().path(), from.offset(), segment.nextOffset(), from.position(), size, true);
    }

    private static long sizeOf(Disk disk, Segment segment) throws IOException {
      Path file = segment.log().path();
      return disk.exists(file) ? AtomicFile.sizeBytes(disk, file) : 0;
    }

    /** The name under which the bytes are a segment of another directory. */
    public Path in(Path directory) {
      return SegmentFiles.log(directory, baseOffset);
    }

    /** Copies the bytes durably. */
    public void copyTo(Disk disk, Path directory) throws IOException {
      AtomicFile.copy(disk, file, position, position + sizeBytes, in(directory));
    }
  }
}
