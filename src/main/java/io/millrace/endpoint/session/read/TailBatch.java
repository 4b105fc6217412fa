package io.millrace.endpoint.session.read;

import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.SessionTransport;
import io.millrace.endpoint.session.SharedBody;
import io.millrace.protocol.stream.ContentDecoder;
import io.millrace.protocol.stream.JsonRecords;
import io.millrace.protocol.stream.RecordsEncoder;
import io.millrace.protocol.stream.RecordsRange;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.record.RecordSlice;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The records of one shared read, encoded once in one format: the bodies of one or more records
 * messages, which all subscribers share. Each subscriber gets a short header of its own before
 * them.
 *
 * <p>Owns one reference of every body until it is released.
 *
 * <p>Threading: its loop's event loop.
 */
final class TailBatch {
  private static final int HEADER_BYTES = 160;

  private final WireFormat format;
  private final long nextOffset;
  private final int leaderEpoch;
  private final List<SharedBody> bodies = new ArrayList<>();
  private final List<RecordsRange> ranges = new ArrayList<>();
  private long records;
  private long sizeBytes;

  private TailBatch(WireFormat format, long nextOffset, int leaderEpoch) {
    this.format = format;
    this.nextOffset = nextOffset;
    this.leaderEpoch = leaderEpoch;
  }

  /**
   * Encodes a slice, starting at an offset.
   *
   * @param bodyMaxBytes the limit of {@link RecordStream#bodyMaxBytes}
   * @param decoder shows content that names its schema; null for none
   * @param follower any of the cursors that follow, which have the partition's names
   * @throws IOException if the slice cannot be read
   * @throws io.millrace.model.StreamException if its records cannot be shown as JSON
   */
  static TailBatch encode(
      SessionLoop loop,
      WireFormat format,
      int bodyMaxBytes,
      @Nullable ContentDecoder decoder,
      StreamCursor follower,
      long fromOffset,
      RecordSlice slice,
      int leaderEpoch)
      throws IOException {
    TailBatch batch = new TailBatch(format, slice.nextOffset(), leaderEpoch);
    try {
      if (format == WireFormat.AVRO) {
        batch.encodeAvro(
            follower,
            fromOffset,
            slice,
            RecordsEncoder.avroBatchesBytes(bodyMaxBytes, follower.topic.value()));
      } else {
        batch.encodeJson(loop, decoder, follower, fromOffset, slice, bodyMaxBytes);
      }
      return batch;
    } catch (IOException | RuntimeException e) {
      batch.release();
      throw e;
    }
  }

  private void encodeAvro(
      StreamCursor follower, long fromOffset, RecordSlice slice, int batchesMaxBytes)
      throws IOException {
    records = Math.min(slice.offsetCount(), slice.nextOffset() - fromOffset);
    sizeBytes = slice.sizeBytes();
    for (int at = 0; at < slice.sizeBytes(); ) {
      int size = Math.min(batchesMaxBytes, slice.sizeBytes() - at);
      boolean last = at + size == slice.sizeBytes();
      ByteBuf body = newBody(HEADER_BYTES + size);
      RecordsRange range =
          new RecordsRange(
              follower.topic.value(),
              follower.topicIdText,
              follower.partition.partition(),
              fromOffset,
              last ? nextOffset : fromOffset,
              leaderEpoch,
              last ? records : 0,
              size,
              !last);
      RecordsEncoder.encodeAvroBody(range, size, body);
      body.ensureWritable(size);
      slice.readFully(body.nioBuffer(body.writerIndex(), size), at);
      body.writerIndex(body.writerIndex() + size);
      at += size;
      ranges.add(range);
    }
  }

  private void encodeJson(
      SessionLoop loop,
      @Nullable ContentDecoder decoder,
      StreamCursor follower,
      long fromOffset,
      RecordSlice slice,
      int bodyMaxBytes)
      throws IOException {
    ByteBuffer batches = JsonDelivery.read(loop, slice);
    try (JsonRecords json =
        new JsonRecords(
            batches, fromOffset, slice.nextOffset(), loop.decompressionBudgetBytes(), decoder)) {
      int expectedBytes = JsonDelivery.expectedBytes(batches.remaining(), bodyMaxBytes);
      while (json.hasMore()) {
        ByteBuf body = newBody(expectedBytes);
        RecordsRange range =
            json.writeBody(
                follower.topic.value(),
                follower.topicIdText,
                follower.partition.partition(),
                leaderEpoch,
                Long.MAX_VALUE,
                Long.MAX_VALUE,
                bodyMaxBytes,
                body);
        ranges.add(range);
        records += range.creditRecords();
        sizeBytes += range.creditBytes();
        requireBelow(loop.limits().tailBufferBytes());
      }
    }
  }

  private void requireBelow(int tailBufferBytes) throws IOException {
    if (sizeBytes > tailBufferBytes) {
      throw new IOException(
          "the records are too large decompressed to be shared between subscribers");
    }
  }

  private ByteBuf newBody(int capacity) {
    ByteBuf body = ByteBufAllocator.DEFAULT.directBuffer(capacity);
    bodies.add(new SharedBody(body));
    return body;
  }

  /** Writes the messages to one subscriber. Its cursor moves with each, and so does its token. */
  void writeTo(RecordStream stream, StreamCursor cursor) {
    SessionTransport transport = stream.session().transport();
    for (int i = 0; i < bodies.size(); i++) {
      RecordsRange range = ranges.get(i);
      ByteBuf head = transport.newHead(RecordsEncoder.MAX_PREFIX_BYTES, bodies.get(i));
      RecordsEncoder.encodePrefix(format, stream.id(), head);
      stream.tokens().writeMember(cursor, range.nextOffset(), head);
      transport.write(head, bodies.get(i));
      stream.delivered(cursor, range.nextOffset(), range.creditRecords(), range.creditBytes());
    }
    if (bodies.isEmpty()) {
      stream.delivered(cursor, nextOffset, 0, 0);
    }
  }

  /** The size of all messages after the first, which a client with little room must not get. */
  long laterBytes() {
    long laterBytes = 0;
    for (int i = 1; i < bodies.size(); i++) {
      laterBytes += RecordsEncoder.MAX_PREFIX_BYTES + bodies.get(i).sizeBytes();
    }
    return laterBytes;
  }

  long records() {
    return records;
  }

  long sizeBytes() {
    return sizeBytes;
  }

  int leaderEpoch() {
    return leaderEpoch;
  }

  void release() {
    bodies.forEach(SharedBody::release);
    bodies.clear();
  }
}
