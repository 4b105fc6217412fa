package io.millrace.verticle.backup;

import io.millrace.model.InternalTopics;
import io.millrace.record.BatchHeader;
import io.millrace.record.RecordReader;
import io.millrace.record.RecordSlice;
import io.millrace.tier.backup.Catalog.SchemaEntry;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The last record of each key of {@code _schemas}, in the order of the log.
 *
 * <p>Threading: one thread, which it blocks.
 */
final class LastRecords {
  private static final int ENTRY_BYTES = 200;

  private final long maxBytes;
  private final Map<ByteBuffer, SchemaEntry> byKey = new LinkedHashMap<>();
  private long sizeBytes;

  LastRecords(long maxBytes) {
    this.maxBytes = maxBytes;
  }

  /** Adds the records from an offset on, releases the slice, and returns the next offset. */
  long take(RecordSlice slice, long fromOffset) throws IOException {
    try {
      ByteBuffer bytes = slice.readAll();
      for (int at = 0; at < bytes.limit(); at += BatchHeader.sizeBytes(bytes, at)) {
        BatchHeader.requireValid(bytes, at);
        try (RecordReader reader = RecordReader.of(bytes, at, maxBytes)) {
          while (!BatchHeader.isControl(bytes, at) && reader.advance()) {
            ByteBuffer key = reader.key();
            ByteBuffer value = reader.value();
            if (key != null && reader.offset() >= fromOffset) {
              add(new SchemaEntry(copy(key), value == null ? null : copy(value)));
            }
          }
        }
      }
      return slice.nextOffset();
    } finally {
      slice.release();
    }
  }

  private void add(SchemaEntry entry) throws IOException {
    SchemaEntry old = byKey.remove(entry.key());
    byKey.put(entry.key(), entry);
    sizeBytes += sizeOf(entry) - (old == null ? 0 : sizeOf(old));
    if (sizeBytes > maxBytes) {
      throw new IOException(
          "topic %s has more than the %s bytes of state.memory.bytes"
              .formatted(InternalTopics.SCHEMAS, maxBytes));
    }
  }

  private static long sizeOf(SchemaEntry entry) {
    return (long) ENTRY_BYTES
        + entry.key().remaining()
        + (entry.value() == null ? 0 : entry.value().remaining());
  }

  private static ByteBuffer copy(ByteBuffer bytes) {
    return ByteBuffer.allocate(bytes.remaining()).put(bytes.duplicate()).flip();
  }

  List<SchemaEntry> entries() {
    return List.copyOf(byKey.values());
  }
}
