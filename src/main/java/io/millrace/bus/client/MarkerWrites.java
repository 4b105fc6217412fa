package io.millrace.bus.client;

import io.millrace.bus.request.OwnedBuffer;
import io.millrace.bus.request.ProduceRequest;
import io.millrace.model.AppendOrigin;
import io.millrace.model.BatchResult;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.KeyOffsets;
import io.millrace.model.OffsetResult;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.model.collection.Buffers;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.image.TopicSplits;
import io.millrace.record.Erasure;
import io.millrace.record.ErasureMarker;
import io.millrace.record.KeyHash;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordHeader;
import io.millrace.record.RecordReader;
import io.millrace.record.RecordSlice;
import io.millrace.record.StoredRecords;
import io.netty.buffer.Unpooled;
import io.vertx.core.Future;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The writes of the markers of one erasure. A repeated marker does no harm, so every write is
 * retried until the deadline. Permissions are not checked.
 *
 * <p>A key gets a marker in every partition, since writers may name any. A reader of all partitions
 * could get another partition's tombstone after the key's next record. So the marker is a tombstone
 * only where a key index knows the key, or else where {@link KeyPlacement} expects it. An ancestor
 * of the key's partition gets none: it would lie behind the boundary, where nothing orders it with
 * the key's later records.
 *
 * <p>Threading: the event loop of its clients.
 */
public final class MarkerWrites {
  private static final int MAX_MARKERS_IN_FLIGHT = 256;

  private final NodeClients clients;
  private final TopicImage topic;
  private final TimeSource time;
  private final Retry retry;
  private final NavigableMap<Integer, BatchResult> committed = new TreeMap<>();
  private long deadlineNanos;
  private boolean mayHaveWritten;

  /**
   * One of the forms in which a key may be stored.
   *
   * @param isUsual whether the topic's consumers can decode it, even if no record has it
   */
  public record KeyForm(ByteBuffer bytes, Erasure.Tag tag, boolean isUsual) {
    /** The one form of a key that is given as it is stored. */
    public static KeyForm exact(ByteBuffer bytes) {
      return new KeyForm(bytes, Erasure.Tag.ANY, true);
    }
  }

  public MarkerWrites(
      NodeClients clients, TopicImage topic, TimeSource time, Retry retry, long deadlineNanos) {
    this.clients = clients;
    this.topic = topic;
    this.time = time;
    this.retry = retry;
    this.deadlineNanos = deadlineNanos;
  }

  /** Sets the deadline of the writes that follow, for an erasure in many steps. */
  public void extendTo(long laterNanos) {
    deadlineNanos = laterNanos;
  }

  /** The last committed marker of each partition so far. */
  public NavigableMap<Integer, BatchResult> committed() {
    return committed;
  }

  /** Whether a marker is committed, or may still be. */
  public boolean mayHaveWritten() {
    return mayHaveWritten;
  }

  /** Erases a key from all partitions; a failure in one does not stop the others. */
  public Future<?> eraseKey(List<KeyForm> forms) {
    return eraser().compose(erase -> inTurn(forms, erase));
  }

  /** Erases keys that are given as they are stored, several at a time. */
  public Future<?> eraseKeys(Collection<ByteBuffer> keys) {
    int lanes = Math.max(1, MAX_MARKERS_IN_FLIGHT / topic.partitions().size());
    List<List<KeyForm>> shares = new ArrayList<>();
    int count = 0;
    for (ByteBuffer key : keys) {
      if (count < lanes) {
        shares.add(new ArrayList<>());
      }
      shares.get(count++ % lanes).add(KeyForm.exact(key));
    }
    return keys.isEmpty()
        ? Future.succeededFuture()
        : eraser()
            .compose(
                erase -> Future.join(shares.stream().map(share -> inTurn(share, erase)).toList()));
  }

  /** Erases a key that may never have been written, of which tables therefore need not hear. */
  public Future<?> eraseWithoutTombstone(ByteBuffer key) {
    return appendAll(inAllPartitions(marker(KeyForm.exact(key), false, List.of())));
  }

  /** The function that erases one form of a key. */
  private Future<Function<KeyForm, Future<?>>> eraser() {
    boolean isIndexed = topic.settings().get(TopicSettings.KEY_INDEX_ENABLE);
    if (isIndexed && topic.splits().isEmpty()) {
      return Future.succeededFuture(form -> eraseIndexed(form, hashed(form)));
    }
    return KeyPlacement.of(clients, topic, time)
        .map(
            placement ->
                form ->
                    isIndexed
                        ? eraseIndexed(
                            form, placement.partitionOf(form.bytes()).orElse(hashed(form)))
                        : eraseHashed(form, placement));
  }

  private int hashed(KeyForm form) {
    return KeyHash.partitionFor(form.bytes(), topic.partitions().size());
  }

  private static Future<?> inTurn(List<KeyForm> forms, Function<KeyForm, Future<?>> call) {
    Future<?> done = Future.succeededFuture();
    for (KeyForm form : forms) {
      done = done.compose(before -> call.apply(form));
    }
    return done;
  }

  private Future<?> eraseHashed(KeyForm form, KeyPlacement placement) {
    OptionalInt own = placement.partitionOf(form.bytes());
    return inEach(
        topic.partitions().stream().map(PartitionImage::partition).toList(),
        partition ->
            form.isUsual() && own.orElse(partition) == partition
                ? appendTombstoneUnlessSplit(partition, form)
                : append(partition, marker(form, false, List.of())));
  }

  /**
   * A split that has begun meanwhile refuses the tombstone, like any record that was placed by the
   * old count. The partition's records are then erased without one, and the erasure fails.
   */
  private Future<?> appendTombstoneUnlessSplit(int partition, KeyForm form) {
    return append(partition, marker(form, true, List.of()), topic.partitions().size())
        .recover(
            cause ->
                isOfSplit(StreamException.of(cause).code())
                    ? append(partition, marker(form, false, List.of()))
                        .compose(written -> Future.failedFuture(cause))
                    : Future.failedFuture(cause));
  }

  /**
   * @param own the partition of the key's hash
   */
  private Future<?> eraseIndexed(KeyForm form, int own) {
    return holders(form, Map.of())
        .compose(
            known -> {
              if (known.isEmpty() && form.isUsual()) {
                known.put(own, List.of());
              }
              Map<Integer, ByteBuffer> removals = removals(form, own, known);
              Map<Integer, ByteBuffer> markers = inAllPartitions(marker(form, false, List.of()));
              markers.putAll(removals);
              // The key may enter a partition between the lookup and its marker.
              return appendAll(markers)
                  .compose(written -> holders(form, Map.copyOf(committed)))
                  .compose(
                      holders -> {
                        Map<Integer, ByteBuffer> late = removals(form, own, holders);
                        late.keySet().removeAll(removals.keySet());
                        return appendAll(late);
                      });
            });
  }

  /**
   * The markers that remove the key from the indexes of its holders. The tombstone of an ancestor
   * goes to the key's own partition, where the key's next record then follows it.
   */
  private Map<Integer, ByteBuffer> removals(
      KeyForm form, int own, Map<Integer, List<RecordHeader>> holders) {
    Map<Integer, ByteBuffer> markers = new TreeMap<>();
    holders.forEach((partition, headers) -> markers.put(partition, marker(form, true, headers)));
    for (TopicSplits.Boundary ancestor : topic.splits().ancestorsOf(own)) {
      List<RecordHeader> headers = holders.get(ancestor.partition());
      if (headers != null) {
        markers.putIfAbsent(own, marker(form, true, headers));
        markers.put(
            ancestor.partition(),
            ErasureMarker.ofMovedKey(form.bytes(), form.tag(), own, headers, time.wallClockMs()));
      }
    }
    return markers;
  }

  private Map<Integer, ByteBuffer> inAllPartitions(ByteBuffer marker) {
    Map<Integer, ByteBuffer> markers = new TreeMap<>();
    topic.partitions().forEach(each -> markers.put(each.partition(), marker));
    return markers;
  }

  private Future<?> appendAll(Map<Integer, ByteBuffer> markers) {
    return Future.join(
        markers.entrySet().stream().map(each -> append(each.getKey(), each.getValue())).toList());
  }

  /**
   * The partitions whose index knows the key, each with the headers that its tombstone needs.
   *
   * @param markers a record behind its partition's marker is not erased, and does not count
   */
  private Future<Map<Integer, List<RecordHeader>>> holders(
      KeyForm form, Map<Integer, BatchResult> markers) {
    Map<Integer, List<RecordHeader>> holders = new TreeMap<>();
    return clients
        .keys()
        .find(topic, OptionalInt.empty(), List.of(form.bytes()), deadlineNanos)
        .map(
            all ->
                all.stream()
                    .filter(one -> knowsKey(one, markers.get(one.partition())))
                    .map(KeyOffsets::partition)
                    .toList())
        .compose(
            knowing ->
                inEach(
                    knowing,
                    partition ->
                        keyHeaders(form, partition)
                            .onSuccess(one -> one.ifPresent(it -> holders.put(partition, it)))))
        .map(holders);
  }

  private static boolean knowsKey(KeyOffsets found, @Nullable BatchResult marker) {
    long offset = found.offsets().get(0);
    return !found.deleted().isEmpty()
        || (offset >= 0 && (marker == null || offset < marker.baseOffset()));
  }

  /** Empty if the bytes are another key in the partition's latest record. */
  private Future<Optional<List<RecordHeader>>> keyHeaders(KeyForm form, int partition) {
    if (form.tag() == Erasure.Tag.ANY) {
      return Future.succeededFuture(Optional.of(List.of()));
    }
    return clients
        .keys()
        .latest(topic, OptionalInt.of(partition), form.bytes(), deadlineNanos)
        .map(
            latest -> {
              if (!(latest instanceof LatestRecord.Found found)) {
                return Optional.empty();
              }
              try (RecordReader record = RecordReader.of(found.batch(), 0, Long.MAX_VALUE)) {
                return record.advance() && Erasure.Tag.of(record) == form.tag()
                    ? Optional.of(copyOf(Erasure.Tag.headersOf(record)))
                    : Optional.empty();
              }
            });
  }

  /** Headers that outlive the reader of their record. */
  private static List<RecordHeader> copyOf(List<RecordHeader> headers) {
    return headers.stream()
        .map(
            one ->
                one.value() == null
                    ? one
                    : new RecordHeader(one.key(), ByteBuffer.wrap(Buffers.toArray(one.value()))))
        .toList();
  }

  private ByteBuffer marker(KeyForm form, boolean isTombstone, List<RecordHeader> keyHeaders) {
    return ErasureMarker.ofKey(
        form.bytes(), form.tag(), isTombstone, keyHeaders, time.wallClockMs());
  }

  private static Future<?> inEach(List<Integer> partitions, Function<Integer, Future<?>> call) {
    return Future.join(partitions.stream().map(call).toList());
  }

  /**
   * Erases one record. It may be gone already, or only be left in the trash.
   *
   * @param worker runs the decompression of the record's batch
   * @return fails with OFFSET_OUT_OF_RANGE if the partition has not reached the offset
   */
  public Future<?> eraseRecord(
      int partition,
      long offset,
      long decompressionBytes,
      Function<Callable<ByteBuffer>, Future<ByteBuffer>> worker) {
    return retry
        .until(deadlineNanos, ErrorCode::retriable, () -> read(partition, offset))
        .compose(
            read -> {
              RecordSlice slice = read.slice().orElse(null);
              long nowMs = time.wallClockMs();
              return slice == null
                  ? Future.succeededFuture(ErasureMarker.ofOffset(offset, null, List.of(), nowMs))
                  : worker
                      .apply(() -> markerFor(slice, offset, decompressionBytes, nowMs))
                      .andThen(done -> slice.release());
            })
        .compose(marker -> append(partition, marker));
  }

  private Future<ReadResult> read(int partition, long offset) {
    return clients
        .endOffsets(List.of(topic.partitionId(partition)), Isolation.UNCOMMITTED, deadlineNanos)
        .compose(
            ends -> {
              OffsetResult end = ends.get(0);
              if (end.error() != ErrorCode.NONE) {
                throw new StreamException(end.error(), end.reason());
              } else if (offset >= end.offset()) {
                throw new StreamException(
                    ErrorCode.OFFSET_OUT_OF_RANGE,
                    "partition %s of '%s' has no offset %s; its next record gets offset %s"
                        .formatted(partition, topic.name(), offset, end.offset()));
              }
              return clients.read(topic.partitionId(partition), offset, 0, 1, deadlineNanos);
            })
        .map(
            read -> {
              ReadResult result = read.unlessPending();
              if (result.error() != ErrorCode.NONE && offset >= result.logStartOffset()) {
                throw new StreamException(result.error(), result.reason());
              }
              return result;
            });
  }

  private static ByteBuffer markerFor(
      RecordSlice slice, long offset, long decompressionBytes, long nowMs) throws IOException {
    try (StoredRecords records = StoredRecords.of(slice, offset, decompressionBytes)) {
      records.requireUndamaged();
      RecordReader record = records.hasMore() ? records.current() : null;
      return record == null || record.offset() != offset
          ? ErasureMarker.ofOffset(offset, null, List.of(), nowMs)
          : ErasureMarker.ofOffset(offset, record.key(), Erasure.Tag.headersOf(record), nowMs);
    }
  }

  private Future<BatchResult> append(int partition, ByteBuffer marker) {
    return append(partition, marker, TopicSplits.NO_COUNT);
  }

  private Future<BatchResult> append(int partition, ByteBuffer marker, int partitionCount) {
    return retry.until(
        deadlineNanos,
        MarkerWrites::isRetried,
        () -> appendOnce(partition, marker, partitionCount));
  }

  private static boolean isRetried(ErrorCode code) {
    return !isOfSplit(code) && (code.retriable() || code == ErrorCode.UNKNOWN_OUTCOME);
  }

  private static boolean isOfSplit(ErrorCode code) {
    return code == ErrorCode.SPLIT_IN_PROGRESS || code == ErrorCode.STALE_PARTITION_COUNT;
  }

  private Future<BatchResult> appendOnce(int partition, ByteBuffer marker, int partitionCount) {
    OwnedBuffer batch = new OwnedBuffer(Unpooled.wrappedBuffer(Buffers.toArray(marker)));
    return clients
        .append(
            new ProduceRequest.Entry(
                    topic.partitionId(partition), batch, Optional.empty(), AppendOrigin.ERASURE)
                .placedBy(partitionCount),
            deadlineNanos)
        .map(
            result -> {
              mayHaveWritten |=
                  result.error() == ErrorCode.NONE || result.error() == ErrorCode.UNKNOWN_OUTCOME;
              if (result.error() != ErrorCode.NONE) {
                throw new StreamException(result.error(), result.reason());
              }
              committed.put(partition, result);
              return result;
            });
  }
}
