package io.millrace.record;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * The output for the records of one batch, with room for the batch's header before them: one array
 * without compression, otherwise a codec that gets the array's content in pieces of some KiB. The
 * codec is opened for the first piece, so an output with few records takes little memory.
 *
 * <p>Threading: one thread at a time. Close it: compressors hold native memory.
 */
final class RecordOutput implements AutoCloseable {
  static final int PIECE_BYTES = 16 * 1024;
  private static final int MIN_CAPACITY_BYTES = BatchHeader.SIZE_BYTES + 64;
  private static final int MAX_ARRAY_BYTES = Integer.MAX_VALUE - 8;

  private final CompressionType compression;
  private final int expectedBytes;
  private @Nullable ByteBufferOutputStream compressed;
  private @Nullable OutputStream codec;
  private byte[] bytes;
  private int at;
  private long heldBackBytes; // At most this many are in the codec and not in its output yet.
  private int lastPosition;
  private boolean closed;

  /**
   * @param expectedBytes the expected size of the batch; it grows beyond it
   */
  RecordOutput(CompressionType compression, int expectedBytes) {
    this(
        compression,
        new byte
            [compression == CompressionType.NONE
                ? expectedBytes
                : Math.min(expectedBytes, PIECE_BYTES)],
        expectedBytes);
  }

  /**
   * @param memory holds the batch if it is not compressed and fits
   */
  RecordOutput(CompressionType compression, byte[] memory, int expectedBytes) {
    bytes = memory.length < MIN_CAPACITY_BYTES ? new byte[MIN_CAPACITY_BYTES] : memory;
    compression.requireCodec();
    this.compression = compression;
    this.expectedBytes = Math.max(expectedBytes, MIN_CAPACITY_BYTES);
    at = compression == CompressionType.NONE ? BatchHeader.SIZE_BYTES : 0;
  }

  /** The array to write the next {@code count} bytes to, from {@link #position} on. */
  byte[] reserve(int count) {
    int needed = Math.addExact(at, count);
    if (needed > bytes.length) {
      long doubled = Math.min(2L * bytes.length, MAX_ARRAY_BYTES);
      bytes = Arrays.copyOf(bytes, (int) Math.max(needed, doubled));
    }
    return bytes;
  }

  /** Continues in another array, which has room for all that was written to the present one. */
  void moveTo(byte[] memory) {
    System.arraycopy(bytes, 0, memory, 0, at);
    bytes = memory;
  }

  int position() {
    return at;
  }

  /** A record was written, up to this position. */
  void wrote(int position) {
    at = position;
    if (at >= PIECE_BYTES) {
      compressPiece();
    }
  }

  private void compressPiece() {
    if (compression == CompressionType.NONE) {
      return;
    }
    if (compressed == null || codec == null) {
      compressed = new ByteBufferOutputStream(expectedBytes);
      compressed.position(BatchHeader.SIZE_BYTES);
      codec = compression.compressTo(compressed);
      lastPosition = compressed.position();
    }
    try {
      codec.write(bytes, 0, at);
    } catch (IOException e) {
      throw new UncheckedIOException("the codec writes to memory only", e);
    }
    heldBackBytes += at;
    if (compressed.position() > lastPosition) {
      // The codec wrote a block: it now holds back at most the chunk just passed in.
      lastPosition = compressed.position();
      heldBackBytes = at;
    }
    at = 0;
  }

  /**
   * The size that the batch would have if it were finished now: exact without compression,
   * otherwise as if the codec could not compress what it holds back.
   */
  long sizeBytes() {
    if (compression == CompressionType.NONE) {
      return at;
    }
    return (compressed == null ? BatchHeader.SIZE_BYTES : compressed.position())
        + heldBackBytes
        + at;
  }

  /** Closes the output; returns the batch, whose header is still to be written. */
  ByteBuffer finish() {
    compressPiece();
    close();
    return compressed == null ? ByteBuffer.wrap(bytes, 0, at) : compressed.buffer().flip();
  }

  boolean isClosed() {
    return closed;
  }

  @Override
  public void close() {
    if (!closed && codec != null) {
      try {
        codec.close();
      } catch (IOException e) {
        throw new UncheckedIOException("the codec writes to memory only", e);
      }
    }
    closed = true;
  }
}
