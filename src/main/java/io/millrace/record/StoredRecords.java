package io.millrace.record;

import io.millrace.model.StreamException;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The records of stored batches from an offset on, without markers. A damaged batch is not skipped
 * silently: the records before it are read, then {@link #isDamaged} is true until {@link
 * #skipDamaged} is called.
 *
 * <p>Threading: one thread at a time. Close it: decompressors hold native memory.
 */
public final class StoredRecords implements AutoCloseable {
  private final ByteBuffer batches;
  private final long endOffset;
  private final long decompressionBudgetBytes;
  private int batchAt;
  private long nextOffset;
  private boolean recordReady;
  private int maxRecordBytes = Integer.MAX_VALUE;
  private @Nullable RecordReader reader;
  private @Nullable StreamException damage;

  /**
   * @param batches whole batches; best in the heap
   * @param fromOffset earlier records are skipped
   * @param endOffset where reading continues after the batches, if some are missing at their end
   * @param decompressionBudgetBytes a batch that is larger when decompressed counts as damaged
   */
  public StoredRecords(
      ByteBuffer batches, long fromOffset, long endOffset, long decompressionBudgetBytes) {
    this.batches = batches;
    this.batchAt = batches.position();
    this.nextOffset = fromOffset;
    this.endOffset = endOffset;
    this.decompressionBudgetBytes = decompressionBudgetBytes;
  }

  /** Copies a slice, which stays the caller's, to read its records. */
  public static StoredRecords of(RecordSlice slice, long fromOffset, long decompressionBudgetBytes)
      throws IOException {
    return new StoredRecords(
        slice.readAll(), fromOffset, slice.nextOffset(), decompressionBudgetBytes);
  }

  /**
   * Makes these records throw {@link LargeRecordException} at a compressed one above this size.
   * Only {@link #nextOffset} and {@link #close} may be called after that.
   */
  public StoredRecords upTo(int maxBytes) {
    maxRecordBytes = maxBytes;
    return this;
  }

  /** The offset after all records that were passed. */
  public long nextOffset() {
    return nextOffset;
  }

  /** Whether there is another record, or damage to report. */
  public boolean hasMore() {
    return recordReady || damage != null || findRecord();
  }

  /** Whether the next batch is damaged. */
  public boolean isDamaged() {
    return hasMore() && damage != null;
  }

  /**
   * @throws StreamException CORRUPT_MESSAGE or MESSAGE_TOO_LARGE if the next batch is damaged
   */
  public void requireUndamaged() {
    if (hasMore() && damage != null) {
      throw damage;
    }
  }

  /** The record that {@link #hasMore} has found, if it is not damaged. */
  public RecordReader current() {
    RecordReader current = reader;
    if (current == null) {
      BatchHeader.requireValid(batches, batchAt); // No client can check what is made of it.
      current = RecordReader.of(batches, batchAt, decompressionBudgetBytes);
      current.limitRecords(maxRecordBytes);
      reader = current;
    }
    return current;
  }

  /** Moves past that record. */
  public void skip() {
    nextOffset = current().offset() + 1;
    recordReady = false;
  }

  /**
   * Continues after the damaged batch.
   *
   * @return the first offset after it
   * @throws StreamException CODEC_UNAVAILABLE if the batch only seemed damaged for that reason
   */
  public long skipDamaged() {
    if (damage == null) {
      throw new IllegalStateException("nothing is corrupt");
    }
    BatchFault.requireSkippable(damage);
    damage = null;
    endBatch();
    return nextOffset;
  }

  private boolean findRecord() {
    while (batchAt < batches.limit()) {
      try {
        if (!BatchHeader.isControl(batches, batchAt)) {
          RecordReader current = current();
          while (current.advance()) {
            if (current.offset() >= nextOffset) {
              recordReady = true;
              return true;
            }
          }
        }
        endBatch();
      } catch (StreamException e) {
        damage = e;
        return true;
      }
    }
    nextOffset = Math.max(nextOffset, endOffset);
    return false;
  }

  private void endBatch() {
    nextOffset = Math.max(nextOffset, BatchHeader.nextOffset(batches, batchAt));
    batchAt += BatchHeader.sizeBytes(batches, batchAt);
    close();
  }

  @Override
  public void close() {
    RecordReader current = reader;
    reader = null;
    if (current != null) {
      current.close();
    }
  }
}
