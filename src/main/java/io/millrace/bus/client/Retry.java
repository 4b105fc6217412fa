package io.millrace.bus.client;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The repetition of a failed call after a fixed delay.
 *
 * <p>Threading: the event loop of its timer.
 *
 * @param nowNanos the monotonic clock
 * @param later returns a future that completes after this many milliseconds
 */
public record Retry(long delayMs, LongSupplier nowNanos, LongFunction<? extends Future<?>> later) {
  /**
   * Repeats a call until it succeeds, its error is not retriable, or the next attempt would not
   * begin before the deadline. The future has the outcome of the last attempt.
   */
  public <T> Future<T> until(
      long deadlineNanos, Predicate<ErrorCode> isRetriable, Supplier<Future<T>> call) {
    long lastNanos = deadlineNanos - TimeUnit.MILLISECONDS.toNanos(delayMs);
    Promise<T> done = Promise.promise();
    follow(
        call.get(),
        code -> isRetriable.test(code) && lastNanos - nowNanos.getAsLong() > 0,
        call,
        done);
    return done.future();
  }

  private <T> void follow(
      Future<T> attempt, Predicate<ErrorCode> repeats, Supplier<Future<T>> call, Promise<T> done) {
    attempt.onComplete(
        result -> {
          if (result.succeeded() || !repeats.test(StreamException.of(result.cause()).code())) {
            done.handle(result);
            return;
          }
          Future<?> due = later.apply(delayMs);
          due.onComplete(
              now -> follow(due.compose(same -> call.get()), repeats, call, done), done::fail);
        });
  }
}
