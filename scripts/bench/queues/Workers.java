import java.util.ArrayList;
import java.util.List;

/** The workers of one queue, a thread each. They take records only while a backlog is drained. */
abstract class Workers {
  static final int RECORD_BYTES = 100;
  static final int PARTITIONS = 3;
  static final int RECORDS_PER_FETCH = 500;

  /** As many as the three partitions of a share group allow by default. */
  static final int MAX_UNACKNOWLEDGED = 2_000 * PARTITIONS;

  private final List<Thread> threads = new ArrayList<>();
  private long left;
  private boolean isClosed;
  private Exception failure;

  /** One worker's connection. */
  interface Worker {
    /** Takes some records and accepts them; returns their number. */
    int work() throws Exception;

    void close() throws Exception;
  }

  /** Writes so many records, and waits until they are stored. */
  abstract void fill(int records) throws Exception;

  final void start(Worker worker) {
    Thread thread = new Thread(() -> run(worker));
    thread.setDaemon(true);
    threads.add(thread);
    thread.start();
  }

  private void run(Worker worker) {
    try {
      while (awaitWork()) {
        done(worker.work(), null);
      }
      worker.close();
    } catch (Exception e) {
      done(0, e);
    }
  }

  private synchronized boolean awaitWork() throws InterruptedException {
    while (left <= 0 && !isClosed) {
      wait();
    }
    return !isClosed;
  }

  private synchronized void done(int records, Exception cause) {
    left -= records;
    failure = failure == null ? cause : failure;
    if (left <= 0 || failure != null) {
      notifyAll();
    }
  }

  /** Lets them work until they have accepted so many more records. */
  final synchronized void drain(int records, long timeoutMs) throws Exception {
    long deadlineMs = System.currentTimeMillis() + timeoutMs;
    left += records;
    notifyAll();
    while (left > 0 && failure == null) {
      if (System.currentTimeMillis() > deadlineMs) {
        throw new IllegalStateException(left + " records were not delivered");
      }
      wait(1_000);
    }
    if (failure != null) {
      throw failure;
    }
  }

  void close() throws Exception {
    synchronized (this) {
      isClosed = true;
      notifyAll();
    }
    for (Thread thread : threads) {
      thread.join();
    }
  }
}
