package io.millrace.input;

import io.millrace.model.ErrorCode;
import io.millrace.model.PublicReason;
import io.millrace.model.StreamException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.zip.CRC32;
import java.util.zip.DataFormatException;
import java.util.zip.Inflater;

/**
 * The content of all members of a gzip stream (RFC 1952). {@code GZIPInputStream} is not used: it
 * takes a damaged header or a pause after a member for the end, and recurses for each empty member.
 *
 * <p>A read throws a {@link StreamException} if the stream is truncated or corrupt.
 */
public final class GzipInput extends InputStream {
  static final int MAGIC = 0x8b1f;
  private static final int DEFLATE = 8;
  private static final int HEADER_CRC = 2;
  private static final int EXTRA = 4;
  private static final int NAME = 8;
  private static final int COMMENT = 16;

  /** The time, the extra flags and the operating system. */
  private static final int UNUSED_HEADER_BYTES = 6;

  private static final int BUFFER_BYTES = 8192;

  private final InputStream source;
  private final boolean isFile;
  private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES).limit(0);
  private final Inflater inflater = new Inflater(true);
  private final CRC32 crc = new CRC32();
  private long sourceBytes;
  private boolean isInMember;

  private GzipInput(InputStream source, boolean isFile) {
    this.source = source;
    this.isFile = isFile;
  }

  /** Reads a file or a pipe. As for the gzip program, zeros may pad its end. */
  public static GzipInput ofFile(InputStream source) {
    return new GzipInput(source, true);
  }

  static GzipInput ofBody(byte[] body) {
    return new GzipInput(new ByteArrayInputStream(body), false);
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
  }

  @Override
  public int read(byte[] target, int offset, int length) throws IOException {
    if (length == 0) {
      return 0;
    }
    while (isInMember || beginMember()) {
      int added = inflate(target, offset, length);
      if (added > 0) {
        crc.update(target, offset, added);
        return added;
      } else if (inflater.finished()) {
        endMember();
      } else {
        requireInput();
      }
    }
    return -1;
  }

  private int inflate(byte[] target, int offset, int length) {
    try {
      inflater.setInput(buffer);
      return inflater.inflate(target, offset, length);
    } catch (DataFormatException e) {
      throw invalid(String.valueOf(e.getMessage()));
    }
  }

  /** Reads a header; false at the end of the stream. */
  private boolean beginMember() throws IOException {
    long start = sourceBytes - buffer.remaining();
    boolean isPadded = false;
    while (isFile && hasInput() && buffer.get(buffer.position()) == 0) {
      isPadded = true;
      skipInput(1);
    }
    if (start > 0 && !hasInput()) {
      return false;
    } else if (isPadded || number(Short.BYTES) != MAGIC || number(1) != DEFLATE) {
      throw invalid("there is no gzip header at byte " + start);
    }
    int flags = number(1);
    skipInput(UNUSED_HEADER_BYTES);
    skipInput((flags & EXTRA) == 0 ? 0 : number(Short.BYTES));
    for (int text : new int[] {NAME, COMMENT}) {
      boolean hasMore = (flags & text) != 0;
      while (hasMore) {
        hasMore = number(1) != 0;
      }
    }
    skipInput((flags & HEADER_CRC) == 0 ? 0 : Short.BYTES);
    isInMember = true;
    return true;
  }

  private void endMember() throws IOException {
    if (number(Integer.BYTES) != (int) crc.getValue()
        || number(Integer.BYTES) != (int) inflater.getBytesWritten()) {
      throw invalid("its checksum does not match");
    }
    inflater.reset();
    crc.reset();
    isInMember = false;
  }

  /** Reads a little-endian number of up to four bytes. */
  private int number(int bytes) throws IOException {
    int value = 0;
    for (int at = 0; at < bytes; at++) {
      requireInput();
      value |= Byte.toUnsignedInt(buffer.get()) << (Byte.SIZE * at);
    }
    return value;
  }

  private void skipInput(int bytes) throws IOException {
    for (int at = 0; at < bytes; at++) {
      number(1);
    }
  }

  private void requireInput() throws IOException {
    if (!hasInput()) {
      throw invalid("it is truncated");
    }
  }

  /** Waits until the buffer has a byte; false if the source has ended. */
  private boolean hasInput() throws IOException {
    if (!buffer.hasRemaining()) {
      int added = Math.max(0, source.read(buffer.array()));
      buffer.clear().limit(added);
      sourceBytes += added;
    }
    return buffer.hasRemaining();
  }

  private StreamException invalid(String reason) {
    return isFile
        ? new StreamException(ErrorCode.INVALID_RECORD, "the input is not valid gzip: " + reason)
        : new StreamException(
            ErrorCode.INVALID_REQUEST,
            "the body is not valid gzip: " + reason,
            new PublicReason("the body is not valid gzip"),
            null);
  }

  @Override
  public void close() throws IOException {
    inflater.end();
    source.close();
  }
}
