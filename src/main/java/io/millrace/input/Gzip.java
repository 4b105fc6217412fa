package io.millrace.input;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.CRC32;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;

/**
 * The decompression of gzip (RFC 1952) in memory, up to a limit. {@code GZIPInputStream} is not
 * used: it takes a damaged second member for the end, and recurses for each empty one.
 */
public final class Gzip {
  private static final short MAGIC = (short) 0x8b1f;
  private static final int DEFLATE = 8;
  private static final int HEADER_CRC = 2;
  private static final int EXTRA = 4;
  private static final int NAME = 8;
  private static final int COMMENT = 16;

  /** The time, the extra flags and the operating system. */
  private static final int UNUSED_HEADER_BYTES = 6;

  private static final int USUAL_RATIO = 16;

  private final ByteBuffer in;
  private final int maxBytes;
  private byte[] out;
  private int size;

  private Gzip(byte[] compressed, int maxBytes) {
    this.in = ByteBuffer.wrap(compressed).order(ByteOrder.LITTLE_ENDIAN);
    this.maxBytes = maxBytes;
    // One byte more shows that the limit is exceeded.
    this.out = new byte[(int) Math.min(maxBytes, (long) USUAL_RATIO * compressed.length) + 1];
  }

  /** Whether the bytes begin as gzip does. */
  public static boolean isAtStartOf(byte[] bytes) {
    return bytes.length >= 2 && bytes[0] == (byte) MAGIC && bytes[1] == (byte) (MAGIC >> 8);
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
    Gzip gzip = new Gzip(compressed, maxBytes);
    Inflater inflater = new Inflater(true);
    try {
      do {
        gzip.skipHeader();
        if (!gzip.inflate(inflater)) {
          return Optional.empty();
        }
      } while (gzip.in.hasRemaining());
      return Optional.of(Arrays.copyOf(gzip.out, gzip.size));
    } catch (BufferUnderflowException e) {
      throw invalid("it is truncated");
    } catch (DataFormatException e) {
      throw invalid(String.valueOf(e.getMessage()));
    } finally {
      inflater.end();
    }
  }

  private void skipHeader() throws DataFormatException {
    int start = in.position();
    if (in.getShort() != MAGIC || in.get() != DEFLATE) {
      throw new DataFormatException("there is no gzip header at byte " + start);
    }
    int flags = in.get();
    skip(UNUSED_HEADER_BYTES);
    skip((flags & EXTRA) == 0 ? 0 : Short.toUnsignedInt(in.getShort()));
    for (int text : new int[] {NAME, COMMENT}) {
      boolean hasMore = (flags & text) != 0;
      while (hasMore) {
        hasMore = in.get() != 0;
      }
    }
    skip((flags & HEADER_CRC) == 0 ? 0 : Short.BYTES);
  }

  private void skip(int bytes) {
    if (bytes > in.remaining()) {
      throw new BufferUnderflowException();
    }
    in.position(in.position() + bytes);
  }

  /** Reads a member's data and trailer; false once the limit is exceeded. */
  private boolean inflate(Inflater inflater) throws DataFormatException {
    int start = size;
    inflater.reset();
    inflater.setInput(in);
    while (!inflater.finished()) {
      if (size == out.length) {
        out = Arrays.copyOf(out, (int) Math.min(maxBytes + 1L, 2L * size));
      }
      int added = inflater.inflate(out, size, out.length - size);
      size += added;
      if (size > maxBytes) {
        return false;
      } else if (added == 0 && !inflater.finished()) {
        throw new BufferUnderflowException();
      }
    }
    CRC32 crc = new CRC32();
    crc.update(out, start, size - start);
    if (in.getInt() != (int) crc.getValue() || in.getInt() != size - start) {
      throw new DataFormatException("its checksum does not match");
    }
    return true;
  }

  private static StreamException invalid(String reason) {
    return new StreamException(ErrorCode.INVALID_REQUEST, "the body is not valid gzip: " + reason);
  }
}
