package io.millrace.record;

import java.nio.ByteBuffer;

/**
 * The fields of a batch's header by which two replicas see that they have different records.
 *
 * @param isAsWritten whether compaction has changed nothing in it
 */
public record BatchIdentity(
    long baseOffset,
    long nextOffset,
    int leaderEpoch,
    long producerId,
    long maxTimestampMs,
    int crc,
    boolean hasRecords,
    boolean isAsWritten) {
  public static BatchIdentity of(ByteBuffer header, int at) {
    return new BatchIdentity(
        BatchHeader.baseOffset(header, at),
        BatchHeader.nextOffset(header, at),
        BatchHeader.leaderEpoch(header, at),
        BatchHeader.producerId(header, at),
        BatchHeader.maxTimestampMs(header, at),
        BatchHeader.crc(header, at),
        BatchHeader.recordCount(header, at) > 0,
        !BatchHeader.isCompacted(header, at) && !BatchHeader.hasDeleteHorizon(header, at));
  }

  /**
   * Whether two batches that share an offset cannot be copies of one. Compaction removes records,
   * and a download from the object store may remove the producer or the first offsets.
   */
  public boolean contradicts(BatchIdentity other) {
    if (leaderEpoch != other.leaderEpoch) {
      return true;
    } else if (!hasRecords || !other.hasRecords) {
      return false;
    }
    boolean haveProducers =
        producerId != BatchHeader.NO_PRODUCER_ID && other.producerId != BatchHeader.NO_PRODUCER_ID;
    if (nextOffset != other.nextOffset || (haveProducers && producerId != other.producerId)) {
      return true;
    }
    boolean hasSameForm = baseOffset == other.baseOffset && producerId == other.producerId;
    return isAsWritten
        && other.isAsWritten
        && (hasSameForm ? crc != other.crc : maxTimestampMs != other.maxTimestampMs);
  }
}
