package io.millrace.client;

import io.millrace.model.config.SettingValues;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;

/**
 * A worker of a queue that calls a {@link JobHandler} for each job, on several threads. It renews
 * the locks of running jobs, also across lost connections. Delivery is at least once. Failed jobs
 * and errors after which it goes on are logged.
 *
 * <p>Threading: safe from any thread. Handlers run on virtual threads. A started worker keeps the
 * JVM alive until it has ended.
 */
public final class JobWorker implements AutoCloseable {
  private final JobRunner runner;
  private final WorkerLifecycle lifecycle;

  private JobWorker(Vertx vertx, Builder options, JobHandler handler) {
    SettingValues settings = options.settings;
    List<String> topics = options.topics;
    String name = "millrace-job-" + settings.get(QueueWorkerSettings.GROUP_ID);
    HandlerThreads threads = new HandlerThreads(name, options.concurrency, options.threadFactory);
    EventLoop loop = VertxEventLoop.of(vertx);
    JobRunner made =
        new JobRunner(
            settings,
            loop,
            Wire.Opener.of(vertx, settings),
            new Random(),
            options.concurrency,
            threads,
            handler);
    this.runner = made;
    this.lifecycle =
        new WorkerLifecycle(
            vertx,
            loop,
            threads,
            new WorkerLifecycle.Runner(
                () -> made.start(topics), () -> loop.execute(made::stop), made.ended()));
  }

  /**
   * Begins to describe a worker.
   *
   * @param settings see {@link QueueWorkerSettings}; {@code group.id} names the queue
   * @throws io.millrace.model.StreamException INVALID_CONFIG
   */
  public static Builder builder(Map<String, String> settings, List<String> topics) {
    return new Builder(QueueWorkerSettings.of(settings), List.copyOf(topics));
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
    return builder(settings, topics).concurrency(concurrency).start(handler);
  }

  /** As {@link #start(Map, List, int, JobHandler)}, with an interceptor around each job. */
  public static JobWorker start(
      Map<String, String> settings,
      List<String> topics,
      int concurrency,
      ClientInterceptor interceptor,
      JobHandler handler)
      throws InterruptedException {
    return builder(settings, topics)
        .concurrency(concurrency)
        .interceptor(interceptor)
        .start(handler);
  }

  /**
   * Starts a worker that {@link Builder#build} has made, and returns without waiting for a broker.
   *
   * @return completes when the worker has joined its queue. It fails if the worker ends first; an
   *     error is also logged, and thrown by {@link #await}.
   * @throws IllegalStateException if the worker was started or closed before
   */
  public CompletableFuture<Void> start() {
    return lifecycle.start();
  }

  /** The live figures of this worker. */
  public ClientMetrics metrics() {
    return runner.metrics();
  }

  /** True from the start until the worker was closed, or an error has ended it. */
  public boolean isRunning() {
    return lifecycle.isRunning();
  }

  /**
   * Waits until the worker has ended.
   *
   * @throws io.millrace.model.StreamException if an error has ended it, such as a lost right or a
   *     deleted topic
   */
  public void await() throws InterruptedException {
    lifecycle.await();
  }

  /**
   * Takes no more jobs, and waits until the running ones are finished and acknowledged. It gives up
   * on a handler one lock after its interrupt. In a handler, this call does not wait. A handler
   * that is in {@link System#exit} has failed.
   */
  @Override
  public void close() {
    lifecycle.close();
  }

  /** The options of a worker. */
  public static final class Builder {
    private final SettingValues settings;
    private final List<String> topics;
    private int concurrency = 1;
    private @Nullable ClientInterceptor interceptor;
    private @Nullable ThreadFactory threadFactory;

    private Builder(SettingValues settings, List<String> topics) {
      this.settings = settings;
      this.topics = topics;
    }

    /** Sets the most jobs that run at once, each on a thread; 1 by default. */
    public Builder concurrency(int threads) {
      concurrency = HandlerThreads.requireConcurrency(threads);
      return this;
    }

    /**
     * Sets the source of the handler's threads, which are virtual by default. Platform threads suit
     * a handler that computes for long, or blocks in native code.
     */
    public Builder threadFactory(ThreadFactory factory) {
      threadFactory = Objects.requireNonNull(factory, "factory");
      return this;
    }

    /** Sets the interceptor that surrounds each job. */
    public Builder interceptor(ClientInterceptor chosen) {
      interceptor = Objects.requireNonNull(chosen, "interceptor");
      return this;
    }

    /**
     * Makes a worker that needs no broker and gets no jobs until {@link JobWorker#start()}. A
     * framework starts it when the rest of the application is ready.
     */
    public JobWorker build(JobHandler handler) {
      Objects.requireNonNull(handler, "handler");
      ClientInterceptor around = interceptor;
      JobHandler call =
          around == null
              ? handler
              : job -> around.onHandle(List.of(job.record()), () -> handler.handle(job));
      return BlockingCalls.withOwnLoop(vertx -> new JobWorker(vertx, this, call));
    }

    /**
     * Builds and starts the worker, as {@link JobWorker#start(Map, List, int, JobHandler)} does.
     */
    public JobWorker start(JobHandler handler) throws InterruptedException {
      JobWorker worker = build(handler);
      worker.lifecycle.awaitJoined(worker.start());
      return worker;
    }
  }
}
