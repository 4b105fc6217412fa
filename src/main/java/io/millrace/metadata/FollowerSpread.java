package io.millrace.metadata;

import io.millrace.model.NodeId;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The number of a topic's partitions in which one broker follows another. Only its followers can
 * take over from a leader, so they should differ from partition to partition.
 */
final class FollowerSpread {
  private final Map<Pair, Integer> counts = new HashMap<>();

  private record Pair(NodeId leader, NodeId follower) {}

  int count(NodeId leader, NodeId follower) {
    return counts.getOrDefault(new Pair(leader, follower), 0);
  }

  /** The sum of the counts of these replicas' followers; the first replica is the leader. */
  int overlap(List<NodeId> replicas) {
    int sum = 0;
    for (int i = 1; i < replicas.size(); i++) {
      sum += count(replicas.get(0), replicas.get(i));
    }
    return sum;
  }

  void add(List<NodeId> replicas) {
    change(replicas, 1);
  }

  void remove(List<NodeId> replicas) {
    change(replicas, -1);
  }

  private void change(List<NodeId> replicas, int difference) {
    for (int i = 1; i < replicas.size(); i++) {
      counts.merge(new Pair(replicas.get(0), replicas.get(i)), difference, Integer::sum);
    }
  }
}
