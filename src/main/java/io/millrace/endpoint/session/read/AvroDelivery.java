package io.millrace.endpoint.session.read;

import io.millrace.endpoint.session.SessionTransport;
import io.millrace.endpoint.session.cursor.StreamCursor;
import io.millrace.protocol.stream.RecordsEncoder;
import io.millrace.protocol.stream.RecordsRange;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.protocol.stream.message.Records;
import io.millrace.record.BatchHeaderIterator;
import io.millrace.record.RecordSlice;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * The delivery of one slice's batches as they are stored, in messages of at most {@code
 * stream.message.max.bytes} that end between batches; a larger batch is sent in several messages.
 * It pauses between batches when the credit is used up, and anywhere when the socket is full.
 *
 * <p>Owns one reference of the slice until it is finished or abandoned.
 *
 * <p>Threading: its session's.
 */
final class AvroDelivery {
  private final RecordStream stream;
  private final StreamCursor cursor;
  private final RecordSlice slice;
  private final BatchHeaderIterator walk;
  private boolean onBatch;
  private int groupStart;
  private int groupEnd;
  private long groupNextOffset;
  private long groupRecords;
  private boolean released;
  private boolean mayPause = true;

  AvroDelivery(RecordStream stream, StreamCursor cursor, RecordSlice slice) {
    this.stream = stream;
    this.cursor = cursor;
    this.slice = slice;
    this.walk = new BatchHeaderIterator(slice);
  }

  /**
   * Makes it write a batch at once. Large matches then count as response memory while a slow client
   * reads them, instead of staying on the heap uncounted.
   */
  AvroDelivery withoutPause() {
    mayPause = false;
    return this;
  }

  StreamCursor cursor() {
    return cursor;
  }

  /**
   * Sends as much as credit and socket allow.
   *
   * @return true if it is finished; false if the socket is full in the middle of a batch
   */
  boolean proceed() throws IOException {
    long records = Math.min(slice.offsetCount(), slice.nextOffset() - cursor.position());
    if (groupEnd == 0
        && slice.sizeBytes() <= batchesMaxBytes()
        && stream.credit().covers(records, slice.sizeBytes())) {
      send(0, slice.sizeBytes(), slice.nextOffset(), records, false);
      abandon();
      return true;
    }
    while (groupStart < groupEnd || findGroup()) {
      if (mayPause && !stream.session().isWritable()) {
        return false;
      }
      int sizeBytes = Math.min(batchesMaxBytes(), groupEnd - groupStart);
      boolean last = groupStart + sizeBytes == groupEnd;
      int from = groupStart;
      groupStart += sizeBytes;
      send(
          from,
          sizeBytes,
          last ? groupNextOffset : cursor.position(),
          last ? groupRecords : 0,
          !last);
    }
    abandon();
    return true;
  }

  private int batchesMaxBytes() {
    return RecordsEncoder.avroBatchesBytes(
        stream.session().recordsMaxBytes(), cursor.topic().value());
  }

  /** Finds the next batches that are sent together; false if there are none or none may be sent. */
  private boolean findGroup() throws IOException {
    if (!onBatch) {
      onBatch = walk.advance();
    }
    if (!onBatch || !stream.mayRead()) {
      return false;
    }
    int messageMaxBytes = batchesMaxBytes();
    groupStart = walk.position();
    groupEnd = groupStart;
    groupRecords = 0;
    do {
      groupEnd += walk.sizeBytes();
      groupRecords += Math.min(walk.offsetCount(), walk.nextOffset() - cursor.position());
      groupNextOffset = walk.nextOffset();
      onBatch = walk.advance();
    } while (onBatch
        && groupEnd - groupStart + walk.sizeBytes() <= messageMaxBytes
        && stream.credit().records() > groupRecords
        && stream.credit().bytes() > groupEnd - groupStart);
    // A filter leaves offsets without records inside a batch.
    groupRecords = Math.min(groupRecords, slice.offsetCount());
    if (!onBatch) {
      // Nothing that the client sees comes after it.
      groupNextOffset = slice.nextOffset();
    }
    return true;
  }

  private void send(int position, int sizeBytes, long nextOffset, long records, boolean more) {
    RecordsRange range =
        new RecordsRange(
            cursor.topic().value(),
            cursor.topicIdText(),
            cursor.partition().partition(),
            cursor.position(),
            nextOffset,
            cursor.leaderEpoch(),
            records,
            sizeBytes,
            more);
    SessionTransport transport = stream.session().transport();
    ByteBuf head = transport.newFrame(RecordsEncoder.MAX_PREFIX_BYTES + 128);
    RecordsEncoder.encodePrefix(WireFormat.AVRO, stream.id(), head);
    RecordsEncoder.encodeAvroBody(range, sizeBytes, head);
    transport.write(head, slice.retain(), position, sizeBytes);
    stream.delivered(cursor, nextOffset, records, sizeBytes);
  }

  /** Releases the slice. */
  void abandon() {
    if (!released) {
      released = true;
      slice.release();
    }
  }

  /** Sends a message without records for the offsets from {@code before} to the cursor. */
  static void deliverNone(RecordStream stream, StreamCursor cursor, long before) {
    stream
        .session()
        .send(
            new Records(
                stream.id(),
                cursor.topic().value(),
                cursor.topicIdText(),
                cursor.partition().partition(),
                before,
                cursor.position(),
                cursor.leaderEpoch(),
                0L,
                0L,
                false,
                ByteBuffer.allocate(0)));
  }
}
