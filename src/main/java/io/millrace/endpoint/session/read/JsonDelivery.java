package io.millrace.endpoint.session.read;

import io.millrace.endpoint.session.RecordSchemas;
import io.millrace.endpoint.session.SessionTransport;
import io.millrace.endpoint.session.StreamSession;
import io.millrace.endpoint.session.cursor.GapCause;
import io.millrace.endpoint.session.cursor.RecordsBodies;
import io.millrace.endpoint.session.cursor.StreamCursor;
import io.millrace.model.StreamException;
import io.millrace.protocol.stream.ContentDecoder;
import io.millrace.protocol.stream.JsonRecords;
import io.millrace.protocol.stream.RecordsEncoder;
import io.millrace.protocol.stream.RecordsRange;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.record.RecordSlice;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The delivery of a slice's records as JSON, record by record, until the credit is used up or the
 * socket is full. No state is kept: the next read starts at the position that was reached.
 */
final class JsonDelivery {

  private JsonDelivery() {}

  /** Delivers the records of a slice, which stays the caller's. */
  static void deliver(RecordStream stream, StreamCursor cursor, RecordSlice slice)
      throws IOException {
    StreamSession session = stream.session();
    try (JsonRecords records =
        RecordsBodies.open(session.loop(), slice, cursor.position(), decoder(stream, cursor))) {
      int bodyMaxBytes = stream.bodyMaxBytes(session.recordsMaxBytes(), true);
      while (stream.mayRead() && records.hasMore()) {
        deliverOne(stream, cursor, records, bodyMaxBytes, slice.sizeBytes());
      }
      if (!records.hasMore() && cursor.position() < slice.nextOffset()) {
        stream.delivered(cursor, slice.nextOffset(), 0, 0);
      }
    }
  }

  private static @Nullable ContentDecoder decoder(RecordStream stream, StreamCursor cursor) {
    RecordSchemas.View schemas = stream.session().decoder(stream.id());
    return schemas == null
        ? null
        : schemas.of(cursor.topic()).as(stream.schemaVersion()).ofSelection(stream.selects());
  }

  private static void deliverOne(
      RecordStream stream,
      StreamCursor cursor,
      JsonRecords records,
      int bodyMaxBytes,
      int storedBytes) {
    SessionTransport transport = stream.session().transport();
    ByteBuf frame = transport.newFrame(RecordsBodies.expectedBytes(storedBytes, bodyMaxBytes));
    RecordsRange range;
    try {
      RecordsEncoder.encodePrefix(WireFormat.JSON, stream.id(), frame);
      range =
          records.writeBody(
              cursor.topic().value(),
              cursor.topicIdText(),
              cursor.partition().partition(),
              cursor.leaderEpoch(),
              stream.credit().records(),
              stream.credit().bytes(),
              bodyMaxBytes,
              frame);
      stream.tokens.addTo(cursor, range.nextOffset(), frame);
    } catch (StreamException e) {
      frame.release();
      stream.gap(cursor, records.skipDamaged(), GapCause.DAMAGED);
      return;
    } catch (RuntimeException e) {
      frame.release();
      throw e;
    }
    transport.write(frame);
    stream.delivered(cursor, range.nextOffset(), range.creditRecords(), range.creditBytes());
  }

  /** Writes a message without records, which has the cursor's position. */
  static void deliverNone(RecordStream stream, StreamCursor cursor) {
    SessionTransport transport = stream.session().transport();
    ByteBuf frame = transport.newFrame(256);
    RecordsEncoder.encodePrefix(WireFormat.JSON, stream.id(), frame);
    try (JsonRecords none = new JsonRecords(ByteBuffer.allocate(0), cursor.position(), 0)) {
      none.writeBody(
          cursor.topic().value(),
          cursor.topicIdText(),
          cursor.partition().partition(),
          cursor.leaderEpoch(),
          0,
          0,
          frame);
    }
    transport.write(frame);
  }
}
