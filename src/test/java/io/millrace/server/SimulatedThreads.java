package io.millrace.server;

import io.millrace.verticle.backup.BackupThreads;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * The blocking loops of a process in virtual time. Each has a real thread, which runs only while
 * the simulation's own waits for it, so a seed still determines the course.
 */
final class SimulatedThreads implements BackupThreads, AutoCloseable {
  private final SimulatedVertx loop;
  private final List<Coroutine> started = new ArrayList<>();
  private boolean isClosed;

  SimulatedThreads(SimulatedVertx loop) {
    this.loop = loop;
  }

  /** The present thread, or the simulation's that waits for it. */
  static Thread driver() {
    return Thread.currentThread() instanceof Coroutine own ? own.driver : Thread.currentThread();
  }

  @Override
  public void start(String name, Runnable body) {
    Coroutine next = new Coroutine(name, body);
    started.add(next);
    next.start();
    loop.onWorker(next::takeTurn);
  }

  @Override
  public <T> T await(CompletableFuture<T> result) throws ExecutionException, InterruptedException {
    Coroutine own = (Coroutine) Thread.currentThread();
    requireOpen(); // A finally block may wait again.
    var unused = result.whenComplete((value, failure) -> loop.onWorker(own::takeTurn));
    own.waits.release();
    own.awaitTurn();
    return result.get();
  }

  @Override
  public CompletableFuture<Long> timer(long ms) {
    CompletableFuture<Long> over = new CompletableFuture<>();
    loop.after(Math.max(0, ms), () -> over.complete(ms));
    return over;
  }

  private void requireOpen() {
    if (isClosed) {
      throw new AssertionError("the process has ended");
    }
  }

  /** Ends the threads where they wait. */
  @Override
  public void close() {
    isClosed = true;
    started.forEach(Coroutine::takeTurn);
  }

  private final class Coroutine extends Thread {
    private final Thread driver = driver();
    private final Semaphore turn = new Semaphore(0);
    private final Semaphore waits = new Semaphore(0);
    private final Runnable body;
    private boolean isOver;
    private @Nullable Throwable failure;

    Coroutine(String name, Runnable body) {
      super(name);
      this.body = body;
      setDaemon(true);
    }

    @Override
    public void run() {
      try {
        awaitTurn();
        body.run();
      } catch (RuntimeException | Error e) {
        failure = e;
      } finally {
        isOver = true;
        waits.release();
      }
    }

    void awaitTurn() {
      turn.acquireUninterruptibly();
      requireOpen();
    }

    /** Lets it run until it waits or ends. */
    void takeTurn() {
      if (!isOver) {
        turn.release();
        waits.acquireUninterruptibly();
      }
      if (failure != null && !isClosed) {
        throw new AssertionError("NoUnexpectedError: thread " + getName(), failure);
      }
    }
  }
}
