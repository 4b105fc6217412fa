package io.millrace.bus.presence;

import io.millrace.bus.client.LatestRecord;
import io.millrace.bus.client.NodeClients;
import io.millrace.bus.request.OwnedBuffer;
import io.millrace.bus.request.ProduceRequest;
import io.millrace.model.BatchResult;
import io.millrace.model.ClientCondition;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.model.collection.Buffers;
import io.millrace.model.image.TopicImage;
import io.millrace.record.CompressionType;
import io.millrace.record.RecordBatchBuilder;
import io.millrace.record.RecordHeader;
import io.netty.buffer.Unpooled;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** The appends to presence topics. Each is one attempt, and no permission is checked. */
public record RowWrites(NodeClients clients, TimeSource time) {
  /** A leader that has not answered by then may be gone, and the grace period is running. */
  private static final long ATTEMPT_NANOS = TimeUnit.SECONDS.toNanos(4);

  public long deadlineNanos() {
    return time.monotonicNanos() + ATTEMPT_NANOS;
  }

  /** Completes with the offset of the committed record. */
  public Future<Long> put(
      PartitionId partition,
      ByteBuffer key,
      @Nullable ByteBuffer value,
      List<RecordHeader> headers) {
    return clients
        .append(new ProduceRequest.Entry(partition, batch(key, value, headers)), deadlineNanos())
        .map(
            result -> {
              requireNone(result.error(), result.reason());
              return result.baseOffset();
            });
  }

  /**
   * Writes a row if its latest record is at this offset. Completes with the result if the record is
   * committed or the condition has failed.
   */
  public Future<BatchResult> putAt(
      PartitionId partition,
      ByteBuffer key,
      @Nullable ByteBuffer value,
      List<RecordHeader> headers,
      long offset) {
    ClientCondition condition = new ClientCondition.KeyOffset(offset);
    return clients
        .append(
            new ProduceRequest.Entry(partition, batch(key, value, headers), condition),
            deadlineNanos())
        .map(
            result -> {
              if (result.error() != ErrorCode.APPEND_CONDITION_FAILED) {
                requireNone(result.error(), result.reason());
              }
              return result;
            });
  }

  /** Deletes a row if its latest record is at this offset, and completes with whether it was. */
  public Future<Boolean> deleteAt(PartitionId partition, ByteBuffer key, long offset) {
    return putAt(partition, key, null, List.of(), offset)
        .map(result -> result.error() == ErrorCode.NONE);
  }

  /** Deletes a row whose offset is unknown, if its latest record has this owner. */
  public Future<Boolean> deleteOwn(
      TopicImage topic, PartitionId partition, ByteBuffer key, RowOwner owner) {
    return clients
        .keys()
        .latest(topic, OptionalInt.of(partition.partition()), key, deadlineNanos())
        .compose(
            latest ->
                latest instanceof LatestRecord.Found found && owner.owns(found.batch())
                    ? deleteAt(partition, key, found.offset())
                    : Future.succeededFuture(false));
  }

  static void requireNone(ErrorCode error, String reason) {
    if (error != ErrorCode.NONE) {
      throw new StreamException(error, reason.isEmpty() ? error.sentence() : reason);
    }
  }

  private OwnedBuffer batch(
      ByteBuffer key, @Nullable ByteBuffer value, List<RecordHeader> headers) {
    try (RecordBatchBuilder batch = new RecordBatchBuilder(CompressionType.NONE, 256)) {
      batch.append(
          time.wallClockMs(), key.duplicate(), value == null ? null : value.duplicate(), headers);
      return new OwnedBuffer(Unpooled.wrappedBuffer(Buffers.toArray(batch.build())));
    }
  }
}
