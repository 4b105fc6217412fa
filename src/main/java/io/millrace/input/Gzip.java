package io.millrace.input;

import io.millrace.model.ErrorCode;
import io.millrace.model.PublicReason;
import io.millrace.model.StreamException;
import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import org.apache.commons.compress.compressors.gzip.GzipCompressorInputStream;
import org.apache.commons.io.input.ProxyInputStream;

/**
 * The decompression of gzip (RFC 1952), with all members. The JDK's {@code GZIPInputStream} would
 * take a damaged header or a pause after a member for the end.
 */
public final class Gzip {
  private static final int USUAL_RATIO = 16;

  /** The most that a failed read can have inflated without being counted. */
  private static final int STEP_BYTES = 16_384;

  /** The most members of a body. Each takes an event loop over a microsecond, even if empty. */
  private static final int MAX_BODY_MEMBERS = 100_000;

  private Gzip() {}

  /** Whether the bytes begin as gzip does. */
  public static boolean isAtStartOf(byte[] bytes) {
    return GzipCompressorInputStream.matches(bytes, bytes.length);
  }

  /**
   * The content of a file or a pipe.
   *
   * @throws StreamException INVALID_RECORD if it is truncated or corrupt; a read does so too
   */
  public static InputStream open(InputStream file) {
    try {
      return new ProxyInputStream(members(file).get()) {
        @Override
        protected void handleIOException(IOException e) {
          throw invalidFile(e);
        }
      };
    } catch (IOException e) {
      throw invalidFile(e);
    }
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
   * @throws StreamException INVALID_REQUEST unless the bytes are whole, intact members, and not too
   *     many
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
    try (InputStream in = body(compressed)) {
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
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          "the body is not valid gzip: " + reason(e),
          new PublicReason("the body is not valid gzip"),
          e);
    } finally {
      onInflated.accept(size);
    }
  }

  private static InputStream body(byte[] compressed) throws IOException {
    AtomicInteger count = new AtomicInteger();
    return members(new ByteArrayInputStream(compressed))
        .setOnMemberStart(
            member -> {
              if (count.incrementAndGet() > MAX_BODY_MEMBERS) {
                throw StreamException.ofPublic(
                    ErrorCode.INVALID_REQUEST,
                    "the body has more than "
                        + MAX_BODY_MEMBERS
                        + " gzip members; compress it as a whole");
              }
            })
        .get();
  }

  private static GzipCompressorInputStream.Builder members(InputStream source) {
    return GzipCompressorInputStream.builder()
        .setInputStream(source)
        .setDecompressConcatenated(true);
  }

  private static StreamException invalidFile(IOException cause) {
    return new StreamException(
        ErrorCode.INVALID_RECORD, "the input cannot be read as gzip: " + reason(cause), cause);
  }

  private static String reason(IOException failure) {
    return failure instanceof EOFException
        ? "it is truncated"
        : String.valueOf(failure.getMessage());
  }
}
