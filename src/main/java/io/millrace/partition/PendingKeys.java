package io.millrace.partition;

import io.millrace.log.keys.IndexKey;
import io.millrace.log.keys.KeyBlock;
import io.millrace.log.keys.KeyTable;
import io.millrace.log.keys.KeyVersion;
import org.jspecify.annotations.Nullable;

/**
 * The keys of the records that a leader has appended and its index has not read yet, each with its
 * latest record. It knows all records from its start offset to its end offset. When it cannot keep
 * up with the log, it begins again at the log's end.
 *
 * <p>Threading: the partition's owner thread.
 */
final class PendingKeys {
  private static final int MAX_KEYS = 262_144;

  // The table holds offsets with these flags in their lowest bits.
  private static final int TOMBSTONE = 1;
  private static final int TRANSACTIONAL = 2;
  private static final int FLAG_BITS = 2;

  private final KeyTable table;
  private long startOffset = -1;
  private long endOffset = -1;

  /** The latest record of a key. */
  record Latest(long offset, boolean isTombstone, boolean isTransactional) {
    long version() {
      return KeyVersion.of(offset, isTombstone);
    }
  }

  PendingKeys(KeyTable table) {
    this.table = table;
  }

  /** Forgets all keys, and begins again at an offset. */
  void restartAt(long offset) {
    table.clear();
    startOffset = offset;
    endOffset = offset;
  }

  /** Begins again unless it ends at this offset, as after records that were replicated. */
  void continueAt(long offset) {
    if (endOffset != offset) {
      restartAt(offset);
    }
  }

  /** Notes an appended batch without keys. */
  void skip(long baseOffset, long nextOffset) {
    continueAt(baseOffset);
    endOffset = nextOffset;
  }

  /** Notes the keys of an appended batch. */
  void add(KeyBlock keys, boolean isTransactional, long baseOffset, long nextOffset) {
    skip(baseOffset, nextOffset);
    boolean hasAll =
        keys.endOffset() == nextOffset && keys.unreadBatch().isEmpty() && table.keys() < MAX_KEYS;
    for (int i = 0; hasAll && i < keys.size(); i++) {
      int flags = (keys.isTombstone(i) ? TOMBSTONE : 0) | (isTransactional ? TRANSACTIONAL : 0);
      hasAll = table.put(keys.first(i), keys.second(i), keys.offset(i) << FLAG_BITS | flags);
    }
    if (!hasAll) {
      restartAt(nextOffset);
    }
  }

  /** Called when the index has all records below this offset. */
  void onIndexed(long indexedEndOffset) {
    if (indexedEndOffset >= endOffset) {
      table.clear();
    } else {
      table.removeBelow(indexedEndOffset << FLAG_BITS);
    }
  }

  long startOffset() {
    return startOffset;
  }

  /** The key's latest record if it is at or above this offset; otherwise null. */
  @Nullable Latest latest(IndexKey key, long indexedEndOffset) {
    long stored = table.get(key.first(), key.second());
    long offset = stored >> FLAG_BITS;
    return offset < indexedEndOffset
        ? null
        : new Latest(offset, (stored & TOMBSTONE) != 0, (stored & TRANSACTIONAL) != 0);
  }
}
