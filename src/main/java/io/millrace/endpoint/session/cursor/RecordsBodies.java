package io.millrace.endpoint.session.cursor;

import io.millrace.endpoint.session.SessionLoop;
import io.millrace.protocol.stream.ContentDecoder;
import io.millrace.protocol.stream.JsonRecords;
import io.millrace.record.RecordSlice;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The bodies of records messages for a cursor's partition, which streams and tails both write. */
public final class RecordsBodies {
  private static final int ENVELOPE_BYTES = 256;

  private RecordsBodies() {}

  /** The records of a slice, valid until the loop's scratch memory is used again. */
  public static JsonRecords open(
      SessionLoop loop, RecordSlice slice, long fromOffset, @Nullable ContentDecoder decoder)
      throws IOException {
    ByteBuffer bytes = ByteBuffer.wrap(loop.scratch(slice.sizeBytes()), 0, slice.sizeBytes());
    slice.readFully(bytes, 0);
    return new JsonRecords(
        bytes.flip(), fromOffset, slice.nextOffset(), loop.decompressionBudgetBytes(), decoder);
  }

  /** The capacity for a message. The record that does not fit is written too, and then removed. */
  public static int expectedBytes(int storedBytes, int bodyMaxBytes) {
    return ENVELOPE_BYTES + (int) Math.min(2L * storedBytes, bodyMaxBytes * 9L / 8);
  }
}
