package io.millrace.bus.client;

import io.millrace.bus.request.FetchRequest;
import io.millrace.bus.request.OffsetsReply;
import io.millrace.bus.request.OffsetsRequest;
import io.millrace.bus.request.ProduceRequest;
import io.millrace.model.Acks;
import io.millrace.model.BatchResult;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.OffsetResult;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.group.GroupReply;
import io.millrace.model.group.GroupRequest;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.share.ShareStateReply;
import io.millrace.model.share.ShareStateRequest;
import io.millrace.record.ReadResult;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * The bus clients of one event loop. The local ones reach only the partitions and coordinators of
 * this node, for a protocol whose clients find the other nodes themselves; the rest reach all
 * nodes.
 *
 * <p>Threading: called and completing on that loop.
 */
public record NodeClients(
    MetadataClient metadata,
    PartitionClient partitions,
    GroupClient groups,
    TransactionClient transactions,
    ShareClient shares,
    KeyClient keys,
    NodeReportClient reports,
    ShareStateClient shareStates,
    SchemaClient schemas,
    PartitionClient localPartitions,
    GroupClient localGroups,
    TransactionClient localTransactions,
    ShareClient localShares) {
  /** The newest image that this node knows; safe from any thread. */
  public ClusterImage image() {
    return metadata.image();
  }

  /** Appends one batch, which all in-sync replicas acknowledge; an error is in the result. */
  public Future<BatchResult> append(ProduceRequest.Entry batch, long deadlineNanos) {
    Promise<BatchResult> result = Promise.promise();
    partitions.produce(
        new ProduceRequest(List.of(batch), Acks.ALL, image().version(), deadlineNanos),
        reply -> result.complete(reply.results().get(0)));
    return result.future();
  }

  /** Appends batches in one round; each promise gets the result of the batch at its position. */
  public void appendEach(
      List<ProduceRequest.Entry> batches, List<Promise<BatchResult>> results, long deadlineNanos) {
    partitions.produceEach(
        new ProduceRequest(batches, Acks.ALL, image().version(), deadlineNanos),
        (index, result) -> results.get(index).complete(result));
  }

  /** Reads one partition; an error is in the result, whose records the caller releases. */
  public Future<ReadResult> read(
      PartitionId partition, long offset, int minBytes, int maxBytes, long deadlineNanos) {
    FetchRequest.Entry entry = new FetchRequest.Entry(partition, offset, -1, maxBytes);
    Promise<ReadResult> result = Promise.promise();
    partitions.fetch(
        new FetchRequest(List.of(entry), minBytes, maxBytes, image().version(), deadlineNanos),
        reply -> result.complete(reply.results().get(0)));
    return result.future();
  }

  /** Looks up offsets; completes with a result for each entry, and never fails. */
  public Future<OffsetsReply> offsets(List<OffsetsRequest.Entry> entries, long deadlineNanos) {
    return partitions.offsets(new OffsetsRequest(entries, image().version(), deadlineNanos));
  }

  /** Looks up where partitions end; completes with a result for each, and never fails. */
  public Future<List<OffsetResult>> endOffsets(
      List<PartitionId> ids, Isolation isolation, long deadlineNanos) {
    List<OffsetsRequest.Entry> entries =
        ids.stream()
            .map(id -> new OffsetsRequest.Entry(id, OffsetsRequest.LATEST, -1, isolation))
            .toList();
    return offsets(entries, deadlineNanos).map(OffsetsReply::results);
  }

  /**
   * Finds a group's coordinator and asks it; an error in the reply fails the future as well.
   *
   * @param deadlineNanos read once the coordinator is found
   */
  public <R extends GroupReply> Future<R> askGroup(
      GroupRequest<R> request, LongSupplier deadlineNanos) {
    return groups
        .findCoordinator(request.groupId())
        .compose(found -> groups.ask(request, deadlineNanos.getAsLong()).answer())
        .map(GroupReply::requireSuccess);
  }

  /** Asks the coordinator of a queue's state; an error in the reply fails the future. */
  public <R extends ShareStateReply> Future<R> askQueueState(
      ShareStateRequest<R> request, long deadlineNanos) {
    return shareStates
        .ask(request, deadlineNanos)
        .compose(
            reply ->
                reply.error() == ErrorCode.NONE
                    ? Future.succeededFuture(reply)
                    : Future.failedFuture(new StreamException(reply.error(), reply.reason())));
  }
}
