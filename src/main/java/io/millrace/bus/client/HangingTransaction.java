package io.millrace.bus.client;

import io.millrace.bus.request.OwnedBuffer;
import io.millrace.bus.request.ProduceRequest;
import io.millrace.model.Acks;
import io.millrace.model.AppendOrigin;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.status.LogDescription.ActiveProducer;
import io.millrace.model.transaction.ListedTransaction;
import io.millrace.model.transaction.TransactionState;
import io.millrace.record.TransactionMarker;
import io.netty.buffer.Unpooled;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.util.List;
import java.util.Optional;

/**
 * A transaction that is open in a partition and at no coordinator (KIP-664). It hangs if it is open
 * both before and after all coordinators have denied it.
 *
 * <p>Threading: the event loop of its clients.
 *
 * @param coordinators of all nodes
 * @param startOffset of its first record, where readers of committed records wait
 * @param deadlineNanos monotonic
 */
public record HangingTransaction(
    PartitionClient partitions,
    TransactionClient coordinators,
    PartitionId partition,
    long startOffset,
    long deadlineNanos) {

  /**
   * Writes its abort marker. Fails with INVALID_TXN_STATE if no transaction begins at the offset,
   * or a coordinator knows it: a marker would then abort only a part of it.
   */
  public Future<Void> abort(long imageVersion, long nowMs) {
    return producer()
        .compose(
            before -> coordinators.listAll(deadlineNanos).map(all -> requireUnknown(before, all)))
        .compose(unknown -> producer())
        .compose(after -> writeMarker(after, imageVersion, nowMs));
  }

  private Future<ActiveProducer> producer() {
    return partitions
        .describeLogs(List.of(partition), deadlineNanos)
        .map(reply -> reply.results().get(0))
        .map(
            result -> {
              if (result.error() != ErrorCode.NONE) {
                throw new StreamException(result.error(), result.reason());
              }
              return result.log().producers().stream()
                  .filter(each -> each.transactionStart() == startOffset)
                  .findFirst()
                  .orElseThrow(
                      () ->
                          new StreamException(
                              ErrorCode.INVALID_TXN_STATE,
                              "no open transaction begins at offset %s of partition %s"
                                  .formatted(startOffset, partition.partition())));
            });
  }

  private static ActiveProducer requireUnknown(
      ActiveProducer producer, List<ListedTransaction> all) {
    for (ListedTransaction each : all) {
      if (each.producer().id() == producer.producerId()
          && (each.state() == TransactionState.ONGOING || each.state().isPrepared())) {
        throw new StreamException(
            ErrorCode.INVALID_TXN_STATE,
            "the transaction does not hang: a coordinator knows it; abort it by its transactional id");
      }
    }
    return producer;
  }

  private Future<Void> writeMarker(ActiveProducer producer, long imageVersion, long nowMs) {
    TransactionMarker marker =
        new TransactionMarker(
            producer.producerId(),
            producer.producerEpoch(),
            false,
            Math.max(0, producer.coordinatorEpoch()));
    OwnedBuffer batch = new OwnedBuffer(Unpooled.wrappedBuffer(marker.toBatch(nowMs)));
    Promise<Void> written = Promise.promise();
    partitions.produce(
        new ProduceRequest(
            List.of(
                new ProduceRequest.Entry(
                    partition, batch, Optional.empty(), AppendOrigin.OLD_MARKER)),
            Acks.ALL,
            imageVersion,
            deadlineNanos),
        reply -> {
          ErrorCode error = reply.results().get(0).error();
          if (error == ErrorCode.NONE) {
            written.complete();
          } else {
            written.fail(new StreamException(error, error.sentence()));
          }
        });
    return written.future();
  }
}
