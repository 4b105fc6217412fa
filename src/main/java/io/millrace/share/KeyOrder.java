package io.millrace.share;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.function.LongPredicate;

/**
 * The keys that are taken in a partition, each with the records that wait for it. A record holds
 * its key from the time it may be given out until it is finished; no key belongs to a worker.
 *
 * <p>Keys are known by a hash of 64 bits. Two with the same hash wait for each other, which costs
 * time and breaks no order.
 */
final class KeyOrder {
  private static final int KEY_BYTES = 220;
  private static final int WAITING_BYTES = 32;

  private final Map<Long, Key> byHash = new HashMap<>();
  private final TreeMap<Long, Key> holders = new TreeMap<>();
  private long waitingCount;

  private static final class Key {
    final long hash;

    /** By offset: a scheduled record joins when it is due, which may be after later ones. */
    final PriorityQueue<Long> waiting = new PriorityQueue<>(1);

    long lastHolder;

    /** More than 1 only for records that were given out before the group had key order. */
    int holderCount;

    Key(long hash) {
      this.hash = hash;
    }
  }

  /**
   * Lets a record take its key if that is free, and else wait for it; returns whether it has it.
   *
   * @param withhold is asked to make a later record wait that has the key; false if that has begun
   */
  boolean takeOrWait(long offset, long hash, LongPredicate withhold) {
    Key key = byHash.get(hash);
    if (key == null) {
      take(offset, hash);
      return true;
    }
    waitingCount++;
    long holder = key.lastHolder;
    if (holder > offset && key.holderCount == 1 && holds(holder) && withhold.test(holder)) {
      key.waiting.add(holder);
      holders.remove(holder);
      key.holderCount--;
      take(offset, hash);
      return true;
    }
    key.waiting.add(offset);
    return false;
  }

  /** Lets a record hold its key, whether that is free or not. */
  void take(long offset, long hash) {
    Key key = byHash.computeIfAbsent(hash, Key::new);
    key.lastHolder = offset;
    if (holders.put(offset, key) == null) {
      key.holderCount++;
    }
  }

  boolean holds(long offset) {
    return holders.containsKey(offset);
  }

  /**
   * Frees the keys of finished records.
   *
   * @param passOn is offered a key for the records that wait, in their order, until one takes it
   */
  void free(long first, long last, LongPredicate passOn) {
    for (Long offset = holders.ceilingKey(first);
        offset != null && offset <= last;
        offset = holders.higherKey(offset)) {
      Key key = Objects.requireNonNull(holders.remove(offset));
      key.holderCount--;
      while (key.holderCount == 0 && !key.waiting.isEmpty()) {
        long next = key.waiting.remove();
        waitingCount--;
        if (passOn.test(next)) {
          take(next, key.hash);
        }
      }
      if (key.holderCount == 0) {
        byHash.remove(key.hash);
      }
    }
  }

  /** The number of records that hold a key or wait for one. */
  long size() {
    return holders.size() + waitingCount;
  }

  /** An estimate of its heap. */
  long sizeBytes() {
    return (long) KEY_BYTES * holders.size() + WAITING_BYTES * waitingCount;
  }
}
