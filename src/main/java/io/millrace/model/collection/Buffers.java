package io.millrace.model.collection;

import java.nio.ByteBuffer;

/** Copies of the contents of buffers. */
public final class Buffers {
  private Buffers() {}

  /** The remaining bytes in a new array; the buffer's position stays. */
  public static byte[] toArray(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.get(buffer.position(), bytes);
    return bytes;
  }

  /** The remaining bytes in a new buffer; the given one's position stays. */
  public static ByteBuffer copy(ByteBuffer buffer) {
    return ByteBuffer.wrap(toArray(buffer));
  }
}
