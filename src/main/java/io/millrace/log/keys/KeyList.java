package io.millrace.log.keys;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.PriorityQueue;

/**
 * A list of keys, each with a number, in three arrays. The collector has no object to trace for a
 * key.
 *
 * <p>Threading: one thread at a time.
 */
final class KeyList {
  private byte[] bytes = new byte[0];
  private int[] ends = new int[0];
  private long[] values = new long[0];
  private int size;

  void add(byte[] source, int from, int to, long value) {
    int at = append(to - from, value);
    System.arraycopy(source, from, bytes, at, to - from);
  }

  void add(ByteBuffer key, long value) {
    int at = append(key.remaining(), value);
    key.get(key.position(), bytes, at, key.remaining());
  }

  /** Adds an entry; returns the position for its key. */
  private int append(int keyBytes, long value) {
    int at = keyBytes();
    int end = at + keyBytes;
    if (end > bytes.length) {
      bytes = Arrays.copyOf(bytes, end + end / 2);
    }
    if (size == ends.length) {
      ends = Arrays.copyOf(ends, 4 + size + size / 2);
      values = Arrays.copyOf(values, ends.length);
    }
    ends[size] = end;
    values[size++] = value;
    return at;
  }

  /** A copy for another thread, which holds as long as this list is not cleared. */
  KeyList snapshot() {
    KeyList copy = new KeyList();
    copy.bytes = bytes;
    copy.ends = ends;
    copy.values = Arrays.copyOf(values, size);
    copy.size = size;
    return copy;
  }

  /** The keys of a range in their order. They are sorted only as far as they are read. */
  KeyCursor sorted(KeyRange range) {
    PriorityQueue<Integer> rest =
        new PriorityQueue<>(
            (left, right) ->
                Arrays.compareUnsigned(bytes, from(left), to(left), bytes, from(right), to(right)));
    for (int index = 0; index < size; index++) {
      if (range.contains(bytes, from(index), to(index))) {
        rest.add(index);
      }
    }
    return new KeyCursor() {
      @Override
      boolean advance() {
        Integer next = rest.poll();
        return next != null && moveTo(KeyList.this.bytes, from(next), to(next), values[next]);
      }
    };
  }

  boolean hasAt(int index, byte[] key, int from, int to) {
    return Arrays.equals(bytes, from(index), to(index), key, from, to);
  }

  /** The array that has all keys, each between its {@link #from} and {@link #to}. */
  byte[] bytes() {
    return bytes;
  }

  int from(int index) {
    return index == 0 ? 0 : ends[index - 1];
  }

  int to(int index) {
    return ends[index];
  }

  long value(int index) {
    return values[index];
  }

  void setValue(int index, long value) {
    values[index] = value;
  }

  int size() {
    return size;
  }

  int keyBytes() {
    return from(size);
  }

  long heapBytes() {
    return bytes.length + (long) ends.length * (Integer.BYTES + Long.BYTES);
  }

  void clear() {
    size = 0;
  }
}
