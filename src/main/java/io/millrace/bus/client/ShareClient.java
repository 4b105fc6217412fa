package io.millrace.bus.client;

import io.millrace.bus.request.ShareRequest;
import io.millrace.bus.request.ShareResult;
import io.millrace.model.share.ShareInspection;
import io.millrace.model.share.ShareStatus;
import io.vertx.core.Future;
import java.util.List;
import java.util.function.Consumer;

/**
 * The interface of endpoints to the partitions of queues. It checks no rights. Every request is
 * answered exactly once, at the latest one tick after its deadline.
 *
 * <p>Threading: one client per event loop; called and calling back on that loop. A reply may come
 * before the call returns.
 */
public interface ShareClient {
  /**
   * Acknowledges and fetches. A fetch ends with the first records that it finds, at the end of its
   * wait, or when all of its partitions have failed; if only some have, it waits for the others.
   *
   * @param whenDone gets one result for each entry, in their order, and releases the slices
   */
  Pending exchange(ShareRequest request, Consumer<List<ShareResult>> whenDone);

  /**
   * Asks the leaders about partitions of a queue; completes with a result for each entry, never
   * fails.
   */
  Future<List<ShareStatus>> inspect(
      String groupId, List<ShareInspection> entries, long deadlineNanos);

  /** A request in flight. */
  interface Pending {
    /** Ends the wait for records; the results follow, possibly with some. */
    void finish();

    /**
     * Ends the wait; there are no results, and records that were locked meanwhile are given back.
     */
    void cancel();
  }
}
