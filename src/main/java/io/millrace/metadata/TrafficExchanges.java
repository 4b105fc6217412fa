package io.millrace.metadata;

import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A search that evens out traffic. A busy broker gives a busy partition to a quiet one, and takes a
 * quieter partition back. So the brokers' counts stay, and {@link Balancer} undoes nothing.
 *
 * <p>Each exchange lowers the sum of the brokers' squared loads. The result is dropped unless it
 * relieves a busy broker by a tenth, so that noise moves nothing.
 */
abstract class TrafficExchanges {
  /** The share of the mean load up to which a broker gives nothing away. */
  private static final double EVEN = 1.05;

  /** The share of its load that one broker must lose for the exchanges to be made. */
  private static final double RELIEF = 0.1;

  /** The share of the mean load that one exchange must gain. */
  private static final double LEAST_GAIN = 0.005;

  /** The partitions of the busier broker for which a partner is looked for. */
  private static final int TRIED = 24;

  /** The limit on partitions that one run considers, which bounds it to about a second. */
  private static final long MAX_VISITS = 50_000_000;

  final ClusterImage image;
  private final Map<NodeId, Broker> brokers = new LinkedHashMap<>();
  private final List<Placed> all = new ArrayList<>();
  private final Map<TopicId, BrokerLoad> byTopic = new HashMap<>();
  private long visits;

  /** A partition with its replicas so far, and the bytes per second that it weighs. */
  static final class Placed {
    final TopicImage topic;
    final PartitionImage partition;
    final PartitionId id;
    final long weight;
    List<NodeId> replicas;

    Placed(TopicImage topic, PartitionImage partition, long weight) {
      this.topic = topic;
      this.partition = partition;
      this.id = topic.partitionId(partition.partition());
      this.weight = weight;
      this.replicas = partition.targetReplicas();
    }

    boolean isLedBy(NodeId node) {
      return replicas.getFirst().equals(node);
    }
  }

  private static final class Broker {
    private final NodeId id;
    private final List<Placed> movable = new ArrayList<>();
    private long load;
    private long formerLoad;

    Broker(NodeId id) {
      this.id = id;
    }
  }

  /** The busier partition goes from one broker to the other, and its partner the other way. */
  record Exchange(Placed busy, Placed quiet, NodeId from, NodeId to) {}

  TrafficExchanges(ClusterImage image, DiskSizes sizes) {
    this.image = image;
    ReplicaPlacement.candidates(image).stream()
        .filter(node -> !sizes.isSilent(node))
        .forEach(node -> brokers.put(node, new Broker(node)));
  }

  /** The load that a partition puts on each of its {@link #carriers}. */
  abstract long weight(PartitionId id, PartitionImage partition);

  abstract List<NodeId> carriers(Placed placed);

  abstract boolean mayGo(Placed placed, NodeId from, NodeId to);

  /** Whether two partitions that may each go can also change places. */
  abstract boolean allows(Exchange exchange);

  /** The partition's replicas once it has gone. */
  abstract List<NodeId> after(Placed placed, NodeId from, NodeId to);

  /** Called before an exchange is applied. */
  void onExchange(Exchange exchange) {}

  /** The cost of an exchange, in multiples of the least gain. */
  double cost(Exchange exchange) {
    return 0;
  }

  /** Runs the search, once; returns the changes to the image. */
  final List<Balancer.Move> find(Predicate<Placed> isMovable) {
    for (TopicImage topic : image.topics()) {
      for (PartitionImage partition : topic.partitions()) {
        long weight = weight(topic.partitionId(partition.partition()), partition);
        add(new Placed(topic, partition, weight), isMovable);
      }
    }
    double mean = brokers.values().stream().mapToLong(each -> each.load).average().orElse(0);
    List<Broker> byLoad = new ArrayList<>(brokers.values());
    boolean hasImproved = true;
    while (hasImproved) {
      hasImproved = false;
      byLoad.sort(Comparator.comparingLong(each -> each.load));
      for (Broker from : byLoad.reversed()) {
        hasImproved |= from.load > EVEN * mean && relieve(from, byLoad, LEAST_GAIN * mean);
      }
    }
    boolean isWorthIt =
        byLoad.stream().anyMatch(each -> each.load < (1 - RELIEF) * each.formerLoad);
    return all.stream()
        .filter(each -> isWorthIt && !each.replicas.equals(each.partition.targetReplicas()))
        .map(each -> new Balancer.Move(each.topic, each.partition, each.replicas))
        .toList();
  }

  private void add(Placed placed, Predicate<Placed> isMovable) {
    all.add(placed);
    boolean mayMove = isMovable.test(placed);
    for (NodeId node : carriers(placed)) {
      Broker broker = brokers.get(node);
      if (broker != null) {
        broker.load += placed.weight;
        broker.formerLoad = broker.load;
        if (mayMove) {
          broker.movable.add(placed);
        }
      }
    }
  }

  /** Makes one exchange, with the quietest broker that has one. */
  private boolean relieve(Broker from, List<Broker> byLoad, double leastGain) {
    for (Broker to : byLoad) {
      Exchange best =
          from.load - to.load > 2 * leastGain && visits < MAX_VISITS
              ? best(from, to, leastGain)
              : null;
      if (best != null) {
        onExchange(best);
        move(best.busy(), from, to);
        move(best.quiet(), to, from);
        return true;
      }
    }
    return false;
  }

  /** The exchange that lowers the larger of the two loads most, with a partner that is light. */
  private @Nullable Exchange best(Broker from, Broker to, double leastGain) {
    long gap = from.load - to.load;
    List<Placed> busy =
        from.movable.stream()
            .filter(each -> each.weight > leastGain && mayGo(each, from.id, to.id))
            .sorted(Comparator.comparingLong(each -> Math.abs(each.weight - gap / 2)))
            .limit(TRIED)
            .toList();
    List<Placed> quiet =
        busy.isEmpty()
            ? List.of()
            : to.movable.stream().filter(each -> mayGo(each, to.id, from.id)).toList();
    visits += from.movable.size() + to.movable.size() + (long) busy.size() * quiet.size();
    Exchange best = null;
    double bestScore = Double.NEGATIVE_INFINITY;
    for (Placed one : busy) {
      for (Placed other : quiet) {
        long shifted = one.weight - other.weight;
        long gain = Math.min(shifted, gap - shifted);
        double score = gain - other.weight / 10.0;
        if (gain > leastGain && score > bestScore) {
          Exchange exchange = new Exchange(one, other, from.id, to.id);
          score -= cost(exchange) * leastGain;
          if (score > bestScore && allows(exchange) && keepsLeadersOfTopics(exchange)) {
            best = exchange;
            bestScore = score;
          }
        }
      }
    }
    return best;
  }

  private boolean keepsLeadersOfTopics(Exchange exchange) {
    return !exchange.busy().isLedBy(exchange.from())
        || isWithinTopic(exchange)
        || (keepsLeaders(exchange.busy().topic, exchange.from(), exchange.to())
            && keepsLeaders(exchange.quiet().topic, exchange.to(), exchange.from()));
  }

  /** A broker may lead one partition more or less than its share; see {@link Balancer}. */
  private boolean keepsLeaders(TopicImage topic, NodeId from, NodeId to) {
    BrokerLoad counted = loadOf(topic);
    int partitions = topic.partitions().size();
    return counted.leaders(from) > counted.leaders(to)
        || (counted.leaders(from) >= partitions / brokers.size()
            && counted.leaders(to) <= Math.ceilDiv(partitions, brokers.size()));
  }

  static boolean isWithinTopic(Exchange exchange) {
    return exchange.busy().topic.id().equals(exchange.quiet().topic.id());
  }

  final BrokerLoad loadOf(TopicImage topic) {
    return byTopic.computeIfAbsent(topic.id(), id -> BrokerLoad.of(topic));
  }

  private void move(Placed placed, Broker from, Broker to) {
    BrokerLoad ofTopic = loadOf(placed.topic);
    ofTopic.remove(placed.replicas);
    placed.replicas = after(placed, from.id, to.id);
    ofTopic.add(placed.replicas);
    from.movable.remove(placed);
    to.movable.add(placed);
    from.load -= placed.weight;
    to.load += placed.weight;
  }

  /** Whether the cluster may place a partition as it likes. */
  static boolean isFree(Placed placed) {
    return !placed.topic.placedByHand() && Balancer.isHealthy(placed.partition);
  }
}
