package io.millrace.verticle.shard;

import io.millrace.model.config.LogSettings.LogThreading;
import io.vertx.core.WorkerExecutor;
import java.util.ArrayDeque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The switch that decides on which thread a shard runs, one event at a time and in order: on its
 * event loop, or on a worker of its own while its disk stalls, so that a slow disk delays no
 * heartbeat and no other shard. A single slow write is not a stall: the thread may have waited for
 * a processor instead of the disk.
 *
 * <pre>
 *             stalled
 *   ON_LOOP ----------> ON_WORKER
 *      ^                    | quiet for long enough
 *      |   worker is idle   v
 *      +----------------- RETURNING   (new events wait, in order)
 * </pre>
 *
 * <p>Threading: {@link #execute} and {@link #tick} on the event loop; {@link #onWrite} and {@link
 * #tryQueueOnWorker} on the thread that runs the shard. The worker's queue and the two transitions
 * keep all events in order.
 */
final class ShardThread {
  private static final Logger LOG = LoggerFactory.getLogger(ShardThread.class);

  /**
   * A stall is a series of slow writes, without a gap between them, that total this multiple of a
   * slow write.
   */
  private static final int STALL_IN_SLOW_WRITES = 4;

  private static final long GAP_NANOS = TimeUnit.SECONDS.toNanos(1);

  private enum State {
    ON_LOOP,
    ON_WORKER,
    RETURNING
  }

  private final int shard;
  private final LogThreading threading;
  private final long slowNanos;
  private final long quietNanos;
  private final WorkerExecutor worker;
  private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
  private final AtomicLong lastStallNanos = new AtomicLong();
  private volatile boolean stalled;
  private long slowUntilNanos;
  private long slowForNanos;
  private State state;

  /**
   * @param shard the shard's number, for log messages
   * @param slowMs the duration from which a write is slow
   * @param quietMs the time without a stall after which the shard returns to the event loop
   * @param worker a worker with one thread, used only by this shard
   */
  ShardThread(int shard, LogThreading threading, int slowMs, int quietMs, WorkerExecutor worker) {
    this.shard = shard;
    this.threading = threading;
    this.slowNanos = TimeUnit.MILLISECONDS.toNanos(slowMs);
    this.quietNanos = TimeUnit.MILLISECONDS.toNanos(quietMs);
    this.worker = worker;
    this.state = threading == LogThreading.WORKER ? State.ON_WORKER : State.ON_LOOP;
  }

  /** Runs an event on the shard's thread, after all earlier ones. */
  void execute(Runnable event) {
    switch (state) {
      case ON_LOOP -> {
        event.run();
        leaveLoopIfStalled();
      }
      case ON_WORKER -> submit(event);
      case RETURNING -> waiting.add(event);
    }
  }

  /**
   * Queues an event from within another, without a detour over the event loop.
   *
   * @return false if the shard is not staying on its worker; nothing is queued then
   */
  synchronized boolean tryQueueOnWorker(Runnable event) {
    boolean stays = state == State.ON_WORKER;
    if (stays) {
      submit(event);
    }
    return stays;
  }

  private void submit(Runnable event) {
    worker.executeBlocking(
        () -> {
          event.run();
          return true;
        },
        true);
  }

  /** Records the duration of a write. */
  void onWrite(long durationNanos, long nowNanos) {
    if (durationNanos < slowNanos) {
      return;
    }
    boolean alone = nowNanos - durationNanos - slowUntilNanos > GAP_NANOS;
    slowForNanos = alone ? durationNanos : slowForNanos + durationNanos;
    slowUntilNanos = nowNanos;
    if (slowForNanos >= STALL_IN_SLOW_WRITES * slowNanos) {
      lastStallNanos.set(nowNanos);
      stalled = true;
    }
  }

  private void leaveLoopIfStalled() {
    if (stalled && threading == LogThreading.AUTO && state == State.ON_LOOP) {
      state = State.ON_WORKER;
      LOG.info(
          "disk stall: log shard {} moves to a worker thread, slow writes (log.threading.stall.ms)"
              + " blocked its event loop for {} ms",
          shard,
          TimeUnit.NANOSECONDS.toMillis(slowForNanos));
    }
  }

  /** Returns to the event loop if there was no stall for long enough. */
  void tick(long nowNanos) {
    if (threading != LogThreading.AUTO
        || state != State.ON_WORKER
        || nowNanos - lastStallNanos.get() < quietNanos) {
      return;
    }
    synchronized (this) {
      state = State.RETURNING;
    }
    stalled = false;
    // The last task in the worker's queue: once it is done, nothing of this shard runs there any
    // more.
    worker.executeBlocking(() -> true, true).onComplete(idle -> returned());
  }

  private void returned() {
    state = State.ON_LOOP;
    LOG.info(
        "disk stall is over: log shard {} returns to its event loop after {} ms without slow"
            + " writes",
        shard,
        TimeUnit.NANOSECONDS.toMillis(quietNanos));
    while (state == State.ON_LOOP && !waiting.isEmpty()) {
      execute(waiting.remove());
    }
    // If one of them stalled, the rest moves to the worker, still in order.
    while (state == State.ON_WORKER && !waiting.isEmpty()) {
      execute(waiting.remove());
    }
  }
}
