package io.millrace.link;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.record.BatchHeader;
import io.millrace.record.RecordReader;
import io.millrace.record.TransactionMarker;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/** The batches in a source's reply, checked as far as the log does not check them itself. */
final class MirrorBatches {
  /** The bytes up to the magic, which is at the same place in all formats. */
  private static final int PREFIX_BYTES = 17;

  /** The length of the smallest message of format v0. */
  private static final int LEAST_OLD_BYTES = 26;

  private static final int LAST_COMPRESSION_ID = 4;

  private MirrorBatches() {}

  /**
   * The whole batches of a reply, as slices of it.
   *
   * @param fetchOffset the first batch must not end before it
   * @param leaderEpoch the source's; -1 if it has none
   * @throws StreamException UNSUPPORTED_VERSION for the formats v0 and v1, CORRUPT_MESSAGE for
   *     anything else that a log cannot have
   */
  static List<ByteBuffer> split(SourceReply.Fetched reply, long fetchOffset, int leaderEpoch) {
    ByteBuffer bytes = reply.batches();
    List<ByteBuffer> batches = new ArrayList<>();
    long next = fetchOffset;
    int at = bytes.position();
    while (bytes.limit() - at >= PREFIX_BYTES) {
      int size = BatchHeader.sizeBytes(bytes, at);
      byte magic = BatchHeader.magic(bytes, at);
      boolean isOld = magic == 0 || magic == 1;
      if (size < (isOld ? LEAST_OLD_BYTES : BatchHeader.SIZE_BYTES)
          || (!isOld && magic != BatchHeader.MAGIC)) {
        throw corrupt("a batch has magic %s and %s bytes".formatted(magic, size));
      } else if (size > bytes.limit() - at || (isOld && !batches.isEmpty())) {
        break;
      } else if (isOld) {
        throw new StreamException(
            ErrorCode.UNSUPPORTED_VERSION,
            "offset %s has the record format v%s of Kafka before 0.11; copy this topic with MirrorMaker"
                .formatted(next, magic));
      }
      ByteBuffer batch = bytes.slice(at, size);
      check(batch, next, reply.highWatermark(), leaderEpoch);
      if (!batches.isEmpty() && BatchHeader.baseOffset(batch, 0) < next) {
        throw corrupt("two batches have offset " + (next - 1));
      }
      batches.add(batch);
      next = BatchHeader.nextOffset(batch, 0);
      at += size;
    }
    return batches;
  }

  private static void check(ByteBuffer batch, long next, long highWatermark, int leaderEpoch) {
    long base = BatchHeader.baseOffset(batch, 0);
    int delta = BatchHeader.lastOffsetDelta(batch, 0);
    int count = BatchHeader.recordCount(batch, 0);
    if (base < 0 || delta < 0 || base >= highWatermark - delta || base + delta < next) {
      throw corrupt(
          "a batch has offset %s and %s more, expected %s to %s"
              .formatted(base, delta, next, highWatermark - 1));
    }
    if (count < 0
        || count > delta + 1L
        || BatchHeader.compressionId(batch, 0) > LAST_COMPRESSION_ID) {
      throw corrupt(
          "the batch at offset %s has %s records and compression %s"
              .formatted(base, count, BatchHeader.compressionId(batch, 0)));
    }
    int epoch = BatchHeader.leaderEpoch(batch, 0);
    if (epoch < 0 || (leaderEpoch >= 0 && epoch > leaderEpoch)) {
      throw corrupt(
          "the batch at offset %s has leader epoch %s, expected 0 to %s"
              .formatted(base, epoch, leaderEpoch));
    }
    if (BatchHeader.isControl(batch, 0)) {
      checkMarker(batch, base, count);
    }
  }

  /** The log takes markers for a broker's own work, and reads them without doubt. */
  private static void checkMarker(ByteBuffer batch, long base, int count) {
    int compression = BatchHeader.compressionId(batch, 0);
    if (batch.remaining() > TransactionMarker.MAX_BATCH_BYTES || count > 1 || compression != 0) {
      throw corrupt(
          "the marker at offset %s has %s bytes, %s records and compression %s"
              .formatted(base, batch.remaining(), count, compression));
    }
    try (RecordReader records = RecordReader.of(batch, 0, TransactionMarker.MAX_BATCH_BYTES)) {
      if (records.advance()) {
        records.advance(); // It refuses bytes behind the record.
      }
    }
  }

  /** Whether a batch only stands for offsets without records, as those of another Millrace do. */
  static boolean isHole(ByteBuffer batch) {
    return BatchHeader.recordCount(batch, 0) == 0
        && BatchHeader.producerId(batch, 0) == BatchHeader.NO_PRODUCER_ID;
  }

  private static StreamException corrupt(String what) {
    return new StreamException(ErrorCode.CORRUPT_MESSAGE, what);
  }
}
