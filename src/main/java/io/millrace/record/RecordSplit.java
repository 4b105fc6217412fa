package io.millrace.record;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The records of one read, sorted into a batch for each receiver that wants some of them. Aborted
 * records and transaction markers are left out. The split fails at a damaged batch, or if a record
 * or the copies grow too large. The receivers then need the read as it is.
 *
 * <p>Threading: one thread at a time. Close it: decompressors hold native memory.
 *
 * @param <R> a receiver
 */
public final class RecordSplit<R> implements AutoCloseable {
  private static final int MAX_BATCH_BYTES = 1 << 20;
  private static final int MAX_TOTAL_BYTES = 4 * MAX_BATCH_BYTES;

  private final ReadResult read;
  private final long fromOffset;
  private final boolean isCompacted;
  private final StoredRecords records;
  private final Map<R, Copy> copies = new HashMap<>();
  private long totalBytes;
  private boolean hasFailed;

  private static final class Copy {
    private final RecordBatchBuilder batch = new RecordBatchBuilder(CompressionType.NONE, 512);
    private @Nullable ByteBuffer built;
    private long lastOffset = -1;

    ByteBuffer bytes() {
      if (built == null) {
        built = batch.build();
      }
      return built;
    }
  }

  /**
   * @param read one with records, which stay the caller's
   */
  public RecordSplit(ReadResult read, long fromOffset, long decompressionBudgetBytes)
      throws IOException {
    this.read = read;
    this.fromOffset = fromOffset;
    this.isCompacted = read.isCompactedFrom(fromOffset);
    RecordSlice visible = CommittedSlice.of(read, read.slice().orElseThrow());
    this.records =
        StoredRecords.of(visible, fromOffset, decompressionBudgetBytes).upTo(MAX_BATCH_BYTES);
  }

  /** Whether there is another record. */
  public boolean hasMore() {
    try {
      hasFailed = hasFailed || records.isDamaged();
    } catch (LargeRecordException e) {
      hasFailed = true;
    }
    return !hasFailed && records.hasMore();
  }

  public RecordReader current() {
    return records.current();
  }

  /** Adds the current record to a receiver's batch, unless that has it. */
  public void copyTo(R receiver) {
    RecordReader record = records.current();
    Copy copy = copies.computeIfAbsent(receiver, first -> new Copy());
    if (hasFailed || copy.lastOffset == record.offset()) {
      return;
    }
    long batchBytes = copy.batch.sizeWithBytes(record.key(), record.value(), record.headers());
    totalBytes += batchBytes - copy.batch.sizeBytes();
    hasFailed =
        batchBytes > MAX_BATCH_BYTES
            || totalBytes > MAX_TOTAL_BYTES
            || !copy.batch.reaches(record.offset());
    if (!hasFailed) {
      copy.batch.appendAt(record);
      copy.lastOffset = record.offset();
    }
  }

  /** Moves past the current record. */
  public void skip() {
    records.skip();
  }

  public boolean hasFailed() {
    return hasFailed;
  }

  /** The read with only a receiver's records, after the last record. Its slice is on the heap. */
  public ReadResult resultFor(R receiver) {
    Copy copy = copies.get(receiver);
    int count = copy == null ? 0 : copy.batch.recordCount();
    ByteBuffer batch = copy == null ? ByteBuffer.allocate(0) : copy.bytes();
    return read.withIndexed(
        BufferSlice.covering(batch, fromOffset, records.nextOffset(), count),
        new IndexedRead(count, 0, true, isCompacted));
  }

  @Override
  public void close() {
    records.close();
    copies.values().forEach(copy -> copy.batch.close());
  }
}
