package io.millrace.endpoint.session;

import io.millrace.bus.client.ShareClient;
import io.millrace.bus.request.ShareRequest;
import io.millrace.bus.request.ShareResult;
import io.millrace.model.ErrorCode;
import io.millrace.model.share.ShareInspection;
import io.millrace.model.share.ShareStatus;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Leaders of queues that answer only when the test says so. */
final class FakeShares implements ShareClient {
  final List<ShareRequest> requests = new ArrayList<>();
  private Consumer<List<ShareResult>> unanswered;

  @Override
  public Pending exchange(ShareRequest request, Consumer<List<ShareResult>> whenDone) {
    requests.add(request);
    unanswered = whenDone;
    return null;
  }

  /** Fails the last request in all of its partitions. */
  void fail(ErrorCode error) {
    unanswered.accept(
        requests.get(requests.size() - 1).entries().stream()
            .map(entry -> ShareResult.failed(entry, error, error.sentence()))
            .toList());
  }

  @Override
  public Future<List<ShareStatus>> inspect(
      String groupId, List<ShareInspection> entries, long deadlineNanos) {
    throw new AssertionError("no queue is to be inspected");
  }
}
