package io.millrace.endpoint.session.tail;

import io.millrace.endpoint.session.StreamSession;
import io.millrace.endpoint.session.cursor.StreamCursor;
import io.millrace.model.StreamException;
import io.millrace.protocol.stream.WireFormat;

/** A stream, as the tails that read for it see it. They call it on its session's event loop. */
public interface Subscriber {
  /** The properties in which streams are equal if they can share encoded records. */
  record Form(
      WireFormat format,
      boolean isDecoded,
      boolean isSelection,
      int schemaVersion,
      int bodyMaxBytes) {}

  StreamSession session();

  int id();

  Form form(boolean isDecoded, boolean isPaced);

  /** Writes shared records if the cursor can take them; false if it must read them itself. */
  boolean offer(StreamCursor cursor, SharedRecords.Encoded batch, boolean isPaced);

  /** Moves a cursor past the records that were written to the client, which may be none. */
  void delivered(StreamCursor cursor, long nextOffset, long records, long bytes);

  /** Tells the client of an error, and ends the subscription. */
  void fail(StreamException e);

  /** Takes a cursor back, which with {@code scansAlone} must pass a block before it returns. */
  void dismiss(StreamCursor cursor, boolean scansAlone);

  /** Tells the client once when nothing is left to read. */
  void checkCaughtUp();
}
