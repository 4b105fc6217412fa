package io.millrace.client;

import io.millrace.model.StreamException;
import io.millrace.model.config.SettingValues;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A member of a consumer group that calls a handler for each record or batch, in the order of each
 * partition. It commits only what was handled, and continues through restarts of brokers and
 * rebalances. A handler that throws is called again with backoff, while other partitions continue.
 * Delivery is at least once.
 *
 * <p>Threading: safe from any thread. Handlers run on virtual threads. A started worker keeps the
 * JVM alive until it has ended, and closes itself when the JVM shuts down.
 */
public final class GroupWorker implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(GroupWorker.class);

  private final Thread shutdownHook = new Thread(this::close, "millrace-group-shutdown");
  private final GroupRunner runner;
  private final WorkerLifecycle lifecycle;

  /** The work for one record. It may block, and throws to be called again. */
  @FunctionalInterface
  public interface RecordHandler {
    void handle(ConsumerRecord record) throws Exception;
  }

  /** The work for records of one partition. It may block, and throws to get all of them again. */
  @FunctionalInterface
  public interface BatchHandler {
    void handle(List<ConsumerRecord> records) throws Exception;
  }

  /** The decision about a record whose handler has thrown. It runs on the handler's thread. */
  @FunctionalInterface
  public interface SkipPolicy {
    /**
     * Returns true to continue without the record, for instance after it was copied to a
     * dead-letter topic. If this throws, the record is retried.
     *
     * @param failure what the handler has thrown. If a record other than this one is invalid, such
     *     as an output that cannot be encoded, it is INVALID_REQUEST in place of INVALID_RECORD.
     * @param attempts the failed calls for this record since its partition was assigned; 1 or more
     */
    boolean shouldSkip(ConsumerRecord record, Throwable failure, int attempts) throws Exception;
  }

  private GroupWorker(Vertx vertx, Builder options, GroupHandling handling) {
    SettingValues settings = options.settings;
    Subscription subscription = options.subscription;
    String name = "millrace-group-" + settings.get(ConsumerSettings.GROUP_ID);
    HandlerThreads threads =
        new HandlerThreads(name, handling.concurrency(), options.threadFactory);
    EventLoop loop = VertxEventLoop.of(vertx);
    Random random = new Random();
    ConsumerStream stream =
        new ConsumerStream(settings, loop, Wire.Opener.of(vertx, settings), random);
    Committer committer = Objects.requireNonNull(stream.group()).offsets();
    GroupRunner made =
        new GroupRunner(settings, loop, stream, random, threads, handling, committer);
    this.runner = made;
    this.lifecycle =
        new WorkerLifecycle(
            vertx,
            loop,
            threads,
            new WorkerLifecycle.Runner(() -> made.start(subscription), made::stop, made.ended()));
    Runtime.getRuntime().addShutdownHook(shutdownHook);
    made.ended().onComplete(ended -> removeShutdownHook());
  }

  /** Starts a worker with one handler thread, as {@link Builder#start} does. */
  public static GroupWorker start(
      Map<String, String> settings, List<String> topics, RecordHandler handler)
      throws InterruptedException {
    return builder(settings, Subscription.topics(topics)).start(handler);
  }

  /**
   * Begins to describe a worker.
   *
   * @param settings see {@link ConsumerSettings}; {@code enable.auto.commit} has no effect, and
   *     {@code auto.commit.interval.ms} is 1,000 by default
   * @throws StreamException INVALID_CONFIG, for instance without {@code group.id}
   */
  public static Builder builder(Map<String, String> settings, Subscription subscription) {
    Map<String, String> own = new HashMap<>(settings);
    own.put(ConsumerSettings.ENABLE_AUTO_COMMIT.name(), "true");

    SettingValues values = ConsumerSettings.of(own);
    if (values.get(ConsumerSettings.GROUP_ID).isBlank()) {
      throw ClientSettings.contradiction("a worker needs group.id, the name of its group");
    }
    return new Builder(values, subscription);
  }

  /** The handling of code that is finished when it returns. */
  static GroupHandling handling(
      BatchHandler handler,
      int concurrency,
      int maxRecords,
      int maxBytes,
      @Nullable SkipPolicy policy,
      java.util.function.Consumer<ConsumerGap> gapListener) {
    return new GroupHandling(
        records ->
            Callbacks.outcome(
                () -> {
                  handler.handle(records);
                  return Future.succeededFuture();
                }),
        concurrency,
        maxRecords,
        maxBytes,
        policy == null
            ? null
            : (record, failure, attempts) ->
                Callbacks.outcome(
                    () -> Future.succeededFuture(policy.shouldSkip(record, failure, attempts))),
        gapListener,
        record -> {});
  }

  /**
   * Starts a worker that {@link Builder#build} has made, and returns without waiting for a broker.
   *
   * @return completes when the worker has joined its group. It fails if the worker ends first; an
   *     error is also logged, and thrown by {@link #await}.
   * @throws IllegalStateException if the worker was started or closed before
   */
  public CompletableFuture<Void> start() {
    return lifecycle.start();
  }

  /** The live figures of this worker. Its lag is measured from the first call on. */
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
   * @throws StreamException if an error has ended it, such as a lost permission
   */
  public void await() throws InterruptedException {
    lifecycle.await();
  }

  /**
   * Waits for the handler calls that are running, commits, and leaves the group. It gives a call
   * {@code max.poll.interval.ms}, and the commit {@code request.timeout.ms}. In a handler, this
   * method does not wait.
   */
  @Override
  public void close() {
    lifecycle.close();
  }

  private void removeShutdownHook() {
    try {
      Runtime.getRuntime().removeShutdownHook(shutdownHook);
    } catch (IllegalStateException e) {
      LOG.debug("The worker has ended during the JVM's shutdown", e);
    }
  }

  /** The options of a worker. */
  public static final class Builder {
    private final SettingValues settings;
    private final Subscription subscription;
    private int concurrency = 1;
    private @Nullable ClientInterceptor interceptor;
    private @Nullable ThreadFactory threadFactory;
    private @Nullable SkipPolicy skipPolicy;
    private java.util.function.Consumer<ConsumerGap> gapListener = gap -> {};

    private Builder(SettingValues settings, Subscription subscription) {
      this.settings = settings;
      this.subscription = subscription;
    }

    /** Sets the number of partitions that are handled at once, each on a thread; 1 by default. */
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

    /** Sets the interceptor that surrounds each call of the handler. */
    public Builder interceptor(ClientInterceptor chosen) {
      interceptor = chosen;
      return this;
    }

    /**
     * Allows records to be skipped; by default they are retried without a limit. With a policy, the
     * records of a failed batch are retried one by one.
     */
    public Builder skipIf(SkipPolicy policy) {
      skipPolicy = policy;
      return this;
    }

    /**
     * Sets the listener for offsets that cannot be delivered, for instance after retention. It runs
     * in the order of the partition, and is retried like a handler.
     */
    public Builder gapListener(java.util.function.Consumer<ConsumerGap> listener) {
      gapListener = listener;
      return this;
    }

    /**
     * Makes a worker that needs no broker and gets no records until {@link GroupWorker#start()}. A
     * framework starts it when the rest of the application is ready.
     */
    public GroupWorker build(RecordHandler handler) {
      Objects.requireNonNull(handler, "handler");
      return build(1, records -> handler.handle(records.get(0)));
    }

    /**
     * As {@link #build}, with the records that have arrived for a partition, up to {@code
     * max.poll.records} and {@code max.poll.bytes}. The list cannot be changed.
     */
    public GroupWorker buildBatches(BatchHandler handler) {
      return build(
          settings.get(ConsumerSettings.MAX_POLL_RECORDS),
          Objects.requireNonNull(handler, "handler"));
    }

    private GroupWorker build(int maxRecords, BatchHandler handler) {
      ClientInterceptor around = interceptor;
      BatchHandler call =
          around == null
              ? handler
              : records -> around.onHandle(records, () -> handler.handle(records));
      GroupHandling handling =
          handling(
              call,
              concurrency,
              maxRecords,
              settings.get(ConsumerSettings.MAX_POLL_BYTES),
              skipPolicy,
              gapListener);
      return BlockingCalls.withOwnLoop(vertx -> new GroupWorker(vertx, this, handling));
    }

    /**
     * Builds and starts the worker, and waits until it has joined its group. While no broker can be
     * reached it waits, as {@code reconnect.timeout.ms} says. Records come at once, so a framework
     * that is still creating its beans needs {@link #build}.
     *
     * @throws StreamException for instance GROUP_AUTHORIZATION_FAILED
     */
    public GroupWorker start(RecordHandler handler) throws InterruptedException {
      return joined(build(handler));
    }

    /** As {@link #start}, with the batches of {@link #buildBatches}. */
    public GroupWorker startBatches(BatchHandler handler) throws InterruptedException {
      return joined(buildBatches(handler));
    }

    private static GroupWorker joined(GroupWorker worker) throws InterruptedException {
      worker.lifecycle.awaitJoined(worker.start());
      return worker;
    }
  }
}
