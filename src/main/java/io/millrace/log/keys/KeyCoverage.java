package io.millrace.log.keys;

import io.millrace.log.PartitionLog;
import io.millrace.model.EpochEnd;
import io.millrace.record.BatchHeader;
import io.millrace.record.ErasureMarker;
import java.nio.ByteBuffer;

/**
 * The part of a log whose keys a {@link KeyFile} has.
 *
 * @param hashDivisor the {@link KeyHashes} of all keys below {@code endOffset}
 * @param unreadEndOffset the end of the last batch in it that could not be read; 0 if all could
 */
record KeyCoverage(
    long fromOffset,
    long endOffset,
    Witness witness,
    int hashDivisor,
    long unreadEndOffset,
    Horizon horizon) {
  /**
   * The batch that tells whether a log is still the one from which a file was written. It is the
   * file's last, or a later one behind the markers on which its keys depend.
   *
   * @param endOffset the batch has the offset before this one
   */
  record Witness(long endOffset, int leaderEpoch, int crc) {
    /**
     * @param batch without bytes if retention has deleted it
     */
    static Witness of(long endOffset, ByteBuffer batch) {
      return batch.hasRemaining()
          ? new Witness(endOffset, BatchHeader.leaderEpoch(batch, 0), BatchHeader.crc(batch, 0))
          : new Witness(endOffset, -1, 0);
    }

    /** Whether the log still has its leader epoch up to its offset. */
    boolean isWithinEpochOf(PartitionLog log) {
      EpochEnd end = log.endOfEpoch(leaderEpoch);
      return end.leaderEpoch() == leaderEpoch && end.endOffset() >= endOffset;
    }

    /** Whether it is this batch, or may have been before records were removed from that. */
    boolean is(ByteBuffer batch) {
      return batch.hasRemaining()
          && (equals(of(endOffset, batch))
              || BatchHeader.isCompacted(batch, 0)
              || (BatchHeader.hasDeleteHorizon(batch, 0) && !ErasureMarker.isAt(batch, 0)));
    }
  }

  /**
   * The tombstones that a later merge may forget, as the log does.
   *
   * @param offset the log was compacted below this offset
   * @param sinceMs at this time, in ms since 1970
   */
  record Horizon(long offset, long sinceMs) {
    static final Horizon NONE = new Horizon(0, 0);
  }

  String fileName() {
    return fromOffset + "-" + endOffset + ".keys";
  }

  /** The salt of the page at a position of the file. */
  int saltAt(long position) {
    return Long.hashCode(31 * (31 * fromOffset + endOffset) + position) + witness.crc();
  }

  void writeTo(ByteBuffer out) {
    out.putLong(fromOffset).putLong(endOffset);
    out.putLong(witness.endOffset()).putInt(witness.leaderEpoch()).putInt(witness.crc());
    out.putInt(hashDivisor).putLong(unreadEndOffset);
    out.putLong(horizon.offset()).putLong(horizon.sinceMs());
  }

  static KeyCoverage readFrom(ByteBuffer in) {
    return new KeyCoverage(
        in.getLong(),
        in.getLong(),
        new Witness(in.getLong(), in.getInt(), in.getInt()),
        in.getInt(),
        in.getLong(),
        new Horizon(in.getLong(), in.getLong()));
  }
}
