package io.millrace.filter;

import io.millrace.protocol.stream.ContentDecoder;
import io.millrace.record.RecordHeader;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The form in which a reader with a schema version sees values.
 *
 * @param shown the selection of its ticket, which applies to the value as written; null for all
 */
record ValueView(int schemaVersion, @Nullable Projection shown) {
  /** A value in this form; empty if it names no schema. */
  Optional<ContentDecoder.Decoded> of(
      ByteBuffer stored, List<RecordHeader> headers, ContentDecoder decoder) {
    List<List<Object>> visible = shown == null ? ContentDecoder.WHOLE : shown.paths();
    return decoder.decodeAs(schemaVersion, visible, stored, headers);
  }

  /** The visible parts of a value without a schema, which keeps its names; null if it has none. */
  @Nullable ByteBuffer ofPlain(ByteBuffer stored) {
    return shown == null ? stored : shown.of(stored);
  }
}
