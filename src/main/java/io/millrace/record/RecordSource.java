package io.millrace.record;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of a batch's records, decompressed on demand into chunks that are never overwritten, so
 * that views of them stay valid. Decompression stops at a budget, and memory is allocated only for
 * bytes that were really decompressed, so neither a decompression bomb nor a false length costs
 * more than the budget.
 */
final class RecordSource implements AutoCloseable {
  private static final int CHUNK_BYTES = 32 * 1024;

  private final CompressionType type;
  private final long budgetBytes;
  private final @Nullable InputStream stream;
  private ByteBuffer chunk;
  private int limit;
  private long decompressedBytes;

  private RecordSource(
      CompressionType type,
      ByteBuffer chunk,
      int limit,
      @Nullable InputStream stream,
      long budget) {
    this.type = type;
    this.chunk = chunk;
    this.limit = limit;
    this.stream = stream;
    this.budgetBytes = budget;
  }

  /** The records of an uncompressed batch: the buffer itself up to {@code limit}. */
  static RecordSource plain(ByteBuffer buffer, int limit) {
    return new RecordSource(CompressionType.NONE, buffer, limit, null, 0);
  }

  static RecordSource compressed(CompressionType type, ByteBuffer bytes, long budgetBytes) {
    try {
      InputStream stream = type.decompress(bytes, budgetBytes);
      return new RecordSource(type, ByteBuffer.allocate(CHUNK_BYTES), 0, stream, budgetBytes);
    } catch (StreamException e) {
      throw e;
    } catch (IOException | RuntimeException e) {
      throw undecodable(type, e);
    }
  }

  /** The buffer to which this source's positions refer; it may change with {@link #require}. */
  ByteBuffer chunk() {
    return chunk;
  }

  boolean isCompressed() {
    return stream != null;
  }

  long decompressedBytes() {
    return decompressedBytes;
  }

  /** The end of the bytes that can be read now. */
  int limit() {
    return limit;
  }

  /**
   * Makes {@code count} bytes from {@code at} on readable, or as many as there are.
   *
   * @return the new position in {@link #chunk()} of the byte that was at {@code at}; if there are
   *     fewer than {@code count} bytes before {@link #limit()}, the data ends there
   */
  int require(int at, int count) {
    if (limit - at >= count || stream == null) {
      return at;
    }
    return refill(stream, at, count);
  }

  private int refill(InputStream from, int at, int count) {
    int start = at;
    while (limit - start < count) {
      if (limit == chunk.capacity()) {
        int held = limit - start;
        long wantedBytes = Math.min(2L * held, (long) count + CHUNK_BYTES);
        ByteBuffer next = ByteBuffer.allocate(Math.max(CHUNK_BYTES, Math.toIntExact(wantedBytes)));
        next.put(0, chunk, start, held);
        chunk = next;
        start = 0;
        limit = held;
      }
      int read = readInto(from);
      if (read < 0) {
        break;
      }
      limit += read;
    }
    return start;
  }

  private int readInto(InputStream from) {
    int read;
    try {
      read = from.read(chunk.array(), chunk.arrayOffset() + limit, chunk.capacity() - limit);
    } catch (IOException | RuntimeException e) {
      // The codecs report damaged data with a dozen kinds of unchecked exceptions.
      throw undecodable(type, e);
    }
    decompressedBytes += Math.max(read, 0);
    if (decompressedBytes > budgetBytes) {
      throw new StreamException(
          ErrorCode.MESSAGE_TOO_LARGE,
          "the records of a batch are more than " + budgetBytes + " bytes decompressed");
    }
    return read;
  }

  /** Blames the batch only if its codec works on a sample. */
  private static StreamException undecodable(CompressionType type, Exception cause) {
    type.codec().requireWorking();
    Throwable root = cause;
    while (root.getCause() != null) {
      root = root.getCause(); // The codecs wrap the actual exception in one or two others.
    }
    if (root instanceof OutOfMemoryError) {
      return new StreamException(
          ErrorCode.CODEC_UNAVAILABLE, "the " + type + " codec is out of memory", cause);
    }
    return new StreamException(
        ErrorCode.CORRUPT_MESSAGE,
        "the records of a batch cannot be decompressed: " + root.getMessage(),
        cause);
  }

  @Override
  public void close() {
    if (stream != null) {
      try {
        stream.close();
      } catch (IOException | RuntimeException e) {
        throw undecodable(type, e);
      }
    }
  }
}
