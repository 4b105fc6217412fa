package io.millrace.verticle.controller;

import io.millrace.model.control.ControllerResult.Done;
import io.millrace.model.image.Disconnects.Disconnect;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Function;

/**
 * The disconnects that wait for the metadata log. Those that arrive while a record is being
 * committed share the next one, because each record costs every node a new image. A disconnect
 * waits only while its request does, and a record that fails fails all of its requests.
 *
 * <p>Threading: the metadata verticle's context.
 */
final class DisconnectBatches {
  /** Keeps a record with the longest subjects near 100 kB. */
  static final int MAX_PER_RECORD = 100;

  private record Batch(List<Disconnect> disconnects, Promise<Done> stored) {}

  private final Function<List<Disconnect>, Future<Done>> commit;
  private final Deque<Batch> waiting = new ArrayDeque<>();
  private boolean isCommitting;

  DisconnectBatches(Function<List<Disconnect>, Future<Done>> commit) {
    this.commit = commit;
  }

  /** Completes when the record with this disconnect is committed. */
  Future<Done> store(Disconnect disconnect) {
    if (waiting.isEmpty() || waiting.getLast().disconnects().size() == MAX_PER_RECORD) {
      waiting.add(new Batch(new ArrayList<>(), Promise.promise()));
    }
    Batch batch = waiting.getLast();
    batch.disconnects().add(disconnect);
    commitNext();
    return batch.stored().future();
  }

  private void commitNext() {
    if (isCommitting || waiting.isEmpty()) {
      return;
    }
    isCommitting = true;
    Batch batch = waiting.remove();
    Future.succeededFuture(batch.disconnects())
        .compose(commit)
        .onComplete(
            result -> {
              isCommitting = false;
              batch.stored().handle(result);
              commitNext();
            });
  }
}
