package io.millrace.log;

import io.millrace.model.PartitionId;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * A node's journal of writes, one fsync of which makes the newest records of many logs durable.
 *
 * <p>Threading: safe from any thread.
 */
public interface Journal {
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

  /** The receiver of a log's tail, in place of an fsync of its segment. */
  interface TailSink {
    TailSink NONE = tail -> false;

    /** Returns false if the log must sync the segment itself. Blocking. */
    boolean take(Tail tail) throws IOException;
  }

  /** Tails that become durable together. Used by one thread at a time. */
  interface Commit {
    TailSink sinkFor(PartitionId partition);

    /** Makes all tails durable that were taken. Blocking. */
    void sync() throws IOException;
  }

  /**
   * The bytes for which it has room now, roughly. It takes further tails too, but syncs their
   * segments. Does not block.
   */
  long roomBytes();

  /** Does not block. */
  Commit begin();

  /** The task that makes room, if one is needed and none is under way. Does not block. */
  Optional<LogTask<Boolean>> maintenance();
}
