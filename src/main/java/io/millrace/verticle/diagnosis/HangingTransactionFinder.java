package io.millrace.verticle.diagnosis;

import io.millrace.bus.client.BlockingTransactionFinder;
import io.millrace.bus.client.BlockingTransactionFinder.Blocked;
import io.millrace.bus.client.PartitionClient;
import io.millrace.diagnosis.Problem;
import io.millrace.diagnosis.TransactionRules;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.status.LogDescription.ActiveProducer;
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
import org.jspecify.annotations.Nullable;

/**
 * The search for transactions that are open in a partition which this node leads, and at no
 * coordinator (KIP-664). Nothing ends them, so readers of committed records wait for good.
 *
 * <p>A coordinator knows of a transaction before its first record is written, and until its markers
 * are committed. So one hangs if it is open both before and after all coordinators have denied it.
 * They are asked only when a transaction has outlasted the time between two searches, as few do.
 *
 * <p>Threading: one event loop.
 */
final class HangingTransactionFinder {
  private static final int MAX_PARTITIONS = 50;

  private final NodeId self;
  private final PartitionClient partitions;
  private final LongFunction<Future<List<ListedTransaction>>> coordinators;
  private @Nullable Map<PartitionId, Long> lastSearch;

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
    return BlockingTransactionFinder.blocked(partitions, image, led(image), deadlineNanos)
        .map(this::unmoved)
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
        // The transactions of a mirror have their coordinators at its source.
        if (partition.isLedBy(self) && topic.readOnlyMirror().isEmpty()) {
          led.add(topic.partitionId(partition.partition()));
        }
      }
    }
    return led;
  }

  /** The last stable offsets that have not moved since the last search; at first, all. */
  private Map<PartitionId, Long> unmoved(List<Blocked> blocked) {
    Map<PartitionId, Long> before = lastSearch;
    Map<PartitionId, Long> now = new HashMap<>();
    blocked.forEach(each -> now.put(each.partition(), each.end().offset()));
    lastSearch = Map.copyOf(now);
    if (before != null) {
      now.entrySet().retainAll(before.entrySet());
    }
    return now;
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
