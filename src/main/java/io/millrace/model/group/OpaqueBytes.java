package io.millrace.model.group;

import io.millrace.model.collection.Buffers;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Bytes that the server stores and forwards for clients without interpreting them. Compared by
 * content. The array is never copied, so the caller must not change it afterwards.
 */
public final class OpaqueBytes {
  public static final OpaqueBytes EMPTY = new OpaqueBytes(new byte[0]);

  private final byte[] bytes;

  private OpaqueBytes(byte[] bytes) {
    this.bytes = bytes;
  }

  /** Wraps the array without copying it. */
  public static OpaqueBytes of(byte[] bytes) {
    return bytes.length == 0 ? EMPTY : new OpaqueBytes(bytes);
  }

  /** A copy of the remaining bytes; the buffer's position stays. */
  public static OpaqueBytes copyOf(ByteBuffer buffer) {
    return of(Buffers.toArray(buffer));
  }

  /** The array itself; read-only. */
  public byte[] array() {
    return bytes;
  }

  public int size() {
    return bytes.length;
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof OpaqueBytes that && Arrays.equals(bytes, that.bytes);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(bytes);
  }

  @Override
  public String toString() {
    return bytes.length + " bytes";
  }
}
