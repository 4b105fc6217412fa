package io.millrace.diagnosis;

import io.millrace.diagnosis.Problem.Evidence;
import io.millrace.diagnosis.Problem.Kind;
import io.millrace.model.NodeId;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** The partitions that have a running replica, but wait for a node that is down, as one problem. */
final class AwaitedNodes {
  private final ClusterImage image;
  private final Set<NodeId> down = new TreeSet<>(Comparator.comparingInt(NodeId::value));
  private int partitions;
  private int topics;
  private int internalTopics;

  AwaitedNodes(ClusterImage image) {
    this.image = image;
    for (TopicImage topic : image.topics()) {
      List<PartitionImage> waiting = topic.partitions().stream().filter(this::waits).toList();
      waiting.forEach(each -> down.addAll(downOf(each)));
      if (!waiting.isEmpty()) {
        partitions += waiting.size();
        topics++;
        internalTopics += topic.name().isInternal() ? 1 : 0;
      }
    }
  }

  private boolean waits(PartitionImage partition) {
    return partition.leader().isEmpty()
        && !partition.awaitsAcceptedLoss()
        && partition.replicas().stream().anyMatch(this::isRunning)
        && partition.replicas().stream()
            .anyMatch(node -> isDown(node) && mayHaveMore(partition, node));
  }

  /** If no replica is known to be complete, empty logs also wait for one that was out of sync. */
  private static boolean mayHaveMore(PartitionImage partition, NodeId node) {
    return partition.mayLead(node)
        || partition.lastKnownInSync().contains(node)
        || partition.replicas().stream().noneMatch(partition::mayLead);
  }

  private boolean isDown(NodeId node) {
    return image.broker(node).filter(BrokerImage::fenced).isPresent();
  }

  private boolean isRunning(NodeId node) {
    return image.broker(node).isPresent() && !isDown(node);
  }

  /** Returns true if {@link #problem} stands for this partition. */
  boolean covers(PartitionImage partition) {
    return partitions > 1 && waits(partition);
  }

  /** The nodes of a partition's replicas that are down. */
  List<NodeId> downOf(PartitionImage partition) {
    return partition.replicas().stream().filter(this::isDown).toList();
  }

  static String cause(Collection<NodeId> down) {
    return "The running replicas lost power or were out of sync, so the last acknowledged records may be only on %s."
        .formatted(ReplicationRules.nodes(down));
  }

  static String command(Collection<NodeId> down) {
    return down.stream()
        .map(NodeId::toString)
        .collect(Collectors.joining(" ", "millrace cluster accept-loss ", ""));
  }

  /** The problem; empty for a single partition, whose own problem says more. */
  Optional<Problem> problem() {
    if (partitions <= 1) {
      return Optional.empty();
    }
    String nodes = ReplicationRules.nodes(down);
    String command = command(down);
    return Optional.of(
        new Problem(
            Kind.NO_LEADER,
            down.stream().map(node -> "node " + node).toList(),
            Problem.SINCE_SEEN,
            "%s have no leader and are waiting for %s."
                .formatted(Quantities.count(partitions, "partition"), nodes),
            cause(down),
            List.of(
                new Evidence("topics", String.valueOf(topics)),
                new Evidence("internal topics among them", String.valueOf(internalTopics))),
            ("Start %1$s. If you cannot, '%2$s' continues with the longest running replica of each partition."
                    + " Records, committed offsets and transaction outcomes that are only on %1$s are then lost. --dry-run lists the offsets.")
                .formatted(nodes, command),
            command + " --dry-run",
            List.of(Resource.CLUSTER)));
  }
}
