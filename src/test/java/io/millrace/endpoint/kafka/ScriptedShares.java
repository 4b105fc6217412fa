package io.millrace.endpoint.kafka;

import io.millrace.bus.client.ShareClient;
import io.millrace.bus.request.ShareRequest;
import io.millrace.bus.request.ShareResult;
import io.millrace.model.ErrorCode;
import io.millrace.model.share.ShareInspection;
import io.millrace.model.share.ShareStatus;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * The queues of a fixture without shards: a fetch waits until the test answers it, and other
 * requests do nothing.
 */
final class ScriptedShares implements ShareClient {
  final List<ShareRequest> asked = new CopyOnWriteArrayList<>();
  final AtomicInteger cancelled = new AtomicInteger();
  private volatile Consumer<List<ShareResult>> waiting;

  /** Answers the last fetch. */
  void answer(ShareResult result) {
    waiting.accept(List.of(result));
  }

  @Override
  public Pending exchange(ShareRequest request, Consumer<List<ShareResult>> whenDone) {
    Context context = Vertx.currentContext();
    if (request.limits().maxRecords() > 0) {
      waiting = results -> context.runOnContext(ignored -> whenDone.accept(results));
    } else {
      whenDone.accept(Collections.nCopies(request.entries().size(), ShareResult.NOTHING));
    }
    asked.add(request);
    return new Pending() {
      @Override
      public void finish() {
        // Only the test ends a wait.
      }

      @Override
      public void cancel() {
        cancelled.incrementAndGet();
      }
    };
  }

  @Override
  public Future<List<ShareStatus>> inspect(
      String groupId, List<ShareInspection> entries, long deadlineNanos) {
    return Future.succeededFuture(
        Collections.nCopies(entries.size(), ShareStatus.failed(ErrorCode.NOT_FOUND, "no state")));
  }
}
