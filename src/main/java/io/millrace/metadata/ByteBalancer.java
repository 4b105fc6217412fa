package io.millrace.metadata;

import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicId;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The improvement of a plan by the sizes of replicas. It starts from the placement that {@link
 * Balancer} has found, and moves or exchanges replicas between two brokers while that lowers
 *
 * <pre>
 * sum over brokers of (used bytes * used share)  +  price * bytes to copy
 * </pre>
 *
 * <p>The first term is lowest when all disks are equally full. A replica that returns to where it
 * is today refunds its price. For example, the count has sent a small partition from a full broker
 * to a new one. Exchanging it for a large one leaves the counts as they are, and only the large one
 * is copied.
 *
 * <p>No change reduces a partition's racks, or makes the counts of brokers or topics less even.
 */
final class ByteBalancer {
  /** The cost of a copy besides its bytes, so that empty replicas do not move for free. */
  private static final long OVERHEAD_BYTES = 64 << 10;

  /**
   * The share of a copy's cost that every step pays, so that the search does not polish forever.
   */
  private static final double FRICTION = 0.1;

  /**
   * The growth in replicas from which a broker counts as new, also if a former plan began to fill
   * it.
   */
  private static final double GROWTH = 1.2;

  /** The limit on replicas that one run considers, which bounds it to seconds. */
  private static final long MAX_VISITS = 4_000_000;

  private final ClusterImage planned;
  private final DiskSizes sizes;
  private final DiskLoad disks;
  private final BrokerLoad load;
  private final Map<TopicId, BrokerLoad> byTopic = new HashMap<>();
  private final List<NodeId> candidates;
  private final Map<NodeId, Set<Placed>> held = new LinkedHashMap<>();
  private final Set<Placed> changed = new LinkedHashSet<>();
  private final Set<NodeId> growing;

  /** The brokers with a replica of a partition that the plan copies, which a step may refund. */
  private final Set<NodeId> refunding = new HashSet<>();

  private final Balancer.Goal goal;
  private final double price;
  private long visits;

  /** A partition with its replicas today and in the plan. */
  private static final class Placed {
    private final TopicImage topic;
    private final PartitionImage partition;
    private final PartitionId id;
    private final List<NodeId> today;
    private final List<NodeId> replicas;

    Placed(TopicImage topic, PartitionImage partition, ClusterImage start) {
      this.topic = topic;
      this.partition = partition;
      this.id = topic.partitionId(partition.partition());
      this.today = start.partition(id).orElseThrow().replicas();
      this.replicas = new ArrayList<>(partition.replicas());
    }
  }

  /** The transfer of a replica within the plan. */
  private record Step(Placed placed, NodeId from, NodeId to, long freedBytes, long addedBytes) {
    /** The change in the number of copies: -1, 0 or 1. */
    int copies() {
      return (placed.today.contains(to) ? 0 : 1) - (placed.today.contains(from) ? 0 : 1);
    }

    double costBytes() {
      return (copies() + FRICTION) * (Math.max(freedBytes, addedBytes) + OVERHEAD_BYTES);
    }
  }

  /** The used share of a disk. */
  private record Fill(double use, double usePerByte) {
    double cost(long moreBytes) {
      return moreBytes * (2 * use + moreBytes * usePerByte);
    }
  }

  /** The steps that can answer another one in an exchange: of its topic, or of any if null. */
  private record Offers(@Nullable TopicId topic, int copies) {}

  /**
   * @param start the placement today
   * @param planned the placement to improve
   * @param unfinished the balancing that an earlier plan has begun
   * @param tolerance the gap between two disks that is not worth a copy, as a share of the mean use
   */
  ByteBalancer(
      ClusterImage start,
      ClusterImage planned,
      DiskSizes sizes,
      Balancer.Goal goal,
      BalanceIntent unfinished,
      double tolerance) {
    this.planned = planned;
    this.sizes = sizes;
    this.goal = goal;
    this.disks = new DiskLoad(planned, sizes);
    this.load = BrokerLoad.of(planned);
    this.candidates = ReplicaPlacement.candidates(planned);
    candidates.stream()
        .filter(sizes.weights()::containsKey)
        .forEach(node -> held.put(node, new LinkedHashSet<>()));
    for (TopicImage topic : planned.topics()) {
      topic.partitions().forEach(partition -> hold(new Placed(topic, partition, start)));
    }
    this.growing = Set.copyOf(growing(start, planned, unfinished));
    this.price =
        2
            * tolerance
            * held.keySet().stream().mapToDouble(disks::usedBytes).sum()
            / held.keySet().stream().mapToDouble(disks::capacityBytes).sum();
  }

  /** The brokers that count as new, in this plan or in the unfinished one. */
  static List<NodeId> growing(ClusterImage start, ClusterImage planned, BalanceIntent unfinished) {
    BrokerLoad before = BrokerLoad.of(start);
    BrokerLoad after = BrokerLoad.of(planned);
    return planned.brokers().stream()
        .filter(BrokerImage::isStaying)
        .map(BrokerImage::id)
        .filter(
            node ->
                unfinished.growing().contains(node)
                    || after.replicas(node) >= GROWTH * before.replicas(node) + 1)
        .toList();
  }

  private void hold(Placed placed) {
    if (!placed.today.containsAll(placed.replicas)) {
      refunding.addAll(placed.replicas);
    }
    boolean isFree =
        goal != Balancer.Goal.NECESSARY
            && !placed.topic.placedByHand()
            && Balancer.isHealthy(placed.partition);
    for (NodeId node : placed.replicas) {
      if (held.containsKey(node) && (isFree || !placed.today.contains(node))) {
        heldBy(node).add(placed);
      }
    }
  }

  private Set<Placed> heldBy(NodeId node) {
    return Objects.requireNonNull(held.get(node));
  }

  /** Returns the changes to the planned placement. */
  List<Balancer.Move> improve() {
    Set<NodeId> improved = new HashSet<>(held.keySet());
    while (!improved.isEmpty()) {
      Set<NodeId> due = Set.copyOf(improved);
      improved.clear();
      List<NodeId> byUse = new ArrayList<>(held.keySet());
      byUse.sort(Comparator.comparingDouble(node -> disks.use(node, 0)));
      for (int fullest = byUse.size() - 1; fullest >= 0; fullest--) {
        NodeId from = byUse.get(fullest);
        for (NodeId to : byUse) {
          if (!from.equals(to)
              && (due.contains(from) || due.contains(to))
              && mayGain(from, to)
              && visits < MAX_VISITS
              && improve(from, to)) {
            improved.addAll(List.of(from, to));
          }
        }
      }
    }
    return changed.stream()
        .map(each -> new Balancer.Move(each.topic, each.partition, List.copyOf(each.replicas)))
        .toList();
  }

  /** Without a refund, no copy is worth its price between disks that are within the tolerance. */
  private boolean mayGain(NodeId from, NodeId to) {
    return refunding.contains(from)
        || refunding.contains(to)
        || Math.abs(disks.use(from, 0) - disks.use(to, 0)) > price / 2;
  }

  /** Tries each replica of one broker, the largest first: alone, and with its best partners. */
  private boolean improve(NodeId from, NodeId to) {
    Map<Offers, NavigableMap<Long, ArrayDeque<Step>>> offers = offers(steps(to, from));
    List<Step> steps = steps(from, to);
    steps.sort(Comparator.comparingLong(step -> -step.freedBytes()));
    boolean hasImproved = false;
    for (Step step : steps) {
      List<Step> best = List.of();
      double bestGain = 1;
      Fill source = fill(from);
      Fill target = fill(to);
      for (List<Step> change : changesWith(step, source, target, offers)) {
        double gain = gain(change, source, target);
        if (gain > bestGain && isCalm(change) && fits(change) && keepsCounts(change)) {
          best = change;
          bestGain = gain;
        }
      }
      best.forEach(this::apply);
      best.stream().skip(1).forEach(partner -> withdraw(partner, offers));
      hasImproved |= !best.isEmpty();
    }
    return hasImproved;
  }

  private Fill fill(NodeId node) {
    return new Fill(disks.use(node, 0), 1.0 / disks.capacityBytes(node));
  }

  private List<Step> steps(NodeId from, NodeId to) {
    List<Step> steps = new ArrayList<>();
    visits += heldBy(from).size();
    for (Placed placed : heldBy(from)) {
      if (ReplicaPlacement.mayReplace(planned, placed.replicas, from, to)) {
        steps.add(
            new Step(
                placed, from, to, sizes.bytesOn(from, placed.id), sizes.bytesOn(to, placed.id)));
      }
    }
    return steps;
  }

  private Map<Offers, NavigableMap<Long, ArrayDeque<Step>>> offers(List<Step> steps) {
    Map<Offers, NavigableMap<Long, ArrayDeque<Step>>> offers = new HashMap<>();
    Map<TopicId, Boolean> mayGoAlone = new HashMap<>();
    for (Step step : steps) {
      for (Offers kind : kinds(step, step.copies())) {
        if (kind.topic() != null
            || mayGoAlone.computeIfAbsent(step.placed.topic.id(), any -> keepsTopic(step))) {
          offers
              .computeIfAbsent(kind, first -> new TreeMap<>())
              .computeIfAbsent(step.freedBytes(), first -> new ArrayDeque<>(1))
              .add(step);
        }
      }
    }
    return offers;
  }

  private static List<Offers> kinds(Step step, int copies) {
    return List.of(new Offers(step.placed.topic.id(), copies), new Offers(null, copies));
  }

  private static void withdraw(
      Step step, Map<Offers, NavigableMap<Long, ArrayDeque<Step>>> offers) {
    for (Offers kind : kinds(step, step.copies())) {
      offers
          .getOrDefault(kind, new TreeMap<>())
          .computeIfPresent(
              step.freedBytes(),
              (size, equal) -> equal.remove(step) && equal.isEmpty() ? null : equal);
    }
  }

  /** The gain is a parabola in the partner's size, so only the two beside its peak can be best. */
  private List<List<Step>> changesWith(
      Step step,
      Fill source,
      Fill target,
      Map<Offers, NavigableMap<Long, ArrayDeque<Step>>> offers) {
    List<List<Step>> changes = new ArrayList<>(List.of(List.of(step)));
    double gap = source.use() - target.use();
    double gapPerByte = source.usePerByte() + target.usePerByte();
    for (int copies = -1; copies <= 1; copies++) {
      long peakBytes =
          step.freedBytes() - (long) ((gap + (copies + FRICTION) * price / 2) / gapPerByte);
      for (Offers kind : kinds(step, copies)) {
        NavigableMap<Long, ArrayDeque<Step>> bySize = offers.get(kind);
        if (bySize != null) {
          for (var equal :
              Arrays.asList(bySize.floorEntry(peakBytes), bySize.higherEntry(peakBytes))) {
            if (equal != null) {
              changes.add(List.of(step, equal.getValue().element()));
            }
          }
        }
      }
    }
    return changes;
  }

  private double gain(List<Step> change, Fill source, Fill target) {
    double cost = 0;
    for (Step step : change) {
      cost += price * step.costBytes();
    }
    Step step = change.get(0);
    boolean isExchange = change.size() > 1;
    return -cost
        - source.cost((isExchange ? change.get(1).addedBytes() : 0) - step.freedBytes())
        - target.cost(step.addedBytes() - (isExchange ? change.get(1).freedBytes() : 0));
  }

  private static long netBytes(List<Step> change, NodeId node) {
    long bytes = 0;
    for (Step step : change) {
      bytes += step.to().equals(node) ? step.addedBytes() : -step.freedBytes();
    }
    return bytes;
  }

  /** Without a request, sizes only choose which replicas move, and what a new broker gets. */
  private boolean isCalm(List<Step> change) {
    return goal == Balancer.Goal.EVEN_TOPICS
        || change.stream().mapToInt(Step::copies).sum() <= 0
        || change.stream().allMatch(step -> step.copies() < 1 || growing.contains(step.to()));
  }

  /**
   * A broker may become nearly full only to relieve a fuller one. One step must be able to begin.
   */
  private boolean fits(List<Step> change) {
    for (Step step : change) {
      long bytes = netBytes(change, step.to());
      boolean isWorse =
          bytes > 0
              && disks.isNearlyFull(step.to(), bytes)
              && disks.use(step.to(), bytes) >= disks.use(step.from(), 0);
      if (isWorse
          || ((bytes > 0 || !step.placed.today.contains(step.to()))
              && disks.missingBytes(step.to(), bytes) > 0)) {
        return false;
      }
    }
    return change.stream()
        .anyMatch(step -> step.copies() < 1 || disks.fits(step.to(), step.addedBytes()));
  }

  private boolean keepsCounts(List<Step> change) {
    Step first = change.get(0);
    if (change.size() == 1) {
      return keepsEven(load, first) && keepsTopic(first);
    }
    Step second = change.get(1);
    return first.placed.topic.id().equals(second.placed.topic.id())
        || (keepsTopic(first) && keepsTopic(second));
  }

  private boolean keepsTopic(Step step) {
    return step.placed.topic.partitions().size() == 1 || keepsEven(loadOf(step.placed.topic), step);
  }

  /**
   * Whether the step gives {@link Balancer} nothing more to do. Racks can leave some pairs uneven.
   */
  private boolean keepsEven(BrokerLoad counted, Step step) {
    int before = unevenPairs(counted, step);
    counted.moveReplica(step.from(), step.to());
    boolean isKept =
        !sizes.isUneven(counted, step.to(), step.from()) && unevenPairs(counted, step) <= before;
    counted.moveReplica(step.to(), step.from());
    return isKept;
  }

  private int unevenPairs(BrokerLoad counted, Step step) {
    int pairs = 0;
    for (NodeId node : List.of(step.from(), step.to())) {
      for (NodeId other : candidates) {
        pairs +=
            sizes.isUneven(counted, node, other) || sizes.isUneven(counted, other, node) ? 1 : 0;
      }
    }
    return pairs;
  }

  private BrokerLoad loadOf(TopicImage topic) {
    return byTopic.computeIfAbsent(topic.id(), id -> BrokerLoad.of(topic));
  }

  private void apply(Step step) {
    Placed placed = step.placed();
    placed.replicas.set(placed.replicas.indexOf(step.from()), step.to());
    heldBy(step.from()).remove(placed);
    heldBy(step.to()).add(placed);
    disks.add(step.from(), -step.freedBytes());
    disks.add(step.to(), step.addedBytes());
    load.moveReplica(step.from(), step.to());
    loadOf(placed.topic).moveReplica(step.from(), step.to());
    changed.add(placed);
    refunding.addAll(placed.replicas);
  }
}
