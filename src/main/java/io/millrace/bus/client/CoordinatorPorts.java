package io.millrace.bus.client;

import io.millrace.bus.TypedBus;
import io.millrace.bus.request.Addresses;
import io.millrace.model.NodeId;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The routes to the coordinators of one type: to those of this node, or to the node that leads the
 * partition.
 *
 * <p>Threading: one event loop.
 */
final class CoordinatorPorts {
  private final TypedBus bus;
  private final CoordinatorTopic topic;
  private final CoordinatorPort local;
  private final boolean localOnly;
  private final Supplier<ClusterImage> image;
  private final Map<NodeId, CoordinatorPort> nodes = new HashMap<>();

  CoordinatorPorts(
      TypedBus bus, CoordinatorTopic topic, boolean localOnly, Supplier<ClusterImage> image) {
    this.bus = bus;
    this.topic = topic;
    this.local =
        new CoordinatorPort(false, bus.sender(Addresses.coordinators(topic.kind())), () -> false);
    this.localOnly = localOnly || bus.selfKey().isEmpty();
    this.image = image;
  }

  /**
   * The route to the coordinator of this partition. If its leader is unknown, the route to this
   * node, which refuses the request.
   */
  CoordinatorPort of(int partition) {
    if (localOnly) {
      return local;
    }
    return image
        .get()
        .topic(topic.name())
        .filter(known -> known.hasPartition(partition))
        .map(known -> known.partitions().get(partition))
        .flatMap(PartitionImage::leader)
        .map(this::toNode)
        .orElse(local);
  }

  /** The routes to the coordinators of all nodes. */
  List<CoordinatorPort> all() {
    if (localOnly) {
      return List.of(local);
    }
    List<CoordinatorPort> all = new ArrayList<>();
    for (BrokerImage broker : image.get().brokers()) {
      if (!broker.fenced()) {
        all.add(toNode(broker.id()));
      }
    }
    return all.isEmpty() ? List.of(local) : List.copyOf(all);
  }

  private CoordinatorPort toNode(NodeId node) {
    boolean self = bus.selfKey().filter(Addresses.keyOf(node)::equals).isPresent();
    return self
        ? local
        : nodes.computeIfAbsent(
            node,
            to ->
                new CoordinatorPort(
                    true,
                    bus.sender(Addresses.nodeCoordinators(to, topic.kind())),
                    () -> image.get().isFenced(to)));
  }
}
