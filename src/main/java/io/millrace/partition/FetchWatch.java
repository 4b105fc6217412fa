package io.millrace.partition;

import io.millrace.model.Isolation;
import java.util.BitSet;
import org.jspecify.annotations.Nullable;

/**
 * A fetch that waits at one or more partitions of one owner thread until they have enough new bytes
 * together, or until one of them changes its leader, loses records or goes away. It fires at most
 * once, and knows which partitions have changed until it is ended.
 */
public final class FetchWatch {
  private final long wakeBytes;
  private final BitSet changed = new BitSet();
  private @Nullable Runnable whenReady;
  private long newBytes;
  private boolean ended;

  /**
   * A watch without partitions yet.
   *
   * @param wakeBytes at least 1
   * @param whenReady called at most once; the watch has to be ended then, or when nobody waits
   */
  public FetchWatch(long wakeBytes, Runnable whenReady) {
    this.wakeBytes = wakeBytes;
    this.whenReady = whenReady;
  }

  /**
   * Counts the bytes that such a reader can read in this partition from now on.
   *
   * @param entry the partition's number in the fetch
   */
  public void watch(int entry, Partition partition, Isolation isolation) {
    partition.consumerFetches().of(isolation).add(this, entry);
  }

  /** Counts the bytes that its reader can read in all partitions of a session from now on. */
  public void watch(SessionWatch<?> session) {
    session.waiting().add(this, 0);
  }

  /**
   * Counts the bytes appended to this partition from now on, and each move of the high watermark as
   * one more.
   */
  public void watchAsReplica(Partition partition) {
    partition.replicaWatchers().add(this, 0);
  }

  /**
   * Ends the watch, so that it does not fire any more; its partitions forget it later.
   *
   * @return the numbers of the partitions that have changed since it began
   */
  public BitSet end() {
    ended = true;
    whenReady = null;
    return changed;
  }

  /** Whether any of its partitions has changed, also if that was not enough to fire. */
  public boolean hasChanges() {
    return !changed.isEmpty();
  }

  boolean isEnded() {
    return ended;
  }

  void onCommitted(int entry, long bytes) {
    newBytes += bytes;
    changed.set(entry);
    if (newBytes >= wakeBytes) {
      fire();
    }
  }

  /**
   * Called when the partition went away, changed its leader or lost records: the reader must look.
   */
  void onLost(int entry) {
    changed.set(entry);
    fire();
  }

  private void fire() {
    Runnable reader = whenReady;
    if (reader != null) {
      whenReady = null;
      reader.run();
    }
  }
}
