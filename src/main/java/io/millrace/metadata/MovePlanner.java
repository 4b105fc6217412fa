package io.millrace.metadata;

import io.millrace.model.MovePlan;
import io.millrace.model.NodeId;
import io.millrace.model.PlannedTraffic;
import io.millrace.model.TopicId;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/**
 * The computation of a whole plan from a snapshot. It lets {@link Balancer} and {@link
 * ByteBalancer} take turns on a copy of the image, in which each move completes at once. {@link
 * TrafficExchanges} follow. The plan is the difference to the real image, so a replica is copied
 * only to its final place.
 *
 * <p>Threading: any one thread. It can take seconds in a large cluster, so not the controller's.
 */
public final class MovePlanner {
  /** The gap between disks that a plan leaves, as a share of the mean use: 2.4 points at 60 %. */
  private static final double TOLERANCE = 0.04;

  /** The mean use that emptier disks count as in a busy cluster, which leaves room for traffic. */
  private static final double LEAST_BUSY_USE = 0.5;

  private static final int MAX_TURNS = 12;
  private static final int NO_LIMIT = Integer.MAX_VALUE;

  private final ClusterImage image;
  private final DiskSizes sizes;
  private final Balancer.Goal goal;
  private final BalanceIntent unfinished;
  private final List<Balancer.Move> queued;
  private final boolean balances;

  /** A plan, which {@link MoveSchedule} can follow. */
  public static final class Result {
    final ClusterImage image;
    final Balancer.Goal goal;
    final List<Balancer.Move> moves;
    final BalanceIntent intent;
    final Set<NodeId> leftOut;
    private final MovePlan summary;
    private final List<PlannedTraffic> traffic;

    private Result(
        MovePlanner planner, List<Balancer.Move> moves, BalanceIntent intent, PlanSummary summary) {
      this.image = planner.image;
      this.goal = planner.goal;
      this.moves = moves;
      this.intent = intent;
      this.leftOut = Balancer.unavailable(planner.image, planner.sizes);
      this.summary = summary.of(planner.balances);
      this.traffic = summary.traffic();
    }

    public MovePlan summary() {
      return summary;
    }

    /** The traffic of the running nodes. */
    public List<PlannedTraffic> traffic() {
      return traffic;
    }
  }

  /**
   * @param unfinished the balancing that this plan continues
   * @param queued the moves that are decided, but have not begun
   * @param balances whether an empty broker is expected to get replicas
   */
  MovePlanner(
      ClusterImage image,
      DiskSizes sizes,
      Balancer.Goal goal,
      BalanceIntent unfinished,
      List<Balancer.Move> queued,
      boolean balances) {
    this.image = image;
    this.sizes = sizes;
    this.goal = goal;
    this.unfinished = unfinished;
    this.queued = List.copyOf(queued);
    this.balances = balances;
  }

  /** Computes the plan. */
  public Result plan() {
    ClusterImage start = completed(completed(image, inProgress()), queued);
    ClusterImage planned = byCount(start);
    if (sizes.balancesBytes() && (unfinished.isPending() || needsBytes(start, planned))) {
      planned = byBytes(start, planned);
    }
    if (sizes.rates().matters()
        && (goal == Balancer.Goal.EVEN_TOPICS
            || unfinished.isPending()
            || copies(start, planned))) {
      planned = byTraffic(start, planned);
    }
    List<Balancer.Move> moves = differences(image, planned);
    // Missing replicas come first, the quickest first. Then the largest bring the most relief.
    moves.sort(
        Comparator.comparingLong(
            move ->
                Balancer.mustMove(image, move.topic(), move.partition())
                    ? Long.MIN_VALUE + sizes.copyBytes(move.id())
                    : -sizes.copyBytes(move.id())));
    BalanceIntent intent =
        switch (goal) {
          case NECESSARY -> BalanceIntent.NONE;
          case EVEN_BROKERS ->
              BalanceIntent.ofGrowth(ByteBalancer.growing(start, planned, unfinished));
          case EVEN_TOPICS -> unfinished.isRequested() ? unfinished : BalanceIntent.REQUESTED;
        };
    return new Result(this, moves, intent, new PlanSummary(image, planned, sizes));
  }

  /** The moves in progress that can complete. */
  private List<Balancer.Move> inProgress() {
    Set<NodeId> candidates = Set.copyOf(ReplicaPlacement.candidates(image));
    List<Balancer.Move> moves = new ArrayList<>();
    for (TopicImage topic : image.topics()) {
      for (PartitionImage partition : topic.partitions()) {
        if (partition.isMoving()
            && partition.leader().isPresent()
            && candidates.containsAll(partition.targetReplicas())) {
          moves.add(new Balancer.Move(topic, partition, partition.targetReplicas()));
        }
      }
    }
    return moves;
  }

  /** Sizes alone start moves only on request, and from twice the gap that a plan leaves. */
  private boolean needsBytes(ClusterImage start, ClusterImage planned) {
    return copies(start, planned)
        || (goal == Balancer.Goal.EVEN_TOPICS
            && !new ByteBalancer(start, planned, sizes, goal, unfinished, 2 * tolerance())
                .improve()
                .isEmpty());
  }

  private static boolean copies(ClusterImage before, ClusterImage after) {
    return differences(before, after).stream().anyMatch(Balancer.Move::copies);
  }

  /** The gap between disks that a plan leaves, as a share of the mean use. */
  private double tolerance() {
    double meanUse =
        sizes.rates().matters()
            ? new DiskLoad(image, sizes).meanUse(ReplicaPlacement.candidates(image))
            : 0;
    return meanUse == 0 ? TOLERANCE : TOLERANCE * Math.max(1, LEAST_BUSY_USE / meanUse);
  }

  private ClusterImage byTraffic(ClusterImage start, ClusterImage planned) {
    List<NodeId> growing = ByteBalancer.growing(start, planned, unfinished);
    ClusterImage copied =
        completed(
            planned,
            new ReplicaExchanges(start, planned, sizes, goal, growing, tolerance()).plan());
    return goal == Balancer.Goal.NECESSARY
        ? copied
        : completed(copied, LeaderExchanges.plan(copied, sizes, any -> true));
  }

  private ClusterImage byCount(ClusterImage from) {
    return untilDone(from, now -> Balancer.plan(now, new DiskLoad(now, sizes), NO_LIMIT, goal));
  }

  private ClusterImage byBytes(ClusterImage start, ClusterImage counted) {
    ClusterImage planned = counted;
    for (int turn = 0; turn < MAX_TURNS; turn++) {
      ClusterImage improved =
          completed(
              planned,
              new ByteBalancer(start, planned, sizes, goal, unfinished, tolerance()).improve());
      planned = byCount(improved);
      if (!copies(improved, planned)) {
        break;
      }
    }
    if (goal == Balancer.Goal.NECESSARY) {
      return planned;
    }
    List<TopicId> moved =
        differences(start, planned).stream().map(move -> move.topic().id()).distinct().toList();
    return untilDone(
        planned,
        now ->
            Balancer.planLeaders(
                now,
                new DiskLoad(now, sizes),
                NO_LIMIT,
                moved.stream().map(id -> now.topic(id).orElseThrow()).toList()));
  }

  private static ClusterImage untilDone(
      ClusterImage from, Function<ClusterImage, List<Balancer.Move>> next) {
    ClusterImage now = from;
    for (List<Balancer.Move> moves = next.apply(now); !moves.isEmpty(); moves = next.apply(now)) {
      now = completed(now, moves);
    }
    return now;
  }

  private static List<Balancer.Move> differences(ClusterImage before, ClusterImage after) {
    List<Balancer.Move> moves = new ArrayList<>();
    for (TopicImage topic : before.topics()) {
      List<PartitionImage> later = after.topic(topic.id()).orElseThrow().partitions();
      for (PartitionImage partition : topic.partitions()) {
        List<NodeId> target = later.get(partition.partition()).targetReplicas();
        if (!target.equals(partition.targetReplicas())) {
          moves.add(new Balancer.Move(topic, partition, target));
        }
      }
    }
    return moves;
  }

  /** The image after these moves. */
  private static ClusterImage completed(ClusterImage before, List<Balancer.Move> moves) {
    Map<TopicId, List<PartitionImage>> changed = new LinkedHashMap<>();
    for (Balancer.Move move : moves) {
      PartitionImage old = before.partition(move.id()).orElseThrow();
      List<NodeId> inSync =
          move.target().stream()
              .filter(
                  node ->
                      old.inSyncReplicas().contains(node)
                          || old.addingReplicas().contains(node)
                          || !old.replicas().contains(node))
              .toList();
      changed
          .computeIfAbsent(
              move.topic().id(), id -> new ArrayList<>(before.topic(id).orElseThrow().partitions()))
          .set(
              old.partition(),
              new PartitionImage(
                  old.partition(),
                  inSync.stream().findFirst(),
                  old.leaderEpoch(),
                  old.partitionEpoch(),
                  move.target(),
                  inSync));
    }
    ClusterImage after = before;
    for (Map.Entry<TopicId, List<PartitionImage>> each : changed.entrySet()) {
      TopicImage topic = before.topic(each.getKey()).orElseThrow();
      after = after.withTopic(MoveRules.placed(topic, each.getValue(), topic.placedByHand()));
    }
    return after;
  }
}
