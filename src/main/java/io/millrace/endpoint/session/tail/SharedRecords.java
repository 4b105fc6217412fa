package io.millrace.endpoint.session.tail;

import io.millrace.endpoint.session.RecordSchemas;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.SharedBody;
import io.millrace.endpoint.session.UnparsedSchemaException;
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
import io.netty.buffer.ByteBufAllocator;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records that a broadcast or a shared scan offers to several streams, encoded once for each form
 * in which they are wanted. Close it when all have had them.
 *
 * <p>Threading: its loop's event loop.
 */
public final class SharedRecords implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SharedRecords.class);

  /** URLs can ask for any size of message, and each form takes memory. */
  private static final int MAX_FORMS = 16;

  private static final int HEADER_BYTES = 160;

  /**
   * The most readers of the same records that are paced. A reader that its pace holds back reads
   * and encodes the records for itself. One hiccup of the loop would make a whole crowd do that,
   * and the extra work would keep all of them behind.
   */
  public static final int MAX_PACED_READERS = 32;

  private final SessionLoop loop;
  private final RecordSlice slice;
  private final long fromOffset;
  private final int leaderEpoch;
  private final boolean isPaced;
  private final Map<Subscriber.Form, Encoded> encoded = new HashMap<>(2);
  private RecordSchemas.@Nullable View schemas;

  /**
   * @param slice stays the caller's
   * @param readers the number of streams that follow these records
   */
  SharedRecords(
      SessionLoop loop, RecordSlice slice, long fromOffset, int leaderEpoch, int readers) {
    this.loop = loop;
    this.slice = slice;
    this.fromOffset = fromOffset;
    this.leaderEpoch = leaderEpoch;
    this.isPaced = readers <= MAX_PACED_READERS;
  }

  /**
   * Writes the records to a stream; false if it must read them for itself.
   *
   * @throws UnparsedSchemaException if they cannot be shown yet
   */
  boolean offer(Subscriber stream, StreamCursor cursor) {
    if (slice.sizeBytes() > loop.limits().tailBufferBytes()) {
      return false;
    }
    RecordSchemas.View own = stream.session().decoder(stream.id());
    Subscriber.Form form = stream.form(own != null, isPaced);
    Encoded batch = encoded.get(form);
    if (batch == null && encoded.size() == MAX_FORMS) {
      return false;
    }
    try {
      batch = batch == null ? encode(cursor, form) : batch;
    } catch (IOException | StreamException e) {
      // Each recipient then reads for itself and reports the error to its client.
      LOG.debug("cannot share the records of {} from offset {}", cursor.partition(), fromOffset, e);
      return false;
    }
    // A client that may not see one of the schemas reads these records for itself.
    return (own == null || own.covers(schemas())) && stream.offer(cursor, batch, isPaced);
  }

  private Encoded encode(StreamCursor cursor, Subscriber.Form form) throws IOException {
    ContentDecoder decoder =
        form.isDecoded()
            ? schemas().of(cursor.topic()).as(form.schemaVersion()).ofSelection(form.isSelection())
            : null;
    Encoded batch = new Encoded();
    try {
      if (form.format() == WireFormat.AVRO) {
        batch.encodeAvro(cursor, form.bodyMaxBytes());
      } else {
        batch.encodeJson(cursor, decoder, form.bodyMaxBytes());
      }
    } catch (IOException | RuntimeException e) {
      batch.release();
      throw e;
    }
    encoded.put(form, batch);
    return batch;
  }

  private RecordSchemas.View schemas() {
    if (schemas == null) {
      schemas = loop.schemas().sharedView();
    }
    return schemas;
  }

  @Override
  public void close() {
    encoded.values().forEach(Encoded::release);
  }

  /**
   * The records in one form: the bodies of one or more messages, before which each subscriber gets
   * a short header of its own. Owns one reference of every body until it is released.
   */
  public final class Encoded {
    private final List<SharedBody> bodies = new ArrayList<>(1);
    private final List<RecordsRange> ranges = new ArrayList<>(1);
    private long records;
    private long sizeBytes;

    private void encodeAvro(StreamCursor cursor, int messageMaxBytes) throws IOException {
      int batchesMaxBytes =
          RecordsEncoder.avroBatchesBytes(messageMaxBytes, cursor.topic().value());
      records = Math.min(slice.offsetCount(), slice.nextOffset() - fromOffset);
      sizeBytes = slice.sizeBytes();
      for (int at = 0; at < slice.sizeBytes(); ) {
        int size = Math.min(batchesMaxBytes, slice.sizeBytes() - at);
        boolean last = at + size == slice.sizeBytes();
        ByteBuf body = newBody(HEADER_BYTES + size);
        RecordsRange range =
            new RecordsRange(
                cursor.topic().value(),
                cursor.topicIdText(),
                cursor.partition().partition(),
                fromOffset,
                last ? nextOffset() : fromOffset,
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

    private void encodeJson(StreamCursor cursor, @Nullable ContentDecoder decoder, int bodyMaxBytes)
        throws IOException {
      try (JsonRecords json = RecordsBodies.open(loop, slice, fromOffset, decoder)) {
        int expectedBytes = RecordsBodies.expectedBytes(slice.sizeBytes(), bodyMaxBytes);
        while (json.hasMore()) {
          ByteBuf body = newBody(expectedBytes);
          RecordsRange range =
              json.writeBody(
                  cursor.topic().value(),
                  cursor.topicIdText(),
                  cursor.partition().partition(),
                  leaderEpoch,
                  Long.MAX_VALUE,
                  Long.MAX_VALUE,
                  bodyMaxBytes,
                  body);
          ranges.add(range);
          records += range.creditRecords();
          sizeBytes += range.creditBytes();
          if (sizeBytes > loop.limits().tailBufferBytes()) {
            throw new IOException("the decompressed records are too large to be shared");
          }
        }
      }
    }

    private ByteBuf newBody(int capacity) {
      ByteBuf body = ByteBufAllocator.DEFAULT.directBuffer(capacity);
      bodies.add(new SharedBody(body));
      return body;
    }

    /** The bodies of its messages; none if the client sees none of the records. */
    public List<SharedBody> bodies() {
      return bodies;
    }

    public RecordsRange rangeOf(int body) {
      return ranges.get(body);
    }

    public long nextOffset() {
      return slice.nextOffset();
    }

    /** The size of all messages after the first, which a client with little room must not get. */
    public long laterBytes() {
      long laterBytes = 0;
      for (int i = 1; i < bodies.size(); i++) {
        laterBytes += RecordsEncoder.MAX_PREFIX_BYTES + bodies.get(i).sizeBytes();
      }
      return laterBytes;
    }

    public long records() {
      return records;
    }

    public long sizeBytes() {
      return sizeBytes;
    }

    public int leaderEpoch() {
      return leaderEpoch;
    }

    private void release() {
      bodies.forEach(SharedBody::release);
      bodies.clear();
    }
  }
}
