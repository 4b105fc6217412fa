package io.millrace.schema;

import io.millrace.model.image.PersistentMap;
import io.millrace.model.limit.StateMemory;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Comparator;
import java.util.Optional;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * An immutable map with texts as keys, in their order. Its changed copies share most of its parts.
 *
 * @param sizeOfValue estimates the heap that a value takes
 * @param sizeBytes the estimate for the whole map
 */
record TextMap<V>(PersistentMap<String, V> entries, ToLongFunction<V> sizeOfValue, long sizeBytes) {
  private static final long ENTRY_BYTES = 80;

  static <V> TextMap<V> empty(ToLongFunction<V> sizeOfValue) {
    return new TextMap<>(PersistentMap.empty(Comparator.<String>naturalOrder()), sizeOfValue, 0);
  }

  Optional<V> get(String key) {
    return Optional.ofNullable(entries.get(key));
  }

  /** The values in the order of their keys. */
  Collection<V> values() {
    return entries.values();
  }

  /**
   * A copy in which the key has this value.
   *
   * @param value null to remove the key
   */
  TextMap<V> with(String key, @Nullable V value) {
    return new TextMap<>(
        value == null ? entries.without(key) : entries.with(key, value, priority(key)),
        sizeOfValue,
        sizeBytes + sizeOf(key, value) - sizeOf(key, entries.get(key)));
  }

  private long sizeOf(String key, @Nullable V value) {
    return value == null
        ? 0
        : ENTRY_BYTES + StateMemory.bytesOf(key) + sizeOfValue.applyAsLong(value);
  }

  /** Part of a digest, so that no client can choose names with which the tree becomes a list. */
  private static long priority(String key) {
    byte[] digest = SchemaGuid.newMd5().digest(key.getBytes(StandardCharsets.UTF_8));
    return ByteBuffer.wrap(digest).getLong();
  }
}
