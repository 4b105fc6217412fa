package io.millrace.verticle.controller;

import io.millrace.metadata.BrokerSupervisor;
import io.millrace.metadata.Controller;
import io.millrace.metadata.ControllerDriver;
import io.millrace.metadata.Decision;
import io.millrace.model.ByteRates;
import io.millrace.model.ErrorCode;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.control.ControllerCommand.AcceptLoss;
import io.millrace.model.control.ControllerCommand.AdoptTopic;
import io.millrace.model.control.ControllerCommand.AllocateNodeId;
import io.millrace.model.control.ControllerCommand.AllocateProducerIds;
import io.millrace.model.control.ControllerCommand.AlterBrokerSettings;
import io.millrace.model.control.ControllerCommand.AlterGroup;
import io.millrace.model.control.ControllerCommand.AlterPartition;
import io.millrace.model.control.ControllerCommand.AlterReplicationFactor;
import io.millrace.model.control.ControllerCommand.AlterTopic;
import io.millrace.model.control.ControllerCommand.AwaitStore;
import io.millrace.model.control.ControllerCommand.BrokerHeartbeat;
import io.millrace.model.control.ControllerCommand.BrokerPositions;
import io.millrace.model.control.ControllerCommand.BrokerStatus;
import io.millrace.model.control.ControllerCommand.ChangeAccess;
import io.millrace.model.control.ControllerCommand.ChangeLink;
import io.millrace.model.control.ControllerCommand.ChangeTier;
import io.millrace.model.control.ControllerCommand.CommitTier;
import io.millrace.model.control.ControllerCommand.ConfirmReplicas;
import io.millrace.model.control.ControllerCommand.CreatePartitions;
import io.millrace.model.control.ControllerCommand.CreateTopic;
import io.millrace.model.control.ControllerCommand.DeleteTopic;
import io.millrace.model.control.ControllerCommand.DrainBroker;
import io.millrace.model.control.ControllerCommand.ElectLeaders;
import io.millrace.model.control.ControllerCommand.ForgetBroker;
import io.millrace.model.control.ControllerCommand.NameListeners;
import io.millrace.model.control.ControllerCommand.PromoteLink;
import io.millrace.model.control.ControllerCommand.ReassignPartitions;
import io.millrace.model.control.ControllerCommand.Rebalance;
import io.millrace.model.control.ControllerCommand.RegisterBroker;
import io.millrace.model.control.ControllerResult;
import io.millrace.model.control.ControllerResult.Done;
import io.millrace.model.control.ControllerResult.ProducerIdsAllocated;
import io.millrace.model.control.ControllerResult.TopicChanged;
import io.millrace.model.control.DiskReport;
import io.millrace.model.control.PartitionResult;
import io.millrace.model.image.BrokerEndpoint;
import io.millrace.model.image.Disconnects.Disconnect;
import io.millrace.model.image.TopicImage;
import io.millrace.model.link.LinkChange;
import io.vertx.core.Future;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The service that executes commands on this node's controller, whichever node sent them.
 *
 * <p>Threading: the metadata verticle's context.
 */
final class ControllerService {
  private static final long NEW_PARTITIONS_WAIT_MS = 2_000;

  private final ControllerDriver driver;
  private final BrokerSupervisor supervisor;
  private final TimeSource time;
  private final Map<Class<?>, Function<ControllerCommand<?>, Future<ControllerResult>>> handlers =
      new HashMap<>();
  private final Function<AlterTopic, Future<?>> replicaCheck;
  private Function<String, Optional<BrokerEndpoint>> busOfDirectory = any -> Optional.empty();
  private final DisconnectBatches disconnects =
      new DisconnectBatches(batch -> done(c -> c.storeDisconnects(batch)));
  private MovePlanning planning;
  private Consumer<ControllerCommand<?>> onRefused = command -> {};

  /** Creates a service that refuses all commands until this node is the controller. */
  ControllerService(ControllerDriver driver, BrokerSupervisor supervisor, TimeSource time) {
    this(driver, supervisor, time, alter -> Future.succeededFuture());
  }

  /**
   * @param replicaCheck fails if the logs of a topic's replicas forbid a change of its settings
   */
  ControllerService(
      ControllerDriver driver,
      BrokerSupervisor supervisor,
      TimeSource time,
      Function<AlterTopic, Future<?>> replicaCheck) {
    this.replicaCheck = replicaCheck;
    this.driver = driver;
    this.supervisor = supervisor;
    this.time = time;
    this.planning =
        new MovePlanning(driver, time, planner -> Future.succeededFuture(planner.plan()));
    addHandlers();
  }

  /** Replaces the planning on the caller's thread. */
  void planMovesWith(MovePlanning onWorker) {
    planning = onWorker;
  }

  /** Sets the source of the addresses of nodes that ask for any id. */
  void locateDirectoriesBy(Function<String, Optional<BrokerEndpoint>> discovery) {
    busOfDirectory = discovery;
  }

  /** Sets the listener for commands that arrive while this node is not the controller. */
  void onRefused(Consumer<ControllerCommand<?>> listener) {
    onRefused = listener;
  }

  private void addHandlers() {
    on(AllocateNodeId.class, this::allocateNodeId);
    on(RegisterBroker.class, this::register);
    on(
        ControllerCommand.RegisterSyncedBroker.class,
        ask -> register(new RegisterBroker(ask.clusterId(), ask.registration())));
    on(BrokerHeartbeat.class, this::heartbeat);
    on(BrokerStatus.class, this::status);
    on(BrokerPositions.class, ask -> status(new BrokerStatus(ask.request())));
    on(
        NameListeners.class,
        ask ->
            done(c -> c.brokers().nameListeners(ask.nodeId(), ask.incarnation(), ask.endpoints())));
    on(AllocateProducerIds.class, this::allocateProducerIds);
    on(DrainBroker.class, ask -> done(c -> c.brokers().drain(ask.nodeId(), ask.draining())));
    on(ForgetBroker.class, ask -> done(c -> c.brokers().forget(ask.nodeId())));
    on(AlterBrokerSettings.class, this::alterBrokerSettings);
    on(Rebalance.class, ask -> planning.rebalance().map(count -> new Done(count, version())));
    addPlanHandlers();

    on(AcceptLoss.class, ask -> partitions(c -> c.brokers().acceptLoss(ask)));
    on(AlterPartition.class, this::alterPartition);
    on(
        ConfirmReplicas.class,
        ask -> counted(c -> c.brokers().confirmReplicas(ask.nodeId(), ask.replicas())));
    on(ReassignPartitions.class, ask -> partitions(c -> c.brokers().reassign(ask.targets())));
    on(
        ElectLeaders.class,
        ask -> partitions(c -> c.brokers().elect(ask.partitions(), ask.unclean())));

    on(CreateTopic.class, this::createTopic);
    on(AlterTopic.class, this::alterTopic);
    on(
        CreatePartitions.class,
        ask ->
            topic(c -> c.createPartitions(ask.name(), ask.totalPartitions()))
                .compose(this::onceKnown));
    on(
        AlterReplicationFactor.class,
        ask -> done(c -> c.brokers().alterReplicationFactor(ask.name(), ask.replicationFactor())));
    on(ControllerCommand.BeginSplit.class, ask -> topic(c -> c.beginSplit(ask)));
    on(ControllerCommand.RestoreSplit.class, ask -> counted(c -> c.restoreSplit(ask)));
    on(ControllerCommand.FinishSplit.class, ask -> counted(c -> c.finishSplit(ask)));
    on(DeleteTopic.class, ask -> done(c -> c.deleteTopic(ask.name())));
    on(AdoptTopic.class, ask -> counted(c -> c.adoptTopic(ask)));

    on(AlterGroup.class, ask -> done(c -> c.alterGroup(ask.groupId(), ask.changes())));
    on(
        ChangeAccess.class,
        ask -> decide(c -> c.changeAccess(ask.change())).compose(this::onceApplied));
    on(
        ControllerCommand.StoreDisconnect.class,
        ask -> disconnects.store(new Disconnect(ask.issuer(), ask.subject(), ask.timeMs())));
    on(CommitTier.class, ask -> partitions(c -> c.commitTier(ask.commits())));
    on(ChangeTier.class, ask -> counted(c -> c.changeTier(ask.change())));
    on(AwaitStore.class, ask -> counted(Controller::awaitStore));
    on(PromoteLink.class, ask -> counted(c -> c.promoteLink(ask)));
    on(ChangeLink.class, this::changeLink);
  }

  private void addPlanHandlers() {
    on(ControllerCommand.ReportDisk.class, ask -> report(ask.report(), Map.of()));
    on(ControllerCommand.ReportTraffic.class, ask -> report(ask.report(), ask.rates()));
    on(
        ControllerCommand.PlanMoves.class,
        ask ->
            planning.preview(ask).map(plan -> new ControllerResult.MovesPlanned(plan.summary())));
    on(
        ControllerCommand.PlanTraffic.class,
        ask ->
            planning
                .preview(new ControllerCommand.PlanMoves(ask.action(), ask.node()))
                .map(plan -> new ControllerResult.TrafficPlanned(plan.traffic())));
  }

  private <R extends ControllerResult, C extends ControllerCommand<R>> void on(
      Class<C> type, Function<C, Future<R>> handler) {
    handlers.put(type, command -> handler.apply(type.cast(command)).map(result -> result));
  }

  boolean handles(Class<?> command) {
    return handlers.containsKey(command);
  }

  boolean isLeading() {
    return driver.isLeading();
  }

  /** Executes a command; completes once its changes are committed, fails with StreamException. */
  Future<ControllerResult> execute(ControllerCommand<?> command) {
    if (!driver.isLeading()) {
      onRefused.accept(command);
      return Future.failedFuture(
          new StreamException(
              ErrorCode.NOT_CONTROLLER, "this node is not the controller; retry shortly"));
    }
    try {
      return Objects.requireNonNull(handlers.get(command.getClass()), "no handler").apply(command);
    } catch (StreamException e) {
      return Future.failedFuture(e);
    }
  }

  private Future<ControllerResult.NodeIdAllocated> allocateNodeId(AllocateNodeId ask) {
    checkCluster(ask.clusterId());
    Optional<BrokerEndpoint> bus = busOfDirectory.apply(ask.directoryId());
    if (ask.wanted() < 0 && bus.isEmpty()) {
      throw new StreamException(
          ErrorCode.LEADER_NOT_AVAILABLE, "the node is not discovered yet; retry shortly");
    }
    return decide(
            c ->
                ask.wanted() < 0
                    ? c.brokers().allocateNodeId(ask.directoryId(), bus.orElseThrow())
                    : c.brokers().allocateNodeId(ask.directoryId(), ask.wanted()))
        .map(ControllerResult.NodeIdAllocated::new);
  }

  private Future<ControllerResult.Registered> register(RegisterBroker ask) {
    checkCluster(ask.clusterId());
    return attempt(
            "register node " + ask.registration().nodeId(),
            c -> c.brokers().register(ask.registration()))
        .map(broker -> new ControllerResult.Registered(broker.incarnation(), version()));
  }

  private Future<ControllerResult.PartitionsDone> alterPartition(AlterPartition ask) {
    ask.changes().forEach(each -> supervisor.onProposed(ask.nodeId(), each, time.monotonicNanos()));
    return attempt(
            "change in-sync replicas",
            c -> c.brokers().alterIsr(ask.nodeId(), ask.incarnation(), ask.changes()))
        .map(results -> new ControllerResult.PartitionsDone(results, version()));
  }

  private Future<Done> report(DiskReport report, Map<PartitionId, ByteRates> rates) {
    planning.onReport(report, rates);
    return Future.succeededFuture(new Done(0, 0));
  }

  private Future<Done> changeLink(ChangeLink ask) {
    String action =
        ask.change() instanceof LinkChange.EndMirrors
            ? "end the mirrors of a link"
            : "change a link";
    return attempt(action, c -> c.changeLink(ask.name(), ask.change()))
        .map(count -> new Done(count, version()));
  }

  private Future<ControllerResult.BrokerHeartbeat> heartbeat(BrokerHeartbeat ask) {
    return StageFuture.of(supervisor.onHeartbeat(ask.request(), time.monotonicNanos()))
        .map(ControllerResult.BrokerHeartbeat::new);
  }

  private Future<ControllerResult.BrokerStatus> status(BrokerStatus ask) {
    return StageFuture.of(
            supervisor.onStatus(ask.request(), time.monotonicNanos(), time.wallClockMs()))
        .map(ControllerResult.BrokerStatus::new);
  }

  private Future<ProducerIdsAllocated> allocateProducerIds(AllocateProducerIds ask) {
    return decide(c -> c.allocateProducerIds(ask.nodeId()))
        .map(block -> new ProducerIdsAllocated(block.firstProducerId(), block.endProducerId()));
  }

  private Future<Done> alterBrokerSettings(AlterBrokerSettings ask) {
    return decide(c -> c.alterBrokerSettings(ask.node(), ask.changes(), ask.validateOnly()))
        .compose(
            count ->
                ask.validateOnly()
                    ? Future.succeededFuture(new Done(count, 0))
                    : onceApplied(count));
  }

  private Future<TopicChanged> createTopic(CreateTopic ask) {
    return topic(
            c ->
                c.createTopic(
                    ask.name(),
                    ask.partitions(),
                    ask.replicationFactor(),
                    ask.settings(),
                    ask.validateOnly()))
        .compose(
            created -> ask.validateOnly() ? Future.succeededFuture(created) : onceKnown(created));
  }

  /**
   * Answers when all brokers know the new partitions, since a client behind a proxy uses them
   * through another node next. A broker that has failed delays the answer only briefly.
   */
  private Future<TopicChanged> onceKnown(TopicChanged changed) {
    return StageFuture.of(
            supervisor.applied(version(), time.monotonicNanos(), NEW_PARTITIONS_WAIT_MS))
        .map(changed);
  }

  private Future<TopicChanged> alterTopic(AlterTopic ask) {
    return replicaCheck
        .apply(ask)
        .compose(allowed -> topic(c -> c.alterTopic(ask.name(), ask.changes())));
  }

  /**
   * Answers when all brokers have applied the change, so that a new user can log in anywhere and a
   * revoked one nowhere, and a new setting holds on every node.
   */
  private Future<Done> onceApplied(int count) {
    long version = version();
    return StageFuture.of(supervisor.applied(version, time.monotonicNanos()))
        .map(applied -> new Done(count, version));
  }

  /** Refuses nodes that belong to another cluster. */
  private void checkCluster(String clusterId) {
    String here = driver.committed().clusterId();
    if (here.isEmpty()) {
      throw new StreamException(
          ErrorCode.LEADER_NOT_AVAILABLE, "the cluster is being created; retry shortly");
    }
    if (!clusterId.isEmpty() && !clusterId.equals(here)) {
      throw new StreamException(
          ErrorCode.CLUSTER_ID_MISMATCH,
          "the node's data directory belongs to cluster "
              + clusterId
              + ", but this is cluster "
              + here
              + "; check cluster.seeds, or, if it is to join this cluster, stop it and run 'millrace node rejoin --data DIR'");
    }
  }

  private long version() {
    return driver.committed().version();
  }

  private Future<TopicChanged> topic(Function<Controller, Decision<TopicImage>> request) {
    return decide(request).map(topic -> new TopicChanged(topic, version()));
  }

  private Future<ControllerResult.PartitionsDone> partitions(
      Function<Controller, Decision<List<PartitionResult>>> request) {
    return decide(request).map(results -> new ControllerResult.PartitionsDone(results, version()));
  }

  private Future<Done> counted(Function<Controller, Decision<Integer>> request) {
    return decide(request).map(count -> new Done(count, version()));
  }

  private <T> Future<Done> done(Function<Controller, Decision<T>> request) {
    return decide(request).map(changed -> new Done(1, version()));
  }

  private <T> Future<T> attempt(String action, Function<Controller, Decision<T>> request) {
    return StageFuture.of(driver.attempt(action, request));
  }

  private <T> Future<T> decide(Function<Controller, Decision<T>> request) {
    return StageFuture.of(driver.execute(request));
  }
}
