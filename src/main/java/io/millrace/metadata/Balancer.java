package io.millrace.metadata;

import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The planner of replica moves, some partitions at a time: it moves replicas off brokers that are
 * leaving, adds replicas to partitions that have fewer than their topic's factor, spreads each
 * partition over the racks, and evens out the number of replicas per broker, also within each
 * topic. For balance it moves only partitions whose replicas are all in sync, so that a move never
 * reduces redundancy, and none that were placed by hand.
 *
 * <p>No move for the brokers' totals makes a topic less even. So those moves and the moves for a
 * single topic cannot undo each other.
 *
 * <p>It plans no move that does not fit its target's disk. {@link ByteBalancer} evens out the
 * bytes, and {@link TrafficExchanges} the traffic.
 */
final class Balancer {
  static final int DEFAULT_REPLICAS = 3;

  /**
   * The gap between two brokers' leaders of one topic from which it is evened out in a busy
   * cluster. {@link TrafficExchanges} may leave a smaller one.
   */
  private static final int BUSY_LEADER_GAP = 4;

  private final ClusterImage image;
  private final BrokerLoad load;
  private final DiskLoad disks;
  private final Map<TopicId, BrokerLoad> byTopic = new HashMap<>();
  private final List<NodeId> candidates;
  private final List<NodeId> staying;
  private final List<Move> moves = new ArrayList<>();
  private final int limit;
  private final Set<PartitionId> moved = new HashSet<>();
  private final Map<TopicId, FollowerSpread> followers = new HashMap<>();
  private final Map<NodeId, List<Held>> movable = new HashMap<>();
  private final Map<Route, Boolean> openRoutes = new HashMap<>();

  /** The moves that a plan includes; each goal includes those before it. */
  enum Goal {
    /** Drains, and missing replicas. */
    NECESSARY,
    /** Racks, and the totals of the brokers. */
    EVEN_BROKERS,
    /** Each topic by itself. Only on request, or an upgrade would move the data of older topics. */
    EVEN_TOPICS
  }

  /** A partition of which a broker holds a replica. */
  private record Held(TopicImage topic, PartitionImage partition) {}

  private record Route(NodeId from, String toRack) {}

  /** The move of a partition to these replicas. */
  record Move(TopicImage topic, PartitionImage partition, List<NodeId> target) {
    PartitionId id() {
      return topic.partitionId(partition.partition());
    }

    boolean copies() {
      return !partition.replicas().containsAll(target);
    }

    /** The nodes of a target that have no replica of the partition yet. */
    static Stream<NodeId> added(PartitionImage partition, List<NodeId> target) {
      return target.stream().filter(node -> !partition.replicas().contains(node));
    }
  }

  private Balancer(ClusterImage image, DiskLoad disks, int limit) {
    this.disks = disks;
    this.image = image;
    this.load = BrokerLoad.of(image);
    this.candidates = ReplicaPlacement.candidates(image);
    this.staying =
        image.brokers().stream().filter(BrokerImage::isStaying).map(BrokerImage::id).toList();
    this.limit = limit;
  }

  /** The moves that copy records now; those that wait for a broker must not hold up the others. */
  static int copying(ClusterImage image) {
    List<NodeId> candidates = ReplicaPlacement.candidates(image);
    int copying = 0;
    for (TopicImage topic : image.topics()) {
      for (PartitionImage partition : topic.partitions()) {
        copying += isCopying(partition, candidates) ? 1 : 0;
      }
    }
    return copying;
  }

  private static boolean isCopying(PartitionImage partition, List<NodeId> candidates) {
    return partition.leader().isPresent()
        && partition.addingReplicas().stream()
            .anyMatch(
                node -> candidates.contains(node) && !partition.inSyncReplicas().contains(node));
  }

  /**
   * The next moves, most urgent first.
   *
   * @param disks gets the replicas that these moves add
   * @param limit the most moves to return
   */
  static List<Move> plan(ClusterImage image, DiskLoad disks, int limit, Goal goal) {
    Balancer balancer = new Balancer(image, disks, limit);
    balancer.drainAndGrow();
    if (goal != Goal.NECESSARY && balancer.moves.isEmpty()) {
      balancer.spreadOverRacks();
      balancer.spreadReplicas();
      if (goal == Goal.EVEN_TOPICS) {
        image.topics().forEach(balancer::spreadTopic);
      }
      balancer.spreadLeaders(balancer.load, image.topics());
    }
    return balancer.moves;
  }

  /** The {@link Goal#NECESSARY} moves of all partitions but these. */
  static List<Move> planNecessary(
      ClusterImage image, DiskLoad disks, int limit, Set<PartitionId> except) {
    Balancer balancer = new Balancer(image, disks, limit);
    balancer.moved.addAll(except);
    balancer.drainAndGrow();
    return balancer.moves;
  }

  /** The changes of preferred leaders that even out these topics, and then the brokers' totals. */
  static List<Move> planLeaders(
      ClusterImage image, DiskLoad disks, int limit, Collection<TopicImage> topics) {
    Balancer balancer = new Balancer(image, disks, limit);
    topics.forEach(topic -> balancer.spreadLeaders(balancer.loadOf(topic), List.of(topic)));
    balancer.spreadLeaders(balancer.load, image.topics());
    return balancer.moves;
  }

  private void drainAndGrow() {
    List<Held> needy = new ArrayList<>();
    for (TopicImage topic : image.topics()) {
      for (PartitionImage partition : topic.partitions()) {
        if (partition.leader().isPresent()
            && mustMove(image, topic, partition)
            && !moved.contains(topic.partitionId(partition.partition()))) {
          needy.add(new Held(topic, partition));
        }
      }
    }
    if (disks.sizes().balancesBytes()) { // Small replicas fit into what the large ones leave.
      needy.sort(Comparator.comparingLong(each -> -copyBytes(each.topic(), each.partition())));
    }
    for (Held each : needy) {
      if (moves.size() >= limit) {
        return;
      }
      List<NodeId> target =
          grown(each.topic(), each.partition(), drained(each.topic(), each.partition()));
      if (!target.equals(each.partition().targetReplicas())) {
        move(each.topic(), each.partition(), target);
      }
    }
  }

  /** Whether the partition lacks a replica, or has one on a broker that is leaving. */
  static boolean mustMove(ClusterImage image, TopicImage topic, PartitionImage partition) {
    List<NodeId> replicas = partition.targetReplicas();
    return replicas.size() < wantedReplicas(topic)
        || replicas.stream().anyMatch(node -> isLeaving(image, node));
  }

  private static boolean isLeaving(ClusterImage image, NodeId node) {
    return image.broker(node).map(BrokerImage::draining).orElse(true);
  }

  static int wantedReplicas(TopicImage topic) {
    return Math.max(topic.replicationFactor(), topic.replicationGrows() ? DEFAULT_REPLICAS : 0);
  }

  private long copyBytes(TopicImage topic, PartitionImage partition) {
    return disks.sizes().copyBytes(topic.partitionId(partition.partition()));
  }

  /**
   * The replicas without those that are leaving, except as many as brokers that are away could
   * take.
   */
  private List<NodeId> drained(TopicImage topic, PartitionImage partition) {
    List<NodeId> target = new ArrayList<>(partition.targetReplicas());
    for (NodeId node : partition.targetReplicas()) {
      if (isLeaving(image, node)) {
        Optional<NodeId> other = another(topic, partition, target);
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
    int wanted = wantedReplicas(topic);
    List<NodeId> target = new ArrayList<>(replicas);
    while (target.size() < wanted) {
      Optional<NodeId> other = another(topic, partition, target);
      if (other.isEmpty()) {
        break;
      }
      target.add(other.get());
    }
    return target;
  }

  /** The broker for one more replica; preferably one that a move under way would take it from. */
  private Optional<NodeId> another(
      TopicImage topic, PartitionImage partition, List<NodeId> target) {
    return partition.removingReplicas().stream()
        .filter(node -> candidates.contains(node) && !target.contains(node))
        .findFirst()
        .or(() -> withRoom(topic, partition, target));
  }

  /** The broker for a new copy. If the rack that it needs has no room, there is none. */
  private Optional<NodeId> withRoom(
      TopicImage topic, PartitionImage partition, List<NodeId> present) {
    long bytes = copyBytes(topic, partition);
    Comparator<NodeId> byRoom =
        Comparator.<NodeId>comparingLong(node -> disks.missingBytes(node, bytes))
            .thenComparing(node -> disks.isNearlyFull(node, bytes))
            .thenComparing(disks.sizes()::isSilent);
    return ReplicaPlacement.another(image, byRoom.thenComparing(byLoad(topic, present)), present)
        .filter(node -> disks.fits(node, bytes));
  }

  /** The order in which brokers get one more replica of a partition. */
  private Comparator<NodeId> byLoad(TopicImage topic, List<NodeId> replicas) {
    return Comparator.<NodeId>comparingInt(node -> loadOf(topic).replicas(node))
        .thenComparingInt(load::replicas)
        .thenComparingInt(node -> followersOf(topic).count(replicas.get(0), node));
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
          inMoreRacks(topic, partition).ifPresent(target -> move(topic, partition, target));
        }
      }
    }
  }

  private Optional<List<NodeId>> inMoreRacks(TopicImage topic, PartitionImage partition) {
    List<NodeId> replicas = partition.replicas();
    if (replicas.stream().allMatch(disks.sizes()::isSilent)) {
      return Optional.empty();
    }
    return withRoom(topic, partition, replicas)
        .filter(to -> !disks.sizes().isSilent(to))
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
    spreadReplicas(load, this::movableFrom);
  }

  private void spreadReplicas(BrokerLoad counted, Function<NodeId, List<Held>> partitions) {
    boolean hasMoved = true;
    while (hasMoved && moves.size() < limit) {
      hasMoved = moveBetween(counted, partitions);
    }
  }

  /** Evens out the replicas and the preferred leaders of one topic. */
  private void spreadTopic(TopicImage topic) {
    if (topic.partitions().size() == 1) {
      return;
    }
    BrokerLoad ofTopic = loadOf(topic);
    spreadReplicas(ofTopic, from -> movableFrom(from, List.of(topic)));
    spreadLeaders(ofTopic, List.of(topic));
  }

  /** Tries several pairs of brokers, since racks may forbid the best move. */
  private boolean moveBetween(BrokerLoad counted, Function<NodeId, List<Held>> partitions) {
    List<NodeId> byLoad = new ArrayList<>(candidates);
    byLoad.sort(
        Comparator.comparingInt(counted::replicas)
            .thenComparingInt(load::replicas)
            .thenComparingInt(NodeId::value));
    for (NodeId to : byLoad) {
      for (int most = byLoad.size() - 1; most >= 0; most--) {
        NodeId from = byLoad.get(most);
        if (counted.replicas(from) - counted.replicas(to) < 2) {
          break;
        }
        if (disks.sizes().isUneven(counted, from, to)
            && isOpen(from, ReplicaPlacement.rack(image, to))
            && disks.fitsForBalance(from, to, 0)
            && moveOne(partitions.apply(from), from, to)) {
          return true;
        }
      }
    }
    return false;
  }

  /** False if no replica of the broker may enter the rack, as between racks of unequal size. */
  private boolean isOpen(NodeId from, String toRack) {
    return openRoutes.computeIfAbsent(
        new Route(from, toRack),
        route ->
            movableFrom(from).stream()
                .anyMatch(
                    each ->
                        ReplicaPlacement.keepsRacks(
                            image, each.partition().replicas(), from, toRack)));
  }

  private List<Held> movableFrom(NodeId node) {
    return movable.computeIfAbsent(node, from -> movableFrom(from, image.topics()));
  }

  private List<Held> movableFrom(NodeId node, Collection<TopicImage> topics) {
    List<Held> held = new ArrayList<>();
    for (TopicImage topic : topics) {
      for (PartitionImage partition : topic.partitions()) {
        if (partition.replicas().contains(node) && isWhole(topic, partition)) {
          held.add(new Held(topic, partition));
        }
      }
    }
    return held;
  }

  /**
   * Moves a partition of the topic that is spread most unevenly over the two brokers; of those, the
   * one that gives its leader the most varied followers.
   */
  private boolean moveOne(List<Held> partitions, NodeId from, NodeId to) {
    Move best = null;
    int bestGain = Integer.MIN_VALUE;
    for (Held each : partitions) {
      int gain = gain(each.topic(), each.partition(), from, to);
      if (gain >= bestGain && mayMove(each.topic(), each.partition(), from, to)) {
        Move move =
            new Move(
                each.topic(), each.partition(), replaced(each.partition().replicas(), from, to));
        if (best == null || gain > bestGain || addedOverlap(move) < addedOverlap(best)) {
          bestGain = gain;
          best = move;
        }
      }
    }
    if (best != null) {
      move(best.topic(), best.partition(), best.target());
    }
    return best != null;
  }

  private int addedOverlap(Move move) {
    FollowerSpread spread = followersOf(move.topic());
    return spread.overlap(move.target()) - spread.overlap(move.partition().replicas());
  }

  private FollowerSpread followersOf(TopicImage topic) {
    return followers.computeIfAbsent(
        topic.id(),
        id -> {
          FollowerSpread spread = new FollowerSpread();
          topic.partitions().forEach(partition -> spread.add(partition.targetReplicas()));
          return spread;
        });
  }

  private int gain(TopicImage topic, PartitionImage partition, NodeId from, NodeId to) {
    BrokerLoad ofTopic = loadOf(topic);
    boolean leads = partition.replicas().get(0).equals(from);
    return ofTopic.replicas(from)
        - ofTopic.replicas(to)
        + (leads ? ofTopic.leaders(from) - ofTopic.leaders(to) : 0);
  }

  private boolean mayMove(TopicImage topic, PartitionImage partition, NodeId from, NodeId to) {
    return loadOf(topic).replicas(from) > loadOf(topic).replicas(to)
        && ReplicaPlacement.mayReplace(image, partition.replicas(), from, to)
        && isWhole(topic, partition)
        && disks.fitsForBalance(from, to, copyBytes(topic, partition));
  }

  static List<NodeId> replaced(List<NodeId> replicas, NodeId from, NodeId to) {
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
  private void spreadLeaders(BrokerLoad counted, Collection<TopicImage> topics) {
    while (moves.size() < limit) {
      Move next = mostUneven(counted, topics).orElse(null);
      if (next == null) {
        return;
      }
      move(next.topic(), next.partition(), next.target());
    }
  }

  /**
   * Picks a partition of the topic whose leaders are spread most unevenly, so that a busy topic
   * does not stay on one broker.
   */
  private Optional<Move> mostUneven(BrokerLoad counted, Collection<TopicImage> topics) {
    int gap = counted != load && disks.sizes().rates().matters() ? BUSY_LEADER_GAP : 2;
    int fewest = candidates.stream().mapToInt(counted::leaders).min().orElse(0);
    Move best = null;
    int bestGain = 0;
    for (TopicImage topic : topics) {
      for (PartitionImage partition : topic.partitions()) {
        NodeId preferred = partition.replicas().get(0);
        if (counted.leaders(preferred) - fewest < gap) {
          continue;
        }
        BrokerLoad ofTopic = loadOf(topic);
        for (NodeId other : partition.replicas()) {
          int gain = ofTopic.leaders(preferred) - ofTopic.leaders(other);
          if (gain > bestGain
              && counted.leaders(preferred) - counted.leaders(other) >= gap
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

  static List<NodeId> preferring(List<NodeId> replicas, NodeId first) {
    List<NodeId> target = new ArrayList<>(replicas);
    Collections.swap(target, 0, target.indexOf(first));
    return target;
  }

  private boolean isWhole(TopicImage topic, PartitionImage partition) {
    return !topic.placedByHand()
        && isHealthy(partition)
        && !moved.contains(topic.partitionId(partition.partition()));
  }

  /** The staying brokers that keep a plan from being complete: down, silent or out of sync. */
  static Set<NodeId> unavailable(ClusterImage image, DiskSizes sizes) {
    Set<NodeId> behind = new HashSet<>();
    for (TopicImage topic : image.topics()) {
      for (PartitionImage partition : topic.partitions()) {
        for (NodeId node : partition.replicas()) {
          if (partition.leader().isEmpty()
              || !(partition.inSyncReplicas().contains(node)
                  || partition.addingReplicas().contains(node))) {
            behind.add(node);
          }
        }
      }
    }
    return image.brokers().stream()
        .filter(BrokerImage::isStaying)
        .filter(each -> each.fenced() || sizes.isSilent(each.id()) || behind.contains(each.id()))
        .map(BrokerImage::id)
        .collect(Collectors.toSet());
  }

  static boolean isHealthy(PartitionImage partition) {
    return !partition.isMoving()
        && partition.leader().isPresent()
        && partition.inSyncReplicas().size() == partition.replicas().size();
  }

  private void move(TopicImage topic, PartitionImage partition, List<NodeId> target) {
    moves.add(new Move(topic, partition, List.copyOf(target)));
    disks.begin(topic.partitionId(partition.partition()), partition, target);
    load.remove(partition.targetReplicas());
    load.add(target);
    BrokerLoad ofTopic = loadOf(topic);
    ofTopic.remove(partition.targetReplicas());
    ofTopic.add(target);
    followersOf(topic).remove(partition.targetReplicas());
    followersOf(topic).add(target);
    moved.add(topic.partitionId(partition.partition()));
  }
}
