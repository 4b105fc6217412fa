package io.millrace.share;

import io.millrace.model.share.DueTime;
import io.millrace.model.share.QueueHeaders;
import io.millrace.record.RecordHeader;
import io.millrace.record.RecordReader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a record that decide when it is given out.
 *
 * @param keyHash {@link #NO_KEY} if it has no key
 * @param dueMs 0 if it has no due time, {@link #INVALID_DUE} if that cannot be read
 */
record ScannedRecord(long offset, long timestampMs, long keyHash, long dueMs) {
  static final long NO_KEY = 0;
  static final long INVALID_DUE = DueTime.INVALID;

  private static final long FNV_BASIS = 0xCBF29CE484222325L;
  private static final long FNV_PRIME = 0x100000001B3L;

  /** The records of a batch. May block to decompress it. */
  static List<ScannedRecord> of(ByteBuffer batch, long decompressionBudgetBytes) {
    List<ScannedRecord> records = new ArrayList<>();
    try (RecordReader reader = RecordReader.of(batch, 0, decompressionBudgetBytes)) {
      while (reader.advance()) {
        records.add(
            new ScannedRecord(
                reader.offset(), reader.timestampMs(), hash(reader.key()), dueMsOf(reader)));
      }
    }
    return records;
  }

  /** The due time of the reader's present record. */
  static long dueMsOf(RecordReader reader) {
    long dueMs = 0;
    for (RecordHeader header : reader.headers()) {
      if (header.key().equals(QueueHeaders.DELIVER_AT)) {
        dueMs = DueTime.parseMs(header.value());
      }
    }
    return dueMs;
  }

  /**
   * Whether retention may delete the record before it is due. A timestamp that is older than the
   * retention says nothing, since the record is still there.
   */
  boolean expiresBeforeDue(long retentionMs, long nowMs) {
    long sinceMs = nowMs - timestampMs < retentionMs ? timestampMs : nowMs;
    return retentionMs >= 0 && dueMs - sinceMs > retentionMs;
  }

  /** FNV-1a, with the lowest bit set so that it is never {@link #NO_KEY}. */
  private static long hash(@Nullable ByteBuffer key) {
    if (key == null) {
      return NO_KEY;
    }
    long hash = FNV_BASIS;
    for (int at = key.position(); at < key.limit(); at++) {
      hash = (hash ^ (key.get(at) & 0xFF)) * FNV_PRIME;
    }
    return Long.rotateLeft(hash, Integer.SIZE) | 1;
  }
}
