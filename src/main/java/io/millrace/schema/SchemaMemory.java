package io.millrace.schema;

import io.millrace.model.config.SchemaSettings;
import io.millrace.schema.format.ParsedSchema;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The heap for work with schemas ({@code schema.memory.bytes}): for those that are being parsed or
 * compared, for values that are being converted, and with what is left for parsed schemas that are
 * kept, of which the least recently used go first. Nobody waits for it.
 *
 * <p>Invariants: {@code reservedBytes + keptBytes <= limitBytes}; large reservations leave an
 * eighth, so that one large schema does not stop the decoding of records with small ones.
 *
 * <p>Threading: any thread.
 */
final class SchemaMemory {
  private static final int SMALL_SHARE = 64;

  private final long limitBytes;
  private final Map<Object, Kept> kept = new LinkedHashMap<>(16, 0.75f, true);
  private long keptBytes;
  private long reservedBytes;

  /** A parsed schema with its estimated heap. */
  record Kept(ParsedSchema schema, long sizeBytes) {}

  SchemaMemory(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  /** The most that one piece of work may hold. */
  long largestBytes() {
    return limitBytes - limitBytes / 8;
  }

  /**
   * Reserves memory.
   *
   * @param heldBytes what the same work has reserved already
   * @throws SchemaMemoryException if there is not enough
   */
  synchronized void reserve(long sizeBytes, long heldBytes) {
    if (heldBytes + sizeBytes > largestBytes()) {
      throw new SchemaMemoryException(
          String.format(
              "the schema, with those that it refers to or is compared with, takes about %s bytes"
                  + " of memory, and at most %s are allowed; use smaller schemas, or raise %s and"
                  + " the heap",
              heldBytes + sizeBytes, largestBytes(), SchemaSettings.SCHEMA_MEMORY_BYTES),
          false);
    }
    long most = sizeBytes <= limitBytes / SMALL_SHARE ? limitBytes : largestBytes();
    if (reservedBytes + sizeBytes > most) {
      throw new SchemaMemoryException(
          "other requests use the memory for schemas (%s); retry shortly"
              .formatted(SchemaSettings.SCHEMA_MEMORY_BYTES),
          true);
    }
    reservedBytes += sizeBytes;
    evict();
  }

  synchronized void release(long sizeBytes) {
    reservedBytes -= sizeBytes;
  }

  synchronized @Nullable Kept find(Object key) {
    return kept.get(key);
  }

  /** Keeps a schema for as long as its memory is not needed. */
  synchronized void keep(Object key, Kept parsed) {
    if (kept.putIfAbsent(key, parsed) == null) {
      keptBytes += parsed.sizeBytes();
      evict();
    }
  }

  private void evict() {
    Iterator<Kept> eldestFirst = kept.values().iterator();
    while (reservedBytes + keptBytes > limitBytes) {
      keptBytes -= eldestFirst.next().sizeBytes();
      eldestFirst.remove();
    }
  }
}
