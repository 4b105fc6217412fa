package io.millrace.verticle.diagnosis;

import io.millrace.bus.client.BlockingTransactionFinder;
import io.millrace.bus.client.BlockingTransactionFinder.Blocked;
import io.millrace.diagnosis.Problem;
import io.millrace.diagnosis.TransactionRules;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicPartition;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import io.vertx.core.Future;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The search for transactions of a link's source that stay open in a mirror which this node leads.
 * No coordinator here knows when one began, so its age counts from the search that first saw it.
 *
 * <p>Threading: one event loop.
 */
final class MirroredTransactionFinder {
  private static final int MAX_PARTITIONS = 50;

  private final DiagnosisEnvironment node;
  private final TransactionRules rules;
  private Map<Start, Long> firstSeenMs = Map.of();

  private record Start(PartitionId partition, long offset) {}

  MirroredTransactionFinder(DiagnosisEnvironment node, TransactionRules rules) {
    this.node = node;
    this.rules = rules;
  }

  Future<List<Problem>> find(ClusterImage image, long deadlineNanos) {
    List<PartitionId> led = new ArrayList<>();
    for (String link : image.links().keySet()) {
      for (TopicImage topic : image.mirrorsOf(link)) {
        for (PartitionImage partition : topic.partitions()) {
          if (partition.isLedBy(node.self()) && topic.readOnlyMirror().isPresent()) {
            led.add(topic.partitionId(partition.partition()));
          }
        }
      }
    }
    return BlockingTransactionFinder.blocked(node.clients().partitions(), image, led, deadlineNanos)
        .map(blocked -> late(image, blocked));
  }

  private List<Problem> late(ClusterImage image, List<Blocked> blocked) {
    long nowMs = node.time().wallClockMs();
    Map<Start, Long> seenMs = new HashMap<>();
    List<Problem> problems = new ArrayList<>();
    for (Blocked each : blocked) {
      Start start = new Start(each.partition(), each.end().offset());
      long sinceMs = firstSeenMs.getOrDefault(start, nowMs);
      seenMs.put(start, sinceMs);
      if (rules.isLate(sinceMs, nowMs) && problems.size() < MAX_PARTITIONS) {
        TopicImage topic = image.topic(each.partition().topicId()).orElseThrow();
        problems.add(
            TransactionRules.ofSource(
                    new TopicPartition(topic.name(), each.partition().partition()),
                    start.offset(),
                    topic.mirror().orElseThrow().link())
                .since(sinceMs));
      }
    }
    firstSeenMs = seenMs;
    return problems;
  }
}
