package io.millrace.bus.client;

import io.millrace.bus.request.FetchReply;
import io.millrace.bus.request.FetchRequest;
import io.millrace.bus.request.LogsReply;
import io.millrace.bus.request.OffsetsReply;
import io.millrace.bus.request.OffsetsRequest;
import io.millrace.bus.request.ProduceReply;
import io.millrace.bus.request.ProduceRequest;
import io.millrace.model.BatchResult;
import io.millrace.model.PartitionId;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * The interface of endpoints to the partitions of the cluster. A request is split into one message
 * per shard, and the replies are combined into one. Every request is answered exactly once, at the
 * latest one tick after its deadline.
 *
 * <p>Threading: one client per event loop; called and calling back on that loop. A reply may come
 * before the call returns.
 */
public interface PartitionClient {
  /**
   * Appends batches. With {@link io.millrace.model.Acks#NONE} a full shard does not refuse them, so
   * the caller must heed {@link #isCrowded}.
   */
  void produce(ProduceRequest request, Consumer<ProduceReply> whenDone);

  /** The same with each batch's result as soon as it is known, whatever the others wait for. */
  default void produceEach(ProduceRequest request, Results results) {
    for (int i = 0; i < request.entries().size(); i++) {
      produceAlone(request, i, results);
    }
  }

  /** Appends one batch of a request with a request of its own. */
  default void produceAlone(ProduceRequest request, int index, Results results) {
    produce(
        request.withEntries(List.of(request.entries().get(index))),
        reply -> {
          results.onResult(index, reply.results().getFirst());
          results.onPause();
        });
  }

  /**
   * Whether so much waits for a partition's shard that a connection must get the reply to its write
   * before it sends another.
   */
  default boolean isCrowded(PartitionId partition) {
    return false;
  }

  /** Reads records, and waits for more if there are fewer than {@code minBytes}. */
  Waiting fetch(FetchRequest request, Consumer<FetchReply> whenDone);

  /**
   * Opens standing reads at this node's shards; empty if it has none.
   *
   * @param afterReaders runs a task on the loop once the readers have handled their results
   */
  default Optional<StandingReads> standingReads(Executor afterReaders) {
    return Optional.empty();
  }

  /** The client for the sieves of other nodes; empty if it reaches no other node. */
  default Optional<SieveClient> sieves() {
    return Optional.empty();
  }

  /** Ends a {@link FetchRequest.Session}; a client that watches no partitions has nothing to do. */
  default void endSession(int id) {}

  /** The number of this node's shards, which may watch a session. */
  default int localShards() {
    return 1;
  }

  /** Looks up offsets; completes with a result for each entry, never fails. */
  Future<OffsetsReply> offsets(OffsetsRequest request);

  /**
   * Raises a partition's log start offset.
   *
   * @return the new log start offset; fails with StreamException (OFFSET_OUT_OF_RANGE above the
   *     high watermark)
   */
  Future<Long> deleteRecords(PartitionId partition, long beforeOffset, long deadlineNanos);

  /** Describes logs; completes with a result for each partition, never fails. */
  Future<LogsReply> describeLogs(List<PartitionId> partitions, long deadlineNanos);

  /** Describes this node's replicas, whoever leads them; completes as {@link #describeLogs}. */
  default Future<LogsReply> describeReplicas(List<PartitionId> partitions, long deadlineNanos) {
    return describeLogs(partitions, deadlineNanos);
  }

  /** The receiver of a produce request's results, one by one. */
  interface Results {
    /** Called once for each batch, with its position in the request. */
    void onResult(int index, BatchResult result);

    /** Called once after the results that have come together. */
    default void onPause() {}
  }

  /** A fetch in flight. */
  interface Waiting {
    /**
     * Cancels the fetch: its callback is not called any more, and slices still arriving are
     * released.
     */
    void cancel();
  }
}
