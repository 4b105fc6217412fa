package io.millrace.record;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A reader of the records of one batch, which copies nothing and creates no objects for records.
 * The batch's header must have been checked ({@link BatchHeader#requireValid}); all lengths and
 * counts in the records are verified, and an invalid one ends the reading with CORRUPT_MESSAGE. A
 * record's layout (KIP-98), numbers as {@link Varints}:
 *
 * <pre>
 *   length | attributes (1 byte) | timestamp delta | offset delta
 *   key length, -1 for null | key | value length, -1 for null | value
 *   header count | { key length | key (UTF-8) | value length, -1 for null | value } ...
 * </pre>
 *
 * <p>Threading: one thread at a time. Close it: decompressors hold native memory.
 */
public final class RecordReader implements AutoCloseable {
  private final RecordSource source;
  private final long baseOffset;
  private final int lastOffsetDelta;
  private final long baseTimestampMs;
  private final long logAppendTimeMs;
  private final boolean logAppendTime;
  private final int count;
  private final boolean isErasureMarker;
  private final boolean isRebuilt;

  private ByteBuffer data;
  private int at;
  private int end;
  private int index;
  private int offsetDelta = -1;
  private long timestampMs;
  private int bodyAt;
  private int afterTimestampAt;
  private int keyAt;
  private int keySize;
  private int valueAt;
  private int valueSize;
  private int headersAt;
  private int headerCount;
  private int maxRecordBytes = Integer.MAX_VALUE;

  private RecordReader(ByteBuffer buffer, int at, RecordSource source) {
    this.source = source;
    this.data = source.chunk();
    this.baseOffset = BatchHeader.baseOffset(buffer, at);
    this.lastOffsetDelta = BatchHeader.lastOffsetDelta(buffer, at);
    this.baseTimestampMs = BatchHeader.baseTimestampMs(buffer, at);
    this.logAppendTimeMs = BatchHeader.maxTimestampMs(buffer, at);
    this.logAppendTime = BatchHeader.isLogAppendTime(buffer, at);
    this.count = BatchHeader.recordCount(buffer, at);
    this.isErasureMarker = ErasureMarker.isAt(buffer, at);
    this.isRebuilt = BatchHeader.leaderEpoch(buffer, at) < 0;
    if (count < 0) {
      throw corrupt("a batch claims to have " + count + " records");
    }
  }

  /**
   * Starts at the first record of the batch at position {@code at}. The buffer's bytes must not
   * change while the reader or any view from it is in use.
   *
   * @param decompressionBudgetBytes the largest size of the decompressed records of a batch; beyond
   *     it reading ends with MESSAGE_TOO_LARGE
   * @throws StreamException for a {@link BatchFault}: CORRUPT_MESSAGE,
   *     UNSUPPORTED_COMPRESSION_TYPE, MESSAGE_TOO_LARGE or CODEC_UNAVAILABLE
   */
  public static RecordReader of(ByteBuffer buffer, int at, long decompressionBudgetBytes) {
    BatchHeader.requireWhole(buffer, at);
    int from = at + BatchHeader.SIZE_BYTES;
    int limit = at + BatchHeader.sizeBytes(buffer, at);
    CompressionType type = CompressionType.ofId(BatchHeader.compressionId(buffer, at));
    if (type == CompressionType.NONE) {
      RecordReader reader = new RecordReader(buffer, at, RecordSource.plain(buffer, limit));
      reader.end = from;
      return reader;
    }
    ByteBuffer compressed = buffer.slice(from, limit - from);
    return new RecordReader(
        buffer, at, RecordSource.compressed(type, compressed, decompressionBudgetBytes));
  }

  /** Makes it throw {@link LargeRecordException} instead of decompressing a larger record. */
  void limitRecords(int maxBytes) {
    maxRecordBytes = source.isCompressed() ? maxBytes : Integer.MAX_VALUE;
  }

  /**
   * Moves to the next record.
   *
   * @return false after the last one
   * @throws StreamException CORRUPT_MESSAGE if the record contradicts itself or its batch, or if
   *     bytes follow the last one; MESSAGE_TOO_LARGE beyond the budget
   */
  public boolean advance() {
    if (index == count) {
      at = source.require(end, 1);
      end = at;
      if (source.limit() > at) {
        throw corrupt("there are bytes after the last of the " + count + " records of a batch");
      }
      return false;
    }
    index++;
    if (headerCount > 0 || !data.hasArray() || !readUsualRecord()) {
      readFrame();
      readRecord();
    }
    return true;
  }

  /**
   * A faster way to read a valid record on the heap that has no headers, and no number of more than
   * two bytes. For any other record it changes nothing, and returns false.
   */
  private boolean readUsualRecord() {
    byte[] bytes = data.array();
    int base = data.arrayOffset();
    int limit = base + source.limit();
    int next = base + end;
    int size = Varints.readSmall(bytes, next, limit);
    int body = next + Varints.sizeOfSmall(size);
    int time = Varints.readSmall(bytes, body + 1, limit);
    int afterTime = body + 1 + Varints.sizeOfSmall(time);
    int delta = Varints.readSmall(bytes, afterTime, limit);
    next = afterTime + Varints.sizeOfSmall(delta);
    int keyBytes = Varints.readSmall(bytes, next, limit);
    int key = next + Varints.sizeOfSmall(keyBytes);
    next = key + Math.max(keyBytes, 0);
    int valueBytes = Varints.readSmall(bytes, next, limit);
    int value = next + Varints.sizeOfSmall(valueBytes);
    next = value + Math.max(valueBytes, 0);
    if (limit - next <= 0
        || bytes[next] != 0
        || next + 1 - body != size
        || time == Varints.NOT_SMALL
        || delta <= offsetDelta
        || delta > lastOffsetDelta
        || keyBytes < -1
        || valueBytes < -1) {
      return false;
    }
    bodyAt = body - base;
    timestampMs = baseTimestampMs + time;
    afterTimestampAt = afterTime - base;
    offsetDelta = delta;
    keySize = keyBytes;
    keyAt = key - base;
    valueSize = valueBytes;
    valueAt = value - base;
    headerCount = 0;
    end = next + 1 - base;
    return true;
  }

  /**
   * Moves to the next record whose key may begin with a prefix. It does not verify the records that
   * it skips, so {@link #advance} must have accepted the same batch before.
   *
   * @return false after the last one
   */
  public boolean advanceTo(byte[] keyPrefix) {
    while (index < count) {
      index++;
      readFrame();
      if (mayHaveKeyPrefix(keyPrefix)) {
        readRecord();
        return true;
      }
    }
    return advance();
  }

  private boolean mayHaveKeyPrefix(byte[] prefix) {
    ByteBuffer bytes = data;
    int key = at + 1;
    // The key follows three numbers, each of which ends with a byte that is not negative.
    for (int numbers = 3; numbers > 0 && key < end; key++) {
      numbers -= ~bytes.get(key) >>> 31;
    }
    if (prefix.length > end - key) {
      return false;
    }
    // The keys of a topic tend to begin alike.
    for (int i = prefix.length - 1; i >= 0; i--) {
      if (bytes.get(key + i) != prefix[i]) {
        return false;
      }
    }
    return true;
  }

  private void readFrame() {
    at = source.require(end, Varints.MAX_INT_BYTES);
    data = source.chunk();
    end = source.limit();
    int size = readInt();
    if (size > maxRecordBytes) {
      throw new LargeRecordException(size);
    }
    int from = source.require(at, Math.max(size, 0));
    data = source.chunk();
    int available = source.limit() - from;
    if (size < 0 || size > available) {
      throw corrupt(
          "record %s of %s says %s bytes, %s remain".formatted(index, count, size, available));
    }
    at = from;
    end = from + size;
  }

  private void readRecord() {
    requireInRecord(1);
    bodyAt = at;
    at++; // The attributes of a stored record are unused so far.
    timestampMs = baseTimestampMs + readLong();
    afterTimestampAt = at;
    int delta = readInt();
    if (delta <= offsetDelta || delta > lastOffsetDelta) {
      throw corrupt(
          "record %s has offset delta %s, expected %s to %s"
              .formatted(index, delta, offsetDelta + 1, lastOffsetDelta));
    }
    offsetDelta = delta;
    keySize = readSize();
    keyAt = at;
    at += Math.max(keySize, 0);
    valueSize = readSize();
    valueAt = at;
    at += Math.max(valueSize, 0);
    headerCount = readInt();
    headersAt = at;
    if (headerCount < 0) {
      throw corrupt("record " + index + " claims to have " + headerCount + " headers");
    }
    for (int i = 0; i < headerCount; i++) {
      skipHeader();
    }
    if (at != end) {
      throw corrupt("record " + index + " ends " + (end - at) + " bytes before its length says");
    }
  }

  private void skipHeader() {
    int size = readSize();
    if (size < 0) {
      throw corrupt("a header of record " + index + " has no key");
    }
    at += size;
    int bytes = readSize();
    at += Math.max(bytes, 0);
  }

  public long offset() {
    return baseOffset + offsetDelta;
  }

  /** The producer's timestamp, or the broker's if the batch has LogAppendTime. */
  public long timestampMs() {
    return logAppendTime ? logAppendTimeMs : timestampMs;
  }

  /** Whether the record is that of an {@link ErasureMarker}, or a broker's copy of it. */
  public boolean isErasure() {
    return isErasureMarker
        || (isRebuilt && data.get(bodyAt) == RecordBatchBuilder.ERASURE_ATTRIBUTE);
  }

  /** Bytes of the key, -1 for none. */
  public int keySizeBytes() {
    return keySize;
  }

  /** Bytes of the value, -1 for none. */
  public int valueSizeBytes() {
    return valueSize;
  }

  /** A view of the key; null if the record has none. */
  public @Nullable ByteBuffer key() {
    return keySize < 0 ? null : data.slice(keyAt, keySize);
  }

  /** A view of the value; null if the record has none. */
  public @Nullable ByteBuffer value() {
    return valueSize < 0 ? null : data.slice(valueAt, valueSize);
  }

  /** The headers, values as views. */
  public List<RecordHeader> headers() {
    if (headerCount == 0) {
      return List.of();
    }
    int resumeAt = at;
    at = headersAt;
    List<RecordHeader> headers = new ArrayList<>(headerCount);
    for (int i = 0; i < headerCount; i++) {
      int size = readSize();
      byte[] key = new byte[size];
      data.get(at, key);
      at += size;
      int bytes = readSize();
      ByteBuffer value = bytes < 0 ? null : data.slice(at, bytes);
      at += Math.max(bytes, 0);
      headers.add(new RecordHeader(new String(key, StandardCharsets.UTF_8), value));
    }
    at = resumeAt;
    return Collections.unmodifiableList(headers);
  }

  /** A view of the record as it is stored, without its length. */
  ByteBuffer body() {
    return data.slice(bodyAt, end - bodyAt);
  }

  /** The part of {@link #body()} before the number of headers. */
  ByteBuffer bodyBeforeHeaders() {
    return data.slice(bodyAt, valueAt + Math.max(valueSize, 0) - bodyAt);
  }

  /** The part of {@link #body()} after the timestamp delta. */
  ByteBuffer bodyAfterTimestamp() {
    return data.slice(afterTimestampAt, end - afterTimestampAt);
  }

  /** The producer's timestamp, also if the batch has LogAppendTime. */
  long producerTimestampMs() {
    return timestampMs;
  }

  /** Reads a length, which must be -1 or fit into the rest of the record. */
  private int readSize() {
    int size = readInt();
    if (size < -1 || size > end - at) {
      throw corrupt(
          "a field of record " + index + " says " + size + " bytes, " + (end - at) + " remain");
    }
    return size;
  }

  private int readInt() {
    long value = readUnsigned(Varints.MAX_INT_BYTES);
    int bits = (int) value;
    return (bits >>> 1) ^ -(bits & 1);
  }

  private long readLong() {
    long bits = readUnsigned(Varints.MAX_LONG_BYTES);
    return (bits >>> 1) ^ -(bits & 1);
  }

  /** Most numbers have one or two bytes. Without a loop, the JIT compiler inlines their reading. */
  private long readUnsigned(int maxBytes) {
    int from = at;
    if (from < end) {
      int first = data.get(from);
      if (first >= 0) {
        at = from + 1;
        return first;
      }
      int second = from + 1 < end ? data.get(from + 1) : -1;
      if (second >= 0) {
        at = from + 2;
        return (first & 0x7f) | (second << 7);
      }
    }
    return readLongerUnsigned(maxBytes);
  }

  private long readLongerUnsigned(int maxBytes) {
    long value = 0;
    for (int i = 0; i < maxBytes; i++) {
      requireInRecord(1);
      byte next = data.get(at++);
      value |= (long) (next & 0x7f) << (7 * i);
      if (next >= 0) {
        return value;
      }
    }
    throw corrupt("record " + index + " holds a number of more than " + maxBytes + " bytes");
  }

  private void requireInRecord(int bytes) {
    if (end - at < bytes) {
      throw corrupt("record " + index + " of " + count + " ends in the middle of a field");
    }
  }

  private static StreamException corrupt(String message) {
    return new StreamException(ErrorCode.CORRUPT_MESSAGE, message);
  }

  /** The bytes that it has decompressed so far. */
  public long decompressedBytes() {
    return source.decompressedBytes();
  }

  @Override
  public void close() {
    source.close();
  }
}
