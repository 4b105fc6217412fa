package io.millrace.diagnosis;

import io.millrace.diagnosis.Problem.Evidence;
import io.millrace.diagnosis.Problem.Kind;
import io.millrace.model.MovePlan;
import io.millrace.model.NodeId;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Optional;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** The findings in the controller's plans: moves that lack disk space, and uneven disk use. */
public final class DiskBalanceNotes {
  /** The gap between two disks, in percentage points, from which a rebalance is considered. */
  private static final int UNEVEN_POINTS = 20;

  /** The part of that gap that a rebalance must close to be suggested. */
  private static final int HELPFUL_POINTS = 5;

  private DiskBalanceNotes() {}

  /** Whether nothing moves although the disks differ much, so that a rebalance may help. */
  public static boolean isUneven(MovePlan current) {
    return current.moves() == 0
        && gap(measured(current).toList(), MovePlan.Node::usedBytes) >= UNEVEN_POINTS;
  }

  /**
   * The findings.
   *
   * @param rebalance the plan of a rebalance, if the disks are {@link #isUneven uneven} and it came
   *     in time
   */
  public static List<Problem> of(
      ClusterImage image, MovePlan current, Optional<MovePlan> rebalance) {
    return Stream.of(
            noSpace(image, current),
            Optional.of(current)
                .filter(DiskBalanceNotes::isUneven)
                .flatMap(any -> uneven(image, rebalance.orElse(current), rebalance.isPresent())))
        .flatMap(Optional::stream)
        .toList();
  }

  private static Stream<MovePlan.Node> measured(MovePlan plan) {
    return plan.nodes().stream().filter(node -> node.capacityBytes() > 0 && !node.sharesVolume());
  }

  private static long gap(List<MovePlan.Node> nodes, ToLongFunction<MovePlan.Node> bytes) {
    LongSummaryStatistics percents =
        nodes.stream().mapToLong(node -> node.percent(bytes.applyAsLong(node))).summaryStatistics();
    return nodes.isEmpty() ? 0 : percents.getMax() - percents.getMin();
  }

  private static Optional<Problem> noSpace(ClusterImage image, MovePlan plan) {
    List<MovePlan.Node> lacking =
        plan.nodes().stream().filter(node -> node.missingBytes() > 0).toList();
    if (lacking.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(
        new Problem(
            Kind.NO_DISK_SPACE,
            Stream.concat(
                    lacking.stream().map(node -> "node " + node.nodeId()),
                    image.brokers().stream()
                        .filter(BrokerImage::draining)
                        .map(broker -> "node " + broker.id()))
                .toList(),
            Problem.SINCE_SEEN,
            "%s cannot be placed: %s of disk space is missing."
                .formatted(
                    Quantities.count(plan.blocked(), "replica"),
                    Quantities.bytes(plan.missingBytes())),
            "The disks of the nodes that could take them would become too full.",
            lacking.stream()
                .map(
                    node ->
                        new Evidence(
                            "node " + node.nodeId(),
                            "%s %% used, %s missing"
                                .formatted(
                                    node.percent(node.usedBytes()),
                                    Quantities.bytes(node.missingBytes()))))
                .toList(),
            "Add a node, enlarge these disks, or delete records. Drains and missing replicas then continue automatically. To fill an empty node, rebalance the cluster.",
            "millrace cluster rebalance --dry-run",
            List.of(Resource.CLUSTER)));
  }

  private static Optional<Problem> uneven(ClusterImage image, MovePlan plan, boolean isRebalance) {
    List<MovePlan.Node> nodes =
        measured(plan)
            .filter(
                node ->
                    image
                        .broker(new NodeId(node.nodeId()))
                        .filter(BrokerImage::isUsable)
                        .isPresent())
            .sorted(Comparator.comparingLong(node -> -node.percent(node.usedBytes())))
            .toList();
    long gap = gap(nodes, MovePlan.Node::usedBytes);
    if (gap < UNEVEN_POINTS
        || (isRebalance && gap - gap(nodes, MovePlan.Node::usedBytesAfter) < HELPFUL_POINTS)) {
      return Optional.empty();
    }
    MovePlan.Node fullest = nodes.get(0);
    MovePlan.Node emptiest = nodes.get(nodes.size() - 1);
    return Optional.of(
        new Problem(
            Kind.UNEVEN_DISKS,
            List.of("node " + fullest.nodeId(), "node " + emptiest.nodeId()),
            Problem.SINCE_SEEN,
            "The disk of node %s is %s %% full, and that of node %s only %s %%."
                .formatted(
                    fullest.nodeId(),
                    fullest.percent(fullest.usedBytes()),
                    emptiest.nodeId(),
                    emptiest.percent(emptiest.usedBytes())),
            "Replicas do not move automatically when their sizes change.",
            Stream.of(fullest, emptiest)
                .filter(node -> isRebalance)
                .map(
                    node ->
                        new Evidence(
                            "node " + node.nodeId() + " after a rebalance",
                            node.percent(node.usedBytesAfter()) + " %"))
                .toList(),
            isRebalance
                ? "Run 'millrace cluster rebalance'. It would copy %s."
                    .formatted(Quantities.bytes(plan.bytesToCopy()))
                : "Run 'millrace cluster rebalance' if its dry run shows more even disks.",
            "millrace cluster rebalance --dry-run",
            List.of(Resource.CLUSTER)));
  }
}
