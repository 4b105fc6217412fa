package io.millrace.schema;

import io.millrace.model.config.SchemaSettings;
import io.millrace.model.memory.Budget;
import io.millrace.model.memory.MemoryPlan;
import io.millrace.schema.format.ParsedSchema;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The heap for work with schemas ({@code schema.memory.bytes}): for those that are being parsed or
 * compared, for values that are being converted, and with what is left for parsed schemas that are
 * kept, of which the least recently used go first. Nobody waits for it. The kept schemas give way
 * to the node's lasting budgets.
 *
 * <p>Invariants: {@code reservedBytes + keptBytes <= limitBytes}; large reservations leave an
 * eighth, so that one large schema does not stop the decoding of records with small ones.
 *
 * <p>Threading: any thread.
 */
final class SchemaMemory {
  private static final int SMALL_SHARE = 64;

  /** So many stay whatever the node has left, or a reader might never have all its schemas. */
  private static final int MIN_KEPT = 8;

  private final MemoryPlan plan;
  private final long limitBytes;
  private final Map<Object, Kept> kept = new LinkedHashMap<>(16, 0.75f, true);
  private long keptBytes;
  private long reservedBytes;
  private volatile long usedBytes;

  /** A parsed schema with its estimated heap. */
  record Kept(ParsedSchema schema, long sizeBytes) {}

  SchemaMemory(MemoryPlan plan) {
    this.plan = plan;
    this.limitBytes = plan.ceilingBytes(Budget.SCHEMAS);
    plan.registerCache(() -> usedBytes, this::evict);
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
    if (reservedBytes > heldBytes) {
      // Only beside other work, since a stored schema has to be usable on a full node too.
      most = Math.min(most, Math.max(limitBytes / 4, plan.limitBytes(Budget.SCHEMAS)));
    }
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
    usedBytes = reservedBytes + keptBytes;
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

  private synchronized void evict() {
    long roomBytes = plan.limitBytes(Budget.SCHEMAS);
    Iterator<Kept> eldestFirst = kept.values().iterator();
    while (reservedBytes + keptBytes > (kept.size() > MIN_KEPT ? roomBytes : limitBytes)) {
      keptBytes -= eldestFirst.next().sizeBytes();
      eldestFirst.remove();
    }
    usedBytes = reservedBytes + keptBytes;
  }
}
