package io.millrace.metadata;

import io.millrace.model.MovePlan;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.PlannedTraffic;
import io.millrace.model.control.DiskReport;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** The figures of a plan for operators: disk use, traffic, bytes to copy, and missing space. */
final class PlanSummary {
  private final ClusterImage image;
  private final ClusterImage planned;
  private final DiskSizes sizes;
  private final DiskLoad disks;
  private final BrokerLoad before = new BrokerLoad();
  private final BrokerLoad after;
  private final Map<NodeId, Long> bytesToCopy = new HashMap<>();
  private final Map<NodeId, Long> missingBytes = new HashMap<>();

  PlanSummary(ClusterImage image, ClusterImage planned, DiskSizes sizes) {
    this.image = image;
    this.planned = planned;
    this.sizes = sizes;
    this.disks = new DiskLoad(planned, sizes);
    this.after = BrokerLoad.of(planned);
  }

  /**
   * Sums up the plan.
   *
   * @param balances whether an empty broker is expected to get replicas
   */
  MovePlan of(boolean balances) {
    int moves = countMoves();
    int blocked = countBlocked();
    if (blocked == 0 && balances) {
      blocked = countBlockedOnEmptyBrokers();
    }
    return new MovePlan(
        moves,
        blocked,
        image.brokers().stream()
            .filter(broker -> !broker.fenced() || bytesToCopy.containsKey(broker.id()))
            .map(broker -> node(broker.id()))
            .toList());
  }

  List<PlannedTraffic> traffic() {
    Map<NodeId, Long> now = sizes.rates().byLeader(image);
    Map<NodeId, Long> later = sizes.rates().byLeader(planned);
    return image.brokers().stream()
        .filter(broker -> !broker.fenced())
        .map(BrokerImage::id)
        .map(
            id ->
                new PlannedTraffic(
                    id.value(), now.getOrDefault(id, 0L), later.getOrDefault(id, 0L)))
        .toList();
  }

  private int countMoves() {
    int moves = 0;
    for (TopicImage topic : image.topics()) {
      for (PartitionImage partition : topic.partitions()) {
        PartitionId id = topic.partitionId(partition.partition());
        List<NodeId> target = planned.partition(id).orElseThrow().targetReplicas();
        partition.replicas().stream()
            .filter(node -> !partition.addingReplicas().contains(node))
            .forEach(before::addFollower);
        if (partition.isMoving() || !target.equals(partition.replicas())) {
          moves++;
          Stream.concat(partition.addingReplicas().stream(), Balancer.Move.added(partition, target))
              .forEach(node -> bytesToCopy.merge(node, sizes.bytesLeft(node, id), Long::sum));
        }
      }
    }
    return moves;
  }

  /** Places the replicas that found no room where they lack the least. */
  private int countBlocked() {
    DiskLoad overfull = new DiskLoad(planned, sizes).withoutLimits();
    List<NodeId> targets =
        Balancer.plan(planned, overfull, Integer.MAX_VALUE, Balancer.Goal.NECESSARY).stream()
            .flatMap(move -> Balancer.Move.added(move.partition(), move.target()))
            .toList();
    Set<Optional<String>> volumes = new HashSet<>();
    for (NodeId node : targets) {
      if (volumes.add(sizes.report(node).map(DiskReport::volume))) {
        missingBytes.put(node, overfull.growthToFit(node));
      }
    }
    return targets.size();
  }

  /** Counts the share of brokers that have joined, and on which nothing fits. */
  private int countBlockedOnEmptyBrokers() {
    List<NodeId> empty =
        ReplicaPlacement.candidates(planned).stream()
            .filter(node -> after.replicas(node) == 0)
            .toList();
    if (empty.isEmpty()) {
      return 0;
    }
    DiskLoad overfull = new DiskLoad(planned, sizes).withoutLimits();
    List<Balancer.Move> wanted =
        Balancer.plan(planned, overfull, Integer.MAX_VALUE, Balancer.Goal.EVEN_BROKERS);
    int blocked = 0;
    for (NodeId node : empty) {
      List<Balancer.Move> own =
          wanted.stream().filter(move -> move.target().contains(node)).toList();
      if (!own.isEmpty()
          && own.stream().allMatch(move -> disks.isNearlyFull(node, sizes.copyBytes(move.id())))) {
        missingBytes.put(node, overfull.growthForBalance(node));
        blocked += own.size();
      }
    }
    return blocked;
  }

  private MovePlan.Node node(NodeId node) {
    Optional<DiskReport> report = sizes.report(node);
    long capacityBytes = disks.capacityBytes(node);
    return new MovePlan.Node(
        node.value(),
        capacityBytes,
        capacityBytes > 0 && !sizes.weights().containsKey(node),
        report.map(DiskReport::usedBytes).orElse(0L),
        disks.usedBytes(node),
        before.replicas(node),
        after.replicas(node),
        bytesToCopy.getOrDefault(node, 0L),
        missingBytes.getOrDefault(node, 0L),
        report.map(DiskReport::copiedBytesPerSecond).orElse(0L),
        report.map(DiskReport::throttleBytesPerSecond).orElse(0L));
  }
}
