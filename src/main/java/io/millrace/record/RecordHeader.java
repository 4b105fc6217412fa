package io.millrace.record;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A header of a record: a key, which may occur more than once, and a value, which may be null. The
 * value's remaining bytes count; readers must not change its position.
 */
public record RecordHeader(String key, @Nullable ByteBuffer value) {
  /** Creates a header with a string in UTF-8 as its value. */
  public static RecordHeader ofText(String key, String value) {
    return new RecordHeader(key, ByteBuffer.wrap(RecordText.bytes("a header's value", value)));
  }
}
