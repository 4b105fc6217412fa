package io.millrace.client;

import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The idle arrays of a producer's batches. Their sizes are powers of two, and the largest size. A
 * batch outlives young collections, which would have to copy each new array.
 *
 * <p>Threading: any.
 */
final class ArrayPool {
  private static final int MIN_BYTES = 512;

  private static final Comparator<ArrayDeque<byte[]>> BY_BYTES =
      Comparator.comparingLong(
          arrays -> arrays.isEmpty() ? 0 : (long) arrays.size() * arrays.element().length);

  private final int largestBytes;

  // Guarded by this. The index is the binary logarithm of the size, rounded up.
  private final List<ArrayDeque<byte[]>> bySize =
      Stream.generate(ArrayDeque<byte[]>::new).limit(Integer.SIZE).toList();
  private long idleBytes;

  ArrayPool(int largestBytes) {
    this.largestBytes = largestBytes;
  }

  /** The smallest power of two of the pool that holds so many bytes. */
  static long sizeFor(long bytes) {
    return Math.max(MIN_BYTES, Long.highestOneBit(bytes - 1) << 1);
  }

  /**
   * An array whose content is undefined.
   *
   * @param maxIdleBytes the most that may stay in the pool
   */
  byte[] take(int sizeBytes, long maxIdleBytes) {
    byte[] array = poll(sizeBytes, maxIdleBytes);
    return array == null ? new byte[sizeBytes] : array;
  }

  private synchronized byte @Nullable [] poll(int sizeBytes, long maxIdleBytes) {
    byte[] array = isPooled(sizeBytes) ? arraysOf(sizeBytes).poll() : null;
    idleBytes -= array == null ? 0 : sizeBytes;
    while (idleBytes > Math.max(0, maxIdleBytes)) {
      idleBytes -= Collections.max(bySize, BY_BYTES).removeLast().length;
    }
    return array;
  }

  /** Keeps an array, unless it has another size. */
  synchronized void give(byte[] array) {
    if (isPooled(array.length)) {
      arraysOf(array.length).push(array);
      idleBytes += array.length;
    }
  }

  private boolean isPooled(int sizeBytes) {
    return sizeBytes == largestBytes
        || (sizeBytes < largestBytes && Integer.bitCount(sizeBytes) == 1);
  }

  private ArrayDeque<byte[]> arraysOf(int sizeBytes) {
    return bySize.get(Integer.SIZE - Integer.numberOfLeadingZeros(sizeBytes - 1));
  }
}
