package io.millrace.metadata;

import io.millrace.model.NodeId;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/**
 * The placement of new replicas: spreads each partition over as many racks as possible, and each
 * topic over all brokers. Among equals it prefers the brokers with the fewest replicas of all
 * topics. Ties are broken at random, so that many small topics do not all begin with the same
 * broker. A broker whose disk is nearly full gets a replica only if racks or the factor leave no
 * choice.
 */
final class ReplicaPlacement {
  /** The partitions with which each one tries to exchange a follower. */
  private static final int EXCHANGE_ATTEMPTS = 16;

  private final RandomGenerator random;
  private UnaryOperator<List<NodeId>> nearlyFull = candidates -> List.of();
  private ClusterImage countedImage = ClusterImage.empty();
  private BrokerLoad countedLoad = BrokerLoad.of(countedImage);

  ReplicaPlacement(RandomGenerator random) {
    this.random = random;
  }

  /** Sets the choice of the candidates whose disks are nearly full, the fullest first. */
  void avoid(UnaryOperator<List<NodeId>> choice) {
    nearlyFull = choice;
  }

  /** The candidates, without the nearly full ones that neither the factor nor the racks need. */
  private static List<NodeId> preferred(
      ClusterImage image, List<NodeId> avoided, int replicationFactor) {
    List<NodeId> left = candidates(image);
    int racks = Math.min(replicationFactor, racks(image, left).size());
    for (NodeId node : avoided) {
      List<NodeId> others = left.stream().filter(other -> !other.equals(node)).toList();
      if (others.size() >= replicationFactor && racks(image, others).size() >= racks) {
        left = others;
      }
    }
    return left;
  }

  /** The brokers that may get replicas, ordered by id. */
  static List<NodeId> candidates(ClusterImage image) {
    return image.brokers().stream().filter(BrokerImage::isUsable).map(BrokerImage::id).toList();
  }

  /**
   * Places new partitions, each led by its first replica, with all replicas in sync.
   *
   * @param present the partitions that the topic has already
   * @param replicationFactor at most the number of {@link #candidates}
   */
  List<PartitionImage> place(
      ClusterImage image, List<PartitionImage> present, int count, int replicationFactor) {
    countedLoad = countedLoad.with(image.changesSince(countedImage));
    countedImage = image;
    BrokerLoad load = countedLoad.copy();
    Map<NodeId, Integer> order =
        shuffled(preferred(image, nearlyFull.apply(candidates(image)), replicationFactor));
    BrokerLoad ofTopic = new BrokerLoad();
    present.forEach(partition -> ofTopic.add(partition.targetReplicas()));
    Comparator<NodeId> byReplicas =
        Comparator.comparingInt(ofTopic::replicas)
            .thenComparingInt(load::replicas)
            .thenComparingInt(load::leaders)
            .thenComparing(order::get);
    Comparator<NodeId> byLeaders =
        Comparator.comparingInt(ofTopic::leaders)
            .thenComparingInt(load::leaders)
            .thenComparing(byReplicas);
    List<List<NodeId>> placed = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      List<NodeId> leader = List.of(Collections.min(order.keySet(), byLeaders));
      load.add(leader);
      ofTopic.add(leader);
      placed.add(new ArrayList<>(leader));
    }
    for (List<NodeId> replicas : placed) {
      while (replicas.size() < replicationFactor) {
        NodeId follower = next(image, order.keySet(), replicas, byReplicas);
        load.addFollower(follower);
        ofTopic.addFollower(follower);
        replicas.add(follower);
      }
    }
    if (count > 1 && replicationFactor > 1 && replicationFactor < order.size()) {
      mixFollowers(image, present, placed);
    }
    List<PartitionImage> partitions = new ArrayList<>(count);
    for (List<NodeId> replicas : placed) {
      partitions.add(
          new PartitionImage(
              present.size() + partitions.size(),
              Optional.of(replicas.get(0)),
              0,
              0,
              replicas,
              replicas));
    }
    return partitions;
  }

  /** Exchanges followers between new partitions, which leaves each broker's load as it is. */
  private void mixFollowers(
      ClusterImage image, List<PartitionImage> present, List<List<NodeId>> placed) {
    FollowerSpread spread = new FollowerSpread();
    present.forEach(partition -> spread.add(partition.targetReplicas()));
    placed.forEach(spread::add);
    RandomGenerator fast = new SplittableRandom(random.nextLong());
    for (int attempt = 0; attempt < EXCHANGE_ATTEMPTS; attempt++) {
      for (List<NodeId> one : placed) {
        List<NodeId> other = placed.get(fast.nextInt(placed.size()));
        NodeId given = one.get(fast.nextInt(1, one.size()));
        NodeId taken = other.get(fast.nextInt(1, other.size()));
        int before = spread.count(one.get(0), given) + spread.count(other.get(0), taken);
        int after = spread.count(one.get(0), taken) + spread.count(other.get(0), given) + 2;
        if (after <= before
            && mayReplace(image, one, given, taken)
            && mayReplace(image, other, taken, given)) {
          spread.remove(one);
          spread.remove(other);
          one.set(one.indexOf(given), taken);
          other.set(other.indexOf(taken), given);
          spread.add(one);
          spread.add(other);
        }
      }
    }
  }

  /** True if a replica can move to this broker, and the partition stays in as many racks. */
  static boolean mayReplace(ClusterImage image, List<NodeId> replicas, NodeId from, NodeId to) {
    return !replicas.contains(to) && keepsRacks(image, replicas, from, rack(image, to));
  }

  static boolean keepsRacks(ClusterImage image, List<NodeId> replicas, NodeId from, String toRack) {
    return !hasOtherIn(image, replicas, from, toRack)
        || hasOtherIn(image, replicas, from, rack(image, from));
  }

  private static boolean hasOtherIn(
      ClusterImage image, List<NodeId> replicas, NodeId except, String rack) {
    for (NodeId node : replicas) {
      if (!node.equals(except) && rack(image, node).equals(rack)) {
        return true;
      }
    }
    return false;
  }

  private Map<NodeId, Integer> shuffled(List<NodeId> candidates) {
    List<NodeId> left = new ArrayList<>(candidates);
    Map<NodeId, Integer> order = new HashMap<>();
    while (!left.isEmpty()) {
      order.put(left.remove(random.nextInt(left.size())), order.size());
    }
    return order;
  }

  private static NodeId next(
      ClusterImage image, Set<NodeId> candidates, List<NodeId> chosen, Comparator<NodeId> byLoad) {
    Set<String> racks = racks(image, chosen);
    return candidates.stream()
        .filter(node -> !chosen.contains(node))
        .min(
            Comparator.<NodeId, Boolean>comparing(node -> racks.contains(rack(image, node)))
                .thenComparing(byLoad))
        .orElseThrow();
  }

  /**
   * The broker for one more replica of a partition: in a new rack if possible, with the least load.
   */
  static Optional<NodeId> another(
      ClusterImage image, Comparator<NodeId> byLoad, List<NodeId> present) {
    // The rack of a replica that is leaving is free for its successor.
    Set<String> racks =
        racks(
            image,
            present.stream()
                .filter(node -> image.broker(node).filter(BrokerImage::draining).isEmpty())
                .toList());
    return candidates(image).stream()
        .filter(node -> !present.contains(node))
        .min(
            Comparator.<NodeId, Boolean>comparing(node -> racks.contains(rack(image, node)))
                .thenComparing(byLoad)
                .thenComparingInt(NodeId::value));
  }

  /** The rack of a broker; one without {@code broker.rack} counts as a rack of its own. */
  static String rack(ClusterImage image, NodeId node) {
    return image.broker(node).flatMap(BrokerImage::rack).orElseGet(() -> "\0" + node);
  }

  static Set<String> racks(ClusterImage image, List<NodeId> nodes) {
    Set<String> racks = new HashSet<>();
    nodes.forEach(node -> racks.add(rack(image, node)));
    return racks;
  }
}
