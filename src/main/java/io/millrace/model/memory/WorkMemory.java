package io.millrace.model.memory;

import io.millrace.model.TimeSource;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The node's pool of heap for passing work. Work reserves before it copies, decompresses or
 * decodes. Without room it waits in order, and blocks no thread. To grow, it releases its
 * reservation and queues again. The pool delays work, and refuses none.
 *
 * <p>Each {@link Use} has a queue, and small computations have one of their own. The first of a
 * queue passes if the pool has room, or else within an eighth of the pool that its queue always
 * has. At the latest it passes alone, when the earlier ones of its queue have released.
 *
 * <p>Within a queue, JSON and other work take turns. A conversion is short, and a write would
 * otherwise wait for the scans of all readers.
 *
 * <p>So no queue waits for another. There is no deadlock as long as a holder waits only for a later
 * {@link Use} than its own, and never for a client.
 *
 * <p>Threading: thread-safe. A reservation has one owner thread.
 */
public final class WorkMemory {
  /** A computation up to this size is part of what any event loop costs, and is not counted. */
  private static final long FREE_COMPUTING_BYTES = 1_280 << 10;

  /** Records up to this size are part of what any request costs. */
  private static final long FREE_KEPT_BYTES = 16 << 10;

  private static final long SMALL_BYTES = 6 << 20;

  /** Two copies of the text, the values, and the objects of the records. */
  private static final int JSON_EXPANSION = 5;

  /** The purposes of memory, in the order in which one piece of work may take them. */
  public enum Use {
    /** The records and matches of a read that waits for a scan or a fetch: a quarter at most. */
    KEPT,
    /** Records from other nodes, until their event loop has them: a quarter at most. */
    ARRIVED,
    /** A scan, or a conversion from or to JSON. */
    COMPUTING
  }

  private enum State {
    WAITING,
    GRANTED,
    RELEASED
  }

  private static final class Queue {
    private final int partOfPool;
    private final Set<Reservation> json = new LinkedHashSet<>();
    private final Set<Reservation> others = new LinkedHashSet<>();
    private boolean isTurnOfJson = true;
    private long heldBytes;

    Queue(int partOfPool) {
      this.partOfPool = partOfPool;
    }

    int waiting() {
      return json.size() + others.size();
    }

    Reservation first() {
      boolean isJson = others.isEmpty() || (isTurnOfJson && !json.isEmpty());
      return (isJson ? json : others).iterator().next();
    }

    Reservation takeFirst() {
      Reservation first = first();
      isTurnOfJson = others.contains(first);
      remove(first);
      return first;
    }

    void remove(Reservation reservation) {
      json.remove(reservation);
      others.remove(reservation);
    }
  }

  private final LongSupplier limitBytes;
  private final Queue kept = new Queue(4);
  private final Queue arrived = new Queue(4);
  private final Queue small = new Queue(2);
  private final Queue large = new Queue(1);
  private final List<Queue> queues = List.of(arrived, small, kept, large);
  private final TimeSource time;
  private volatile long usedBytes;
  private long waitingSinceNanos;

  /**
   * @param limitBytes returns the present size of the pool, and takes no lock
   */
  public WorkMemory(LongSupplier limitBytes) {
    this(limitBytes, TimeSource.SYSTEM);
  }

  WorkMemory(LongSupplier limitBytes, TimeSource time) {
    this.limitBytes = limitBytes;
    this.time = time;
  }

  /** A pool in which nothing waits, for a part that runs without a node. */
  public static WorkMemory unlimited() {
    return new WorkMemory(() -> Long.MAX_VALUE);
  }

  /** Reserves memory, now or in its turn. The caller releases it, also if it stops waiting. */
  public Reservation reserve(Use use, long sizeBytes) {
    return reserve(use, sizeBytes, queue -> queue.others);
  }

  private Reservation reserve(Use use, long sizeBytes, Function<Queue, Set<Reservation>> line) {
    Reservation granted = tryReserve(use, sizeBytes);
    if (granted != null) {
      return granted;
    }
    Queue queue = queueOf(use, sizeBytes);
    Reservation reservation = new Reservation(queue, sizeBytes, State.WAITING);
    change(
        () -> {
          if (waiting() == 0) {
            waitingSinceNanos = time.monotonicNanos();
          }
          line.apply(queue).add(reservation);
        });
    return reservation;
  }

  /** Reserves the memory to decode or write JSON of this size. */
  public Reservation reserveForJson(long sizeBytes) {
    return reserve(Use.COMPUTING, JSON_EXPANSION * sizeBytes, queue -> queue.json);
  }

  /** Whether JSON of this size needs a reservation. */
  public static boolean countsJson(long sizeBytes) {
    return JSON_EXPANSION * sizeBytes > FREE_COMPUTING_BYTES;
  }

  /** Reserves memory only if there is room now, and no earlier work waits for it. */
  public @Nullable Reservation tryReserve(Use use, long sizeBytes) {
    if (sizeBytes <= freeBytes(use)) {
      return new Reservation(null, sizeBytes, State.GRANTED);
    }
    Queue queue = queueOf(use, sizeBytes);
    synchronized (this) {
      if (queue.waiting() > 0 || !fits(queue, sizeBytes)) {
        return null;
      }
      count(queue, sizeBytes);
    }
    return new Reservation(queue, sizeBytes, State.GRANTED);
  }

  /** Whether half of the room for {@link Use#KEPT} is taken. */
  public synchronized boolean keepsMuch() {
    return kept.heldBytes > limitBytes.getAsLong() / kept.partOfPool / 2;
  }

  public long usedBytes() {
    return usedBytes;
  }

  /** The number of reservations that wait. */
  public synchronized int waiting() {
    return queues.stream().mapToInt(Queue::waiting).sum();
  }

  /** The time for which work has been waiting without a break; 0 if none waits. */
  public synchronized long waitedNanos() {
    return waiting() == 0 ? 0 : time.monotonicNanos() - waitingSinceNanos;
  }

  private static long freeBytes(Use use) {
    return switch (use) {
      case KEPT -> FREE_KEPT_BYTES;
      case ARRIVED -> 0;
      case COMPUTING -> FREE_COMPUTING_BYTES;
    };
  }

  private Queue queueOf(Use use, long sizeBytes) {
    return switch (use) {
      case KEPT -> kept;
      case ARRIVED -> arrived;
      case COMPUTING -> sizeBytes <= SMALL_BYTES ? small : large;
    };
  }

  private boolean fits(Queue queue, long sizeBytes) {
    long poolBytes = limitBytes.getAsLong();
    long ofQueue = queue.heldBytes + sizeBytes;
    return queue.heldBytes == 0
        || ofQueue <= poolBytes / 8
        || (ofQueue <= poolBytes / queue.partOfPool && usedBytes + sizeBytes <= poolBytes);
  }

  @SuppressWarnings("NonAtomicVolatileUpdate") // Its callers hold the lock.
  private void count(Queue queue, long sizeBytes) {
    queue.heldBytes += sizeBytes;
    usedBytes += sizeBytes;
  }

  /** Makes a change under the lock, and then tells those whose turn has come. */
  private void change(Runnable change) {
    List<Runnable> notices = new ArrayList<>(0);
    synchronized (this) {
      change.run();
      for (Queue queue : queues) {
        while (queue.waiting() > 0 && fits(queue, queue.first().sizeBytes)) {
          Reservation next = queue.takeFirst();
          count(queue, next.sizeBytes);
          next.state = State.GRANTED;
          notices.add(next.notice);
        }
      }
    }
    notices.forEach(Runnable::run);
  }

  /** The memory of one piece of work, or its place in a queue. */
  public final class Reservation {
    private final @Nullable Queue queue;
    private final long sizeBytes;
    private volatile State state;
    private Runnable notice = () -> {};

    private Reservation(@Nullable Queue queue, long sizeBytes, State state) {
      this.queue = queue;
      this.sizeBytes = sizeBytes;
      this.state = state;
    }

    public long sizeBytes() {
      return sizeBytes;
    }

    public boolean isGranted() {
      return state == State.GRANTED;
    }

    public boolean isWaiting() {
      return state == State.WAITING;
    }

    /**
     * Runs a task once the memory is granted, unless it is released before. If it is granted
     * already, the task runs before this returns. Call it once at most.
     *
     * @param owner runs a task on the owner's thread, and is called on any thread
     */
    public void whenGranted(Executor owner, Runnable task) {
      Runnable unlessReleased =
          () -> {
            if (isGranted()) {
              task.run();
            }
          };
      if (isWaiting()) {
        synchronized (WorkMemory.this) {
          if (isWaiting()) {
            notice = () -> owner.execute(unlessReleased);
            return;
          }
        }
      }
      unlessReleased.run();
    }

    /** The same for a task that needs the memory only while it runs. */
    public void useOnce(Executor owner, Runnable task) {
      whenGranted(
          owner,
          () -> {
            try {
              task.run();
            } finally {
              release();
            }
          });
    }

    /** Returns the memory, or leaves the queue. A second call does nothing. */
    public void release() {
      Queue own = queue;
      if (own == null || state == State.RELEASED) {
        state = State.RELEASED;
        return;
      }
      change(
          () -> {
            if (isGranted()) {
              count(own, -sizeBytes);
            }
            own.remove(this);
            state = State.RELEASED;
          });
    }
  }
}
