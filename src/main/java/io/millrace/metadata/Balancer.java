package io.millrace.metadata;

import io.millrace.model.Feature;
import io.millrace.model.NodeId;
import io.millrace.model.TopicId;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The planner of replica moves, some partitions at a time: it moves replicas off brokers that are
 * leaving, adds replicas to partitions that have fewer than their topic's factor, spreads each
 * partition over the racks, and evens out the number of replicas per broker, also within each
 * topic. For balance it moves only partitions whose replicas are all in sync, so that a move never
 * reduces redundancy, and none that were placed by hand.
 */
final class Balancer {
  static final int DEFAULT_REPLICAS = 3;

  private final ClusterImage image;
  private final BrokerLoad load;
  private final Map<TopicId, BrokerLoad> byTopic = new HashMap<>();
  private final List<NodeId> candidates;
  private final List<NodeId> staying;
  private final List<Move> moves = new ArrayList<>();
  private final int limit;

  /** The move of a partition to these replicas. */
  record Move(TopicImage topic, PartitionImage partition, List<NodeId> target) {}

  private Balancer(ClusterImage image, int limit) {
    this.image = image;
    this.load = BrokerLoad.of(image);
    this.candidates = ReplicaPlacement.candidates(image);
    this.staying =
        image.brokers().stream().filter(BrokerImage::isStaying).map(BrokerImage::id).toList();
    this.limit = limit - copying();
  }

  /** The moves that copy records now; those that wait for a broker must not hold up the others. */
  private int copying() {
    int copying = 0;
    for (TopicImage topic : image.topics()) {
      for (PartitionImage partition : topic.partitions()) {
        copying += isCopying(partition) ? 1 : 0;
      }
    }
    return copying;
  }

  private boolean isCopying(PartitionImage partition) {
    return partition.leader().isPresent()
        && partition.addingReplicas().stream()
            .anyMatch(
                node -> candidates.contains(node) && !partition.inSyncReplicas().contains(node));
  }

  /**
   * The next moves, most urgent first.
   *
   * @param limit how many partitions may move at a time, including those that are being copied now
   * @param evenly whether to move replicas for balance as well, not only the necessary moves
   */
  static List<Move> plan(ClusterImage image, int limit, boolean evenly) {
    Balancer balancer = new Balancer(image, limit);
    balancer.drainAndGrow();
    if (evenly && balancer.moves.isEmpty()) {
      balancer.spreadOverRacks();
      balancer.spreadReplicas();
      balancer.spreadLeaders();
    }
    return balancer.moves;
  }

  private void drainAndGrow() {
    for (TopicImage topic : image.topics()) {
      for (PartitionImage partition : topic.partitions()) {
        if (moves.size() >= limit) {
          return;
        }
        if (partition.leader().isPresent()) {
          List<NodeId> target = grown(topic, partition, drained(partition));
          if (!target.equals(partition.targetReplicas())) {
            move(topic, partition, target);
          }
        }
      }
    }
  }

  /**
   * The replicas without those that are leaving, except as many as brokers that are away could
   * take.
   */
  private List<NodeId> drained(PartitionImage partition) {
    List<NodeId> target = new ArrayList<>(partition.targetReplicas());
    for (NodeId node : partition.targetReplicas()) {
      if (image.broker(node).map(BrokerImage::draining).orElse(true)) {
        Optional<NodeId> other = another(partition, target);
        if (other.isPresent()) {
          target.set(target.indexOf(node), other.get());
        } else if (target.size() > staying.size()
            && target.stream().anyMatch(candidates::contains)) {
          target.remove(node);
        }
      }
    }
    return target;
  }

  private List<NodeId> grown(TopicImage topic, PartitionImage partition, List<NodeId> replicas) {
    // Without a stored factor, fewer replicas than other partitions have may be an operator's wish.
    int wanted =
        Math.max(
            image.supports(Feature.SAFE_OPERATIONS) ? topic.replicationFactor() : 0,
            topic.replicationGrows() ? DEFAULT_REPLICAS : 0);
    List<NodeId> target = new ArrayList<>(replicas);
    while (target.size() < wanted) {
      Optional<NodeId> other = another(partition, target);
      if (other.isEmpty()) {
        break;
      }
      target.add(other.get());
    }
    return target;
  }

  /** The broker for one more replica; preferably one that a move under way would take it from. */
  private Optional<NodeId> another(PartitionImage partition, List<NodeId> target) {
    return partition.removingReplicas().stream()
        .filter(node -> candidates.contains(node) && !target.contains(node))
        .findFirst()
        .or(() -> ReplicaPlacement.another(image, load, target));
  }

  /** Moves a replica that shares its rack to a rack in which the partition has none. */
  private void spreadOverRacks() {
    int available = racks(candidates);
    for (TopicImage topic : image.topics()) {
      for (PartitionImage partition : topic.partitions()) {
        List<NodeId> replicas = partition.replicas();
        if (moves.size() < limit
            && racks(replicas) < Math.min(replicas.size(), available)
            && isWhole(topic, partition)) {
          inMoreRacks(replicas).ifPresent(target -> move(topic, partition, target));
        }
      }
    }
  }

  private Optional<List<NodeId>> inMoreRacks(List<NodeId> replicas) {
    return ReplicaPlacement.another(image, load, replicas)
        .flatMap(
            to ->
                replicas.stream()
                    .sorted(Comparator.comparingInt(load::replicas).reversed())
                    .map(from -> replaced(replicas, from, to))
                    .filter(target -> racks(target) > racks(replicas))
                    .findFirst());
  }

  /**
   * Moves replicas from the brokers with the most to those with the fewest, as long as that
   * improves the balance.
   */
  private void spreadReplicas() {
    boolean moved = true;
    while (moved && moves.size() < limit) {
      List<NodeId> byLoad = new ArrayList<>(candidates);
      byLoad.sort(Comparator.comparingInt(load::replicas).thenComparingInt(NodeId::value));
      moved = moveBetween(byLoad);
    }
  }

  /** Tries several pairs of brokers, since racks may forbid the best move. */
  private boolean moveBetween(List<NodeId> byLoad) {
    for (NodeId to : byLoad) {
      for (int most = byLoad.size() - 1; most >= 0; most--) {
        NodeId from = byLoad.get(most);
        if (load.replicas(from) - load.replicas(to) < 2) {
          break;
        }
        if (moveOne(from, to)) {
          return true;
        }
      }
    }
    return false;
  }

  /** Moves a partition of the topic that is spread most unevenly over the two brokers. */
  private boolean moveOne(NodeId from, NodeId to) {
    Move best = null;
    int bestGain = Integer.MIN_VALUE;
    for (TopicImage topic : image.topics()) {
      for (PartitionImage partition : topic.partitions()) {
        int gain = gain(topic, partition, from, to);
        if (gain > bestGain && mayMove(topic, partition, from, to)) {
          bestGain = gain;
          best = new Move(topic, partition, replaced(partition.replicas(), from, to));
        }
      }
    }
    if (best != null) {
      move(best.topic(), best.partition(), best.target());
    }
    return best != null;
  }

  private int gain(TopicImage topic, PartitionImage partition, NodeId from, NodeId to) {
    BrokerLoad ofTopic = loadOf(topic);
    boolean leads = partition.replicas().get(0).equals(from);
    return ofTopic.replicas(from)
        - ofTopic.replicas(to)
        + (leads ? ofTopic.leaders(from) - ofTopic.leaders(to) : 0);
  }

  private boolean mayMove(TopicImage topic, PartitionImage partition, NodeId from, NodeId to) {
    List<NodeId> replicas = partition.replicas();
    return replicas.contains(from)
        && !replicas.contains(to)
        && isWhole(topic, partition)
        && racks(replaced(replicas, from, to)) >= racks(replicas);
  }

  private static List<NodeId> replaced(List<NodeId> replicas, NodeId from, NodeId to) {
    List<NodeId> target = new ArrayList<>(replicas);
    target.set(target.indexOf(from), to);
    return target;
  }

  private BrokerLoad loadOf(TopicImage topic) {
    return byTopic.computeIfAbsent(topic.id(), id -> BrokerLoad.of(topic));
  }

  private int racks(List<NodeId> replicas) {
    return ReplicaPlacement.racks(image, replicas).size();
  }

  /**
   * Makes another replica the preferred one where its broker leads fewer partitions; this copies no
   * data.
   */
  private void spreadLeaders() {
    Optional<Move> next = mostUneven();
    while (next.isPresent() && moves.size() < limit) {
      move(next.get().topic(), next.get().partition(), next.get().target());
      next = mostUneven();
    }
  }

  /**
   * Picks a partition of the topic whose leaders are spread most unevenly, so that a busy topic
   * does not stay on one broker.
   */
  private Optional<Move> mostUneven() {
    Move best = null;
    int bestGain = Integer.MIN_VALUE;
    for (TopicImage topic : image.topics()) {
      BrokerLoad ofTopic = loadOf(topic);
      for (PartitionImage partition : topic.partitions()) {
        NodeId preferred = partition.replicas().get(0);
        for (NodeId other : partition.replicas()) {
          int gain = ofTopic.leaders(preferred) - ofTopic.leaders(other);
          if (gain > bestGain
              && load.leaders(preferred) - load.leaders(other) >= 2
              && candidates.contains(other)
              && isWhole(topic, partition)) {
            bestGain = gain;
            best = new Move(topic, partition, preferring(partition.replicas(), other));
          }
        }
      }
    }
    return Optional.ofNullable(best);
  }

  private static List<NodeId> preferring(List<NodeId> replicas, NodeId first) {
    List<NodeId> target = new ArrayList<>(replicas);
    Collections.swap(target, 0, target.indexOf(first));
    return target;
  }

  private boolean isWhole(TopicImage topic, PartitionImage partition) {
    return !topic.placedByHand()
        && !partition.isMoving()
        && partition.leader().isPresent()
        && partition.inSyncReplicas().size() == partition.replicas().size()
        && moves.stream()
            .noneMatch(
                move -> move.partition().equals(partition) && move.topic().id().equals(topic.id()));
  }

  private void move(TopicImage topic, PartitionImage partition, List<NodeId> target) {
    moves.add(new Move(topic, partition, List.copyOf(target)));
    load.remove(partition.targetReplicas());
    load.add(target);
    BrokerLoad ofTopic = loadOf(topic);
    ofTopic.remove(partition.targetReplicas());
    ofTopic.add(target);
  }
}
