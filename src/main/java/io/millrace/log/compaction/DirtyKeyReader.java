package io.millrace.log.compaction;

import io.millrace.log.segment.BatchInput;
import io.millrace.log.segment.ClosedSegment;
import io.millrace.model.StreamException;
import io.millrace.record.BatchHeader;
import io.millrace.record.RecordReader;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The first phase of a compaction: reads the keys of the dirty segments and the offset of the
 * newest record of each, until the map is full. Aborted batches are skipped, so that they supersede
 * nothing, and so are batches with damaged records although their CRC is right, which stay in the
 * log unchanged.
 *
 * <p>Threading: one thread at a time; blocking.
 */
final class DirtyKeyReader implements Closeable {
  private final Iterator<ClosedSegment> segments;
  private final OffsetMap map;
  private final long decompressionBytes;
  private @Nullable BatchInput input;
  private long endOffset;
  private boolean complete;

  /**
   * @param firstDirtyOffset below this offset every key has only one record
   */
  DirtyKeyReader(
      List<ClosedSegment> dirtySegments,
      long firstDirtyOffset,
      OffsetMap map,
      long decompressionBytes) {
    this.segments = dirtySegments.iterator();
    this.endOffset = firstDirtyOffset;
    this.map = map;
    this.decompressionBytes = decompressionBytes;
  }

  /** Reads about so many more bytes; returns how many it read. */
  long advance(int maxBytes) throws IOException {
    long read = 0;
    while (!complete && read < maxBytes) {
      BatchInput current = input;
      if (current == null) {
        if (!segments.hasNext()) {
          complete = true;
          break;
        }
        input = segments.next().open();
      } else if (current.next()) {
        read += current.sizeBytes();
        take(current);
      } else {
        current.close();
        input = null;
      }
    }
    if (complete) {
      close();
    }
    return read;
  }

  private void take(BatchInput current) throws IOException {
    ByteBuffer buffer = current.buffer();
    int at = current.at();
    if (BatchHeader.recordCount(buffer, at) == 0
        || BatchHeader.isControl(buffer, at)
        || current.isAborted()
        || takeRecords(buffer, at)) {
      endOffset = Math.max(endOffset, BatchHeader.nextOffset(buffer, at));
    } else {
      complete = true; // The map is full.
    }
  }

  private boolean takeRecords(ByteBuffer buffer, int at) throws IOException {
    try (RecordReader reader = RecordReader.of(buffer, at, decompressionBytes)) {
      while (reader.advance()) {
        ByteBuffer key = reader.key();
        boolean isDirty = reader.offset() >= endOffset;
        if (key != null && isDirty && !map.put(key, reader.offset())) {
          endOffset = reader.offset();
          return false;
        }
      }
    } catch (StreamException e) {
      BatchCleaner.requireDamaged(e, buffer, at);
      Compactor.LOG.warn(
          "compaction keeps the batch at offset {} and all later tombstones: its records cannot be read: {}",
          BatchHeader.baseOffset(buffer, at),
          e.getMessage());
    }
    return true;
  }

  boolean isComplete() {
    return complete;
  }

  /** The offset up to which the map covers all records. */
  long endOffset() {
    return endOffset;
  }

  OffsetMap map() {
    return map;
  }

  @Override
  public void close() {
    BatchInput current = input;
    if (current != null) {
      current.close();
    }
    input = null;
    complete = true;
  }
}
