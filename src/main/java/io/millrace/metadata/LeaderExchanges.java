package io.millrace.metadata;

import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import java.util.List;
import java.util.function.Predicate;

/** The exchanges of preferred leaders that even out the clients' traffic. They copy nothing. */
final class LeaderExchanges extends TrafficExchanges {
  private final PartitionRates rates;

  private LeaderExchanges(ClusterImage image, DiskSizes sizes) {
    super(image, sizes);
    this.rates = sizes.rates();
  }

  static List<Balancer.Move> plan(
      ClusterImage image, DiskSizes sizes, Predicate<PartitionId> mayMove) {
    return new LeaderExchanges(image, sizes).find(each -> isFree(each) && mayMove.test(each.id));
  }

  @Override
  long weight(PartitionId id, PartitionImage partition) {
    return rates.of(id).bytesPerSecond();
  }

  @Override
  List<NodeId> carriers(Placed placed) {
    return placed.replicas.subList(0, 1);
  }

  @Override
  boolean mayGo(Placed placed, NodeId from, NodeId to) {
    return placed.replicas.contains(to);
  }

  @Override
  boolean allows(Exchange exchange) {
    return true;
  }

  @Override
  List<NodeId> after(Placed placed, NodeId from, NodeId to) {
    return Balancer.preferring(placed.replicas, to);
  }
}
