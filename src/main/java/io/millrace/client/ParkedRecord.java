package io.millrace.client;

import io.millrace.record.RecordHeader;
import io.vertx.core.Completable;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A copy of a record that waits for its topic or its partition to be known, or for its key to be
 * located. It consists of few objects, because they count towards {@code buffer.memory}.
 */
final class ParkedRecord {
  /** The heap of this object and its arrays beyond the size bound of the record. */
  private static final int OBJECT_BYTES = 80;

  /** The heap of a header's objects. */
  private static final int HEADER_OBJECT_BYTES = 128;

  final long number;
  final long sinceNanos;
  final int reservedBytes;
  final @Nullable Completable<RecordMetadata> whoWaits;
  private final int partition;
  private final long timestampMs;
  private final byte @Nullable [] key;
  private final byte @Nullable [] value;
  private final List<RecordHeader> headers;

  ParkedRecord(
      long number,
      ProducerRecord record,
      long reservedBytes,
      long sinceNanos,
      @Nullable Completable<RecordMetadata> whoWaits) {
    ProducerRecord copy = record.detached();
    this.number = number;
    this.sinceNanos = sinceNanos;
    this.reservedBytes = Math.toIntExact(reservedBytes);
    this.whoWaits = whoWaits;
    this.partition = copy.partition();
    this.timestampMs = copy.timestampMs();
    this.key = copy.key() == null ? null : copy.key().array();
    this.value = copy.value() == null ? null : copy.value().array();
    this.headers = copy.headers();
  }

  /** The memory that a record takes while it is parked. An empty buffer has room for any one. */
  static long memoryFor(ProducerRecord record, BufferMemory memory) {
    long objectBytes = OBJECT_BYTES + (long) HEADER_OBJECT_BYTES * record.headers().size();
    return Math.min(ProduceBatch.sizeBound(record) + objectBytes, memory.totalBytes());
  }

  ProducerRecord recordFor(String topic) {
    return new ProducerRecord(
        topic,
        partition,
        timestampMs,
        ProducerRecord.wrap(key),
        ProducerRecord.wrap(value),
        headers);
  }
}
