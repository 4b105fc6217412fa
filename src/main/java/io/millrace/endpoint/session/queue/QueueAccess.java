package io.millrace.endpoint.session.queue;

import io.millrace.bus.request.ShareRequest;
import io.millrace.bus.request.ShareResult;
import io.millrace.endpoint.access.ClientAccess;
import io.millrace.endpoint.admin.QueueDefaults;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.access.Operation;
import io.millrace.model.access.ResourceType;
import io.millrace.model.config.OwnShareSettings;
import io.millrace.model.share.AcknowledgeType;
import io.millrace.model.share.Acknowledgement;
import io.millrace.model.share.AcquiredRecords;
import io.millrace.model.share.ShareLimits;
import io.millrace.model.share.Worker;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * A worker's way to the partitions of its queue.
 *
 * <p>Threading: the loop's.
 *
 * @param client decides which topics the worker may read, also later
 */
record QueueAccess(SessionLoop loop, ClientAccess client, Worker worker) {
  /** How long a leader may take, before the request goes to the one that leads then. */
  private static final int ATTEMPT_MS = 5_000;

  /**
   * A new worker of a group.
   *
   * @throws StreamException if the client may not read for the group
   */
  static QueueAccess of(SessionLoop loop, ClientAccess client, String group) {
    client.require(Operation.READ, ResourceType.GROUP, group);
    if (group.isBlank()) {
      throw new StreamException(ErrorCode.INVALID_GROUP_ID, "the group id of the queue is empty");
    }
    return new QueueAccess(loop, client, new Worker(group, UUID.randomUUID().toString(), 0));
  }

  /** Stores the defaults of a new queue, which must precede its first worker. */
  Future<Void> storeDefaults(boolean startsAtEnd) {
    return new QueueDefaults(loop.admin()).beforeWorker(worker.groupId(), startsAtEnd);
  }

  /** The same access, as the worker that an earlier request was. */
  QueueAccess as(String memberId) {
    return new QueueAccess(loop, client, new Worker(worker.groupId(), memberId, 0));
  }

  /** The same access for one fetch; see {@link FetchNumbers}. */
  QueueAccess inFetch(long number) {
    return new QueueAccess(loop, client, worker.inFetch(number));
  }

  /** The queue's {@code share.delivery.count.limit}. */
  int deliveryLimit() {
    return loop.admin()
        .settings()
        .ofGroup(client.group(Operation.READ, worker.groupId()))
        .get(OwnShareSettings.DELIVERY_COUNT_LIMIT);
  }

  /** The deadline of one request to leaders, which waits so long for records. */
  long attemptDeadline(int waitMs) {
    return loop.inMs((long) waitMs + Math.min(ATTEMPT_MS, loop.limits().requestTimeoutMs()));
  }

  /** Sends acknowledgements once; the results are in the order of the map, and it never fails. */
  Future<List<ShareResult>> send(
      Map<PartitionId, List<Acknowledgement>> acknowledgements,
      ShareRequest.Action then,
      String reason) {
    List<ShareRequest.Entry> entries = new ArrayList<>(acknowledgements.size());
    acknowledgements.forEach((id, some) -> entries.add(new ShareRequest.Entry(id, some, then)));
    return entries.isEmpty()
        ? Future.succeededFuture(List.of())
        : send(request(entries, ShareLimits.NONE, 0, reason));
  }

  /** Sends a request that takes no records; it never fails. */
  Future<List<ShareResult>> send(ShareRequest request) {
    Promise<List<ShareResult>> results = Promise.promise();
    loop.clients().shares().exchange(request, results::complete);
    return results.future();
  }

  ShareRequest request(
      List<ShareRequest.Entry> entries, ShareLimits limits, int waitMs, String reason) {
    return new ShareRequest(
        worker, entries, limits, waitMs, loop.image().version(), attemptDeadline(waitMs), reason);
  }

  /** Gives up records that the worker does not get. If that fails, their locks end. */
  Future<?> giveUp(PartitionId partition, List<AcquiredRecords> records, AcknowledgeType type) {
    if (records.isEmpty()) {
      return Future.succeededFuture();
    }
    // By owner: the worker may have disowned them, and another have them with the same count.
    return AcknowledgeCall.giveUp(
        this,
        Map.of(
            partition, records.stream().map(range -> range.acknowledge(type).byOwner()).toList()));
  }
}
