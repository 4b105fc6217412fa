package io.millrace.record;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A builder of one record batch. Uncompressed records are encoded directly into the batch;
 * compressed ones go through the codec in chunks of some KiB. Offsets start at 0 and the leader
 * epoch is -1, as the leader expects of a batch to append.
 *
 * <p>Bounds: the caller limits the number of records and bytes, with {@link #sizeWithBytes}; a
 * batch of 2 GiB fails.
 *
 * <p>Threading: one thread at a time. A builder that is not built must be closed: compressors hold
 * native memory.
 */
public final class RecordBatchBuilder implements AutoCloseable {
  /** A builder opens its codec once it has this many bytes, or when the batch is built. */
  public static final int CODEC_PIECE_BYTES = RecordOutput.PIECE_BYTES;

  /** Attributes, three lengths or counts and two deltas, each with its largest size. */
  private static final int MAX_RECORD_OVERHEAD_BYTES =
      1 + 5 * Varints.MAX_INT_BYTES + Varints.MAX_LONG_BYTES;

  /**
   * The attributes of an erasure marker's record in a batch that is built for a reader. They count
   * only without a leader epoch, so never in a producer's stored batch.
   */
  static final byte ERASURE_ATTRIBUTE = 1;

  private final CompressionType compression;
  private final RecordOutput output;
  private int recordCount;
  private long baseOffset;
  private int lastOffsetDelta = -1;
  private long baseTimestampMs;
  private long maxTimestampMs = -1;
  private long producerId = BatchHeader.NO_PRODUCER_ID;
  private short producerEpoch = BatchHeader.NO_PRODUCER_EPOCH;
  private int baseSequence = BatchHeader.NO_SEQUENCE;
  private int kind; // The attributes beside the compression.

  /**
   * @param initialCapacityBytes expected size of the batch; it grows beyond it
   */
  public RecordBatchBuilder(CompressionType compression, int initialCapacityBytes) {
    this(compression, new RecordOutput(compression, initialCapacityBytes));
  }

  private RecordBatchBuilder(CompressionType compression, RecordOutput output) {
    this.compression = compression;
    this.output = output;
  }

  /**
   * Builds the batch in memory that the caller lends until the batch is no longer used. An
   * uncompressed batch that fits is built there, so that {@link #build()} returns a buffer backed
   * by this very array; a compressed one uses it as a buffer. What does not fit goes to larger
   * arrays.
   */
  public static RecordBatchBuilder in(byte[] memory, CompressionType compression) {
    return new RecordBatchBuilder(
        compression, new RecordOutput(compression, memory, memory.length));
  }

  /**
   * Continues an uncompressed batch in larger memory, which the caller lends as for {@link #in}.
   * The memory before is no longer used.
   */
  public void moveTo(byte[] memory) {
    requireOpen();
    output.moveTo(memory);
  }

  /** Sets the idempotent producer of the batch; any time before {@link #build()}. */
  public RecordBatchBuilder producer(long id, short epoch, int firstSequence) {
    this.producerId = id;
    this.producerEpoch = epoch;
    this.baseSequence = firstSequence;
    return this;
  }

  /** Makes the batch a part of its producer's transaction. */
  public RecordBatchBuilder transactional() {
    this.kind = BatchHeader.TRANSACTIONAL_BIT;
    return this;
  }

  /** Makes the batch a control batch of its producer's transaction. */
  RecordBatchBuilder control() {
    this.kind = BatchHeader.TRANSACTIONAL_BIT | BatchHeader.CONTROL_BIT;
    return this;
  }

  /**
   * Adds a record with the remaining bytes of the buffers, whose positions do not change.
   *
   * @param timestampMs the record's timestamp, 0 or later
   * @throws StreamException INVALID_TIMESTAMP for a negative timestamp
   */
  public void append(
      long timestampMs,
      @Nullable ByteBuffer key,
      @Nullable ByteBuffer value,
      List<RecordHeader> headers) {
    if (timestampMs < 0) {
      throw new StreamException(
          ErrorCode.INVALID_TIMESTAMP,
          "a record's timestamp is " + timestampMs + ", expected 0 or later (ms since 1970)");
    }
    appendAt(baseOffset + lastOffsetDelta + 1, timestampMs, key, value, headers);
  }

  /**
   * Adds a stored record, which keeps its offset.
   *
   * @param offset above that of the record before, and one that the batch {@link #reaches}
   */
  public void appendAt(
      long offset,
      long timestampMs,
      @Nullable ByteBuffer key,
      @Nullable ByteBuffer value,
      List<RecordHeader> headers) {
    appendAt(offset, timestampMs, key, value, headers, false);
  }

  /** Adds a stored record as above, which stays an erasure marker if it is one. */
  public void appendAt(RecordReader record) {
    appendAt(
        record.offset(),
        record.timestampMs(),
        record.key(),
        record.value(),
        record.headers(),
        record.isErasure());
  }

  /** Adds the record of an erasure marker. */
  public void appendErasureAt(
      long offset, long timestampMs, @Nullable ByteBuffer key, List<RecordHeader> headers) {
    appendAt(offset, timestampMs, key, null, headers, true);
  }

  private void appendAt(
      long offset,
      long timestampMs,
      @Nullable ByteBuffer key,
      @Nullable ByteBuffer value,
      List<RecordHeader> headers,
      boolean isErasure) {
    requireOpen();
    if (recordCount == 0) {
      baseOffset = offset;
      baseTimestampMs = timestampMs;
    }
    int offsetDelta = Math.toIntExact(offset - baseOffset);
    long delta = timestampMs - baseTimestampMs;
    int headersSize = headers.isEmpty() ? 1 : headersSize(headers);
    int body =
        1 + Varints.sizeOf(delta) + Varints.sizeOf(offsetDelta) + fieldSize(key) + fieldSize(value);
    body = Math.addExact(body, headersSize);
    byte[] bytes = output.reserve(Math.addExact(body, Varints.MAX_INT_BYTES));
    int next = Varints.write(bytes, output.position(), body);
    bytes[next++] = isErasure ? ERASURE_ATTRIBUTE : 0;
    next = Varints.write(bytes, next, delta);
    next = Varints.write(bytes, next, offsetDelta);
    next = writeField(bytes, next, key);
    next = writeField(bytes, next, value);
    next = headers.isEmpty() ? Varints.write(bytes, next, 0) : writeHeaders(bytes, next, headers);
    recordCount++;
    lastOffsetDelta = offsetDelta;
    maxTimestampMs = Math.max(maxTimestampMs, timestampMs);
    output.wrote(next);
  }

  /** Adds a record with its key and value in arrays. */
  public void append(
      long timestampMs,
      byte @Nullable [] key,
      byte @Nullable [] value,
      List<RecordHeader> headers) {
    append(
        timestampMs,
        key == null ? null : ByteBuffer.wrap(key),
        value == null ? null : ByteBuffer.wrap(value),
        headers);
  }

  /** Whether a record with this offset can be in the batch. */
  public boolean reaches(long offset) {
    return recordCount == 0 || offset - baseOffset < Integer.MAX_VALUE;
  }

  public int recordCount() {
    return recordCount;
  }

  /**
   * The size that the batch would have if it were built now: exact without compression, otherwise
   * as if the codec could not compress what it holds back.
   */
  public long sizeBytes() {
    return output.sizeBytes();
  }

  /** An upper bound for {@link #sizeBytes()} after adding this record. */
  public long sizeWithBytes(
      @Nullable ByteBuffer key, @Nullable ByteBuffer value, List<RecordHeader> headers) {
    return sizeBytes() + recordSizeUpperBoundBytes(key, value, headers);
  }

  /** An upper bound for the uncompressed size of a record in any batch. */
  public static long recordSizeUpperBoundBytes(
      @Nullable ByteBuffer key, @Nullable ByteBuffer value, List<RecordHeader> headers) {
    long size = MAX_RECORD_OVERHEAD_BYTES;
    size += key == null ? 0 : key.remaining();
    size += value == null ? 0 : value.remaining();
    return headers.isEmpty() ? size : size + headersSize(headers);
  }

  /**
   * Finishes the batch with its header and CRC. The buffer belongs to the caller, from position 0
   * to its limit; the builder cannot be used again.
   *
   * @throws IllegalStateException if it has no records or was built before
   */
  public ByteBuffer build() {
    requireOpen();
    if (recordCount == 0) {
      throw new IllegalStateException("cannot build a batch without records");
    }
    ByteBuffer batch = output.finish();
    writeHeader(batch);
    return batch;
  }

  private void writeHeader(ByteBuffer batch) {
    batch.putLong(0, baseOffset);
    batch.putInt(BatchHeader.BATCH_LENGTH, batch.limit() - BatchHeader.LENGTH_PREFIX_BYTES);
    batch.putInt(BatchHeader.LEADER_EPOCH, -1);
    batch.put(BatchHeader.MAGIC_AT, BatchHeader.MAGIC);
    batch.putShort(BatchHeader.ATTRIBUTES, (short) (compression.id() | kind));
    batch.putInt(BatchHeader.LAST_OFFSET_DELTA, lastOffsetDelta);
    batch.putLong(BatchHeader.BASE_TIMESTAMP, baseTimestampMs);
    batch.putLong(BatchHeader.MAX_TIMESTAMP, maxTimestampMs);
    batch.putInt(BatchHeader.RECORD_COUNT, recordCount);
    BatchHeader.setProducer(batch, 0, producerId, producerEpoch, baseSequence);
  }

  private static int fieldSize(@Nullable ByteBuffer field) {
    if (field == null) {
      return 1;
    }
    int size = field.remaining();
    return Math.addExact(Varints.sizeOf(size), size);
  }

  static int headersSize(List<RecordHeader> headers) {
    int size = Varints.sizeOf(headers.size());
    for (RecordHeader header : headers) {
      int keySize = header.key().getBytes(StandardCharsets.UTF_8).length;
      size = Math.addExact(size, Varints.sizeOf(keySize) + keySize);
      size = Math.addExact(size, fieldSize(header.value()));
    }
    return size;
  }

  static int writeField(byte[] bytes, int from, @Nullable ByteBuffer field) {
    if (field == null) {
      return Varints.write(bytes, from, -1);
    }
    int size = field.remaining();
    int next = Varints.write(bytes, from, size);
    field.get(field.position(), bytes, next, size);
    return next + size;
  }

  static int writeHeaders(byte[] bytes, int from, List<RecordHeader> headers) {
    int next = Varints.write(bytes, from, headers.size());
    for (RecordHeader header : headers) {
      ByteBuffer key = ByteBuffer.wrap(header.key().getBytes(StandardCharsets.UTF_8));
      next = writeField(bytes, next, key);
      next = writeField(bytes, next, header.value());
    }
    return next;
  }

  private void requireOpen() {
    if (output.isClosed()) {
      throw new IllegalStateException("the batch was already built or closed");
    }
  }

  /** Frees the compressor's memory; does nothing after {@link #build()}. */
  @Override
  public void close() {
    output.close();
  }
}
