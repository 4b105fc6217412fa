package io.millrace.endpoint.kafka.admin;

import io.millrace.bus.client.CommandClient;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.control.ControllerResult;
import io.millrace.model.control.PartitionResult;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TopicImage;
import io.vertx.core.Future;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.errors.InvalidReplicaAssignmentException;

/**
 * The brokers that a client chose for new partitions, the preferred leader of each first. The
 * controller places them as it does all others, and is then told to move them: as they are empty,
 * they are there at once.
 */
final class ChosenReplicas {
  private final List<List<NodeId>> byPartition;

  private ChosenReplicas(List<List<NodeId>> byPartition) {
    this.byPartition = byPartition;
  }

  /**
   * @param replicas of each new partition, at least one
   * @throws InvalidReplicaAssignmentException if a broker is not there or named twice, or
   *     partitions have different numbers of replicas
   */
  static ChosenReplicas of(Collection<List<Integer>> replicas, ClusterImage image) {
    List<Integer> brokers =
        image.brokers().stream().map(BrokerImage::id).map(NodeId::value).toList();
    int factor = replicas.iterator().next().size();
    for (List<Integer> each : replicas) {
      if (each.isEmpty()
          || !brokers.containsAll(each)
          || new HashSet<>(each).size() < each.size()) {
        throw new InvalidReplicaAssignmentException(
            "replicas on brokers " + each + ", expected some of " + brokers + ", each once");
      }
      if (each.size() != factor) {
        throw new InvalidReplicaAssignmentException(
            "replicas on brokers " + each + ", expected " + factor + " as for other partitions");
      }
    }
    return new ChosenReplicas(
        replicas.stream().map(each -> each.stream().map(NodeId::new).toList()).toList());
  }

  int partitions() {
    return byPartition.size();
  }

  /** How many replicas each partition has. */
  int replicationFactor() {
    return byPartition.get(0).size();
  }

  /**
   * Has the controller move the topic's last partitions to these replicas; answered once it is
   * decided.
   */
  Future<TopicImage> place(CommandClient controller, TopicImage topic) {
    int first = topic.partitions().size() - byPartition.size();
    Map<PartitionId, Optional<List<NodeId>>> moves = new HashMap<>();
    for (int i = 0; i < byPartition.size(); i++) {
      // Also where it is there already, so that the balancer leaves it there.
      moves.put(topic.partitionId(first + i), Optional.of(byPartition.get(i)));
    }
    return controller
        .execute(new ControllerCommand.ReassignPartitions(moves))
        .map(
            answer -> {
              checkDone(answer, topic);
              return topic;
            });
  }

  private static void checkDone(ControllerResult.PartitionsDone done, TopicImage topic) {
    for (PartitionResult result : done.results()) {
      if (result.error() != ErrorCode.NONE) {
        throw new StreamException(
            result.error(),
            "partition "
                + result.partition().partition()
                + " of topic '"
                + topic.name()
                + "' was created, but not on the brokers that were chosen: "
                + result.reason());
      }
    }
  }
}
