package io.millrace.log.compaction;

import io.millrace.log.keys.DigestMap;
import io.millrace.log.keys.KeyDigest;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * A map from keys to the offset of their newest record, in a limited amount of memory.
 *
 * <p>A map takes at most 1 MiB at first, since many records may have few keys. One that may grow
 * beyond that consists of parts, which double one at a time. It so needs no large contiguous range
 * of the heap, and little memory for the copy.
 *
 * <p>Threading: one thread at a time.
 */
final class OffsetMap {
  static final int ENTRY_BYTES = DigestMap.SLOT_BYTES;
  static final long NONE = DigestMap.NONE;

  private static final int MIN_SLOTS = 4;
  private static final int FIRST_SLOTS = (1 << 20) / ENTRY_BYTES;
  private static final int PARTS = 16;

  private final KeyDigest digest;
  private final DigestMap[] parts;
  private final int maxPartSlots;

  /**
   * @param maxBytes the maximum size of its table
   * @param maxKeys the maximum number of keys, to use no more memory than needed
   */
  OffsetMap(long maxBytes, long maxKeys, KeyDigest digest) {
    long needed = Math.min(maxKeys, DigestMap.MAX_SLOTS / 2) * 4 / 3 + MIN_SLOTS;
    long allowed = Math.max(MIN_SLOTS, Math.min(maxBytes / ENTRY_BYTES, DigestMap.MAX_SLOTS));
    boolean isSmall = Math.min(allowed, needed) <= FIRST_SLOTS;
    this.parts = new DigestMap[isSmall ? 1 : PARTS];
    this.maxPartSlots = (int) (isSmall ? Math.min(allowed, needed) : allowed / PARTS);
    int slots = partSlotsUpTo(FIRST_SLOTS / parts.length);
    Arrays.setAll(parts, index -> new DigestMap(slots));
    this.digest = digest;
  }

  /**
   * Stores the offset of a key's record, which must be later than all offsets before.
   *
   * @return false if the map is full and does not have the key
   */
  boolean put(ByteBuffer key, long offset) {
    digest.of(key);
    int index = partIndex();
    while (!parts[index].put(digest.first(), digest.second(), offset)) {
      int slots = parts[index].slots();
      if (slots == maxPartSlots) {
        return false;
      }
      parts[index] = parts[index].grownTo(partSlotsUpTo(2 * slots + 1));
    }
    return true;
  }

  /** The sizes of a part are the halves of its maximum, so that the last step is a doubling too. */
  private int partSlotsUpTo(int limit) {
    int slots = maxPartSlots;
    while (slots > limit) {
      slots /= 2;
    }
    return slots;
  }

  private int partIndex() {
    return (int) digest.second() & (parts.length - 1);
  }

  /** The newest offset of a key, {@link #NONE} if the map does not have the key. */
  long get(ByteBuffer key) {
    digest.of(key);
    return parts[partIndex()].get(digest.first(), digest.second());
  }

  int entries() {
    return Arrays.stream(parts).mapToInt(DigestMap::entries).sum();
  }

  long sizeBytes() {
    return Arrays.stream(parts).mapToLong(DigestMap::slots).sum() * ENTRY_BYTES;
  }

  /** The share of used entries among those that it can grow to, from 0 to 1. */
  double utilization() {
    return (double) entries() / parts.length / DigestMap.maxEntries(maxPartSlots);
  }
}
