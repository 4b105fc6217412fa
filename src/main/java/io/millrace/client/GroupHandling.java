package io.millrace.client;

import io.vertx.core.Future;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The application's code in a {@link GroupRunner}, and the limits of its calls.
 *
 * @param skipPolicy null to skip nothing
 * @param rewindListener takes the record whose result a broker has refused, and does not throw
 */
record GroupHandling(
    Function<List<ConsumerRecord>, Future<?>> handler,
    int concurrency,
    int maxRecords,
    int maxBytes,
    ProcessOptions.@Nullable SkipPolicy skipPolicy,
    java.util.function.Consumer<ConsumerGap> gapListener,
    java.util.function.Consumer<ConsumerRecord> rewindListener) {
  /** The handling of code that is finished when it returns. */
  static GroupHandling blocking(
      GroupWorker.BatchHandler handler,
      int concurrency,
      int maxRecords,
      int maxBytes,
      GroupWorker.@Nullable SkipPolicy policy,
      java.util.function.Consumer<ConsumerGap> gapListener) {
    return new GroupHandling(
        records ->
            outcome(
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
                outcome(() -> Future.succeededFuture(policy.shouldSkip(record, failure, attempts))),
        gapListener,
        record -> {});
  }

  /** The future of a call; it fails if the call throws. */
  static <T> Future<T> outcome(Callable<Future<T>> call) {
    try {
      return call.call();
    } catch (Throwable e) {
      return Future.failedFuture(e);
    }
  }
}
