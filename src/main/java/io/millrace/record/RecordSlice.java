package io.millrace.record;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;
import org.jspecify.annotations.Nullable;

/**
 * A slice of the log: whole, verified record batches of one partition, back to back as they are
 * stored, in a segment file or in memory. A slice starts with one reference, which its receiver
 * releases; while a reference is held, the file stays open and the bytes do not move. The first
 * batch may begin before the requested offset; readers skip those records.
 *
 * <p>Threading: safe to read and to release from any thread.
 */
public interface RecordSlice {
  int sizeBytes();

  /** The base offset of the first batch. */
  long baseOffset();

  /** One more than the last offset of the last batch: where the next read begins. */
  long nextOffset();

  /** How many offsets its batches cover; batches that are hidden from the reader do not count. */
  default long offsetCount() {
    return nextOffset() - baseOffset();
  }

  /**
   * False if each batch is known to have a record other than an erasure marker. Compaction and
   * links leave batches without.
   */
  default boolean mayHaveEmptyBatches() {
    return true;
  }

  /**
   * Transfers up to {@code maxBytes}, starting at {@code position} in the slice, to a channel,
   * without copying them through the heap where the platform allows that.
   *
   * @return the number of bytes transferred, 0 if the channel is full
   * @throws IOException if the file or the channel fails
   */
  long transferTo(WritableByteChannel target, long position, long maxBytes) throws IOException;

  /**
   * Copies bytes, starting at {@code position}, until the target is full or the slice ends. May
   * block to read from disk.
   *
   * @return how many bytes were copied
   */
  int read(ByteBuffer target, long position) throws IOException;

  /** Like {@link #read}, but fails if the slice ends before the target is full. */
  default void readFully(ByteBuffer target, long position) throws IOException {
    int start = target.position();
    while (target.hasRemaining()) {
      if (read(target, position + target.position() - start) <= 0) {
        throw new IOException("a slice of " + sizeBytes() + " bytes ended early");
      }
    }
  }

  /** A copy of all its bytes on the heap. May block to read from disk. */
  default ByteBuffer readAll() throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(sizeBytes());
    readFully(bytes, 0);
    return bytes.flip();
  }

  /**
   * The open file with the slice's bytes, for transports that pass file descriptors to the kernel;
   * null for bytes in memory. Use it only while holding a reference.
   */
  default @Nullable FileChannel file() {
    return null;
  }

  /** The position in {@link #file} at which the slice begins. */
  default long filePosition() {
    return 0;
  }

  /** Adds a reference. */
  RecordSlice retain();

  /** Releases one reference; the last one releases the file. */
  void release();
}
