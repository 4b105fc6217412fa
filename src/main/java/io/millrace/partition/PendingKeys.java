package io.millrace.partition;

import io.millrace.log.keys.IndexKey;
import io.millrace.log.keys.KeyBlock;
import io.millrace.log.keys.KeyTable;
import io.millrace.log.keys.KeyVersion;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The keys of the records that a leader has appended and its index has not read yet, each with its
 * latest record. It knows all records from its start offset to its end offset. When it cannot keep
 * up with the log, it begins again at the log's end.
 *
 * <p>Threading: the partition's owner thread.
 */
final class PendingKeys {
  static final long NO_TRANSACTION = -1;

  private static final int MAX_KEYS = 262_144;
  private static final int MAX_BATCHES = 4_096;

  // The table holds offsets with these flags in their lowest bits.
  private static final int TOMBSTONE = 1;
  private static final int TRANSACTIONAL = 2;

  /** Set if an earlier record of the key, outside this record's transaction, was not stable. */
  private static final int COVERS_ANOTHER = 4;

  private static final int FLAG_BITS = 3;

  private final KeyTable table;
  private long startOffset = -1;
  private long endOffset = -1;

  /** The end of the last batch that is not known to be the data of a transaction. */
  private long decidedEndOffset = -1;

  /** The first offset of each producer's open transaction, as far as this has seen it. */
  private final Map<Long, Long> openSince = new HashMap<>();

  /** The producer of each transactional batch that the index has not read, by its first offset. */
  private final TreeMap<Long, Long> transactional = new TreeMap<>();

  /** The latest record of a key. */
  record Latest(long offset, boolean isTombstone, boolean isTransactional) {
    long version() {
      return KeyVersion.of(offset, isTombstone);
    }

    /** Whether it is in no transaction, and below this offset. */
    boolean isPlainBelow(long endOffset) {
      return !isTransactional && offset < endOffset;
    }
  }

  PendingKeys(KeyTable table) {
    this.table = table;
  }

  /** Forgets all keys, and begins again at an offset. */
  void restartAt(long offset) {
    decidedEndOffset = offset;
    openSince.clear();
    forgetKeys(offset);
  }

  private void forgetKeys(long offset) {
    table.clear();
    transactional.clear();
    startOffset = offset;
    endOffset = offset;
  }

  /** Begins again unless it ends at this offset, as after records that were replicated. */
  void continueAt(long offset) {
    if (endOffset != offset) {
      restartAt(offset);
    }
  }

  /** Notes an appended marker, which ends the transaction of a producer. */
  void addMarker(long producerId, long baseOffset, long nextOffset) {
    continueAt(baseOffset);
    endOffset = nextOffset;
    decidedEndOffset = nextOffset;
    openSince.remove(producerId);
  }

  /**
   * Notes the keys of an appended batch.
   *
   * @param producerId of its transaction; {@link #NO_TRANSACTION} if it has none
   */
  void add(KeyBlock keys, long producerId, long stableOffset, long baseOffset, long nextOffset) {
    continueAt(baseOffset);
    endOffset = nextOffset;
    boolean isTransactional = producerId != NO_TRANSACTION;
    if (isTransactional) {
      openSince.putIfAbsent(producerId, baseOffset);
      transactional.put(baseOffset, producerId);
    } else {
      decidedEndOffset = nextOffset;
    }
    boolean hasAll =
        keys.endOffset() == nextOffset
            && keys.unreadBatch().isEmpty()
            && table.keys() < MAX_KEYS
            && transactional.size() < MAX_BATCHES;
    for (int i = 0; hasAll && i < keys.size(); i++) {
      int flags = keys.isTombstone(i) ? TOMBSTONE : 0;
      if (isTransactional) {
        long earlier = table.get(keys.first(i), keys.second(i));
        boolean covers = earlier >> FLAG_BITS >= stableOffset && !isOnlyOf(producerId, earlier);
        flags |= TRANSACTIONAL | (covers ? COVERS_ANOTHER : 0);
      }
      hasAll = table.put(keys.first(i), keys.second(i), keys.offset(i) << FLAG_BITS | flags);
    }
    if (!hasAll) {
      forgetKeys(nextOffset);
    }
  }

  /** Whether all that the table knows of a key is in the open transaction of this producer. */
  private boolean isOnlyOf(long producerId, long stored) {
    long offset = stored >> FLAG_BITS;
    return (stored & (TRANSACTIONAL | COVERS_ANOTHER)) == TRANSACTIONAL
        && producerAt(offset) == producerId
        && offset >= openSince.getOrDefault(producerId, Long.MAX_VALUE);
  }

  private long producerAt(long offset) {
    Map.Entry<Long, Long> batch = transactional.floorEntry(offset);
    return batch == null ? NO_TRANSACTION : batch.getValue();
  }

  /**
   * Whether a key may have a record at or above the stable offset that is in no open transaction.
   */
  boolean mayHaveDecided(IndexKey key, long stableOffset) {
    if (decidedEndOffset <= stableOffset) {
      return false;
    }
    long stored = table.get(key.first(), key.second());
    long offset = stored >> FLAG_BITS;
    return startOffset > stableOffset
        || (offset >= stableOffset && !isOnlyOf(producerAt(offset), stored));
  }

  /** Called when the index has all records below this offset. */
  void onIndexed(long indexedEndOffset) {
    Long straddling = transactional.floorKey(indexedEndOffset);
    if (straddling != null) {
      transactional.headMap(straddling).clear();
    }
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
