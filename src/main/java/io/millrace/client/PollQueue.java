package io.millrace.client;

import io.millrace.client.CreditWindow.Grant;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The queue between a client's event loop and the thread that polls: records, the failure or the
 * end of the subscription, and callbacks that the polling thread is to run.
 *
 * <p>Threading: any; one thread polls.
 *
 * @param <T> the type of the records
 */
final class PollQueue<T> {
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private final ToLongFunction<T> sizeBytes;
  private final long maxPollBytes;

  // Guarded by lock.
  private final ArrayDeque<T> records = new ArrayDeque<>();
  private final ArrayDeque<Runnable> callbacks = new ArrayDeque<>();
  private final ArrayDeque<T> held = new ArrayDeque<>();
  private Predicate<T> isHeld = record -> false;
  private @Nullable Runnable deferred;
  private int recordsBeforeDeferred;
  private @Nullable Throwable failure;
  private boolean ended;
  private boolean woken;

  // Written under the lock.
  private volatile Grant waitingAmount = Grant.NONE;
  private volatile Grant heldAmount = Grant.NONE;

  PollQueue() {
    this(record -> 0, Long.MAX_VALUE);
  }

  /** A queue whose polls have at most this size, or else one record. */
  PollQueue(ToLongFunction<T> sizeBytes, long maxPollBytes) {
    this.sizeBytes = sizeBytes;
    this.maxPollBytes = maxPollBytes;
  }

  private void change(Runnable change) {
    lock.lock();
    try {
      change.run();
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /** The records that polls can take. */
  Grant waiting() {
    return waitingAmount;
  }

  /** The records that are kept from the polls. */
  Grant held() {
    return heldAmount;
  }

  /** Adds records, of which {@link #hold} keeps all or none. */
  void addAll(List<T> some) {
    addQuietly(some);
    signal();
  }

  /** As {@link #addAll}, but a poll that waits sees them only after {@link #signal}. */
  void addQuietly(List<T> some) {
    long bytes = amountOf(some).bytes();
    lock.lock();
    try {
      if (!some.isEmpty() && isHeld.test(some.get(0))) {
        held.addAll(some);
        heldAmount = heldAmount.plus(some.size(), bytes);
      } else {
        records.addAll(some);
        waitingAmount = waitingAmount.plus(some.size(), bytes);
      }
    } finally {
      lock.unlock();
    }
  }

  void signal() {
    change(() -> {});
  }

  private Grant amountOf(Collection<T> some) {
    long bytes = 0;
    for (T record : some) {
      bytes += sizeBytes.applyAsLong(record);
    }
    return new Grant(some.size(), bytes);
  }

  private void recount() {
    waitingAmount = amountOf(records);
    heldAmount = amountOf(held);
  }

  /**
   * Keeps exactly the records that pass a test from the polls, also those that come later.
   *
   * @param sort corrects the order of the present records, in which the held ones come first
   */
  void hold(Predicate<T> test, java.util.function.Consumer<List<T>> sort) {
    change(
        () -> {
          List<T> all = new ArrayList<>(held);
          all.addAll(records);
          sort.accept(all);
          held.clear();
          records.clear();
          isHeld = test;
          all.forEach(record -> (test.test(record) ? held : records).add(record));
          recount();
        });
  }

  void fail(Throwable cause) {
    change(() -> failure = cause);
  }

  void end() {
    change(() -> ended = true);
  }

  /** Makes the poll that waits, or else the next one, return at once and empty. */
  void wakeUp() {
    change(() -> woken = true);
  }

  /** Has the polling thread run a callback of the application. */
  void call(Runnable callback) {
    change(() -> callbacks.add(callback));
  }

  /**
   * Has a callback run by the poll after the one that takes the last of the present records; that
   * poll returns empty. It is forgotten if records are dropped first.
   */
  void callAfterRecords(Runnable callback) {
    change(
        () -> {
          deferred = callback;
          recordsBeforeDeferred = records.size();
        });
  }

  void clearCallbacks() {
    change(callbacks::clear);
  }

  /** Forgets the failure or the end: the subscription goes on elsewhere. */
  void reopen() {
    change(
        () -> {
          ended = false;
          failure = null;
        });
  }

  /** Drops the records that pass a test. */
  void drop(Predicate<T> test) {
    change(
        () -> {
          deferred = null;
          records.removeIf(test);
          held.removeIf(test);
          recount();
        });
  }

  /**
   * Takes the records out that there are, or waits for some; runs the callbacks first.
   *
   * @return empty if none came in time, or after {@link #wakeUp}
   * @throws StreamException the failure; or CLOSED after the end, when there is no record left
   */
  List<T> poll(long nanos, int maxRecords) throws InterruptedException {
    long leftNanos = nanos;
    lock.lockInterruptibly();
    try {
      while (true) {
        if (deferred != null && recordsBeforeDeferred == 0) {
          callbacks.add(deferred);
          deferred = null;
          woken = true;
        }
        runCallbacks();
        if (!records.isEmpty() || failure != null || ended || woken || leftNanos <= 0) {
          return take(maxRecords);
        }
        leftNanos = changed.awaitNanos(leftNanos);
      }
    } finally {
      lock.unlock();
    }
  }

  /** Runs the callbacks without the lock. */
  private void runCallbacks() {
    for (Runnable next = callbacks.poll(); next != null; next = callbacks.poll()) {
      lock.unlock();
      try {
        next.run();
      } finally {
        lock.lock();
      }
    }
  }

  private List<T> take(int maxRecords) {
    if (woken) {
      woken = false;
      return new ArrayList<>();
    }
    Throwable cause = failure;
    if (records.isEmpty() && cause != null) {
      failure = null;
      throw ClientExceptions.of(cause);
    }
    if (records.isEmpty() && ended) {
      throw new StreamException(ErrorCode.CLOSED, "the subscription has ended");
    }
    int count = Math.min(deferred == null ? records.size() : recordsBeforeDeferred, maxRecords);
    List<T> taken = new ArrayList<>(count);
    long bytes = 0;
    while (taken.size() < count) {
      long next = sizeBytes.applyAsLong(records.element());
      if (bytes + next > maxPollBytes && !taken.isEmpty()) {
        break;
      }
      bytes += next;
      taken.add(records.remove());
    }
    waitingAmount = waitingAmount.plus(-taken.size(), -bytes);
    recordsBeforeDeferred -= deferred == null ? 0 : taken.size();
    return taken;
  }
}
