package io.millrace.endpoint.session;

import io.millrace.bus.client.ShareClient;
import io.millrace.bus.request.ShareRequest;
import io.millrace.bus.request.ShareResult;
import io.millrace.model.ErrorCode;
import io.millrace.model.share.ShareInspection;
import io.millrace.model.share.ShareStatus;
import io.vertx.core.Future;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Consumer;

/** Leaders of queues that answer a fetch of records only when the test says so. */
public final class FakeShares implements ShareClient {
  public final List<ShareRequest> requests = new ArrayList<>();

  /** How the next requests fail that take no records. */
  public final ArrayDeque<ErrorCode> failures = new ArrayDeque<>();

  /** The fetch that waits; null if none does. */
  public ShareRequest fetch;

  private Consumer<List<ShareResult>> unanswered;

  @Override
  public Pending exchange(ShareRequest request, Consumer<List<ShareResult>> whenDone) {
    requests.add(request);
    if (request.limits().maxRecords() > 0) {
      fetch = request;
      unanswered = whenDone;
    } else if (failures.isEmpty()) {
      ShareResult.Acknowledged done =
          new ShareResult.Acknowledged(ErrorCode.NONE, "", List.of(), 30_000);
      whenDone.accept(
          Collections.nCopies(
              request.entries().size(), new ShareResult(done, ShareResult.Fetched.NOTHING)));
    } else {
      whenDone.accept(failed(request, failures.remove()));
    }
    return null;
  }

  /** Fails the fetch in all of its partitions. */
  public void fail(ErrorCode error) {
    end(failed(fetch, error));
  }

  /** Answers the fetch with this in its first partition, and nothing in the others. */
  public void answer(ShareResult.Fetched first) {
    List<ShareResult> results =
        new ArrayList<>(Collections.nCopies(fetch.entries().size(), ShareResult.NOTHING));
    results.set(0, new ShareResult(ShareResult.Acknowledged.NOTHING, first));
    end(results);
  }

  private void end(List<ShareResult> results) {
    fetch = null;
    unanswered.accept(results);
  }

  private static List<ShareResult> failed(ShareRequest request, ErrorCode error) {
    return request.entries().stream()
        .map(entry -> ShareResult.failed(entry, error, error.sentence()))
        .toList();
  }

  @Override
  public Future<List<ShareStatus>> inspect(
      String groupId, List<ShareInspection> entries, long deadlineNanos) {
    throw new AssertionError("no queue is to be inspected");
  }
}
