package io.millrace.metadata;

import io.millrace.metadata.RuleResult.Grant;
import io.millrace.model.ByteRates;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.config.ControllerSettings;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.control.DiskReport;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.PartitionImage;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The controller's choice of the next replica moves. Without sizes and traffic, it takes those of
 * {@link Balancer} directly. With either, a move of that balancer is the occasion for a whole plan.
 *
 * <pre>
 * Idle --the count wants a copy--> Wanted --plan--> Following --all have begun--> Idle
 * Idle, Following --no room--> Blocked --other brokers, capacities or counts--> Idle
 * any --an operator's plan--> Following --other brokers--> Idle
 * Idle, Blocked --an intent needs a plan--> Wanted
 * </pre>
 *
 * <p>Drains and missing replicas advance in every state. They wait at most {@link #WAIT_NANOS} for
 * reports, for a plan, or behind a plan that stands still.
 *
 * <p>Only the {@link BalanceIntent} is stored, and a new controller plans again from it. The former
 * controller is often down at that time, so that its partitions cannot move and the plan is short
 * or empty. An intent therefore ends only with a plan that has left out no broker.
 *
 * <p>Threading: the controller's.
 */
public final class MoveSchedule {
  private static final long WAIT_NANOS = TimeUnit.SECONDS.toNanos(10);

  private final NodeSettings settings;
  private final Supplier<ClusterImage> latest;
  private final DiskReports reports = new DiskReports();
  private final TrafficReports traffic = new TrafficReports();
  private final BusyLeaders busyLeaders = new BusyLeaders();
  private State state = new Idle();
  private BalanceIntent intent = BalanceIntent.NONE;

  /** The brokers that the intent's last plan could not include; empty if it has no plan. */
  private Optional<Set<NodeId>> leftOut = Optional.empty();

  private long nowNanos;
  private OptionalLong waitingSinceNanos = OptionalLong.empty();
  private boolean isDue;

  private sealed interface State {}

  private record Idle() implements State {}

  private record Wanted(Balancer.Goal goal) implements State {}

  /** A plan, which ends if {@code cluster.balance.enable} was on at its start and is turned off. */
  private record Following(MoveQueue queue, boolean wasEnabled) implements State {}

  /** Counts that stay uneven for lack of room. Space that becomes free is no occasion for moves. */
  private record Blocked(
      Map<NodeId, Integer> counts, Set<String> racks, Map<NodeId, Double> weights)
      implements State {
    static Blocked at(ClusterImage image, DiskSizes sizes) {
      List<NodeId> nodes = ReplicaPlacement.candidates(image);
      return new Blocked(
          nodes.stream().collect(Collectors.toMap(node -> node, BrokerLoad.of(image)::replicas)),
          ReplicaPlacement.racks(image, nodes),
          sizes.weights());
    }
  }

  MoveSchedule(NodeSettings settings, Supplier<ClusterImage> latest) {
    this.settings = settings;
    this.latest = latest;
  }

  /** Makes plans wait a while for the reports of all running brokers. */
  public void expectReports() {
    reports.expect();
  }

  /** Takes a broker's report, unless it is of an earlier registration. */
  public void onReport(DiskReport report) {
    onReport(report, Map.of());
  }

  /** The same, with the traffic of the broker's partitions since its last report. */
  public void onReport(DiskReport report, Map<PartitionId, ByteRates> rates) {
    if (latest
        .get()
        .broker(report.nodeId())
        .filter(broker -> broker.incarnation() == report.incarnation())
        .isPresent()) {
      isDue |= reports.add(report);
      traffic.add(report.nodeId(), rates, nowNanos);
      if (movesBusyLeaders()) {
        isDue |=
            busyLeaders.onTraffic(
                traffic.latest(ReplicaPlacement.candidates(latest.get())), nowNanos);
      }
    }
  }

  private boolean movesBusyLeaders() {
    return isEnabled() && settings.get(ControllerSettings.AUTO_LEADER_REBALANCE_ENABLE);
  }

  private DiskSizes sizes(ClusterImage image) {
    return reports.sizes(image, new PartitionRates(traffic.averages(nowNanos)));
  }

  /** The running brokers whose report has yet to arrive, and is not overdue. */
  public List<NodeId> missingReports() {
    return reports.awaited(latest.get());
  }

  /** The running brokers that plans leave out for want of a report; callable on any thread. */
  public List<NodeId> overdueReports() {
    return reports.overdue();
  }

  /** Whether plans consider bytes or traffic. */
  public boolean needsPlans() {
    return sizes(latest.get()).needsPlans();
  }

  List<NodeId> toAvoid(List<NodeId> candidates) {
    return reports.toAvoid(candidates);
  }

  void onElected(BalanceIntent stored) {
    reports.clear();
    traffic.clear();
    busyLeaders.clear();
    waitingSinceNanos = OptionalLong.empty();
    cancel();
    intent = stored;
  }

  /** Gives up the plan and its intent. */
  void cancel() {
    intent = BalanceIntent.NONE;
    leftOut = Optional.empty();
    state = new Idle();
    isDue = true;
  }

  void onTime(long monotonicNanos) {
    nowNanos = monotonicNanos;
    reports.expire(latest.get(), nowNanos, WAIT_NANOS);
  }

  /** Puts a changed intent before the records of a decision. */
  <T> Grant<T> withIntent(MetadataState stored, Grant<T> decision) {
    followSetting();
    if (intent.equals(stored.balancing())) {
      return decision;
    }
    List<MetadataRecord> records = new ArrayList<>();
    records.add(new MetadataRecord.BalanceIntentChanged(intent));
    records.addAll(decision.records());
    return new Grant<>(records, decision.result());
  }

  /** Whether {@link #next} may have moves although the image is the same. */
  boolean isDue() {
    return isDue || state instanceof Wanted || state instanceof Following;
  }

  /** The computation whose result {@link #onPlanned} waits for. */
  public Optional<MovePlanner> wantedPlan() {
    return state instanceof Wanted wanted && missingReports().isEmpty()
        ? Optional.of(planner(latest.get(), wanted.goal(), intent, List.of()))
        : Optional.empty();
  }

  /** Takes the result of {@link #wantedPlan}. */
  public void onPlanned(MovePlanner.Result plan) {
    if (state.equals(new Wanted(plan.goal))) {
      follow(plan);
    }
  }

  /** Follows a plan, and returns its number of moves. */
  int follow(MovePlanner.Result plan) {
    state =
        new Following(
            new MoveQueue(plan, nowNanos), plan.goal == Balancer.Goal.EVEN_BROKERS || isEnabled());
    intent = plan.intent.under(isEnabled());
    leftOut = Optional.of(plan.leftOut);
    return plan.moves.size();
  }

  /**
   * The computation of a plan that an operator asks about.
   *
   * @throws StreamException if the node cannot be drained
   */
  public MovePlanner preview(ControllerCommand.PlanMoves question) {
    ClusterImage image = latest.get();
    return switch (question.action()) {
      case CURRENT -> current(image);
      case REBALANCE ->
          planner(
              MoveRules.withoutManualPlacement(image),
              Balancer.Goal.EVEN_TOPICS,
              BalanceIntent.NONE,
              intent.isRequested() ? queued(image) : List.of());
      case DRAIN -> {
        NodeId node =
            question
                .node()
                .orElseThrow(
                    () ->
                        new StreamException(
                            ErrorCode.INVALID_REQUEST, "the plan of a drain needs a node"));
        image.requireBroker(node);
        BrokerImage broker = image.broker(node).orElseThrow();
        yield broker.draining()
            ? current(image)
            : planner(
                image.withBroker(broker.marked(broker.fenced(), true)), goal(), intent, List.of());
      }
    };
  }

  private MovePlanner current(ClusterImage image) {
    if (state instanceof Wanted wanted) {
      return planner(image, wanted.goal(), intent, List.of());
    } else if (state instanceof Idle && intent.isPending() && leftOut.isEmpty()) {
      return planner(image, goal(), intent, List.of());
    }
    Balancer.Goal goal = state instanceof Idle ? automaticGoal() : Balancer.Goal.NECESSARY;
    return planner(image, goal, BalanceIntent.NONE, queued(image));
  }

  private List<Balancer.Move> queued(ClusterImage image) {
    return state instanceof Following following && !following.queue().isOutdated(image)
        ? following.queue().remaining(image)
        : List.of();
  }

  private MovePlanner planner(
      ClusterImage image,
      Balancer.Goal goal,
      BalanceIntent unfinished,
      List<Balancer.Move> queued) {
    return new MovePlanner(
        image,
        sizes(image),
        goal,
        unfinished,
        queued,
        isEnabled() || goal == Balancer.Goal.EVEN_TOPICS);
  }

  /** Begins a rebalance by count, and returns its first moves. */
  List<Balancer.Move> rebalanceByCount(ClusterImage image) {
    cancel();
    intent = BalanceIntent.REQUESTED.under(isEnabled());
    return byCount(image, new DiskLoad(image, sizes(image)));
  }

  private List<Balancer.Move> byCount(ClusterImage image, DiskLoad disks) {
    List<Balancer.Move> moves = Balancer.plan(image, disks, freeSlots(image), goal());
    if (intent.isPending()
        && moves.isEmpty()
        && image.topics().stream()
            .flatMap(topic -> topic.partitions().stream())
            .noneMatch(PartitionImage::isMoving)
        && Balancer.unavailable(image, disks.sizes()).isEmpty()) {
      intent = BalanceIntent.NONE;
    }
    return moves;
  }

  /** The moves to begin now. */
  List<Balancer.Move> next(ClusterImage image) {
    followSetting();
    DiskLoad disks = new DiskLoad(image, sizes(image));
    if (!reports.awaited(image).isEmpty()) {
      isDue = true;
      return afterWaiting(image, disks);
    }
    List<Balancer.Move> moves = next(image, disks);
    isDue |= disks.hasRefused();
    return moves;
  }

  private List<Balancer.Move> next(ClusterImage image, DiskLoad disks) {
    isDue = false;
    if (state instanceof Following following) {
      review(image, following);
    }
    if (intent.isPending() && disks.sizes().needsPlans() && needsPlan(image, disks.sizes())) {
      state = new Wanted(goal());
    }
    if (state instanceof Wanted) {
      return afterWaiting(image, disks);
    }
    waitingSinceNanos = OptionalLong.empty();
    int slots = freeSlots(image);
    if (state instanceof Following following) {
      return fromQueue(image, disks, following.queue(), slots);
    } else if (!disks.sizes().needsPlans()) {
      return byCount(image, disks);
    }
    Blocked blocked = Blocked.at(image, disks.sizes());
    if (!state.equals(blocked)) {
      DiskLoad trial = new DiskLoad(image, disks.sizes());
      if (Balancer.plan(image, trial, Math.max(1, slots), automaticGoal()).stream()
          .anyMatch(Balancer.Move::copies)) {
        state = new Wanted(goal());
        return List.of();
      }
      // Moves in progress may yet free the room.
      state = trial.hasRefused() && Balancer.copying(image) == 0 ? blocked : new Idle();
    }
    List<Balancer.Move> moves = Balancer.plan(image, disks, slots, Balancer.Goal.NECESSARY);
    if (moves.isEmpty() && isEnabled()) {
      moves = Balancer.planLeaders(image, disks, slots, List.of());
    }
    return moves.isEmpty() && movesBusyLeaders()
        ? busyLeaders.next(image, disks.sizes(), nowNanos)
        : moves;
  }

  private void followSetting() {
    if (intent.wasEnabled() && !isEnabled()) {
      cancel();
    }
    intent = intent.under(isEnabled());
  }

  /** Whether the intent has no plan, or one that left out a broker that is available now. */
  private boolean needsPlan(ClusterImage image, DiskSizes sizes) {
    return leftOut
        .map(nodes -> !nodes.isEmpty() && !Balancer.unavailable(image, sizes).containsAll(nodes))
        .orElse(true);
  }

  /** Ends a plan. Its intent stays for the brokers that it has left out. */
  private void finish(State next) {
    state = next;
    if (leftOut.filter(Set::isEmpty).isPresent()) {
      intent = BalanceIntent.NONE;
    }
  }

  private void review(ClusterImage image, Following following) {
    MoveQueue queue = following.queue();
    if (queue.remaining(image).isEmpty() || (following.wasEnabled() && !isEnabled())) {
      finish(new Idle());
    } else if (queue.isOutdated(image)) {
      state = new Idle();
      leftOut = Optional.empty();
    }
  }

  private List<Balancer.Move> fromQueue(
      ClusterImage image, DiskLoad disks, MoveQueue queue, int slots) {
    List<Balancer.Move> remaining = queue.remaining(image);
    // Replicas that the plan has left out must not take the room of those in it.
    DiskLoad reserved = new DiskLoad(image, disks.sizes());
    remaining.forEach(
        move -> reserved.begin(move.id(), image.partition(move.id()).orElseThrow(), move.target()));
    Set<PartitionId> queued = remaining.stream().map(Balancer.Move::id).collect(Collectors.toSet());
    List<Balancer.Move> moves =
        new ArrayList<>(Balancer.planNecessary(image, reserved, slots, queued));
    moves.forEach(move -> disks.begin(move.id(), move.partition(), move.target()));
    moves.addAll(queue.next(image, disks, slots - moves.size(), nowNanos));
    if (moves.isEmpty() && queue.idleNanos(nowNanos) >= WAIT_NANOS) {
      moves.addAll(Balancer.plan(image, disks, slots, Balancer.Goal.NECESSARY));
    }
    if (moves.isEmpty() && queue.isStalled(nowNanos)) {
      leftOut = Optional.of(Balancer.unavailable(image, disks.sizes()));
      finish(queue.lacksOnlySpace() ? Blocked.at(image, disks.sizes()) : new Idle());
      isDue = true;
    }
    return moves;
  }

  private List<Balancer.Move> afterWaiting(ClusterImage image, DiskLoad disks) {
    waitingSinceNanos = OptionalLong.of(waitingSinceNanos.orElse(nowNanos));
    return nowNanos - waitingSinceNanos.getAsLong() < WAIT_NANOS
        ? List.of()
        : Balancer.plan(image, disks, freeSlots(image), Balancer.Goal.NECESSARY);
  }

  private int freeSlots(ClusterImage image) {
    return settings.get(ControllerSettings.CLUSTER_BALANCE_MOVES_MAX) - Balancer.copying(image);
  }

  private boolean isEnabled() {
    return settings.get(ControllerSettings.CLUSTER_BALANCE_ENABLE);
  }

  private Balancer.Goal goal() {
    return intent.isRequested() ? Balancer.Goal.EVEN_TOPICS : automaticGoal();
  }

  private Balancer.Goal automaticGoal() {
    return isEnabled() ? Balancer.Goal.EVEN_BROKERS : Balancer.Goal.NECESSARY;
  }
}
