package io.millrace.link;

import io.millrace.model.StreamException;
import io.millrace.record.BatchHeader;
import io.millrace.record.RecordReader;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A cursor over the records of one reply, with aborted ones and the markers of transactions. Its
 * methods throw a {@link StreamException} for batches that no log can have.
 */
public final class FetchedRecords implements AutoCloseable {
  private final Iterator<ByteBuffer> batches;
  private final long fromOffset;
  private final long nextOffset;
  private final int maxBatchBytes;
  private @Nullable RecordReader reader;

  /**
   * @param maxBatchBytes the limit of one batch when it is decompressed
   */
  public FetchedRecords(SourceReply.Fetched reply, long fromOffset, int maxBatchBytes) {
    List<ByteBuffer> all = MirrorBatches.split(reply, fromOffset, -1);
    this.batches = all.iterator();
    this.fromOffset = fromOffset;
    this.nextOffset =
        all.isEmpty() ? fromOffset : BatchHeader.nextOffset(all.get(all.size() - 1), 0);
    this.maxBatchBytes = maxBatchBytes;
  }

  /** The offset behind the last batch. */
  long nextOffset() {
    return nextOffset;
  }

  /** The reader at the next record; null if there is none before this offset. */
  @Nullable RecordReader nextBefore(long endOffset) {
    while (true) {
      while (reader != null && reader.advance()) {
        if (reader.offset() >= fromOffset) {
          return reader.offset() < endOffset ? reader : null;
        }
      }
      close();
      if (!batches.hasNext()) {
        return null;
      }
      ByteBuffer batch = batches.next();
      BatchHeader.requireValid(batch, 0);
      if (BatchHeader.recordCount(batch, 0) > 0
          && (!BatchHeader.isControl(batch, 0) || BatchHeader.isTransactional(batch, 0))) {
        reader = RecordReader.of(batch, 0, maxBatchBytes);
      }
    }
  }

  @Override
  public void close() {
    if (reader != null) {
      reader.close();
      reader = null;
    }
  }
}
