package io.millrace.client;

import io.millrace.model.config.SettingValues;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * A worker of a queue that calls a {@link JobHandler} for each job, on several threads. It renews
 * the locks of running jobs, also across lost connections. Delivery is at least once. Failed jobs
 * and errors after which it goes on are logged.
 *
 * <p>Threading: safe from any thread. The worker keeps the JVM alive until it has ended.
 */
public final class JobWorker implements AutoCloseable {
  private final Set<Thread> handlerThreads = ConcurrentHashMap.newKeySet();
  private final JobRunner runner;
  private final EventLoop loop;
  private final Promise<Void> loopClosed = Promise.promise();
  private boolean hasEnded; // Guarded by this.

  private JobWorker(Vertx vertx, SettingValues settings, int concurrency, JobHandler handler) {
    String name = "millrace-job-" + settings.get(QueueWorkerSettings.GROUP_ID);
    ClassLoader loader = Thread.currentThread().getContextClassLoader();
    ExecutorService threads =
        Executors.newFixedThreadPool(concurrency, task -> newThread(name, loader, task));
    this.loop = VertxEventLoop.of(vertx);
    this.runner =
        new JobRunner(
            settings,
            loop,
            Wire.Opener.of(vertx, settings),
            new Random(),
            concurrency,
            threads,
            handler);
    runner.ended().onComplete(ended -> onEnded(vertx, threads));
  }

  /**
   * Starts a worker, and waits until it has joined its queue. While no broker can be reached it
   * waits, as {@code reconnect.timeout.ms} says.
   *
   * @param settings see {@link QueueWorkerSettings}; {@code group.id} names the queue
   * @param concurrency the most jobs that run at once, each on a thread of its own
   * @throws io.millrace.model.StreamException for instance INVALID_CONFIG or
   *     UNKNOWN_TOPIC_OR_PARTITION
   */
  public static JobWorker start(
      Map<String, String> settings, List<String> topics, int concurrency, JobHandler handler)
      throws InterruptedException {
    if (concurrency < 1) {
      throw new IllegalArgumentException(
          "a concurrency of " + concurrency + ", expected 1 or more");
    }
    Objects.requireNonNull(handler, "handler");
    SettingValues values = QueueWorkerSettings.of(settings);
    List<String> names = List.copyOf(topics);
    JobWorker worker =
        BlockingCalls.withOwnLoop(vertx -> new JobWorker(vertx, values, concurrency, handler));
    Promise<Void> joined = Promise.promise();
    worker.loop.execute(() -> worker.runner.start(names).onComplete(joined));
    try {
      BlockingCalls.await(joined.future());
    } catch (InterruptedException e) {
      worker.stop();
      throw e;
    }
    return worker;
  }

  /** As {@link #start(Map, List, int, JobHandler)}, with an interceptor around each job. */
  public static JobWorker start(
      Map<String, String> settings,
      List<String> topics,
      int concurrency,
      ClientInterceptor interceptor,
      JobHandler handler)
      throws InterruptedException {
    Objects.requireNonNull(interceptor, "interceptor");
    Objects.requireNonNull(handler, "handler");
    return start(
        settings,
        topics,
        concurrency,
        job -> interceptor.onHandle(List.of(job.record()), () -> handler.handle(job)));
  }

  /** The live figures of this worker. */
  public ClientMetrics metrics() {
    return runner.metrics();
  }

  /** A daemon, so that a handler that hangs does not keep the JVM alive after the worker's end. */
  private Thread newThread(String name, ClassLoader loader, Runnable task) {
    Thread thread = new Thread(task, name + "-" + handlerThreads.size());
    handlerThreads.add(thread);
    thread.setContextClassLoader(loader);
    thread.setDaemon(true);
    return thread;
  }

  /**
   * Waits until the worker has ended.
   *
   * @throws io.millrace.model.StreamException if an error has ended it, such as a lost right or a
   *     deleted topic
   */
  public void await() throws InterruptedException {
    BlockingCalls.requireMayBlock(loop.isCurrent());
    BlockingCalls.await(runner.ended());
  }

  /**
   * Takes no more jobs, and waits until the running ones are finished and acknowledged. It gives up
   * on a handler one lock after its interrupt. In a handler, this call does not wait. A handler
   * that is in {@link System#exit} has failed.
   */
  @Override
  public void close() {
    stop();
    if (!handlerThreads.contains(Thread.currentThread()) && !loop.isCurrent()) {
      // An error that has ended the worker is logged, and thrown by await.
      BlockingCalls.awaitAndClose(loopClosed.future(), null);
    }
  }

  private synchronized void stop() {
    if (!hasEnded) {
      loop.execute(runner::stop);
    }
  }

  private synchronized void onEnded(Vertx vertx, ExecutorService threads) {
    hasEnded = true;
    threads.shutdown();
    BlockingCalls.close(vertx).onComplete(loopClosed);
  }
}
