package io.millrace.cli.cluster;

import io.millrace.client.TopicDetails;
import io.millrace.client.TopicDetails.PartitionDetails;
import io.millrace.model.TopicName;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/**
 * The requests that let all partitions continue without some nodes.
 *
 * @param skipped a sentence for each partition that another node may still save
 */
record LossPlan(List<Request> requests, List<String> skipped) {
  /** The limit keeps each reply small, and each request within its timeout. */
  static final int PARTITIONS_PER_REQUEST = 500;

  record Request(TopicName topic, List<Integer> partitions) {}

  /**
   * @param lost the nodes that the operator has given up
   * @param down all nodes that are down
   */
  static LossPlan of(List<TopicDetails> topics, Set<Integer> lost, Set<Integer> down) {
    List<Request> requests = new ArrayList<>();
    List<String> skipped = new ArrayList<>();
    for (TopicDetails topic : topics) {
      List<Integer> chosen = new ArrayList<>();
      for (PartitionDetails partition : topic.partitions()) {
        if (partition.leader() >= 0 || Collections.disjoint(lost, partition.replicas())) {
          continue;
        }
        List<Integer> others =
            partition.replicas().stream()
                .filter(node -> down.contains(node) && !lost.contains(node))
                .toList();
        if (others.isEmpty()) {
          chosen.add(partition.partition());
        } else {
          skipped.add(
              "%s partition %s: unchanged. Nodes %s are down too, and may have its records. Start them, or name them too."
                  .formatted(topic.name(), partition.partition(), others));
        }
      }
      for (int from = 0; from < chosen.size(); from += PARTITIONS_PER_REQUEST) {
        int to = Math.min(chosen.size(), from + PARTITIONS_PER_REQUEST);
        requests.add(new Request(new TopicName(topic.name()), chosen.subList(from, to)));
      }
    }
    return new LossPlan(requests, skipped);
  }
}
