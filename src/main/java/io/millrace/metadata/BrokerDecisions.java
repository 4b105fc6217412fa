package io.millrace.metadata;

import io.millrace.metadata.RuleResult.Grant;
import io.millrace.model.Feature;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.TopicName;
import io.millrace.model.control.BrokerRegistration;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.control.HeartbeatRequest;
import io.millrace.model.control.IsrChange;
import io.millrace.model.control.PartitionResult;
import io.millrace.model.control.ReplicaPosition;
import io.millrace.model.control.SingleLogElection;
import io.millrace.model.control.VerifiedReplica;
import io.millrace.model.image.BrokerEndpoint;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeRemoval;
import io.millrace.model.image.NodeRetention;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.TopicImage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The part of the {@link Controller} that decides on brokers, replica placement and partition
 * leadership.
 *
 * <p>Threading: the controller's.
 */
public final class BrokerDecisions {
  private static final Logger LOG = LoggerFactory.getLogger(BrokerDecisions.class);

  private final Controller controller;
  private final RecoveryRules recovery;
  private final HeardBrokers heard;
  private final RetentionRules retention = new RetentionRules();
  private final MaintenanceRules maintenance;
  private final MoveSchedule moves;

  BrokerDecisions(Controller controller, NodeSettings settings, AccessRules access) {
    this.controller = controller;
    this.recovery = new RecoveryRules(settings);
    this.heard = new HeardBrokers(settings);
    this.moves = new MoveSchedule(settings, this::latest);
    this.maintenance = new MaintenanceRules(settings, recovery, access, moves);
  }

  /** The schedule of replica moves. */
  public MoveSchedule moves() {
    return moves;
  }

  /** The members of the metadata log, or the change of them that is under way, are others now. */
  void onMembers(QuorumMembers members) {
    maintenance.onMembers(members);
  }

  void onElected() {
    recovery.forget();
    heard.onElected();
    moves.onElected(controller.latest().balancing());
    retention.forget();
  }

  /**
   * Allocates a node id for a data directory that has none; repeated calls return the same one.
   *
   * @param wanted the configured node id, -1 for any
   */
  public Decision<NodeId> allocateNodeId(String directoryId, int wanted) {
    return controller.decide(BrokerRules.allocateNodeId(controller.latest(), directoryId, wanted));
  }

  /**
   * The elections that this node has held from one log after a power loss; callable on any thread.
   */
  public List<SingleLogElection> singleLogElections() {
    return recovery.singleLogElections();
  }

  void onCommitted(ClusterImage image) {
    recovery.onCommitted(image);
  }

  /** Allocates a node id for a directory without a configured one; see {@link Succession}. */
  public Decision<NodeId> allocateNodeId(String directoryId, BrokerEndpoint bus) {
    return controller.decide(Succession.allocateNodeId(controller.latest(), directoryId, bus));
  }

  /**
   * Registers a starting broker; it is fenced until {@link #unfence}. A duplicate of an accepted
   * registration gets the same answer.
   *
   * @return refused with UNSUPPORTED_VERSION, DUPLICATE_BROKER_REGISTRATION, or
   *     DATA_DIRECTORY_INVALID if a later process has registered with the same data directory
   */
  public Decision<BrokerImage> register(BrokerRegistration registration) {
    Decision<BrokerImage> decision =
        parts()
            .repeating(() -> RegistrationRules.register(controller.latest(), registration, heard));
    // Also if it is registered already: a new controller may hear of it first by a retry.
    if (!(decision instanceof Decision.Refused)) {
      recovery.onRunning(registration.nodeId());
      if (registration.unclean() && !registration.synced().isEmpty()) {
        recovery.onSyncedAfterPowerLoss(registration.nodeId());
      }
    }
    return decision;
  }

  /**
   * Replaces the endpoints of a registration; refused with STALE_BROKER_EPOCH for an earlier one.
   */
  public Decision<BrokerImage> nameListeners(
      NodeId node, long incarnation, List<BrokerEndpoint> endpoints) {
    return controller.decide(
        RegistrationRules.nameListeners(controller.latest(), node, incarnation, endpoints));
  }

  /** Unfences a broker, which may then lead partitions; refused with STALE_BROKER_EPOCH. */
  public Decision<BrokerImage> unfence(NodeId node, long incarnation) {
    heard.add(node);
    return controller.decide(BrokerRules.unfence(controller.latest(), node, incarnation));
  }

  /**
   * Fences these brokers, unless they have registered again since, and elects new leaders for their
   * partitions.
   */
  public Decision<Integer> fence(Collection<BrokerImage> registrations) {
    registrations.stream()
        .filter(broker -> !isEnding(broker))
        .forEach(broker -> recovery.onGone(broker.id()));
    Grant<Integer> fencing = BrokerRules.fence(controller.latest(), registrations);
    int fenced = fencing.result().apply(controller.latest());
    // The rest must not fence again: the broker may have returned and got a lease meanwhile.
    return parts().decide(fencing, part -> failOver().map(changed -> fenced));
  }

  /** Finishes the failover of all fenced brokers; returns the number of changed partitions. */
  Decision<Integer> failOver() {
    return parts().counting(() -> BrokerRules.failOver(latest()));
  }

  /** Makes a decision that must not take a fenced broker for a leader or for an in-sync replica. */
  private <T> Decision<T> afterFailover(Supplier<Decision<T>> decision) {
    return failOver().andThen(changed -> changed == 0 ? decision.get() : afterFailover(decision));
  }

  /**
   * Starts or stops draining a broker, which moves its replicas to others; refused with
   * BROKER_NOT_FOUND.
   */
  public Decision<BrokerImage> drain(NodeId node, boolean draining) {
    return parts()
        .decide(
            BrokerRules.drain(controller.latest(), node, draining),
            part ->
                parts()
                    .counting(() -> BrokerRules.relieveDraining(latest()))
                    .map(moved -> latest().lastRegistration(node).orElseThrow()));
  }

  /**
   * Removes a stopped broker from the cluster; its replicas and its vote pass to others afterwards,
   * as in a drain. Refused as {@link NodeRemoval#forgetRefusal} says.
   */
  public Decision<NodeId> forget(NodeId node) {
    return afterFailover(
        () -> parts().decide(BrokerRules.forget(latest(), node), part -> forget(node)));
  }

  /**
   * Changes the number of replicas that the partitions of a topic are to have.
   *
   * @return refused with UNKNOWN_TOPIC_OR_PARTITION or INVALID_REPLICATION_FACTOR
   */
  public Decision<TopicImage> alterReplicationFactor(TopicName topic, int factor) {
    return afterFailover(
        () -> parts().repeating(() -> ReplicationFactorRules.alter(latest(), topic, factor)));
  }

  /**
   * Changes in-sync replicas, as their leader asks; refused as a whole with STALE_BROKER_EPOCH,
   * otherwise each change has its own result.
   */
  public Decision<List<PartitionResult>> alterIsr(
      NodeId node, long incarnation, List<IsrChange> changes) {
    return parts()
        .perPartition(
            isOpen ->
                PartitionRequestRules.alterIsr(
                    latest(),
                    node,
                    incarnation,
                    changes.stream().filter(each -> isOpen.test(each.partition())).toList()));
  }

  /** Completes the moves that waited for these replicas of a node; returns their number. */
  public Decision<Integer> confirmReplicas(NodeId node, List<VerifiedReplica> replicas) {
    return afterFailover(() -> parts().counting(() -> MoveRules.confirm(latest(), node, replicas)));
  }

  /** Moves partitions to other replicas, or cancels the move if none are given. */
  public Decision<List<PartitionResult>> reassign(
      Map<PartitionId, Optional<List<NodeId>>> targets) {
    if (targets.containsValue(Optional.empty())) {
      moves.cancel();
    }
    return perPartition(
        isOpen -> {
          Map<PartitionId, Optional<List<NodeId>>> open = new LinkedHashMap<>(targets);
          open.keySet().removeIf(isOpen.negate());
          return withIntent(MoveRules.reassign(controller.latest(), open));
        });
  }

  private Decision<List<PartitionResult>> perPartition(
      Function<Predicate<PartitionId>, RuleResult<List<PartitionResult>>> rule) {
    return afterFailover(() -> parts().perPartition(rule));
  }

  /**
   * Elects the preferred leaders of these partitions, or, as an unclean election, a leader that may
   * lack records for partitions without one.
   *
   * @param partitions empty for all partitions that need it
   */
  public Decision<List<PartitionResult>> elect(List<PartitionId> partitions, boolean unclean) {
    return perPartition(
        isOpen -> {
          List<PartitionId> some = partitions.isEmpty() ? partitionsToElect(unclean) : partitions;
          return PartitionRequestRules.elect(
              latest(), some.stream().filter(isOpen).toList(), unclean, recovery);
        });
  }

  private List<PartitionId> partitionsToElect(boolean unclean) {
    List<PartitionId> partitionsToElect = new ArrayList<>();
    for (TopicImage topic : latest().topics()) {
      for (PartitionImage partition : topic.partitions()) {
        if (unclean
            ? partition.leader().isEmpty()
            : !partition.isLedBy(partition.replicas().get(0))) {
          partitionsToElect.add(topic.partitionId(partition.partition()));
        }
      }
    }
    return partitionsToElect;
  }

  /**
   * Starts to balance replicas and leaders over the brokers; returns the number of partitions that
   * move.
   */
  public Decision<Integer> rebalance() {
    return beginRebalance(moves::rebalanceByCount);
  }

  /** Follows the plan of a rebalance, and returns the number of all its moves. */
  public Decision<Integer> followPlan(MovePlanner.Result plan) {
    int count = moves.follow(plan);
    return beginRebalance(moves::next).map(begun -> count);
  }

  private Decision<Integer> beginRebalance(Function<ClusterImage, List<Balancer.Move>> next) {
    Decision<Integer> first =
        parts().counting(() -> withIntent(MoveRules.rebalance(latest(), next)));
    if (first instanceof Decision.Refused) {
      moves.cancel();
    }
    return first;
  }

  private <T> RuleResult<T> withIntent(RuleResult<T> result) {
    return result instanceof Grant<T> granted
        ? moves.withIntent(controller.latest(), granted)
        : result;
  }

  /** Lets partitions continue without the records that they have lost; see {@link LossRules}. */
  public Decision<List<PartitionResult>> acceptLoss(ControllerCommand.AcceptLoss command) {
    Function<Predicate<PartitionId>, RuleResult<List<PartitionResult>>> rule =
        isOpen -> LossRules.accept(latest(), command, recovery, isOpen);
    // A lost node causes one command for each topic, and a failover reads all partitions.
    Decision<List<PartitionResult>> decision =
        hasNoLeader(command.name()) ? parts().perPartition(rule) : perPartition(rule);
    return decision.map(
        results -> {
          LossRules.endRounds(latest(), command, recovery);
          return results;
        });
  }

  private boolean hasNoLeader(TopicName name) {
    return latest().topic(name).stream()
        .flatMap(topic -> topic.partitions().stream())
        .allMatch(partition -> partition.leader().isEmpty());
  }

  /** The partitions for which a broker must report its position. */
  public List<PartitionId> positionsWanted(BrokerImage broker) {
    return recovery.wanted(latest(), broker);
  }

  /** Takes the positions that a broker reports. */
  public void onPositions(BrokerImage broker, Map<PartitionId, ReplicaPosition> positions) {
    recovery.onPositions(latest(), broker, positions);
  }

  /** The monotonic time, which limits the waits for reports. */
  void onTime(long nowNanos) {
    recovery.onTime(nowNanos);
    heard.onTime(nowNanos);
    moves.onTime(nowNanos);
  }

  /** Takes what a registered broker says about itself in a heartbeat. */
  void onHeartbeat(BrokerImage broker, HeartbeatRequest request) {
    if (request.wantsToStop()) {
      if (!isEnding(broker)) {
        LOG.info("fencing a node, as it is stopping: nodeId={}", broker.id());
      }
      recovery.onGone(broker.id());
    } else {
      recovery.onRunning(broker.id());
      heard.add(broker.id());
    }
    onPositions(broker, request.positions());
  }

  /** The elections that the reports so far allow; empty if there are none. */
  List<MetadataRecord> elections() {
    return recovery.elections(latest()).records();
  }

  /** The news in a heartbeat about its broker's retention and clock; empty if there is none. */
  List<MetadataRecord> declarations(HeartbeatRequest request, long wallClockMs) {
    return retention.onHeartbeat(latest(), request, wallClockMs).stream().toList();
  }

  /** Stores the retention that a single node was started with, as a heartbeat does in a cluster. */
  Decision<Integer> declareAlone(NodeId node, Map<String, String> started) {
    Optional<MetadataRecord> record =
        RetentionRules.declare(latest(), node, new NodeRetention(started, false));
    return controller.decide(new Grant<>(record.stream().toList(), next -> 0));
  }

  /** Stores the retention of topics with a key index that lack one; part of {@link #maintain}. */
  Decision<Integer> keepRows() {
    return parts().repeating(() -> maintenance.keepRows(latest()));
  }

  /** Proposes {@link #elections} or {@link #declarations} that were found just now. */
  Decision<Integer> propose(List<MetadataRecord> records) {
    // A declaration is one record, so only elections can be left.
    return parts()
        .decide(new Grant<>(records, next -> records.size()), part -> propose(elections()));
  }

  /**
   * Whether this registration of a broker has ended or is about to, by a decision that may not be
   * committed yet.
   */
  boolean isEnding(BrokerImage registration) {
    return latest()
        .broker(registration.id())
        .filter(broker -> !broker.fenced() && broker.incarnation() == registration.incarnation())
        .isEmpty();
  }

  List<MetadataRecord> raisingToFloor() {
    return maintenance.raising(latest(), Feature.OLDEST_VERSION);
  }

  /** Raises the metadata version once all brokers support a later one. */
  public Decision<Integer> raiseVersion() {
    return controller.decide(maintenance.raiseVersion(controller.latest()));
  }

  /**
   * Periodic maintenance, one kind of task at a time; returns the number of changes.
   *
   * @param isCalm whether leadership may move back to preferred replicas, if {@code
   *     auto.leader.rebalance.enable} is set
   */
  public Decision<Integer> maintain(boolean isCalm) {
    return parts().counting(() -> maintenance.next(controller.latest(), isCalm));
  }

  /** Whether {@link #maintain} has to write down other voters or learners. */
  public boolean hasOtherVoters() {
    return !maintenance.changeVoters(latest()).records().isEmpty();
  }

  private DecisionParts parts() {
    return controller.parts();
  }

  private ClusterImage latest() {
    return controller.latest().cluster();
  }
}
