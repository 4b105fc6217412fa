package io.millrace.log.compaction;

import io.millrace.log.keys.DigestMap;
import io.millrace.log.keys.KeyDigest;
import java.nio.ByteBuffer;

/**
 * A map from keys to the offset of their newest record, in a fixed amount of memory.
 *
 * <p>Threading: one thread at a time.
 */
final class OffsetMap {
  static final int ENTRY_BYTES = DigestMap.SLOT_BYTES;
  static final long NONE = DigestMap.NONE;

  private static final int MIN_SLOTS = 4;

  private final KeyDigest digest;
  private final DigestMap offsets;

  /**
   * @param maxBytes the maximum size of its table
   * @param maxKeys the maximum number of keys, to use no more memory than needed
   */
  OffsetMap(long maxBytes, long maxKeys, KeyDigest digest) {
    long needed = Math.min(maxKeys, DigestMap.MAX_SLOTS / 2) * 4 / 3 + MIN_SLOTS;
    this.offsets =
        new DigestMap((int) Math.max(MIN_SLOTS, Math.min(maxBytes / ENTRY_BYTES, needed)));
    this.digest = digest;
  }

  /**
   * Stores the offset of a key's record, which must be later than all offsets before.
   *
   * @return false if the map is full and does not have the key
   */
  boolean put(ByteBuffer key, long offset) {
    digest.of(key);
    return offsets.put(digest.first(), digest.second(), offset);
  }

  /** The newest offset of a key, {@link #NONE} if the map does not have the key. */
  long get(ByteBuffer key) {
    digest.of(key);
    return offsets.get(digest.first(), digest.second());
  }

  int entries() {
    return offsets.entries();
  }

  /** The share of used entries, from 0 to 1. */
  double utilization() {
    return (double) offsets.entries() / offsets.maxEntries();
  }
}
