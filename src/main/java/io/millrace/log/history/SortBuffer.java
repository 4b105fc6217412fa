package io.millrace.log.history;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** The pairs of a term and an address for one new index file, in a bounded amount of memory. */
final class SortBuffer {
  /** The memory of a pair besides its term. */
  private static final int PAIR_BYTES = Integer.BYTES + 2 * Long.BYTES;

  private static final int INDEX_BITS = 20;
  private static final int INDEX_MASK = (1 << INDEX_BITS) - 1;
  private static final int LENGTH_BITS = 3;
  private static final int STEP_BYTES = 5;

  private final int maxBytes;
  private byte[] terms = new byte[4_096];
  private int[] starts = new int[257];
  private long[] addresses = new long[256];
  private int size;

  /**
   * @param maxBytes at most 20 MiB, so that the index of a pair fits its bits
   */
  SortBuffer(int maxBytes) {
    this.maxBytes = maxBytes;
  }

  int size() {
    return size;
  }

  boolean isFull() {
    return starts[size] + size * PAIR_BYTES >= maxBytes;
  }

  /** Adds a pair whose address is not below that of the one before. */
  void add(byte kind, ByteBuffer key, long address) {
    int start = starts[size];
    int keyBytes = Math.min(key.remaining(), Terms.MAX_KEY_BYTES);
    if (start + Terms.MAX_BYTES > terms.length) {
      terms = Arrays.copyOf(terms, 2 * terms.length);
    }
    if (size == addresses.length) {
      addresses = Arrays.copyOf(addresses, 2 * size);
      starts = Arrays.copyOf(starts, 2 * size + 1);
    }
    terms[start] = kind;
    key.get(key.position(), terms, start + 1, keyBytes);
    addresses[size++] = address;
    starts[size] = start + 1 + keyBytes;
  }

  void truncate(int pairs) {
    size = pairs;
  }

  void writeTo(TreeWriter writer) throws IOException {
    long[] order = new long[size];
    Arrays.setAll(order, index -> index);
    sort(order, 0, size, 0);
    for (long entry : order) {
      int index = (int) (entry & INDEX_MASK);
      writer.add(terms, starts[index], starts[index + 1] - starts[index], addresses[index]);
    }
  }

  /**
   * Sorts pairs whose terms are equal up to a depth. Each becomes one number: the next five bytes,
   * how many are left, and its index. Runs that are still equal are sorted five bytes deeper.
   */
  private void sort(long[] order, int from, int to, int depth) {
    for (int i = from; i < to; i++) {
      int index = (int) (order[i] & INDEX_MASK);
      int left = bytesLeft(order[i], depth);
      long bytes = 0;
      for (int step = 0; step < STEP_BYTES; step++) {
        bytes =
            (bytes << Byte.SIZE) | (step < left ? terms[starts[index] + depth + step] & 0xff : 0);
      }
      order[i] = (((bytes << LENGTH_BITS) | Math.min(left, STEP_BYTES + 1)) << INDEX_BITS) | index;
    }
    Arrays.sort(order, from, to);
    for (int start = from, end = from; start < to; start = end) {
      while (end < to && (order[end] >>> INDEX_BITS) == (order[start] >>> INDEX_BITS)) {
        end++;
      }
      if (end - start > 1 && bytesLeft(order[start], depth) > STEP_BYTES) {
        sort(order, start, end, depth + STEP_BYTES);
      }
    }
  }

  private int bytesLeft(long entry, int depth) {
    int index = (int) (entry & INDEX_MASK);
    return starts[index + 1] - starts[index] - depth;
  }
}
