package io.millrace.diagnosis;

import io.millrace.diagnosis.Problem.Evidence;
import io.millrace.diagnosis.Problem.Kind;
import io.millrace.model.ByteRates;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.TopicImage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The notes on nodes that have far more than their share of the clients' traffic. */
public final class BusyNodes {
  /** The share of the mean from which a node is busy. */
  private static final double BUSY = 1.5;

  /** The traffic, in bytes per second, from which a node is worth a rebalance. */
  private static final long FLOOR = 100_000;

  /** The same for a split, which cannot be undone. */
  private static final long SPLIT_FLOOR = 10_000_000;

  private BusyNodes() {}

  /** A node's traffic of the last minute or two, and that of its busiest partitions. */
  public record Load(ByteRates total, Map<PartitionId, ByteRates> busiest) {}

  private record Busy(TopicImage topic, int partition, long bytesPerSecond) {
    String subject() {
      return "partition " + topic.name() + " " + partition;
    }
  }

  /** The notes; none unless every node that can lead has reported. */
  public static List<Problem> of(ClusterImage image, Map<NodeId, Load> loads) {
    List<NodeId> nodes =
        image.brokers().stream().filter(BrokerImage::isUsable).map(BrokerImage::id).toList();
    if (!loads.keySet().containsAll(nodes)) {
      return List.of();
    }
    List<Map.Entry<NodeId, Load>> usable =
        loads.entrySet().stream().filter(each -> nodes.contains(each.getKey())).toList();
    double mean =
        usable.stream()
            .mapToLong(each -> each.getValue().total().bytesPerSecond())
            .average()
            .orElse(0);
    return usable.stream()
        .flatMap(each -> note(image, each.getKey(), each.getValue(), mean).stream())
        .toList();
  }

  private static Optional<Problem> note(ClusterImage image, NodeId node, Load load, double mean) {
    long total = load.total().bytesPerSecond();
    List<Busy> busiest = busiest(image, load);
    if (total <= BUSY * mean || busiest.isEmpty()) {
      return Optional.empty();
    }
    Busy first = busiest.getFirst();
    boolean isOne = first.bytesPerSecond() > BUSY * mean && first.bytesPerSecond() > 0.8 * total;
    if (total < (isOne ? SPLIT_FLOOR : FLOOR)) {
      return Optional.empty();
    }
    List<Resource> resources = new ArrayList<>(List.of(Resource.CLUSTER));
    busiest.forEach(each -> resources.add(Resource.topic(each.topic().name().value())));
    return Optional.of(
        new Problem(
            Kind.BUSY_NODE,
            List.of("node " + node),
            Problem.SINCE_SEEN,
            "Clients write and read %s/s on node %s, and %s/s on an average node."
                .formatted(Quantities.bytes(total), node, Quantities.bytes(Math.round(mean))),
            isOne
                ? "Most of that is in %s, and a partition has one leader."
                    .formatted(first.subject())
                : "Several busy partitions are on this node.",
            busiest.stream()
                .map(
                    each ->
                        new Evidence(
                            each.subject(), Quantities.bytes(each.bytesPerSecond()) + "/s"))
                .toList(),
            isOne
                ? "Split topic %s. If one key has most of the records, choose finer keys."
                    .formatted(first.topic().name())
                : "Run 'millrace cluster rebalance' if its dry run shows more even traffic.",
            isOne
                ? "millrace topic describe " + first.topic().name()
                : "millrace cluster rebalance --dry-run",
            resources.stream().distinct().toList()));
  }

  private static List<Busy> busiest(ClusterImage image, Load load) {
    List<Busy> busiest = new ArrayList<>();
    load.busiest()
        .forEach(
            (id, rates) ->
                image
                    .topic(id.topicId())
                    .ifPresent(
                        topic ->
                            busiest.add(new Busy(topic, id.partition(), rates.bytesPerSecond()))));
    busiest.sort(Comparator.comparingLong(Busy::bytesPerSecond).reversed());
    return busiest;
  }
}
