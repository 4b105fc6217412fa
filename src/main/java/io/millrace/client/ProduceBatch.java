package io.millrace.client;

import io.millrace.model.StreamException;
import io.millrace.model.collection.Buffers;
import io.millrace.record.BatchHeader;
import io.millrace.record.CompressionType;
import io.millrace.record.RecordBatchBuilder;
import io.millrace.record.RecordHeader;
import io.millrace.record.RecordReader;
import io.vertx.core.Completable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * A batch of records of one partition that are sent together, with the callbacks that wait for
 * them.
 *
 * <p>Threading: open, under the lock of its partition's queue; closed, on the loop.
 */
final class ProduceBatch {
  /** Space beside the records: the batch's header, and the overhead of one record. */
  static final int OVERHEAD_BYTES = 128;

  private static final int FIRST_CAPACITY = 16;
  private static final Completable<RecordMetadata> NOBODY = (metadata, failure) -> {};

  private final String topic;
  private final int partition;
  private final int partitionCount;
  private final CompressionType compression;
  private final RecordBatchBuilder builder;
  private final long createdNanos;
  private byte[] memory;
  private long reservedBytes;
  private long uncompressedBoundBytes = OVERHEAD_BYTES;
  private boolean isGrown;
  private boolean isHalf;

  @SuppressWarnings({"unchecked", "rawtypes"}) // an array of a generic type
  private Completable<RecordMetadata>[] waiting = new Completable[FIRST_CAPACITY];

  private long[] timestamps = new long[FIRST_CAPACITY];

  private @Nullable ByteBuffer bytes;

  /** The records that name their partition; null for none. */
  private @Nullable BitSet named;

  private @Nullable ProducerIdentity identity;
  private int baseSequence = BatchHeader.NO_SEQUENCE;
  private int attempts;
  private boolean sent;
  private boolean wasSentBehind;
  private boolean outcomeUnknown;
  private long requestId;
  private long sentNanos;
  private @Nullable StreamException lastFailure;
  private @Nullable Runnable whenDone;

  /**
   * @param memory an array that the batch uses until it is done
   */
  ProduceBatch(
      String topic,
      int partition,
      int partitionCount,
      CompressionType compression,
      byte[] memory,
      long reservedBytes,
      long createdNanos) {
    this.topic = topic;
    this.partition = partition;
    this.partitionCount = partitionCount;
    this.compression = compression;
    this.memory = memory;
    this.builder = RecordBatchBuilder.in(memory, compression);
    this.reservedBytes = reservedBytes;
    this.createdNanos = createdNanos;
  }

  /** An upper bound for the size after one more record. */
  long sizeWithBytes(long sizeBound) {
    return builder.sizeBytes() + sizeBound;
  }

  /** An upper bound for the size before compression. */
  int uncompressedBytes() {
    return (int) (compression == CompressionType.NONE ? sizeWithBytes(0) : uncompressedBoundBytes);
  }

  /** Notes that the batch takes a record beyond {@code batch.size}. */
  void onGrown() {
    isGrown = true;
  }

  boolean isGrown() {
    return isGrown;
  }

  /** Whether the producer has chosen its size, and divides it if that was too large. */
  boolean isTentative() {
    return isGrown || isHalf;
  }

  /** Extends the batch's memory to this size; the caller has reserved the difference. */
  void extend(long toBytes, BufferMemory from) {
    reservedBytes = toBytes;
    // A codec's output grows by itself.
    if (compression == CompressionType.NONE) {
      byte[] larger = from.takeArray((int) toBytes);
      builder.moveTo(larger);
      from.giveArray(memory);
      memory = larger;
    }
  }

  /** Adds a record, which takes at most {@code sizeBound} bytes. */
  void append(
      ProducerRecord record,
      long sizeBound,
      long timestampMs,
      @Nullable Completable<RecordMetadata> whoWaits) {
    int count = builder.recordCount();
    builder.append(timestampMs, record.key(), record.value(), record.headers());
    uncompressedBoundBytes += sizeBound;
    if (count == waiting.length) {
      waiting = Arrays.copyOf(waiting, 2 * count);
      timestamps = Arrays.copyOf(timestamps, 2 * count);
    }
    waiting[count] = whoWaits == null ? NOBODY : whoWaits;
    timestamps[count] = timestampMs;
    if (record.partition() != ProducerRecord.ANY_PARTITION) {
      named = named == null ? new BitSet() : named;
      named.set(count);
    }
  }

  int recordCount() {
    return builder.recordCount();
  }

  int partition() {
    return partition;
  }

  /**
   * The partition count by which its keys were placed; 0 if its producer takes no part in splits.
   */
  int partitionCount() {
    return partitionCount;
  }

  /**
   * Moves the records into a batch for each of their partitions under another count. This batch is
   * done when all of those are.
   *
   * @param placement the partition of a record that names none
   */
  List<ProduceBatch> divide(int count, ToIntFunction<ProducerRecord> placement) {
    List<ProducerRecord> records = readRecords();
    Map<Integer, List<Integer>> byPartition = new LinkedHashMap<>();
    for (int i = 0; i < records.size(); i++) {
      ProducerRecord record = records.get(i);
      int target = record.partition() == partition ? partition : placement.applyAsInt(record);
      byPartition.computeIfAbsent(target, first -> new ArrayList<>()).add(i);
    }
    List<ProduceBatch> pieces = new ArrayList<>();
    byPartition.forEach(
        (target, indexes) ->
            pieces.add(piece(target, partitionCount == 0 ? 0 : count, records, indexes)));
    finishAfter(pieces);
    return pieces;
  }

  /**
   * Moves the records of a refused batch into two batches. They keep their sequence numbers, so the
   * broker takes none of them twice. This batch is done when both are.
   *
   * @param batchBytes a half above this size counts as grown, if this batch does
   */
  List<ProduceBatch> halve(int batchBytes) {
    List<ProducerRecord> records = readRecords();
    List<Integer> indexes = IntStream.range(0, records.size()).boxed().toList();
    int middle = indexes.size() / 2;
    List<ProduceBatch> halves =
        List.of(
            piece(partition, partitionCount, records, indexes.subList(0, middle)),
            piece(partition, partitionCount, records, indexes.subList(middle, indexes.size())));
    if (identity != null) {
      halves.get(0).sequence(identity, baseSequence);
      halves.get(1).sequence(identity, BatchHeader.sequenceAfter(baseSequence, middle));
    }
    for (ProduceBatch half : halves) {
      half.isHalf = true;
      half.isGrown = isGrown && half.sizeWithBytes(0) > batchBytes;
      half.outcomeUnknown = outcomeUnknown;
    }
    finishAfter(halves);
    return halves;
  }

  private ProduceBatch piece(
      int target, int count, List<ProducerRecord> records, List<Integer> indexes) {
    long sizeBytes =
        OVERHEAD_BYTES
            + indexes.stream().map(records::get).mapToLong(ProduceBatch::sizeBound).sum();
    ProduceBatch piece =
        new ProduceBatch(
            topic, target, count, compression, new byte[(int) sizeBytes], sizeBytes, createdNanos);
    indexes.forEach(
        i -> piece.append(records.get(i), sizeBound(records.get(i)), timestamps[i], waiting[i]));
    piece.isGrown = isGrown;
    return piece;
  }

  private void finishAfter(List<ProduceBatch> pieces) {
    AtomicInteger open = new AtomicInteger(pieces.size());
    for (ProduceBatch piece : pieces) {
      piece.whenDone(
          () -> {
            if (open.decrementAndGet() == 0) {
              finish();
            }
          });
    }
  }

  /** Copies of the records, since a reader of a compressed batch reuses its buffer. */
  private List<ProducerRecord> readRecords() {
    List<ProducerRecord> records = new ArrayList<>();
    try (RecordReader stored = RecordReader.of(bytes(), 0, Long.MAX_VALUE)) {
      while (stored.advance()) {
        boolean isNamed = named != null && named.get(records.size());
        records.add(
            new ProducerRecord(
                topic,
                isNamed ? partition : ProducerRecord.ANY_PARTITION,
                stored.timestampMs(),
                copy(stored.key()),
                copy(stored.value()),
                stored.headers().stream()
                    .map(header -> new RecordHeader(header.key(), copy(header.value())))
                    .toList()));
      }
    }
    return records;
  }

  private static @Nullable ByteBuffer copy(@Nullable ByteBuffer view) {
    return view == null ? null : ByteBuffer.wrap(Buffers.toArray(view));
  }

  long reservedBytes() {
    return reservedBytes;
  }

  long createdNanos() {
    return createdNanos;
  }

  /**
   * Sets the producer id, epoch and sequence number of the batch, before it is first sent under
   * them.
   */
  void sequence(ProducerIdentity identity, int firstSequence) {
    this.identity = identity;
    baseSequence = firstSequence;
    if (bytes == null) {
      builder.producer(identity.id(), identity.epoch(), firstSequence);
    } else {
      BatchHeader.setProducer(bytes, 0, identity.id(), identity.epoch(), firstSequence);
    }
  }

  int baseSequence() {
    return baseSequence;
  }

  /** The finished batch; the same bytes at every attempt. */
  ByteBuffer bytes() {
    ByteBuffer built = bytes;
    if (built == null) {
      built = builder.build();
      bytes = built;
    }
    return built;
  }

  /** The array to be used again, once the batch is done. */
  byte[] memory() {
    return memory;
  }

  void onSent(long ofRequest, boolean isBehind, long nowNanos) {
    sentNanos = nowNanos;
    attempts++;
    sent = true;
    wasSentBehind = isBehind;
    requestId = ofRequest;
  }

  /** The time of the last attempt. */
  long sentNanos() {
    return sentNanos;
  }

  /** Whether an earlier batch was still unacknowledged when this one was last sent. */
  boolean wasSentBehind() {
    return wasSentBehind;
  }

  /** An attempt failed and another is to come. */
  void onRetry(StreamException failure, boolean isOutcomeUnknown) {
    sent = false;
    outcomeUnknown |= isOutcomeUnknown;
    lastFailure = failure;
  }

  /** A refusal for a split is no failed attempt. */
  void onSplit(StreamException refusal) {
    attempts--;
    onRetry(refusal, false);
  }

  /** Whether an answer is awaited. */
  boolean isSent() {
    return sent;
  }

  /** Whether some attempt may have written the batch, as far as this client can know. */
  boolean mayBeWritten() {
    return sent || outcomeUnknown;
  }

  boolean isOutcomeUnknown() {
    return outcomeUnknown;
  }

  int attempts() {
    return attempts;
  }

  long requestId() {
    return requestId;
  }

  @Nullable StreamException lastFailure() {
    return lastFailure;
  }

  /** Called once when the batch is done, either way. */
  void whenDone(Runnable listener) {
    Runnable before = whenDone;
    whenDone =
        before == null
            ? listener
            : () -> {
              before.run();
              listener.run();
            };
  }

  /**
   * Completes the callbacks of all records: the batch is written.
   *
   * @param baseOffset of the first record, -1 if not known
   * @param logAppendTimeMs the broker's time, -1 if the records keep theirs
   */
  @SuppressWarnings("ReferenceEquality") // A marker object.
  void succeed(long baseOffset, long logAppendTimeMs, EventLoop loop) {
    int count = builder.recordCount();
    for (int i = 0; i < count; i++) {
      if (waiting[i] != NOBODY) {
        long offset = baseOffset < 0 ? RecordMetadata.UNKNOWN_OFFSET : baseOffset + i;
        long timestampMs = logAppendTimeMs < 0 ? timestamps[i] : logAppendTimeMs;
        tell(waiting[i], new RecordMetadata(topic, partition, offset, timestampMs), null, loop);
      }
    }
    finish();
  }

  /** Fails the callbacks of all records: the batch is not, or not known to be, written. */
  void fail(StreamException failure, EventLoop loop) {
    int count = builder.recordCount();
    for (int i = 0; i < count; i++) {
      tell(waiting[i], null, failure, loop);
    }
    builder.close();
    finish();
  }

  private static void tell(
      Completable<RecordMetadata> who,
      @Nullable RecordMetadata metadata,
      @Nullable StreamException failure,
      EventLoop loop) {
    try {
      who.complete(metadata, failure);
    } catch (RuntimeException e) {
      // The application's callback failed; the others are to be told all the same.
      loop.report(e);
    }
  }

  private void finish() {
    if (whenDone != null) {
      whenDone.run();
    }
  }

  /** The most bytes that a record takes in a batch. */
  static long sizeBound(ProducerRecord record) {
    return RecordBatchBuilder.recordSizeUpperBoundBytes(
        record.key(), record.value(), record.headers());
  }
}
