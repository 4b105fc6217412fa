package io.millrace.log.keys;

import io.millrace.model.limit.StateMemory;

/**
 * The division of {@code key.index.memory.bytes}. Keys that leaders have appended and not indexed
 * get up to a quarter, and keys that no file has yet about half. Cached pages get what is left, and
 * give way when the node's budget for state runs short.
 *
 * <p>Threading: any thread.
 */
final class KeyMemory {
  /** The least that lets an index work, whatever the limit is. */
  private static final long MIN_SHARE_BYTES = 1 << 10;

  private static final long MIN_PENDING_BYTES = 64 << 10;

  /** The recent keys of one index, which bound the records that a restart reads. */
  private static final long MAX_RECENT_BYTES = 4 << 20;

  /** The same while its files cannot be written. */
  private static final long MAX_UNSAVED_BYTES = 256 << 20;

  private static final long MAX_BLOCK_BYTES = 2 << 20;

  private final StateMemory state;
  private final long limitBytes;
  private long pendingBytes;
  private long recentBytes;
  private long cachedBytes;
  private int indexes;

  KeyMemory(StateMemory state, long limitBytes) {
    this.state = state;
    this.limitBytes = limitBytes;
  }

  long limitBytes() {
    return limitBytes;
  }

  /** Takes memory for appended keys, or releases it if negative; false if there is not as much. */
  synchronized boolean reservePending(long bytes) {
    if (bytes > 0 && pendingBytes + bytes > Math.max(MIN_PENDING_BYTES, quarterBytes())) {
      return false;
    }
    pendingBytes += bytes;
    publish();
    return true;
  }

  synchronized void addRecent(long bytes) {
    recentBytes += bytes;
    publish();
  }

  synchronized void addCached(long bytes) {
    cachedBytes += bytes;
    publish();
  }

  synchronized void addIndexes(int count) {
    indexes += count;
  }

  private void publish() {
    state.set(StateMemory.Kind.KEYS, pendingBytes + recentBytes + cachedBytes);
  }

  /** Whether cached pages have to be evicted. */
  boolean isShort() {
    long usedBytes = state.bytes(StateMemory.Kind.KEYS);
    return usedBytes > limitBytes || (usedBytes > state.limitBytes() / 10 && state.isNearLimit());
  }

  /** Whether an index with so many bytes of recent keys is to write them to a file. */
  synchronized boolean isDue(long ownBytes) {
    return ownBytes >= MAX_RECENT_BYTES
        || (ownBytes >= shareBytes() && recentBytes >= quarterBytes());
  }

  /** Whether an index that cannot write files has to stop at so many bytes of recent keys. */
  synchronized boolean isExhausted(long ownBytes) {
    return ownBytes >= MAX_UNSAVED_BYTES
        || (ownBytes >= shareBytes() && recentBytes >= 2 * quarterBytes());
  }

  /** The memory for the keys of an index's next read. */
  synchronized long blockBytes() {
    return Math.min(MAX_BLOCK_BYTES, Math.max(shareBytes() / 2, quarterBytes() - recentBytes));
  }

  private long shareBytes() {
    return Math.max(MIN_SHARE_BYTES, quarterBytes() / 2 / Math.max(1, indexes));
  }

  private long quarterBytes() {
    return Math.min(limitBytes, state.limitBytes() / 2) / 4;
  }
}
