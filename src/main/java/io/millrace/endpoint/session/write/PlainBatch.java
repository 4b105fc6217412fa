package io.millrace.endpoint.session.write;

import io.millrace.bus.request.OwnedBuffer;
import io.millrace.bus.request.ProduceRequest;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.model.Acks;
import io.millrace.model.AppendOrigin;
import io.millrace.model.BatchResult;
import io.millrace.model.ClientCondition;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.TopicSplits;
import io.millrace.protocol.stream.message.PlainHeader;
import io.millrace.protocol.stream.message.PlainRecord;
import io.millrace.record.BatchHeader;
import io.millrace.record.CompressionType;
import io.millrace.record.MessageStamp;
import io.millrace.record.RecordBatchBuilder;
import io.millrace.record.RecordHeader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A batch built from the plain records of one or more requests, kept until its result is known so
 * that it can be resent with the same sequence.
 */
final class PlainBatch {
  private static final int MAX_BYTES = 1 << 20;

  /** The leader names one repeated id in each answer, and the others are sent again. */
  private static final int MAX_MESSAGES = 128;

  /** A number of consecutive records of one request. */
  private record Run(PlainPart part, int count) {}

  private final List<Run> runs;
  private final ByteBuffer batch;
  private final int recordCount;
  private final Acks acks;
  private final long deadlineNanos;
  private boolean mayBeWritten;

  private PlainBatch(
      List<Run> runs, ByteBuffer batch, int recordCount, Acks acks, long deadlineNanos) {
    this.runs = runs;
    this.batch = batch;
    this.recordCount = recordCount;
    this.acks = acks;
    this.deadlineNanos = deadlineNanos;
  }

  /** The largest batch that the server builds for a partition. */
  static int maxBytes(SessionLoop loop, PartitionId partition) {
    return loop.image()
        .topic(partition.topicId())
        .map(topic -> loop.settings().ofTopic(topic).get(TopicSettings.MAX_MESSAGE_BYTES))
        .map(max -> Math.min(max, MAX_BYTES))
        .orElse(MAX_BYTES);
  }

  /**
   * Takes as many records from the queue as fit, at least one; parts without remaining records are
   * removed. A part with a condition is a batch by itself, whatever its size.
   *
   * @param nowMs the timestamp for records that have none
   * @param ofOneRequest whether it takes the records of the first request only
   */
  static PlainBatch of(
      ArrayDeque<PlainPart> queue, int maxBytes, long nowMs, boolean ofOneRequest) {
    List<Run> runs = new ArrayList<>();
    Acks acks = Acks.LEADER;
    long deadlineNanos = queue.getFirst().deadlineNanos;
    try (RecordBatchBuilder builder = new RecordBatchBuilder(CompressionType.NONE, 1_024)) {
      while (!queue.isEmpty()) {
        PlainPart part = queue.getFirst();
        boolean isConditional = part.condition() != null;
        if (isConditional && !runs.isEmpty()) {
          break;
        }
        if (part.messageId() != null && !hasRoomForId(runs, part)) {
          break;
        }
        int count = takeFrom(part, builder, isConditional ? Integer.MAX_VALUE : maxBytes, nowMs);
        if (count > 0) {
          runs.add(new Run(part, count));
          acks = part.acks == Acks.ALL ? Acks.ALL : acks;
          boolean later = part.deadlineNanos - deadlineNanos > 0;
          deadlineNanos = later ? part.deadlineNanos : deadlineNanos;
        }
        if (part.hasNext()) {
          break;
        }
        queue.removeFirst();
        if ((ofOneRequest || isConditional) && count > 0) {
          break;
        }
      }
      int recordCount = builder.recordCount();
      return new PlainBatch(runs, builder.build(), recordCount, acks, deadlineNanos);
    }
  }

  /** The leader compares a batch's ids with those in its log, and not with each other. */
  private static boolean hasRoomForId(List<Run> runs, PlainPart part) {
    return runs.size() < MAX_MESSAGES
        && runs.stream().noneMatch(run -> Objects.equals(run.part.messageId(), part.messageId()));
  }

  private static int takeMessage(
      PlainPart part, RecordBatchBuilder builder, int maxBytes, long nowMs) {
    if (builder.recordCount() > 0
        && builder.sizeBytes() + part.sizeBytes() + MessageStamp.HEADER_BYTES > maxBytes) {
      return 0;
    }
    List<PlainRecord> records = part.nextOfMessage(maxBytes);
    for (int i = 0; i < records.size(); i++) {
      PlainRecord record = records.get(i);
      List<RecordHeader> headers = headers(record);
      if (i == 0) {
        headers = new ArrayList<>(headers);
        headers.add(part.stamp(records.size()));
      }
      Long timestampMs = record.getTimestampMs();
      builder.append(
          timestampMs == null ? nowMs : timestampMs, record.getKey(), record.getValue(), headers);
      part.take();
    }
    return records.size();
  }

  private static int takeFrom(
      PlainPart part, RecordBatchBuilder builder, int maxBytes, long nowMs) {
    if (part.messageId() != null && part.hasNext()) {
      return takeMessage(part, builder, maxBytes, nowMs);
    }
    int count = 0;
    if (part.isKeptTogether()
        && builder.recordCount() > 0
        && builder.sizeBytes() + part.sizeBytes() > maxBytes) {
      return 0;
    }
    while (part.hasNext()) {
      PlainRecord record = part.peek();
      List<RecordHeader> headers = headers(record);
      boolean fits = builder.sizeWithBytes(record.getKey(), record.getValue(), headers) <= maxBytes;
      if (!fits && builder.recordCount() > 0) {
        break;
      }
      Long timestampMs = record.getTimestampMs();
      builder.append(
          timestampMs == null ? nowMs : timestampMs, record.getKey(), record.getValue(), headers);
      part.take();
      count++;
    }
    return count;
  }

  static List<RecordHeader> headers(PlainRecord record) {
    List<PlainHeader> headers = record.getHeaders();
    return headers.isEmpty()
        ? List.of()
        : headers.stream()
            .map(header -> new RecordHeader(header.getName(), header.getValue()))
            .toList();
  }

  /** The only part of a conditional batch; null for other batches. */
  @Nullable PlainPart conditionalPart() {
    PlainPart first = runs.get(0).part;
    return first.condition() == null ? null : first;
  }

  /** The lowest partition count by which its keys were placed. */
  int partitionCount() {
    int lowest = TopicSplits.NO_COUNT;
    for (Run run : runs) {
      int count = run.part.partitionCount;
      if (count != TopicSplits.NO_COUNT && (lowest == TopicSplits.NO_COUNT || count < lowest)) {
        lowest = count;
      }
    }
    return lowest;
  }

  /** The entry of a produce request, with a {@link #copy}. */
  ProduceRequest.Entry entry(PartitionId partition) {
    ClientCondition condition = runs.get(0).part.condition();
    return new ProduceRequest.Entry(
        partition,
        copy(),
        Optional.empty(),
        runs.get(0).part.messageId() == null ? AppendOrigin.CLIENT : AppendOrigin.MESSAGE_IDS,
        Optional.empty(),
        Optional.ofNullable(condition));
  }

  /** The number of requests with records in the batch. */
  int requestCount() {
    return runs.size();
  }

  /** Returns the records to the queue, because the batch will not be written. */
  void putBack(ArrayDeque<PlainPart> queue) {
    for (int i = runs.size() - 1; i >= 0; i--) {
      Run run = runs.get(i);
      run.part.putBack(run.count);
      if (queue.peekFirst() != run.part) {
        queue.addFirst(run.part);
      }
    }
  }

  /** Settles the records whose id the leader knows, and returns the others to the queue. */
  void repeated(BatchResult result, ArrayDeque<PlainPart> queue) {
    putBack(queue);
    if (mayBeWritten) {
      runs.forEach(run -> run.part.noteUnclearAttempt());
    }
    Run known = runs.get(result.messageIndex());
    known.part.repeated(known.count, result);
  }

  /** Sets the producer's id and sequence. */
  void stamp(long producerId, int firstSequence) {
    BatchHeader.setProducer(batch, 0, producerId, (short) 0, firstSequence);
    BatchHeader.updateCrc(batch, 0);
  }

  ByteBuffer bytes() {
    return batch;
  }

  /** A copy to send: an earlier attempt may still be being read. */
  OwnedBuffer copy() {
    ByteBuf copy = ByteBufAllocator.DEFAULT.directBuffer(batch.remaining());
    return new OwnedBuffer(copy.writeBytes(batch.duplicate()));
  }

  int recordCount() {
    return recordCount;
  }

  Acks acks() {
    return acks;
  }

  long deadlineNanos() {
    return deadlineNanos;
  }

  /** Whether an attempt ended without a definite result. */
  boolean mayBeWritten() {
    return mayBeWritten;
  }

  void noteUnclearAttempt() {
    mayBeWritten = true;
  }

  void appended(BatchResult result) {
    long offset = result.baseOffset();
    for (Run run : runs) {
      run.part.appended(run.count, offset, result.logAppendTimeMs());
      offset += run.count;
    }
  }

  void failed(ErrorCode error, String reason) {
    runs.forEach(run -> run.part.failed(error, reason));
  }
}
