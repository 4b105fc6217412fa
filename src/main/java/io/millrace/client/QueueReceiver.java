package io.millrace.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.SettingValues;
import io.millrace.protocol.stream.message.AcquiredRange;
import io.millrace.protocol.stream.message.QueueRecords;
import io.millrace.record.BatchFault;
import io.millrace.record.BatchHeader;
import io.millrace.record.RecordHeader;
import io.millrace.record.RecordReader;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Turns {@code queueRecords} messages into records: joins their parts, and picks the worker's
 * records out of the batches. Those that cannot be read are released, so that they use up their
 * attempts and end as dead letters.
 *
 * <p>Threading: the loop.
 */
final class QueueReceiver {
  private final EventLoop loop;
  private final WorkerAcknowledgements acknowledgements;
  private final int decompressionMaxBytes;
  private final int maxJoinedBytes;
  private final List<ByteBuffer> parts = new ArrayList<>();
  private long partsBytes;

  QueueReceiver(SettingValues settings, EventLoop loop, WorkerAcknowledgements acknowledgements) {
    this.loop = loop;
    this.acknowledgements = acknowledgements;
    this.decompressionMaxBytes = settings.get(QueueWorkerSettings.DECOMPRESSION_MAX_BYTES);
    this.maxJoinedBytes = settings.get(ClientSettings.FRAME_MAX_BYTES);
  }

  /**
   * Takes a message in.
   *
   * @param whenUnreadable is told why records were released
   * @return its records; none while parts are still to come
   * @throws StreamException MESSAGE_TOO_LARGE if the parts are together too large;
   *     CODEC_UNAVAILABLE, since this worker would use up the attempts of all such records
   */
  List<QueueRecord> add(QueueRecords message, Consumer<StreamException> whenUnreadable) {
    ByteBuffer bytes = message.getBatches();
    partsBytes += bytes.remaining();
    if (partsBytes > maxJoinedBytes) {
      throw new StreamException(
          ErrorCode.MESSAGE_TOO_LARGE,
          "records come in parts of together more than %s bytes (receive.frame.max.bytes)"
              .formatted(maxJoinedBytes));
    }
    if (message.getMore()) {
      parts.add(bytes.slice());
      return List.of();
    }
    ByteBuffer batches = ByteBuffer.allocate((int) partsBytes);
    parts.forEach(batches::put);
    batches.put(bytes.duplicate()).flip();
    clear();
    return new Picking(message, whenUnreadable).from(batches);
  }

  /** Gives the records of a message back unread, with their attempt. */
  void returnUnread(QueueRecords message) {
    clear();
    new Picking(message, unreadable -> {}).returnAll();
  }

  /** Drops the parts whose rest will not come. */
  void clear() {
    parts.clear();
    partsBytes = 0;
  }

  /** One pass through the batches of a delivery, beside its ranges. */
  private final class Picking {
    private final QueueRecords message;
    private final Consumer<StreamException> whenUnreadable;
    private final List<AcquiredRange> ranges;
    private final List<QueueRecord> picked = new ArrayList<>();
    private final long nowNanos = loop.nanoTime();
    private int range;

    /** The next of the worker's offsets; {@link Long#MAX_VALUE} after the last. */
    private long wanted;

    Picking(QueueRecords message, Consumer<StreamException> whenUnreadable) {
      this.message = message;
      this.whenUnreadable = whenUnreadable;
      this.ranges = message.getAcquired();
      this.wanted = ranges.isEmpty() ? Long.MAX_VALUE : ranges.get(0).getFirst();
    }

    List<QueueRecord> from(ByteBuffer batches) {
      for (int at = 0; at < batches.limit(); at += BatchHeader.sizeBytes(batches, at)) {
        BatchHeader.requireWhole(batches, at);
        try {
          pick(batches, at);
        } catch (StreamException e) {
          BatchFault.requireSkippable(e);
          dropBelow(BatchHeader.nextOffset(batches, at), e);
        }
      }
      return picked;
    }

    private void pick(ByteBuffer batches, int at) {
      BatchHeader.requireValid(batches, at);
      long end = BatchHeader.nextOffset(batches, at);
      try (RecordReader reader = RecordReader.of(batches, at, decompressionMaxBytes)) {
        while (wanted < end && reader.advance()) {
          if (reader.offset() == wanted) {
            picked.add(next(reader.timestampMs(), reader.key(), reader.value(), reader.headers()));
          }
        }
      }
    }

    private void dropBelow(long offset, StreamException cause) {
      whenUnreadable.accept(
          new StreamException(
              cause.code(),
              "%s-%s: records from offset %s on cannot be read, and were released: %s"
                  .formatted(
                      message.getTopic(), message.getPartition(), wanted, cause.getMessage()),
              cause));
      while (wanted < offset) {
        acknowledgements.addOwn(
            blank(),
            WorkerAcknowledgements.RELEASE,
            0L,
            "the worker cannot read the record: " + cause.code());
      }
    }

    void returnAll() {
      while (wanted < Long.MAX_VALUE) {
        acknowledgements.addOwn(blank(), WorkerAcknowledgements.RETURN, 0L, "");
      }
    }

    private QueueRecord blank() {
      return next(0, null, null, List.of());
    }

    private QueueRecord next(
        long timestampMs,
        @Nullable ByteBuffer key,
        @Nullable ByteBuffer value,
        List<RecordHeader> headers) {
      AcquiredRange of = ranges.get(range);
      ConsumerRecord record =
          new ConsumerRecord(
              message.getTopic(), message.getPartition(), wanted, timestampMs, key, value, headers);
      if (wanted < of.getLast()) {
        wanted++;
      } else {
        range++;
        wanted = range < ranges.size() ? ranges.get(range).getFirst() : Long.MAX_VALUE;
      }
      return new QueueRecord(
          record,
          message.getTopicId(),
          of.getDeliveryCount(),
          message.getLockMs(),
          nowNanos,
          acknowledgements);
    }
  }
}
