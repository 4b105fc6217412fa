package io.millrace.model.limit;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A limit on the work that runs at once. Other work waits in order, and blocks no thread.
 *
 * <p>Work that ends at once does not start the next one from within itself, so a long queue needs
 * no deep stack.
 *
 * <p>Threading: thread-safe. Work starts on a thread that acquires or releases a permit, so work
 * that belongs to one of several such threads has to hand itself over.
 */
public final class Permits {
  private final int count;
  private final ArrayDeque<Runnable> waiting = new ArrayDeque<>(0);
  private int held;
  private boolean isStarting;

  public Permits(int count) {
    this.count = count;
  }

  /** Starts work now, or when a permit is free. It must then call {@link #release} once. */
  public void acquire(Runnable work) {
    synchronized (this) {
      waiting.add(work);
    }
    startWaiting();
  }

  /** Takes a permit if one is free and no work waits. */
  public synchronized boolean tryAcquire() {
    boolean isFree = held < count && waiting.isEmpty();
    held += isFree ? 1 : 0;
    return isFree;
  }

  public void release() {
    release(1);
  }

  public void release(int permits) {
    synchronized (this) {
      if (permits > held) {
        throw new IllegalStateException(permits + " permits are released, and " + held + " held");
      }
      held -= permits;
    }
    startWaiting();
  }

  /** The amount of work that waits for a permit. */
  public synchronized int waiting() {
    return waiting.size();
  }

  private synchronized boolean isUnused() {
    return held == 0 && waiting.isEmpty();
  }

  private void startWaiting() {
    Runnable work = next(false);
    try {
      while (work != null) {
        work.run();
        work = next(true);
      }
    } finally {
      if (work != null) {
        synchronized (this) {
          isStarting = false;
        }
      }
    }
  }

  /** Takes a permit for the first work; null if there is none, or another caller starts it. */
  private synchronized @Nullable Runnable next(boolean isStarter) {
    if (isStarting && !isStarter) {
      return null;
    }
    isStarting = held < count && !waiting.isEmpty();
    held += isStarting ? 1 : 0;
    return isStarting ? waiting.remove() : null;
  }

  /**
   * Separate permits for each key, such as a client. A key without work takes no memory. Work
   * starts under a lock, so it should only hand itself over to its thread.
   */
  public static final class PerKey<K> {
    private final int count;
    private final Map<K, Permits> byKey = new HashMap<>();

    public PerKey(int count) {
      this.count = count;
    }

    /** As {@link Permits#acquire}; returns false instead if so much work of the key waits. */
    public synchronized boolean acquire(K key, int maxWaiting, Runnable work) {
      Permits permits = byKey.computeIfAbsent(key, first -> new Permits(count));
      if (permits.waiting() >= maxWaiting) {
        return false;
      }
      permits.acquire(work);
      return true;
    }

    public synchronized void release(K key) {
      Permits permits = Objects.requireNonNull(byKey.get(key), "the key holds no permit");
      permits.release();
      if (permits.isUnused()) {
        byKey.remove(key, permits);
      }
    }
  }
}
