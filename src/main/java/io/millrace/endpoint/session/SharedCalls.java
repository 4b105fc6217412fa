package io.millrace.endpoint.session;

import io.millrace.endpoint.session.LoopScheduler.Priority;
import io.vertx.core.AsyncResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The calls that readers who ask the same question share. A reader never gets the result of a call
 * that began before it asked, since that could be out of date. It takes the next one, with all who
 * ask meanwhile.
 *
 * <p>Threading: its loop's event loop. Each future completes in a task of the scheduler.
 *
 * @param <K> the question
 * @param <V> the result, which nobody may change
 */
final class SharedCalls<K, V> {
  private final SessionLoop loop;
  private final Function<K, Future<V>> call;

  /** The questions with a call under way, and the readers who wait for the next. */
  private final Map<K, List<Consumer<AsyncResult<V>>>> waiting = new HashMap<>();

  SharedCalls(SessionLoop loop, Function<K, Future<V>> call) {
    this.loop = loop;
    this.call = call;
  }

  Future<V> ask(K question, Priority priority) {
    Promise<V> answer = Promise.promise();
    boolean isFirst = !waiting.containsKey(question);
    waiting
        .computeIfAbsent(question, first -> new ArrayList<>())
        .add(result -> loop.schedule(priority, () -> answer.handle(result)));
    if (isFirst && loop.scheduler().isRunning()) {
      // The tasks that wait before this one may ask the same.
      loop.schedule(priority, () -> begin(question));
    } else if (isFirst) {
      begin(question);
    }
    return answer.future();
  }

  /** Begins the next calls without waiting for those under way. */
  void hurry() {
    waiting.entrySet().stream()
        .filter(each -> !each.getValue().isEmpty())
        .map(Map.Entry::getKey)
        .toList()
        .forEach(this::begin);
  }

  private void begin(K question) {
    List<Consumer<AsyncResult<V>>> readers = waiting.remove(question);
    if (readers != null && !readers.isEmpty()) {
      waiting.put(question, new ArrayList<>());
      Future.succeededFuture(question)
          .compose(call)
          .onComplete(
              result -> {
                begin(question);
                readers.forEach(reader -> reader.accept(result));
              });
    }
  }
}
