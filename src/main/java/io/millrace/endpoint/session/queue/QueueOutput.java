package io.millrace.endpoint.session.queue;

import io.millrace.endpoint.session.StreamErrors;
import io.millrace.endpoint.session.StreamSession;
import io.millrace.endpoint.session.UnparsedSchemaException;
import io.millrace.model.share.AcknowledgeType;
import io.millrace.model.share.AcquiredRecords;
import io.millrace.protocol.stream.RecordsEncoder;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.AcquiredRange;
import io.millrace.protocol.stream.message.QueueRecords;
import io.millrace.record.RecordSlice;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.vertx.core.Future;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The deliveries of one fetch on their way to a stream's socket, in messages of at most {@code
 * stream.message.max.bytes}. In Avro the batches are sent as they are stored. It owns their slices.
 *
 * <p>Threading: its session's.
 */
final class QueueOutput {
  /** The most bytes of one acquired range in Avro. */
  private static final int RANGE_BYTES = 25;

  private final StreamSession session;
  private final int streamId;
  private final QueueAccess access;
  private final HeldRecords held;
  private final FetchNumbers numbers;
  private final Runnable whenReady;
  private final Deque<QueueDelivery> deliveries = new ArrayDeque<>();

  /** How much of the first delivery is sent, in Avro. */
  private int position;

  /** The rest of the first delivery, in JSON. */
  private @Nullable AcquiredJson json;

  private boolean awaitsSchema;

  /**
   * @param whenReady called when a schema that it waited for is parsed
   */
  QueueOutput(
      StreamSession session,
      int streamId,
      QueueAccess access,
      HeldRecords held,
      FetchNumbers numbers,
      Runnable whenReady) {
    this.session = session;
    this.streamId = streamId;
    this.access = access;
    this.held = held;
    this.numbers = numbers;
    this.whenReady = whenReady;
  }

  void add(QueueDelivery delivery) {
    deliveries.add(delivery);
  }

  /** Sends while the socket keeps up; returns whether everything is sent. */
  boolean proceed() {
    while (!deliveries.isEmpty() && !awaitsSchema && session.isWritable()) {
      if (session.format() == WireFormat.AVRO) {
        sendBatches(deliveries.element());
      } else {
        sendJson(deliveries.element());
      }
    }
    return deliveries.isEmpty();
  }

  private void sendBatches(QueueDelivery delivery) {
    RecordSlice slice = delivery.slice().retain();
    int from = position;
    int roomBytes =
        RecordsEncoder.avroBatchesBytes(session.recordsMaxBytes(), delivery.topic().value());
    // The ranges cannot be split, so very many of them may exceed the limit.
    roomBytes -= Math.min(roomBytes / 2, RANGE_BYTES * delivery.acquired().size());
    int sizeBytes = Math.min(roomBytes, slice.sizeBytes() - from);
    position += sizeBytes;
    boolean more = position < slice.sizeBytes();
    List<AcquiredRange> acquired = new ArrayList<>();
    if (!more) {
      numbers.onMessageSent();
      for (AcquiredRecords each : delivery.acquired()) {
        acquired.add(
            new AcquiredRange(each.firstOffset(), each.lastOffset(), each.deliveryCount()));
      }
      dropFirst();
    }
    QueueRecords message =
        new QueueRecords(
            streamId,
            delivery.topic().value(),
            delivery.partition().topicId().toString(),
            delivery.partition().partition(),
            delivery.lockMs(),
            acquired,
            more,
            ByteBuffer.allocate(0));
    ByteBuf head = session.transport().newFrame(128);
    session.loop().codec().encodeBeforeBatches(message, sizeBytes, head);
    session.transport().write(head, slice, from, sizeBytes);
    session.throttle().onDelivered(sizeBytes);
  }

  private void sendJson(QueueDelivery delivery) {
    AcquiredJson records = json;
    if (records == null) {
      records = new AcquiredJson(access, delivery, session.decoder(streamId));
      json = records;
    }
    if (records.hasMore()) {
      sendMessage(delivery, records);
    } else {
      dropFirst();
      records.releaseUnreadable(held).ifPresent(e -> StreamErrors.send(session, streamId, e));
    }
  }

  private void sendMessage(QueueDelivery delivery, AcquiredJson records) {
    ByteBuf frame = session.transport().newFrame(1_024);
    ByteBufUtil.writeAscii(
        frame,
        "{\"type\":\"queueRecords\",\"streamId\":"
            + streamId
            + ","
            + AcquiredJson.partitionMembers(delivery)
            + "\"lockMs\":"
            + delivery.lockMs()
            + ",\"records\":[");
    int start = frame.writerIndex();
    try {
      boolean fits = records.write("{", Integer.MAX_VALUE, frame);
      while (fits && records.hasMore()) {
        int roomBytes = session.recordsMaxBytes() - frame.readableBytes() - "]}".length();
        fits = roomBytes > 0 && records.write(",{", roomBytes, frame);
      }
    } catch (UnparsedSchemaException e) {
      awaitsSchema = true;
      e.whenParsed(this::onParsed);
    } catch (RuntimeException e) {
      frame.release();
      throw e;
    }
    int sizeBytes = frame.writerIndex() - start;
    if (sizeBytes == 0) {
      frame.release();
    } else {
      ByteBufUtil.writeAscii(frame, "]}");
      numbers.onMessageSent();
      session.transport().write(frame);
      session.throttle().onDelivered(sizeBytes);
    }
  }

  private void onParsed() {
    awaitsSchema = false;
    whenReady.run();
  }

  private void dropFirst() {
    deliveries.remove().slice().release();
    position = 0;
    if (json != null) {
      json.close();
      json = null;
    }
  }

  /** Returns the records that are not sent, which keep their count; it never fails. */
  Future<?> returnUnsent() {
    List<Future<?>> returned = new ArrayList<>(0);
    while (!deliveries.isEmpty()) {
      QueueDelivery first = deliveries.element();
      List<AcquiredRecords> unsent = json == null ? first.acquired() : json.rest();
      dropFirst();
      returned.add(access.giveUp(first.partition(), unsent, AcknowledgeType.UNDELIVERED));
      unsent.forEach(
          range -> held.end(first.partition(), range.acknowledge(AcknowledgeType.RELEASE)));
    }
    return Future.join(returned);
  }
}
