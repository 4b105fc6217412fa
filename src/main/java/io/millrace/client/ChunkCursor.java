package io.millrace.client;

import io.millrace.model.StreamException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The records of a chunk that are not delivered yet.
 *
 * <p>Threading: the loop.
 */
final class ChunkCursor {
  private final RecordChunk.Records records;
  private final ArrayDeque<ConsumerRecord> returned = new ArrayDeque<>(0);
  private @Nullable StreamException unreadable;

  ChunkCursor(RecordChunk chunk) {
    this.records = chunk.records();
  }

  /**
   * Whether a record is left.
   *
   * @throws StreamException if the next batch cannot be read
   */
  boolean hasNext() {
    if (!returned.isEmpty()) {
      return true;
    } else if (unreadable != null) {
      throw unreadable;
    }
    return records.hasNext();
  }

  ConsumerRecord next() {
    return returned.isEmpty() ? records.next() : returned.remove();
  }

  /** The next records, until either limit is reached or a batch cannot be read. */
  List<ConsumerRecord> next(long maxRecords, long maxBytes) {
    List<ConsumerRecord> some = new ArrayList<>();
    try {
      for (long bytes = 0; some.size() < maxRecords && bytes < maxBytes && hasNext(); ) {
        ConsumerRecord record = next();
        some.add(record);
        bytes += record.sizeBytes();
      }
    } catch (StreamException e) {
      unreadable = e;
    }
    return some;
  }

  /** Takes back the last records that it gave. */
  void putBack(List<ConsumerRecord> unused) {
    for (int i = unused.size() - 1; i >= 0; i--) {
      returned.addFirst(unused.get(i));
    }
  }

  /** Skips the present batch, frees its native memory, and returns the offset after it. */
  long skipBatch() {
    unreadable = null;
    return records.skipBatch();
  }
}
