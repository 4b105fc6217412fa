package io.millrace.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.ByteRates;
import io.millrace.model.MovePlan;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicName;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.control.DiskReport;
import io.millrace.model.control.IsrChange;
import io.millrace.model.control.ReplicaPosition;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.ImageChanges;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import java.util.DoubleSummaryStatistics;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A controller with brokers that have disks, and replicas that are copied in a random order. */
final class DiskCluster {
  static final long GB = 1_000_000_000;

  final RulesFixture rules;
  final Map<PartitionId, Long> sizes = new HashMap<>();
  final Map<PartitionId, ByteRates> rates = new HashMap<>();
  final Map<Integer, Long> capacities = new TreeMap<>();
  final Map<Integer, Long> otherBytes = new HashMap<>();
  final Set<Integer> silent = new HashSet<>();
  final SplittableRandom random;
  boolean sharesVolume;
  long copiedBytes;
  int copies;
  private final MoveSchedule schedule;
  private ClusterImage checked;
  private long nowNanos;
  private int plans;

  DiskCluster(long seed, Map<String, String> settings) {
    this(seed, settings, MetadataState.SUPPORTED_VERSION);
  }

  DiskCluster(long seed, Map<String, String> settings, int metadataVersion) {
    random = new SplittableRandom(seed);
    rules = new RulesFixture(settings, metadataVersion);
    schedule = rules.controller.brokers().moves();
    schedule.expectReports();
    checked = image();
    rules.onCommit = proposal -> checkNewMoves();
  }

  ClusterImage image() {
    return rules.state().cluster();
  }

  DiskCluster join(long capacityBytes, int... ids) {
    for (int id : ids) {
      join(id, capacityBytes, Optional.empty());
    }
    return this;
  }

  void join(int id, long capacityBytes, Optional<String> rack) {
    capacities.put(id, capacityBytes);
    rules.decide(
        brokers -> brokers.register(rules.registration(new NodeId(id), "disk" + id, false, rack)));
    rules.unfence(new NodeId(id));
  }

  TopicImage create(String name, int partitions, int factor, ToLongFunction<PartitionImage> size) {
    report();
    TopicImage topic =
        rules.take(
            rules.controller.createTopic(new TopicName(name), partitions, factor, Map.of(), false));
    topic
        .partitions()
        .forEach(each -> sizes.put(topic.partitionId(each.partition()), size.applyAsLong(each)));
    return topic;
  }

  void drain(int node) {
    rules.decide(brokers -> brokers.drain(new NodeId(node), true));
  }

  int rebalance() {
    report();
    if (!schedule.needsPlans()) {
      return rules.decide(BrokerDecisions::rebalance);
    }
    MovePlanner.Result plan = plan(MovePlan.Action.REBALANCE, Optional.empty());
    return rules.decide(brokers -> brokers.followPlan(plan));
  }

  MovePlan preview(MovePlan.Action action, int... node) {
    return plan(action, MovingCluster.nodes(node).stream().findFirst()).summary();
  }

  MovePlanner.Result plan(MovePlan.Action action, Optional<NodeId> node) {
    report();
    return schedule.preview(new ControllerCommand.PlanMoves(action, node)).plan();
  }

  /** Runs until nothing has changed for a minute. */
  DiskCluster settle() {
    for (int step = 0, idle = 0; idle < 12; step++) {
      assertThat(step).as("steps until nothing moves").isLessThan(5_000);
      long before = rules.state().index();
      advance();
      idle = rules.state().index() == before && Balancer.copying(image()) == 0 ? idle + 1 : 0;
    }
    return this;
  }

  /** Lets five seconds pass, in which most copies complete. */
  void advance() {
    maintain(1);
    forEach(
        (id, partition) -> {
          if (partition.leader().isPresent()
              && !partition.addingReplicas().isEmpty()
              && partition.addingReplicas().stream().allMatch(node -> rules.broker(node).isUsable())
              && random.nextInt(3) > 0) {
            catchUp(id, partition);
          }
        });
  }

  /** Runs until so many copies have begun. */
  void awaitCopies(int count) {
    for (int step = 0; copies < count; step++) {
      assertThat(step).as("steps until %s copies", count).isLessThan(500);
      advance();
    }
  }

  /** Lets a fenced broker return and catch up. */
  void revive(int id) {
    NodeId node = new NodeId(id);
    rules.unfence(node);
    BrokerDecisions brokers = rules.controller.brokers();
    brokers.onPositions(
        rules.broker(node),
        rules.positionsWanted(node).stream()
            .collect(Collectors.toMap(each -> each, any -> new ReplicaPosition(0, 10))));
    rules.elect();
    maintain(3);
    forEach(
        (each, partition) -> {
          if (partition.replicas().contains(node) && !partition.inSyncReplicas().contains(node)) {
            catchUp(each, partition);
          }
        });
  }

  /** Lets five seconds pass so many times, while no copy advances. */
  void maintain(int times) {
    for (int i = 0; i < times; i++) {
      nowNanos += 5_000_000_000L;
      schedule.onTime(nowNanos);
      report();
      rules.maintain();
      schedule.wantedPlan().ifPresent(this::follow);
    }
  }

  private void follow(MovePlanner planner) {
    schedule.onPlanned(planner.plan());
    plans++;
  }

  /** Runs until the controller has a new plan, of which no move has begun. */
  void awaitPlan() {
    for (int step = 0, before = plans; plans == before; step++) {
      assertThat(step).as("steps until a plan").isLessThan(10);
      maintain(1);
    }
  }

  void electAnotherController() {
    rules.commit(rules.controller.onElected(new NodeId(1), rules.state().controllerTerm() + 1));
  }

  private void catchUp(PartitionId id, PartitionImage partition) {
    NodeId leader = partition.leader().orElseThrow();
    List<IsrChange.Member> members =
        partition.replicas().stream()
            .filter(
                node -> rules.broker(node).isUsable() || partition.inSyncReplicas().contains(node))
            .map(node -> new IsrChange.Member(node, rules.broker(node).incarnation()))
            .toList();
    rules.alter(
        leader,
        rules.broker(leader).incarnation(),
        new IsrChange(id, partition.leaderEpoch(), partition.partitionEpoch(), members, List.of()));
  }

  private void report() {
    Map<Integer, Map<PartitionId, DiskReport.Replica>> replicas = new HashMap<>();
    capacities.keySet().forEach(node -> replicas.put(node, new HashMap<>()));
    forEach(
        (id, partition) ->
            partition
                .replicas()
                .forEach(
                    node -> {
                      boolean isInSync = partition.inSyncReplicas().contains(node);
                      replicas
                          .get(node.value())
                          .put(
                              id,
                              new DiskReport.Replica(sizes.get(id) / (isInSync ? 1 : 4), isInSync));
                    }));
    Map<Integer, Map<PartitionId, ByteRates>> led = new HashMap<>();
    rates.forEach(
        (id, rate) ->
            image()
                .partition(id)
                .flatMap(PartitionImage::leader)
                .ifPresent(
                    leader ->
                        led.computeIfAbsent(leader.value(), first -> new HashMap<>())
                            .put(id, rate)));
    capacities.forEach(
        (node, capacityBytes) -> {
          long logBytes =
              (sharesVolume ? replicas.values().stream() : Stream.of(replicas.get(node)))
                  .flatMap(own -> own.values().stream())
                  .mapToLong(DiskReport.Replica::sizeBytes)
                  .sum();
          if (!silent.contains(node)) {
            schedule.onReport(
                new DiskReport(
                    new NodeId(node),
                    rules.broker(new NodeId(node)).incarnation(),
                    sharesVolume ? "all" : "disk" + node,
                    capacityBytes,
                    logBytes + otherBytes.getOrDefault(node, 0L),
                    replicas.get(node),
                    50_000_000,
                    0),
                led.getOrDefault(node, Map.of()));
          }
        });
  }

  /** Checks each move that begins: its target has room for all that it has and is being sent. */
  private void checkNewMoves() {
    ClusterImage before = checked;
    checked = image();
    for (ImageChanges.Change change : checked.changesSince(before).changed()) {
      for (PartitionImage now : change.now().partitions()) {
        for (NodeId node : now.addingReplicas()) {
          PartitionImage old = change.before().partitions().get(now.partition());
          if (!old.replicas().contains(node)) {
            copies++;
            copiedBytes += sizes.get(change.now().partitionId(now.partition()));
            long capacityBytes = capacities.get(node.value());
            long logBytes = logBytes(node.value());
            assertThat(capacityBytes - logBytes - otherBytes.getOrDefault(node.value(), 0L))
                .as("free bytes of node %s", node)
                .isGreaterThanOrEqualTo(Math.min(capacityBytes / 20, logBytes));
            assertThat(ReplicaPlacement.racks(checked, now.targetReplicas()))
                .hasSizeGreaterThanOrEqualTo(
                    ReplicaPlacement.racks(checked, old.targetReplicas()).size());
          }
        }
      }
    }
  }

  long logBytes(int node) {
    long[] sum = {0};
    NodeId wanted = new NodeId(node);
    forEach((id, partition) -> sum[0] += partition.replicas().contains(wanted) ? sizes.get(id) : 0);
    return sum[0];
  }

  double percent(int node) {
    return 100.0 * (logBytes(node) + otherBytes.getOrDefault(node, 0L)) / capacities.get(node);
  }

  /** The percentage points between the fullest and the emptiest disk that may have replicas. */
  double gap() {
    DoubleSummaryStatistics all =
        ReplicaPlacement.candidates(image()).stream()
            .mapToDouble(node -> percent(node.value()))
            .summaryStatistics();
    return all.getMax() - all.getMin();
  }

  /** The bytes per second of the partitions that each node leads. */
  Map<Integer, Long> traffic() {
    Map<Integer, Long> sums = new TreeMap<>();
    forEach(
        (id, partition) ->
            sums.merge(
                partition.leader().orElseThrow().value(),
                rates.getOrDefault(id, ByteRates.NONE).bytesPerSecond(),
                Long::sum));
    return sums;
  }

  int replicas(int node) {
    return BrokerLoad.of(image()).replicas(new NodeId(node));
  }

  private void forEach(BiConsumer<PartitionId, PartitionImage> action) {
    for (TopicImage topic : image().topics()) {
      topic.partitions().forEach(each -> action.accept(topic.partitionId(each.partition()), each));
    }
  }
}
