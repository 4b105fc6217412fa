package io.millrace.model;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** A conversion of the keys and values of records to another format. */
@FunctionalInterface
public interface RecordConverter {
  /**
   * The record in the other format; null to leave it out. The buffers are valid during the call.
   */
  @Nullable Converted convert(@Nullable ByteBuffer key, @Nullable ByteBuffer value);

  /**
   * A converted record.
   *
   * @param value null for a tombstone
   */
  record Converted(ByteBuffer key, @Nullable ByteBuffer value) {}
}
