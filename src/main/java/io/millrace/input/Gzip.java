package io.millrace.input;

import io.millrace.model.StreamException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.IntConsumer;

/** The decompression of gzip (RFC 1952) in memory, up to a limit. */
public final class Gzip {
  private static final int USUAL_RATIO = 16;

  /** The most that a failed read can have inflated without being counted. */
  private static final int STEP_BYTES = 16_384;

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
    return decompress(compressed, maxBytes, inflatedBytes -> {});
  }

  /** As above, and reports how many bytes were inflated, whatever the outcome. */
  public static Optional<byte[]> decompress(
      byte[] compressed, int maxBytes, IntConsumer onInflated) {
    // One byte more shows that the limit is exceeded.
    byte[] out = new byte[(int) Math.min(maxBytes, (long) USUAL_RATIO * compressed.length) + 1];
    int size = 0;
    try (GzipInput in = GzipInput.ofBody(compressed)) {
      while (size <= maxBytes) {
        if (size == out.length) {
          out = Arrays.copyOf(out, (int) Math.min(maxBytes + 1L, 2L * size));
        }
        int count = in.read(out, size, Math.min(STEP_BYTES, out.length - size));
        if (count < 0) {
          break;
        }
        size += count;
      }
      return size > maxBytes ? Optional.empty() : Optional.of(Arrays.copyOf(out, size));
    } catch (IOException e) {
      throw new UncheckedIOException("bytes in memory cannot be read", e);
    } finally {
      onInflated.accept(size);
    }
  }
}
