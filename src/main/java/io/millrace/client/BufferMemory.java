package io.millrace.client;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The memory of a producer ({@code buffer.memory}): counts the bytes of records that wait to be
 * acknowledged, and lets threads wait for room. What is not reserved can hold idle arrays.
 *
 * <p>Invariant: 0 <= reserved; and reserved <= total, but for records that were taken in before it
 * was known how many batches they need: one for each partition of their topic at most.
 *
 * <p>Threading: any thread; only {@link #awaitRoom} blocks.
 */
final class BufferMemory {
  private final long totalBytes;
  private final AtomicLong reserved = new AtomicLong();
  private final ArrayPool pool;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition room = lock.newCondition();
  private final Set<Runnable> listeners = ConcurrentHashMap.newKeySet();

  /** The least room for which a thread waits. Written under the lock. */
  private volatile long leastWantedBytes = Long.MAX_VALUE;

  /**
   * @param arrayBytes the size of the largest arrays that are kept
   */
  BufferMemory(long totalBytes, int arrayBytes) {
    this.pool = new ArrayPool(arrayBytes);
    this.totalBytes = totalBytes;
  }

  /** Adds a listener that is called after every release, on the thread that releases. */
  void addListener(Runnable listener) {
    listeners.add(listener);
  }

  void removeListener(Runnable listener) {
    listeners.remove(listener);
  }

  long totalBytes() {
    return totalBytes;
  }

  long reservedBytes() {
    return reserved.get();
  }

  /** The use of memory beyond which a failing topic gets no more; see {@link FailingTopics}. */
  long failingLimitBytes() {
    return totalBytes - totalBytes / 4;
  }

  /** The room that must be free before a failing topic gets these bytes. */
  long roomForFailing(long bytes) {
    return Math.min(totalBytes, bytes + (totalBytes - failingLimitBytes()));
  }

  boolean hasRoom(long bytes) {
    return reserved.get() + bytes <= totalBytes;
  }

  boolean tryReserve(long bytes) {
    while (true) {
      long before = reserved.get();
      if (before + bytes > totalBytes) {
        return false;
      }
      if (reserved.compareAndSet(before, before + bytes)) {
        return true;
      }
    }
  }

  /** Reserves memory even beyond the total. */
  void reserveAnyway(long bytes) {
    reserved.addAndGet(bytes);
  }

  void release(long bytes) {
    long left = reserved.addAndGet(-bytes);
    if (left < 0) {
      throw new IllegalStateException("buffer memory was released twice: " + left);
    }
    if (totalBytes - left >= leastWantedBytes) {
      signalAll();
    }
    tellListeners();
  }

  void tellListeners() {
    listeners.forEach(Runnable::run);
  }

  private void signalAll() {
    lock.lock();
    try {
      leastWantedBytes = Long.MAX_VALUE;
      room.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Waits until this many bytes were free at some moment; another thread may have taken them since.
   *
   * @return false if that took longer than {@code nanos}
   * @throws InterruptedException if the thread is interrupted
   */
  boolean awaitRoom(long bytes, long nanos) throws InterruptedException {
    lock.lock();
    try {
      for (long left = nanos; ; left = room.awaitNanos(left)) {
        // Set before the check: a release either sees it, or is seen.
        leastWantedBytes = Math.min(leastWantedBytes, bytes);
        if (hasRoom(bytes)) {
          return true;
        } else if (left <= 0) {
          return false;
        }
      }
    } finally {
      lock.unlock();
    }
  }

  /** An array to build a batch in, whose size is reserved already; its content is undefined. */
  byte[] takeArray(int sizeBytes) {
    return pool.take(sizeBytes, totalBytes - reserved.get());
  }

  /** Takes back an array of {@link #takeArray}. */
  void giveArray(byte[] array) {
    pool.give(array);
  }
}
