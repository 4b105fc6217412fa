package io.millrace.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.function.Predicate;

/**
 * A flush of a log that has begun. Running it syncs the log's own files, and returns the durable
 * end offset. It need not run if the {@link WriteAheadLog} has made its tail durable.
 */
public interface Flush extends LogTask<Long> {
  /** The largest tail that is worth being written twice. */
  int MAX_TAIL_BYTES = 64 << 10;

  /**
   * The whole batches at the end of a segment that are not durable yet; all before them is.
   *
   * @param writer the log's own open file of the segment, which it may close after the flush
   * @param segment the base offset of the segment
   * @param copy fills a buffer with the bytes, unless they are no longer in memory
   */
  record Tail(
      Path file,
      DiskFile writer,
      long segment,
      int position,
      int sizeBytes,
      long endOffset,
      Predicate<ByteBuffer> copy) {}

  /** The receiver of a tail. It throws if the segment cannot be read; the flush then fails. */
  interface Receiver {
    void take(Tail tail) throws IOException;
  }

  /**
   * Hands out the tail, if that is all to flush and no truncation has begun. A truncation waits for
   * the receiver. Blocking; from any thread.
   */
  default void offerTail(Receiver receiver) {}
}
