package io.millrace.metadata;

import io.millrace.model.NodeId;
import io.millrace.model.TopicId;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TopicImage;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The leaderships that return to their preferred brokers at one time. A broker that has just
 * started runs a leader's code for the first time, and few writes should wait for that. So a step
 * doubles what it leads, both of each topic and of all the users' topics. Otherwise quiet
 * partitions, such as those of the groups' offsets, would use up the small steps.
 *
 * <p>Threading: one thread.
 */
final class ReturnStep {
  private final ClusterImage image;
  private final Map<NodeId, Long> leftOfAll = new HashMap<>();
  private final Map<Share, Long> leftOfTopic = new HashMap<>();

  private record Share(TopicId topic, NodeId node) {}

  ReturnStep(ClusterImage image) {
    this.image = image;
  }

  /** Adds a partition of this topic for this broker, and returns true, unless the step is full. */
  boolean add(TopicImage topic, NodeId node) {
    Share share = new Share(topic.id(), node);
    long ofTopic = leftOfTopic.computeIfAbsent(share, _ -> led(topic, node) + 1);
    long ofAll = leftOfAll.computeIfAbsent(node, _ -> ledOfUsersTopics(node) + 1);
    if (ofTopic == 0 || (ofAll == 0 && !topic.isInternal())) {
      return false;
    }
    leftOfTopic.put(share, ofTopic - 1);
    leftOfAll.put(node, topic.isInternal() ? ofAll : ofAll - 1);
    return true;
  }

  private long ledOfUsersTopics(NodeId node) {
    return image.topics().stream()
        .filter(topic -> !topic.isInternal())
        .mapToLong(topic -> led(topic, node))
        .sum();
  }

  private static long led(TopicImage topic, NodeId node) {
    return topic.partitions().stream()
        .filter(each -> each.nextLeader().or(each::leader).equals(Optional.of(node)))
        .count();
  }
}
