package io.millrace.protocol.kafka;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.utils.internals.ByteUtils;

/**
 * A reader of a request's fields that reads them in place. It checks each length against the
 * remaining bytes before it allocates memory, and counts the fields.
 */
final class RequestReader implements Readable {
  private final ByteBuffer buffer;
  private final int maxFields;
  private List<RecordRange> records = List.of();
  private int fields;
  private final int maxCopiedBytes;
  private long copiedBytes;
  private int lastNumber;

  /** Reads from the buffer's position to its limit; the buffer itself is not changed. */
  RequestReader(ByteBuffer buffer, int maxFields, int maxCopiedBytes) {
    this.maxCopiedBytes = maxCopiedBytes;
    this.buffer = buffer.duplicate();
    this.maxFields = maxFields;
  }

  private ByteBuffer next() {
    requireFields(++fields);
    return buffer;
  }

  private void requireFields(long count) {
    if (count > maxFields) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "more than " + maxFields + " fields in one request (kafka.request.max.fields)");
    }
  }

  private int checked(int length) {
    if (length < 0 || length > buffer.remaining()) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "a field of " + length + " bytes where " + buffer.remaining() + " remain");
    }
    return length;
  }

  @Override
  public byte readByte() {
    return next().get();
  }

  @Override
  public short readShort() {
    return next().getShort();
  }

  @Override
  public int readInt() {
    lastNumber = next().getInt();
    return lastNumber;
  }

  @Override
  public long readLong() {
    return next().getLong();
  }

  @Override
  public double readDouble() {
    return next().getDouble();
  }

  @Override
  public byte[] readArray(int length) {
    copiedBytes += checked(length);
    if (copiedBytes > maxCopiedBytes) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "more than %s bytes besides records in one request (socket.request.max.bytes)"
              .formatted(maxCopiedBytes));
    }
    byte[] bytes = new byte[length];
    next().get(bytes);
    return bytes;
  }

  @Override
  public int readUnsignedVarint() {
    lastNumber = ByteUtils.readUnsignedVarint(next());
    return lastNumber;
  }

  @Override
  public ByteBuffer readByteBuffer(int length) {
    int start = next().position();
    ByteBuffer view = buffer.slice(start, checked(length));
    buffer.position(start + length);
    return view;
  }

  @Override
  public MemoryRecords readRecords(int length) {
    if (length < 0) {
      return MemoryRecords.EMPTY;
    }
    if (records.isEmpty()) {
      records = new ArrayList<>(1);
    }
    records.add(new RecordRange(buffer.position(), length));
    return MemoryRecords.readableRecords(readByteBuffer(length));
  }

  /** The positions of the records that were read, in order. */
  List<RecordRange> records() {
    return records;
  }

  @Override
  public int readVarint() {
    return ByteUtils.readVarint(next());
  }

  @Override
  public long readVarlong() {
    return ByteUtils.readVarlong(next());
  }

  /** The index of the next byte in the buffer. */
  int position() {
    return buffer.position();
  }

  /**
   * The bytes left. Kafka's generated readers call this between reading an array's length and
   * allocating it. They accept one element for each byte, which for a large request exceeds the
   * heap.
   */
  @Override
  public int remaining() {
    if (lastNumber <= buffer.remaining()) {
      requireFields(fields + (lastNumber - 1L));
    }
    return buffer.remaining();
  }

  @Override
  public Readable slice() {
    return new RequestReader(
        buffer.slice(), maxFields - fields, (int) (maxCopiedBytes - copiedBytes));
  }
}
