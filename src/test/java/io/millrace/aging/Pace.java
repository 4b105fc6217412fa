package io.millrace.aging;

import io.millrace.testing.Await;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.LoggerFactory;

/** The beat of one application, which has a thread of its own and starts again after a failure. */
final class Pace {
  /** Opens its clients, and takes a step for each {@link Pace#next}. */
  @FunctionalInterface
  interface Application {
    void run(Pace pace) throws Exception;
  }

  private final CountDownLatch stopped = new CountDownLatch(1);
  private final long periodNanos;
  private final Thread thread;
  private long dueNanos = System.nanoTime();

  Pace(Path run, String name, long periodMs, Application application) {
    periodNanos = TimeUnit.MILLISECONDS.toNanos(periodMs);
    thread = new Thread(() -> keepRunning(run, name, application), name);
    thread.setDaemon(true);
    thread.start();
    // So that applications neither log in at the same moment, nor take their steps together.
    waitUntil(Instant.now().plusMillis(1_300));
  }

  private void keepRunning(Path run, String name, Application application) {
    while (stopped.getCount() > 0) {
      try {
        application.run(this);
      } catch (Exception | AssertionError e) {
        Journal journal = e instanceof Exception ? Journal.failures(run) : Journal.findings(run);
        journal.add(name, e + (e.getCause() == null ? "" : ", from " + e.getCause()));
        LoggerFactory.getLogger(Pace.class).error("{} starts again", name, e);
        waitUntil(Instant.now().plusSeconds(1));
      }
    }
  }

  /** Waits for the next beat; false once the application is to end. Missed beats are left out. */
  boolean next() throws InterruptedException {
    boolean isStopped = stopped.await(dueNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
    dueNanos = System.nanoTime() + periodNanos;
    return !isStopped;
  }

  /** Lets the application finish its step, and waits for that. */
  void stop() throws InterruptedException {
    stopped.countDown();
    thread.join(Await.LIMIT.toMillis());
    if (thread.isAlive()) {
      throw new AssertionError(thread.getName() + " hangs at " + List.of(thread.getStackTrace()));
    }
  }

  static void waitUntil(Instant time) {
    while (Instant.now().isBefore(time)) {
      LockSupport.parkUntil(time.toEpochMilli() + 1);
    }
  }
}
