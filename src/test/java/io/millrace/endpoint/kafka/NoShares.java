package io.millrace.endpoint.kafka;

import io.millrace.bus.client.ShareClient;
import io.millrace.bus.request.ShareRequest;
import io.millrace.bus.request.ShareResult;
import io.millrace.model.ErrorCode;
import io.millrace.model.share.ShareInspection;
import io.millrace.model.share.ShareStatus;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Consumer;

/** The queues of a fixture without shards: no partition has a leader. */
final class NoShares implements ShareClient {
  private static final ErrorCode ERROR = ErrorCode.NOT_LEADER_OR_FOLLOWER;

  @Override
  public Pending exchange(ShareRequest request, Consumer<List<ShareResult>> whenDone) {
    whenDone.accept(
        request.entries().stream()
            .map(entry -> ShareResult.failed(entry, ERROR, ERROR.sentence()))
            .toList());
    return new Pending() {
      @Override
      public void finish() {
        // It is answered.
      }

      @Override
      public void cancel() {
        // It is answered.
      }
    };
  }

  @Override
  public Future<List<ShareStatus>> inspect(
      String groupId, List<ShareInspection> entries, long deadlineNanos) {
    return Future.succeededFuture(
        entries.stream().map(entry -> ShareStatus.failed(ERROR, ERROR.sentence())).toList());
  }
}
