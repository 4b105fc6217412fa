package io.millrace.share;

import io.millrace.model.share.QueueHeaders;
import io.millrace.record.RecordHeader;
import io.millrace.record.RecordReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a record that decide when it is given out.
 *
 * @param keyHash {@link #NO_KEY} if it has no key
 * @param dueMs 0 if it has no due time, {@link #INVALID_DUE} if that cannot be read
 */
record ScannedRecord(long offset, long keyHash, long dueMs) {
  static final long NO_KEY = 0;
  static final long INVALID_DUE = -1;

  private static final int MAX_DUE_CHARS = 64;
  private static final long FNV_BASIS = 0xCBF29CE484222325L;
  private static final long FNV_PRIME = 0x100000001B3L;

  /** The records of a batch. May block to decompress it. */
  static List<ScannedRecord> of(ByteBuffer batch, long decompressionBudgetBytes) {
    List<ScannedRecord> records = new ArrayList<>();
    try (RecordReader reader = RecordReader.of(batch, 0, decompressionBudgetBytes)) {
      while (reader.advance()) {
        long dueMs = 0;
        for (RecordHeader header : reader.headers()) {
          if (header.key().equals(QueueHeaders.DELIVER_AT)) {
            dueMs = dueMs(header.value());
          }
        }
        records.add(new ScannedRecord(reader.offset(), hash(reader.key()), dueMs));
      }
    }
    return records;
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

  /**
   * Reads milliseconds since 1970, as text or as the 8 bytes of a serialized long, or a time of ISO
   * 8601 with its offset.
   */
  static long dueMs(@Nullable ByteBuffer value) {
    if (value == null || value.remaining() > MAX_DUE_CHARS) {
      return INVALID_DUE;
    } else if (value.remaining() == Long.BYTES && value.getShort(value.position()) == 0) {
      return value.getLong(value.position());
    }
    String text = StandardCharsets.UTF_8.decode(value.duplicate()).toString().strip();
    try {
      long dueMs =
          text.indexOf(':') < 0
              ? Long.parseLong(text)
              : OffsetDateTime.parse(text).toInstant().toEpochMilli();
      return dueMs < 0 || dueMs > RunCodec.MAX_DUE_MS ? INVALID_DUE : dueMs;
    } catch (NumberFormatException | DateTimeParseException | ArithmeticException e) {
      return INVALID_DUE;
    }
  }
}
