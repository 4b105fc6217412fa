package io.millrace.client;

import io.millrace.model.OutputState;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * The end of an output.
 *
 * @param state any but OPEN
 * @param value the result or the reason; empty if it has none
 */
public record OutputEnd(OutputState state, ByteBuffer value) {
  /** The value as UTF-8. */
  public String valueText() {
    return StandardCharsets.UTF_8.decode(value.duplicate()).toString();
  }
}
