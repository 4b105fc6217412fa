package io.millrace.client;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * The memory of a producer ({@code buffer.memory}): counts the bytes of records that wait to be
 * acknowledged, lets threads wait for room, and pools the arrays that batches are built in.
 *
 * <p>Invariant: 0 <= reserved; and reserved <= total, but for records that were taken in before it
 * was known how many batches they need: one for each partition of their topic at most.
 *
 * <p>Threading: any thread; only {@link #awaitRoom} blocks.
 */
final class BufferMemory {
  private final long totalBytes;
  private final int arrayBytes;
  private final int maxPooled;
  private final AtomicLong reserved = new AtomicLong();
  private final ConcurrentLinkedQueue<byte[]> pool = new ConcurrentLinkedQueue<>();
  private final AtomicInteger pooled = new AtomicInteger();
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition room = lock.newCondition();
  private final AtomicInteger waiters = new AtomicInteger();
  private final Set<Runnable> listeners = ConcurrentHashMap.newKeySet();

  /**
   * @param arrayBytes size of the arrays that are kept
   */
  BufferMemory(long totalBytes, int arrayBytes) {
    this.totalBytes = totalBytes;
    this.arrayBytes = arrayBytes;
    this.maxPooled = (int) Math.min(1 << 16, totalBytes / Math.max(1, arrayBytes));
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
    if (waiters.get() > 0) {
      signalAll();
    }
    listeners.forEach(Runnable::run);
  }

  private void signalAll() {
    lock.lock();
    try {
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
    waiters.incrementAndGet();
    lock.lock();
    try {
      long left = nanos;
      while (reserved.get() + bytes > totalBytes) {
        if (left <= 0) {
          return false;
        }
        left = room.awaitNanos(left);
      }
      return true;
    } finally {
      lock.unlock();
      waiters.decrementAndGet();
    }
  }

  /** An array to build a batch in; its content is undefined. */
  byte[] takeArray() {
    byte[] array = pool.poll();
    if (array == null) {
      return new byte[arrayBytes];
    }
    pooled.decrementAndGet();
    return array;
  }

  /** Returns an array to the pool; one of another size is left to the garbage collector. */
  void giveArray(byte[] array) {
    if (array.length == arrayBytes && pooled.get() < maxPooled) {
      pooled.incrementAndGet();
      pool.add(array);
    }
  }
}
