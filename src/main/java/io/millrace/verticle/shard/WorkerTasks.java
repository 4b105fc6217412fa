package io.millrace.verticle.shard;

import io.millrace.log.LogTask;
import io.millrace.model.config.LogSettings;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.tier.RemoteReads;
import io.millrace.tier.ShardTier;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import java.io.IOException;
import java.util.EnumMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * The implementation of {@link Tasks} on Vert.x worker pools, named by purpose: {@code log-read},
 * {@code log-flush}, {@code log-maintenance}. All shards of the node share them.
 */
final class WorkerTasks implements Tasks, AutoCloseable {
  // A recovery or an fsync on a stalled disk may take long; Vert.x only warns after this.
  private static final long WARN_AFTER_MINUTES = 5;

  private final Context home;
  private final Consumer<Runnable> handBack;
  private final int maxWaitingReads;
  private final Map<Pool, WorkerExecutor> executors = new EnumMap<>(Pool.class);
  private final Map<Pool, AtomicInteger> waiting;

  /**
   * @param handBack runs callbacks on the shard's thread; called on {@code home}
   */
  WorkerTasks(
      Vertx vertx,
      Context home,
      Consumer<Runnable> handBack,
      SettingValues settings,
      NodeLimits limits) {
    this.waiting = limits.waitingReads();
    this.home = home;
    this.handBack = handBack;
    this.maxWaitingReads = settings.get(LogSettings.LOG_READ_QUEUE_MAX);
    int background = settings.get(ServerSettings.BACKGROUND_THREADS);
    executors.put(Pool.READ, pool(vertx, "log-read", settings.get(LogSettings.LOG_READ_THREADS)));
    executors.put(Pool.PREPARE, pool(vertx, "log-prepare", limits.shards() + 1));
    executors.put(Pool.FLUSH, pool(vertx, "log-flush", background));
    executors.put(Pool.AWAITED_FLUSH, pool(vertx, "log-flush-ack", MAX_AWAITED_FLUSHES));
    executors.put(Pool.MAINTENANCE, pool(vertx, "log-maintenance", background));
    executors.put(
        Pool.RECOVERY, pool(vertx, "log-recovery", settings.get(ServerSettings.RECOVERY_THREADS)));
    executors.put(Pool.UPLOAD, pool(vertx, "remote-upload", ShardTier.MAX_ROUNDS));
    executors.put(Pool.DOWNLOAD, pool(vertx, "remote-download", RemoteReads.THREADS));
    executors.put(Pool.KEY_HISTORY, pool(vertx, "key-history", 1));
    executors.put(Pool.KEY_INDEX, pool(vertx, "key-index", 1));
  }

  private static WorkerExecutor pool(Vertx vertx, String name, int threads) {
    return vertx.createSharedWorkerExecutor(name, threads, WARN_AFTER_MINUTES, TimeUnit.MINUTES);
  }

  @Override
  public boolean hasRoom(Pool pool) {
    AtomicInteger count = waiting.get(pool);
    return count == null || count.get() < maxWaitingReads;
  }

  @Override
  public <T extends @org.jspecify.annotations.Nullable Object> void run(
      Pool pool, LogTask<T> task, Consumer<T> whenDone, Consumer<IOException> whenFailed) {
    count(pool, 1);
    // Unordered, so that a slow partition does not delay the others of its shard.
    executor(pool)
        .executeBlocking(
            () -> {
              finish(pool, attempt(task, whenDone, whenFailed));
              return true;
            },
            false)
        .onFailure(closed -> finish(pool, () -> whenFailed.accept(rejected(closed))));
  }

  private void count(Pool pool, int change) {
    AtomicInteger count = waiting.get(pool);
    if (count != null) {
      count.addAndGet(change);
    }
  }

  private void finish(Pool pool, Runnable outcome) {
    count(pool, -1);
    handBack(outcome);
  }

  @Override
  public void handBack(Runnable callback) {
    home.runOnContext(ignored -> handBack.accept(callback));
  }

  /** Runs a task, and returns the call of the callback that is due. */
  static <T extends @org.jspecify.annotations.Nullable Object> Runnable attempt(
      LogTask<T> task, Consumer<T> whenDone, Consumer<IOException> whenFailed) {
    try {
      T result = task.run();
      return () -> whenDone.accept(result);
    } catch (IOException e) {
      return () -> whenFailed.accept(e);
    } catch (RuntimeException e) {
      IOException unexpected = new IOException("log task failed: " + e, e);
      return () -> whenFailed.accept(unexpected);
    }
  }

  private static IOException rejected(Throwable cause) {
    return new IOException("log task was rejected: " + cause.getMessage(), cause);
  }

  private WorkerExecutor executor(Pool pool) {
    WorkerExecutor executor = executors.get(pool);
    if (executor == null) {
      throw new IllegalStateException("unknown pool " + pool);
    }
    return executor;
  }

  @Override
  public void close() {
    executors.values().forEach(WorkerExecutor::close);
  }
}
