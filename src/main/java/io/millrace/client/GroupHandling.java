package io.millrace.client;

import io.vertx.core.Future;
import java.util.List;
import java.util.concurrent.Executor;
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
  /** The handling of code that is finished when its future completes. */
  static GroupHandling of(
      ProcessOptions options,
      Function<List<ConsumerRecord>, ? extends Future<?>> handler,
      int maxRecords,
      int maxBytes,
      ConsumerHandlers handlers,
      EventLoop loop) {
    Executor context = loop.callbacks().executor(loop);
    ProcessOptions.SkipPolicy policy = options.skipPolicy();
    return new GroupHandling(
        records ->
            Callbacks.continuing(
                context, handlers.interception().process(records, handler, records)),
        options.concurrency(),
        maxRecords,
        maxBytes,
        policy == null
            ? null
            // A record is not at fault if Vert.x closes the clients that its handler uses.
            : (record, failure, attempts) ->
                loop.isOwnerClosing()
                    ? Future.succeededFuture(false)
                    : Callbacks.continuing(
                        context, ask(handlers, policy, record, failure, attempts)),
        handlers::handleGap,
        handlers::handleRewind);
  }

  private static Future<Boolean> ask(
      ConsumerHandlers handlers,
      ProcessOptions.SkipPolicy policy,
      ConsumerRecord record,
      Throwable failure,
      int attempts) {
    VertxTracing tracing = handlers.interception().tracing();
    return tracing == null
        ? policy.shouldSkip(record, failure, attempts)
        : tracing.askPolicy(record, () -> policy.shouldSkip(record, failure, attempts));
  }
}
