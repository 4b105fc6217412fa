package io.millrace.input;

import io.millrace.model.StreamException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Optional;

/** The decompression of gzip (RFC 1952) in memory, up to a limit. */
public final class Gzip {
  private static final int USUAL_RATIO = 16;

  private Gzip() {}

  /** Whether the bytes begin as gzip does. */
  public static boolean isAtStartOf(byte[] bytes) {
    return bytes.length >= 2
        && bytes[0] == (byte) GzipInput.MAGIC
        && bytes[1] == (byte) (GzipInput.MAGIC >> 8);
  }

  /** The size that the last member claims for its content, which is usually the whole size. */
  public static long claimedBytes(byte[] compressed) {
    int at = compressed.length - Integer.BYTES;
    return at < 0
        ? 0
        : Integer.toUnsignedLong(
            ByteBuffer.wrap(compressed).order(ByteOrder.LITTLE_ENDIAN).getInt(at));
  }

  /**
   * The content of all members; empty if it has more than {@code maxBytes}.
   *
   * @throws StreamException INVALID_REQUEST unless the bytes are whole, intact members
   */
  public static Optional<byte[]> decompress(byte[] compressed, int maxBytes) {
    // One byte more shows that the limit is exceeded.
    byte[] out = new byte[(int) Math.min(maxBytes, (long) USUAL_RATIO * compressed.length) + 1];
    try (GzipInput in = GzipInput.ofBody(compressed)) {
      int size = in.readNBytes(out, 0, out.length);
      while (size == out.length && size <= maxBytes) {
        out = Arrays.copyOf(out, (int) Math.min(maxBytes + 1L, 2L * size));
        size += in.readNBytes(out, size, out.length - size);
      }
      return size > maxBytes ? Optional.empty() : Optional.of(Arrays.copyOf(out, size));
    } catch (IOException e) {
      throw new UncheckedIOException("bytes in memory cannot be read", e);
    }
  }
}
