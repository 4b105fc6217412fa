package io.millrace.metadata;

import io.millrace.model.NodeId;
import io.millrace.model.TopicId;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TopicImage;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;

/**
 * The number of partitions that each broker leads or is about to, while a decision elects new
 * leaders.
 *
 * <p>Threading: one thread.
 */
final class Leaderships {
  private final Map<NodeId, Integer> total = new HashMap<>();
  private final Map<TopicId, Map<NodeId, Integer>> byTopic = new HashMap<>();

  Leaderships(ClusterImage image) {
    image.topics().forEach(topic -> count(topic, total));
  }

  /** Orders brokers by their leaderships in this topic, then by those in all topics. */
  Comparator<NodeId> fewestFirst(TopicImage topic) {
    Map<NodeId, Integer> ofTopic = of(topic);
    return Comparator.<NodeId>comparingInt(node -> ofTopic.getOrDefault(node, 0))
        .thenComparingInt(node -> total.getOrDefault(node, 0));
  }

  void add(TopicImage topic, NodeId leader) {
    of(topic).merge(leader, 1, Integer::sum);
    total.merge(leader, 1, Integer::sum);
  }

  private Map<NodeId, Integer> of(TopicImage topic) {
    return byTopic.computeIfAbsent(topic.id(), id -> count(topic, new HashMap<>()));
  }

  private static Map<NodeId, Integer> count(TopicImage topic, Map<NodeId, Integer> counts) {
    topic
        .partitions()
        .forEach(
            each ->
                each.nextLeader()
                    .or(each::leader)
                    .ifPresent(node -> counts.merge(node, 1, Integer::sum)));
    return counts;
  }
}
