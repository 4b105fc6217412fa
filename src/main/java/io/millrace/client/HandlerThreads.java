package io.millrace.client;

import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The threads on which a worker calls its handler: virtual ones, or those of the application's
 * factory. They are reused, so a handler's thread-local values outlast a call.
 *
 * <p>Threading: any.
 */
final class HandlerThreads implements Executor {
  private final Set<Thread> made = ConcurrentHashMap.newKeySet();
  private final ThreadPoolExecutor pool;

  /**
   * @param factory null for virtual threads with this name and the caller's context class loader
   */
  HandlerThreads(String name, int count, @Nullable ThreadFactory factory) {
    ThreadFactory source = factory == null ? virtual(name) : factory;
    this.pool =
        new ThreadPoolExecutor(
            count,
            count,
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(), // A runner has no more than count tasks.
            task -> {
              Thread thread =
                  Objects.requireNonNull(
                      source.newThread(task), "the thread factory returned null");
              made.add(thread);
              return thread;
            });
  }

  private static ThreadFactory virtual(String name) {
    ThreadFactory threads = Thread.ofVirtual().name(name + "-", 0).factory();
    ClassLoader loader = Thread.currentThread().getContextClassLoader();
    return task -> {
      Thread thread = threads.newThread(task);
      thread.setContextClassLoader(loader);
      return thread;
    };
  }

  /** Checks the number of threads that the application has asked for. */
  static int requireConcurrency(int count) {
    if (count < 1) {
      throw new IllegalArgumentException("a concurrency of " + count + ", expected 1 or more");
    }
    return count;
  }

  /** Makes all threads now, so that the caller and not the loop gets the failure of a factory. */
  void start() {
    pool.prestartAllCoreThreads();
  }

  @Override
  public void execute(Runnable task) {
    pool.execute(task);
  }

  /** Whether the caller is one of these threads. */
  boolean isCurrent() {
    return made.contains(Thread.currentThread());
  }

  /** Ends the threads, and interrupts the calls that the worker has given up. */
  void end() {
    pool.shutdownNow();
  }
}
