package io.millrace.filter;

import io.millrace.model.keys.KeyRanges;
import io.millrace.record.RecordReader;
import io.millrace.schema.format.SchemaPrefix;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The keys and prefixes that the readers of another node want. A partition's leader sends that node
 * only the records that pass. It checks no condition, ticket or permission: the readers' node does.
 *
 * <p>Threading: changed on one thread, and read on any.
 */
public final class KeySieve {
  /** The heap of a key without its bytes. */
  private static final int RANGE_BYTES = 120;

  private final Set<ByteBuffer> keys = ConcurrentHashMap.newKeySet();
  private final Set<ByteBuffer> prefixes = ConcurrentHashMap.newKeySet();

  /** The lengths that prefixes have or had, in ascending order. */
  private volatile int[] prefixLengths = {};

  private volatile boolean withEncoded;
  private long heapBytes;

  /** An estimate of the heap that a key or prefix takes in a sieve. */
  public static int heapBytesOf(KeyRanges.Range range) {
    return RANGE_BYTES + range.bytes().size();
  }

  /**
   * Changes the sieve. Meanwhile it passes all keys that it passes both before and afterwards.
   *
   * @param passesEncoded whether every key that names a schema passes
   */
  public void change(
      List<KeyRanges.Range> added, List<KeyRanges.Range> removed, boolean passesEncoded) {
    for (KeyRanges.Range range : added) {
      if (setOf(range).add(ByteBuffer.wrap(range.bytes().array()))) {
        heapBytes += heapBytesOf(range);
      }
      int length = range.bytes().size();
      if (range.isPrefix() && Arrays.binarySearch(prefixLengths, length) < 0) {
        addPrefixLength(length);
      }
    }
    for (KeyRanges.Range range : removed) {
      if (setOf(range).remove(ByteBuffer.wrap(range.bytes().array()))) {
        heapBytes -= heapBytesOf(range);
      }
    }
    withEncoded = passesEncoded;
  }

  private void addPrefixLength(int length) {
    int[] lengths = Arrays.copyOf(prefixLengths, prefixLengths.length + 1);
    lengths[lengths.length - 1] = length;
    Arrays.sort(lengths);
    prefixLengths = lengths;
  }

  private Set<ByteBuffer> setOf(KeyRanges.Range range) {
    return range.isPrefix() ? prefixes : keys;
  }

  /** Whether a reader may want a record. Every erasure marker passes, since some have no key. */
  public boolean passes(RecordReader record) {
    ByteBuffer key = record.key();
    return record.isErasure()
        || (key != null
            && (keys.contains(key)
                || hasPrefixOf(key)
                || (withEncoded && SchemaPrefix.isOfKey(record.headers(), key))));
  }

  private boolean hasPrefixOf(ByteBuffer key) {
    for (int length : prefixLengths) {
      if (length <= key.remaining() && prefixes.contains(key.slice(key.position(), length))) {
        return true;
      }
    }
    return false;
  }

  /** An estimate of its heap; only for the thread that changes it. */
  public long heapBytes() {
    return heapBytes;
  }
}
