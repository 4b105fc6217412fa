package io.millrace.client;

import io.millrace.model.collection.Buffers;
import io.millrace.record.RecordBatchBuilder;
import io.millrace.record.RecordHeader;
import io.vertx.core.Completable;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A copy of a record that waits for its topic or its partition to be known, or for its key to be
 * located. It consists of few objects, because they count towards {@code buffer.memory}.
 */
final class ParkedRecord {
  /** The heap of this object and its arrays beyond the size bound of the record. */
  private static final int OBJECT_BYTES = 80;

  /** The heap of an array beside its content. */
  private static final int ARRAY_BYTES = 20;

  private static final int HEADER_SIZES_BYTES = 2 * Integer.BYTES;
  private static final int NO_VALUE = -1;

  final long number;
  final long sinceNanos;
  final int reservedBytes;
  final @Nullable Completable<RecordMetadata> whoWaits;
  private final int partition;
  private final long timestampMs;
  private final byte @Nullable [] key;
  private final byte @Nullable [] value;
  private final byte @Nullable [] headers; // Each with the sizes of its name and value first.

  ParkedRecord(
      long number,
      ProducerRecord record,
      long reservedBytes,
      long sinceNanos,
      @Nullable Completable<RecordMetadata> whoWaits) {
    this.number = number;
    this.sinceNanos = sinceNanos;
    this.reservedBytes = Math.toIntExact(reservedBytes);
    this.whoWaits = whoWaits;
    this.partition = record.partition();
    this.timestampMs = record.timestampMs();
    this.key = ProducerRecord.copy(record.key());
    this.value = ProducerRecord.copy(record.value());
    this.headers = record.headers().isEmpty() ? null : pack(record.headers());
  }

  /** The memory that a record takes while it is parked. An empty buffer has room for any one. */
  static long memoryFor(ProducerRecord record, BufferMemory memory) {
    long count = record.headers().size();
    long objectBytes = OBJECT_BYTES + (count == 0 ? 0 : ARRAY_BYTES + count * HEADER_SIZES_BYTES);
    return Math.min(ProduceBatch.sizeBound(record) + objectBytes, memory.totalBytes());
  }

  ProducerRecord recordFor(String topic) {
    return new ProducerRecord(
        topic,
        partition,
        timestampMs,
        ProducerRecord.wrap(key),
        ProducerRecord.wrap(value),
        headers == null ? List.of() : unpack(ByteBuffer.wrap(headers)));
  }

  private static byte[] pack(List<RecordHeader> headers) {
    int boundBytes = (int) RecordBatchBuilder.recordSizeUpperBoundBytes(null, null, headers);
    ByteBuffer packed = ByteBuffer.allocate(boundBytes + headers.size() * HEADER_SIZES_BYTES);
    for (RecordHeader header : headers) {
      byte[] name = header.key().getBytes(StandardCharsets.UTF_8);
      ByteBuffer value = header.value();
      packed.putInt(name.length).putInt(value == null ? NO_VALUE : value.remaining()).put(name);
      if (value != null) {
        packed.put(value.duplicate());
      }
    }
    return Buffers.toArray(packed.flip());
  }

  private static List<RecordHeader> unpack(ByteBuffer packed) {
    List<RecordHeader> headers = new ArrayList<>();
    while (packed.hasRemaining()) {
      int nameBytes = packed.getInt();
      int valueBytes = packed.getInt();
      String name = new String(take(packed, nameBytes), StandardCharsets.UTF_8);
      headers.add(
          new RecordHeader(
              name, valueBytes == NO_VALUE ? null : ByteBuffer.wrap(take(packed, valueBytes))));
    }
    return headers;
  }

  private static byte[] take(ByteBuffer packed, int count) {
    byte[] bytes = new byte[count];
    packed.get(bytes);
    return bytes;
  }
}
