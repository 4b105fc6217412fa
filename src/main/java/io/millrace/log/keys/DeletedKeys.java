package io.millrace.log.keys;

/**
 * The keys of a partition whose latest record is a tombstone. They have memory of their own, so
 * they never make an index full. When it runs out, the older half of them is forgotten.
 *
 * <p>Threading: one thread at a time.
 */
public final class DeletedKeys {
  private final NodeKeyIndexes node;
  private KeyTable newer;
  private KeyTable older;

  public DeletedKeys(NodeKeyIndexes node) {
    this.node = node;
    this.newer = new KeyTable(bytes -> true);
    this.older = new KeyTable(bytes -> true);
  }

  /** Notes the tombstone of a digest. */
  public void add(long first, long second, long offset) {
    newer.put(first, second, offset);
    trim();
  }

  /** Forgets keys to stay within its share, which shrinks when the node gets more indexes. */
  public void trim() {
    long shareBytes = node.deletedKeysBytes();
    while (newer.sizeBytes() > shareBytes / 3
        || newer.sizeBytes() + older.sizeBytes() > shareBytes) {
      KeyTable emptied = older;
      emptied.clear();
      older = newer;
      newer = emptied;
    }
  }

  /** Notes that a digest has a value again. */
  public void remove(long first, long second) {
    newer.remove(first, second);
    older.remove(first, second);
  }

  public boolean contains(long first, long second) {
    return newer.get(first, second) != DigestMap.NONE || older.get(first, second) != DigestMap.NONE;
  }

  public void clear() {
    newer.clear();
    older.clear();
  }
}
