package io.millrace.filter;

import io.millrace.protocol.stream.ContentDecoder;
import io.millrace.record.RecordHeader;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The form in which a reader with a schema version sees values.
 *
 * @param shown the selection of its ticket, which applies to the value as written; null for all
 */
record ValueView(int schemaVersion, @Nullable Projection shown) {
  /** A value in this form; null if it cannot be resolved. One without a schema keeps its names. */
  @Nullable ByteBuffer of(ByteBuffer stored, List<RecordHeader> headers, ContentDecoder decoder) {
    List<List<Object>> visible = shown == null ? ContentDecoder.WHOLE : shown.paths();
    ContentDecoder.Decoded decoded =
        decoder.decodeAs(schemaVersion, visible, stored, headers).orElse(null);
    if (decoded == null) {
      return shown == null ? stored : shown.of(stored);
    }
    return decoded.error().isEmpty() ? decoded.json() : null;
  }
}
