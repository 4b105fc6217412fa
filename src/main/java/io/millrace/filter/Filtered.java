package io.millrace.filter;

import io.millrace.record.BufferSlice;
import io.millrace.record.CompressionType;
import io.millrace.record.RecordBatchBuilder;
import io.millrace.record.RecordReader;
import io.millrace.record.RecordSlice;
import io.millrace.record.StoredRecords;
import java.nio.ByteBuffer;
import java.util.function.LongPredicate;

/**
 * The records that a query has left of a range of offsets.
 *
 * @param batch one uncompressed batch in which they have their original offsets; without bytes if
 *     there are none
 * @param nextOffset the end of the range
 * @param undecodable the records of the range whose key or value the query needed and could not
 *     decode
 * @param damagedEndOffset the end of a damaged batch that begins after the range; -1 if none does
 */
public record Filtered(
    ByteBuffer batch,
    int records,
    long fromOffset,
    long nextOffset,
    long undecodable,
    long damagedEndOffset) {

  /** Finishes a batch, which may have no records. */
  public static Filtered of(
      RecordBatchBuilder batch,
      long fromOffset,
      long nextOffset,
      long undecodable,
      long damagedEndOffset) {
    int records = batch.recordCount();
    ByteBuffer bytes = records == 0 ? ByteBuffer.allocate(0) : batch.build();
    return new Filtered(bytes, records, fromOffset, nextOffset, undecodable, damagedEndOffset);
  }

  /** The batch as a slice that covers the whole range. */
  public RecordSlice slice() {
    return BufferSlice.covering(batch, fromOffset, nextOffset, records);
  }

  /** The records, which the caller closes. */
  public StoredRecords read() {
    return new StoredRecords(batch, fromOffset, nextOffset, Long.MAX_VALUE);
  }

  /** The same range with fewer records; it ends before the first one beyond the limit. */
  public Filtered keeping(LongPredicate offsets, long maxRecords) {
    try (StoredRecords all = read();
        RecordBatchBuilder kept = new RecordBatchBuilder(CompressionType.NONE, 1_024)) {
      for (; all.hasMore(); all.skip()) {
        RecordReader one = all.current();
        if (offsets.test(one.offset())) {
          if (kept.recordCount() >= maxRecords) {
            return of(kept, fromOffset, one.offset(), undecodable, -1);
          }
          kept.appendAt(one);
        }
      }
      return of(kept, fromOffset, nextOffset, undecodable, damagedEndOffset);
    }
  }
}
