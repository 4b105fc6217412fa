package io.millrace.endpoint;

import io.millrace.model.limit.Permits;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;

/**
 * Asynchronous calls for the items of a list, with a limit on the number in progress, so that one
 * request with thousands of items does not block all others.
 *
 * <p>Threading: the event loop that makes the calls, on which they complete.
 */
public final class BoundedCalls<T, R> {
  /**
   * The number of topic changes that one request may have in progress; each is a commit and opens
   * files.
   */
  public static final int TOPIC_CHANGES = 8;

  private final List<T> items;
  private final Permits permits;
  private final Function<T, Future<R>> call;
  private final List<R> results;
  private final Promise<List<R>> allDone = Promise.promise();
  private int succeeded;

  private BoundedCalls(List<T> items, int mostUnderWay, Function<T, Future<R>> call) {
    this.items = items;
    this.permits = new Permits(mostUnderWay);
    this.call = call;
    this.results = new ArrayList<>(Collections.nCopies(items.size(), null));
  }

  /**
   * Runs the calls.
   *
   * @return the results in the order of the items, when all have completed; or the first failure,
   *     after which no more calls are made
   */
  public static <T, R> Future<List<R>> forEach(
      List<T> items, int mostUnderWay, Function<T, Future<R>> call) {
    BoundedCalls<T, R> calls = new BoundedCalls<>(items, mostUnderWay, call);
    calls.queue(0);
    return calls.allDone.future();
  }

  /** Only the next item waits, however long the list is. */
  private void queue(int index) {
    if (index < items.size()) {
      permits.acquire(
          () -> {
            if (!allDone.future().isComplete()) {
              started(items.get(index)).onComplete(result -> ended(index, result));
              queue(index + 1);
            }
          });
    } else if (items.isEmpty()) {
      allDone.complete(results);
    }
  }

  private Future<R> started(T item) {
    try {
      return call.apply(item);
    } catch (RuntimeException e) {
      return Future.failedFuture(e);
    }
  }

  private void ended(int index, AsyncResult<R> result) {
    if (result.failed()) {
      allDone.tryFail(result.cause());
      return;
    }
    results.set(index, result.result());
    if (++succeeded == items.size()) {
      allDone.complete(results);
    }
    permits.release();
  }
}
