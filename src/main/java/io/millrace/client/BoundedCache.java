package io.millrace.client;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A cache for what is derived from schemas. It is emptied when it is full.
 *
 * <p>Threading: any; two threads may compute the same entry, and neither waits for the other.
 */
final class BoundedCache<K, V> {
  private static final int MAX_ENTRIES = 1_000;

  private final Map<K, V> entries = new ConcurrentHashMap<>();

  @Nullable V get(K key) {
    return entries.get(key);
  }

  V get(K key, Supplier<V> compute) {
    V known = entries.get(key);
    if (known == null) {
      known = compute.get();
      put(key, known);
    }
    return known;
  }

  void put(K key, V value) {
    if (entries.size() >= MAX_ENTRIES) {
      entries.clear();
    }
    entries.put(key, value);
  }
}
