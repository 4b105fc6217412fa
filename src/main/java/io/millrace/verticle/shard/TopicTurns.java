package io.millrace.verticle.shard;

import io.millrace.model.TopicId;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A queue of partitions in which the topics take turns, so that a quiet topic does not wait behind
 * all partitions of a busy one.
 *
 * <p>Threading: the shard's thread.
 */
final class TopicTurns {
  private final Set<HostedPartition> members = new HashSet<>();
  private final Map<TopicId, ArrayDeque<HostedPartition>> byTopic = new HashMap<>();
  private final ArrayDeque<ArrayDeque<HostedPartition>> turns = new ArrayDeque<>();

  /** A partition that is queued keeps its place. */
  void add(HostedPartition hosted) {
    if (members.add(hosted)) {
      ArrayDeque<HostedPartition> ofTopic =
          byTopic.computeIfAbsent(topicOf(hosted), topic -> new ArrayDeque<>());
      if (ofTopic.isEmpty()) {
        turns.add(ofTopic);
      }
      ofTopic.add(hosted);
    }
  }

  private static TopicId topicOf(HostedPartition hosted) {
    return hosted.partition().id().topicId();
  }

  int size() {
    return members.size();
  }

  boolean isEmpty() {
    return members.isEmpty();
  }

  /** The partition whose turn it is; null if there is none. */
  @Nullable HostedPartition peek() {
    return turns.isEmpty() ? null : turns.element().element();
  }

  /** Removes the partition whose turn it is; there must be one. */
  HostedPartition remove() {
    ArrayDeque<HostedPartition> ofTopic = turns.remove();
    HostedPartition hosted = ofTopic.remove();
    members.remove(hosted);
    if (ofTopic.isEmpty()) {
      byTopic.remove(topicOf(hosted));
    } else {
      turns.add(ofTopic);
    }
    return hosted;
  }
}
