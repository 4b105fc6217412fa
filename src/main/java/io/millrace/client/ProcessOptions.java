package io.millrace.client;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The options of {@link Consumer#process(ProcessOptions, java.util.function.Function)}, and of
 * {@code processBatches} and {@code transform}.
 *
 * <p>Threading: one thread; the consumer reads them once.
 */
public final class ProcessOptions {
  private int concurrency = 1;
  private @Nullable SkipPolicy skipPolicy;

  /** The decision about a record whose handler has failed. It runs where the handler does. */
  @FunctionalInterface
  public interface SkipPolicy {
    /**
     * As {@link GroupWorker.SkipPolicy#shouldSkip}.
     *
     * @return true to continue without the record; after false or a failure, the record is retried
     */
    Future<Boolean> shouldSkip(ConsumerRecord record, Throwable failure, int attempts);
  }

  /** The defaults: one record at a time, and retries without a limit. */
  public ProcessOptions() {}

  /** Sets the number of partitions that may each have a record in progress; 1 by default. */
  public ProcessOptions concurrency(int partitions) {
    if (partitions < 1) {
      throw new IllegalArgumentException("a concurrency of " + partitions + ", expected 1 or more");
    }
    concurrency = partitions;
    return this;
  }

  /** Allows records to be skipped, for instance after they were copied to a dead-letter topic. */
  public ProcessOptions skipIf(SkipPolicy policy) {
    skipPolicy = policy;
    return this;
  }

  /** The calls of a handler with these options. */
  GroupHandling handling(
      Function<List<ConsumerRecord>, ? extends Future<?>> handler,
      int maxRecords,
      int maxBytes,
      ConsumerHandlers handlers,
      EventLoop loop) {
    Executor context = loop.callbacks().executor(loop);
    SkipPolicy policy = skipPolicy;
    return new GroupHandling(
        records -> continuing(context, handlers.interception().process(records, handler, records)),
        concurrency,
        maxRecords,
        maxBytes,
        policy == null
            ? null
            // A record is not at fault if Vert.x closes the clients that its handler uses.
            : (record, failure, attempts) ->
                loop.isOwnerClosing()
                    ? Future.succeededFuture(false)
                    : continuing(context, ask(handlers, policy, record, failure, attempts)),
        handlers::handleGap,
        handlers::handleRewind);
  }

  private static Future<Boolean> ask(
      ConsumerHandlers handlers,
      SkipPolicy policy,
      ConsumerRecord record,
      Throwable failure,
      int attempts) {
    VertxTracing tracing = handlers.interception().tracing();
    return tracing == null
        ? policy.shouldSkip(record, failure, attempts)
        : tracing.askPolicy(record, () -> policy.shouldSkip(record, failure, attempts));
  }

  /**
   * The application's future, whose listeners run on the handlers' context whichever completes it.
   */
  static <T> Future<T> continuing(Executor context, Future<T> work) {
    if (work.isComplete()) {
      return work.succeeded()
          ? Future.succeededFuture(work.result())
          : Future.failedFuture(work.cause());
    }
    Promise<T> done = Promise.promise();
    work.onComplete(outcome -> context.execute(() -> done.handle(outcome)));
    return done.future();
  }
}
