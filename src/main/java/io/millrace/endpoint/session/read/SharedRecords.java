package io.millrace.endpoint.session.read;

import io.millrace.endpoint.session.RecordSchemas;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.model.StreamException;
import io.millrace.protocol.stream.ContentDecoder;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.record.RecordSlice;
import java.io.IOException;
import java.util.HashMap;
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
final class SharedRecords implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(SharedRecords.class);

  /** URLs can ask for any size of message, and each form takes memory. */
  private static final int MAX_FORMS = 16;

  /**
   * The most readers of the same records that are paced. A reader that its pace holds back reads
   * and encodes the records for itself. One hiccup of the loop would make a whole crowd do that,
   * and the extra work would keep all of them behind.
   */
  static final int MAX_PACED_READERS = 32;

  private final SessionLoop loop;
  private final RecordSlice slice;
  private final long fromOffset;
  private final int leaderEpoch;
  private final boolean isPaced;
  private final Map<Form, TailBatch> encoded = new HashMap<>(2);
  private RecordSchemas.@Nullable View schemas;

  private record Form(
      WireFormat format,
      boolean isDecoded,
      boolean isSelection,
      int schemaVersion,
      int bodyMaxBytes) {}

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
  boolean offer(RecordStream stream, StreamCursor cursor) {
    if (slice.sizeBytes() > loop.limits().tailBufferBytes()) {
      return false;
    }
    WireFormat format = stream.session().format();
    RecordSchemas.View own = stream.session().decoder(stream.id());
    int bodyMaxBytes = stream.bodyMaxBytes(stream.session().messageMaxBytes(), isPaced);
    int version =
        own == null
            ? ContentDecoder.AS_WRITTEN
            : stream.session().streams().schemaVersion(stream.id());
    boolean isSelection = JsonDelivery.selects(stream);
    Form form = new Form(format, own != null, isSelection, version, bodyMaxBytes);
    TailBatch batch = encoded.get(form);
    if (batch == null && encoded.size() == MAX_FORMS) {
      return false;
    }
    try {
      if (batch == null) {
        ContentDecoder decoder =
            own == null ? null : schemas().of(cursor.topic).as(version).ofSelection(isSelection);
        batch =
            TailBatch.encode(
                loop, format, bodyMaxBytes, decoder, cursor, fromOffset, slice, leaderEpoch);
        encoded.put(form, batch);
      }
    } catch (IOException | StreamException e) {
      // Each follower then reads for itself and reports the error to its client.
      LOG.debug("cannot share the records of {} from offset {}", cursor.partition, fromOffset, e);
      return false;
    }
    // A client that may not see one of the schemas reads these records for itself.
    return (own == null || own.covers(schemas())) && stream.offer(cursor, batch, isPaced);
  }

  private RecordSchemas.View schemas() {
    if (schemas == null) {
      schemas = loop.schemas().sharedView();
    }
    return schemas;
  }

  @Override
  public void close() {
    encoded.values().forEach(TailBatch::release);
  }
}
