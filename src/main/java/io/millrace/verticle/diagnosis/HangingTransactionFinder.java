package io.millrace.verticle.diagnosis;

import io.millrace.bus.client.PartitionClient;
import io.millrace.bus.request.OffsetsRequest;
import io.millrace.diagnosis.Problem;
import io.millrace.diagnosis.TransactionRules;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.LogDescription.ActiveProducer;
import io.millrace.model.NodeId;
import io.millrace.model.OffsetResult;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.transaction.ListedTransaction;
import io.millrace.model.transaction.TransactionState;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongFunction;
import java.util.stream.Collectors;

/**
 * The search for transactions that are open in a partition which this node leads, and at no
 * coordinator (KIP-664). Nothing ends them, so readers of committed records wait for good.
 *
 * <p>A coordinator knows of a transaction before its first record is written, and until its markers
 * are committed. So one hangs if it is open both before and after all coordinators have denied it.
 *
 * <p>Threading: one event loop.
 */
final class HangingTransactionFinder {
  private static final int MAX_PARTITIONS = 50;

  private final NodeId self;
  private final PartitionClient partitions;
  private final LongFunction<Future<List<ListedTransaction>>> coordinators;

  /**
   * @param coordinators lists the transactions of all coordinators within a deadline, or fails
   */
  HangingTransactionFinder(
      NodeId self,
      PartitionClient partitions,
      LongFunction<Future<List<ListedTransaction>>> coordinators) {
    this.self = self;
    this.partitions = partitions;
    this.coordinators = coordinators;
  }

  /** Fails if a transaction is open and a coordinator does not answer. */
  Future<List<Problem>> find(ClusterImage image, long deadlineNanos) {
    return blocked(image, led(image), deadlineNanos)
        .compose(
            before ->
                before.isEmpty()
                    ? Future.succeededFuture(List.of())
                    : coordinators
                        .apply(deadlineNanos)
                        .compose(listed -> unknown(image, before, listed, deadlineNanos)));
  }

  private List<PartitionId> led(ClusterImage image) {
    List<PartitionId> led = new ArrayList<>();
    for (TopicImage topic : image.topics()) {
      for (PartitionImage partition : topic.partitions()) {
        if (partition.isLedBy(self)) {
          led.add(topic.partitionId(partition.partition()));
        }
      }
    }
    return led;
  }

  /** The last stable offsets of those partitions in which readers wait. */
  private Future<Map<PartitionId, Long>> blocked(
      ClusterImage image, List<PartitionId> ids, long deadlineNanos) {
    if (ids.isEmpty()) {
      return Future.succeededFuture(Map.of());
    }
    List<OffsetsRequest.Entry> ends =
        ids.stream()
            .map(id -> new OffsetsRequest.Entry(id, OffsetsRequest.LATEST, -1, Isolation.COMMITTED))
            .toList();
    return partitions
        .offsets(new OffsetsRequest(ends, image.version(), deadlineNanos))
        .map(
            reply -> {
              Map<PartitionId, Long> blocked = new HashMap<>();
              for (int i = 0; i < ids.size(); i++) {
                OffsetResult end = reply.results().get(i);
                if (end.error() == ErrorCode.NONE && end.offset() < end.highWatermark()) {
                  blocked.put(ids.get(i), end.offset());
                }
              }
              return blocked;
            });
  }

  private Future<List<Problem>> unknown(
      ClusterImage image,
      Map<PartitionId, Long> before,
      List<ListedTransaction> listed,
      long deadlineNanos) {
    Set<Long> known =
        listed.stream()
            .filter(each -> each.state() == TransactionState.ONGOING || each.state().isPrepared())
            .map(each -> each.producer().id())
            .collect(Collectors.toSet());
    List<PartitionId> ids = List.copyOf(before.keySet());
    return partitions
        .describeLogs(ids, deadlineNanos)
        .map(
            logs -> {
              List<Problem> problems = new ArrayList<>();
              for (int i = 0; i < ids.size() && problems.size() < MAX_PARTITIONS; i++) {
                PartitionId id = ids.get(i);
                for (ActiveProducer producer : logs.results().get(i).log().producers()) {
                  Long start = producer.transactionStart();
                  if (start.equals(before.get(id)) && !known.contains(producer.producerId())) {
                    TopicName topic = image.topic(id.topicId()).orElseThrow().name();
                    problems.add(
                        TransactionRules.hanging(
                            new TopicPartition(topic, id.partition()),
                            start,
                            producer.producerId()));
                  }
                }
              }
              return problems;
            });
  }
}
