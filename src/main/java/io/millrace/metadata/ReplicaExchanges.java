package io.millrace.metadata;

import io.millrace.model.ByteRates;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import java.util.Collection;
import java.util.List;

/**
 * The exchanges of replicas that even out the traffic which no choice of leaders can: the writes to
 * all replicas, and the reads of a partition that has only one.
 *
 * <p>No exchange reduces a partition's racks, makes a topic less even, or takes a disk further than
 * a tolerance from the mean use.
 */
final class ReplicaExchanges extends TrafficExchanges {
  private final ClusterImage start;
  private final DiskSizes sizes;
  private final DiskLoad disks;
  private final Balancer.Goal goal;
  private final Collection<NodeId> growing;
  private final double meanUse;
  private final double tolerance;

  /**
   * @param start the placement today
   * @param planned the placement to improve
   * @param growing the brokers that count as new
   * @param tolerance as a share of the mean use
   */
  ReplicaExchanges(
      ClusterImage start,
      ClusterImage planned,
      DiskSizes sizes,
      Balancer.Goal goal,
      Collection<NodeId> growing,
      double tolerance) {
    super(planned, sizes);
    this.start = start;
    this.sizes = sizes;
    this.disks = new DiskLoad(planned, sizes);
    this.goal = goal;
    this.growing = growing;
    this.meanUse = disks.meanUse(ReplicaPlacement.candidates(planned));
    this.tolerance = tolerance;
  }

  List<Balancer.Move> plan() {
    return find(each -> isFree(each) || !today(each).containsAll(each.replicas));
  }

  private List<NodeId> today(Placed placed) {
    return start.partition(placed.id).orElseThrow().replicas();
  }

  @Override
  long weight(PartitionId id, PartitionImage partition) {
    ByteRates rates = sizes.rates().of(id);
    return partition.targetReplicas().size() == 1
        ? rates.bytesPerSecond()
        : rates.bytesInPerSecond();
  }

  @Override
  List<NodeId> carriers(Placed placed) {
    return placed.replicas;
  }

  @Override
  boolean mayGo(Placed placed, NodeId from, NodeId to) {
    return ((goal != Balancer.Goal.NECESSARY && isFree(placed)) || !today(placed).contains(from))
        && ReplicaPlacement.mayReplace(image, placed.replicas, from, to);
  }

  /** A leader changes places only with a leader, which keeps their counts. */
  @Override
  boolean allows(Exchange exchange) {
    return exchange.busy().isLedBy(exchange.from()) == exchange.quiet().isLedBy(exchange.to())
        && (isWithinTopic(exchange)
            || (keepsTopic(exchange.busy(), exchange.from(), exchange.to())
                && keepsTopic(exchange.quiet(), exchange.to(), exchange.from())))
        && isCalm(exchange)
        && fits(exchange);
  }

  private boolean keepsTopic(Placed placed, NodeId from, NodeId to) {
    return loadOf(placed.topic).replicas(from) > loadOf(placed.topic).replicas(to);
  }

  /** Without a request, traffic only chooses which replicas move, and what a new broker gets. */
  private boolean isCalm(Exchange exchange) {
    return goal == Balancer.Goal.EVEN_TOPICS
        || copies(exchange) <= 0
        || (growing.contains(exchange.to())
            && copies(exchange.quiet(), exchange.to(), exchange.from()) < 1);
  }

  /** The change in the number of copies. */
  private int copies(Exchange exchange) {
    return copies(exchange.busy(), exchange.from(), exchange.to())
        + copies(exchange.quiet(), exchange.to(), exchange.from());
  }

  private int copies(Placed placed, NodeId from, NodeId to) {
    List<NodeId> today = today(placed);
    return (today.contains(to) ? 0 : 1) - (today.contains(from) ? 0 : 1);
  }

  @Override
  double cost(Exchange exchange) {
    return 2 + copies(exchange);
  }

  private boolean fits(Exchange exchange) {
    long busyBytes = sizes.copyBytes(exchange.busy().id);
    long quietBytes = sizes.copyBytes(exchange.quiet().id);
    return takes(exchange.to(), busyBytes, quietBytes)
        && takes(exchange.from(), quietBytes, busyBytes);
  }

  /** The new replica needs its room before the other one has gone. */
  private boolean takes(NodeId node, long addedBytes, long freedBytes) {
    long moreBytes = addedBytes - freedBytes;
    double gap = Math.abs(disks.use(node, moreBytes) - meanUse);
    return disks.fits(node, addedBytes)
        && (moreBytes <= 0 || !disks.isNearlyFull(node, moreBytes))
        && (!sizes.weights().containsKey(node)
            || gap <= Math.max(tolerance * meanUse, Math.abs(disks.use(node, 0) - meanUse)));
  }

  @Override
  void onExchange(Exchange exchange) {
    long moreBytes = sizes.copyBytes(exchange.busy().id) - sizes.copyBytes(exchange.quiet().id);
    disks.add(exchange.to(), moreBytes);
    disks.add(exchange.from(), -moreBytes);
  }

  @Override
  List<NodeId> after(Placed placed, NodeId from, NodeId to) {
    return Balancer.replaced(placed.replicas, from, to);
  }
}
