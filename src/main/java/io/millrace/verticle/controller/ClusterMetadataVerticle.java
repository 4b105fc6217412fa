package io.millrace.verticle.controller;

import io.millrace.bus.LoopBus;
import io.millrace.bus.Ticks;
import io.millrace.bus.TypedBus;
import io.millrace.bus.client.BusNodeReportClient;
import io.millrace.bus.client.ImagePublisher;
import io.millrace.bus.client.RemoteControllerClient;
import io.millrace.bus.client.ReplicaStartClient;
import io.millrace.bus.report.DiskProbeReport;
import io.millrace.metadata.BrokerSupervisor;
import io.millrace.metadata.Controller;
import io.millrace.metadata.ControllerDriver;
import io.millrace.metadata.VersionFloor;
import io.millrace.model.Feature;
import io.millrace.model.NodeId;
import io.millrace.model.config.ControllerSettings;
import io.millrace.model.config.RetentionSettings;
import io.millrace.model.config.SecuritySettings;
import io.millrace.model.config.SecuritySettings.SecurityMode;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.control.DecisionFailure;
import io.millrace.model.control.SingleLogElection;
import io.millrace.model.control.VerifiedReplica;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.BrokerListener;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.MovingReplicas;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.status.DiskHang;
import io.millrace.replication.IsrProposal;
import io.millrace.verticle.shard.ReplicationEnvironment;
import io.millrace.verticle.shard.WriteDrain;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.VerticleBase;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The verticle of a cluster node's metadata: its replica of the metadata log, the controller while
 * this node leads it, and the node's registration as a broker with the {@link #lease} that the
 * shards check.
 *
 * <p>Its deployment completes when the node has registered, its shards have opened all its
 * partitions, and the controller has unfenced it, unless that is {@link #holdLeadership held back}.
 */
public final class ClusterMetadataVerticle extends VerticleBase {
  private static final int TICK_MS = 100;
  private static final int DRAIN_POLL_MS = 5;

  /** The longest pause of writes that a silent follower may add to a stop. */
  private static final long DRAIN_NANOS = 500_000_000;

  /** The longest time that a stop gives its handovers, during which writes go on. */
  private static final long HANDOVER_NANOS = 2_000_000_000;

  private static final int HEARTBEATS_MISSED = 2;

  private final MetadataEnvironment environment;
  private final ClusterEnvironment cluster;
  private final BrokerLease lease;
  private final MovingReplicas moves = new MovingReplicas();
  private final WriteDrain drain = new WriteDrain();
  private final List<TypedBus.Registration> registrations = new ArrayList<>();
  private final List<Long> timers = new ArrayList<>();
  private ClusterImage committed = ClusterImage.empty();
  private @Nullable Ticks ticks;
  private @Nullable LoopBus loop;
  private @Nullable ClusterMeters meters;
  private @Nullable BrokerSupervisor brokerSupervisor;
  private volatile @Nullable BrokerLifecycle lifecycle;
  private volatile @Nullable IsrProposals proposals;
  private volatile Supplier<List<DecisionFailure>> failures = List::of;
  private volatile Supplier<List<SingleLogElection>> singleLogs = List::of;
  private volatile Supplier<List<NodeId>> overdueDisks = List::of;
  private volatile DiskReporter.@Nullable Source disk;
  private volatile @Nullable DiskHealth diskHealth;
  private @Nullable HungDiskGuard diskGuard;
  private Runnable diskTick = () -> {};
  private long maintenanceDueNanos;
  private volatile boolean holdsLeadership;

  public ClusterMetadataVerticle(MetadataEnvironment environment, ClusterEnvironment cluster) {
    this.environment = environment;
    this.cluster = cluster;
    this.lease = new BrokerLease(environment.time());
    this.maintenanceDueNanos = environment.time().monotonicNanos();
  }

  /** The shards' connection to the cluster; usable before this verticle is deployed. */
  public ReplicationEnvironment replication() {
    return new ReplicationEnvironment(
        lease, this::brokerEpoch, this::propose, this::confirm, moves, drain);
  }

  /** The decisions that this node cannot commit as the controller; callable on any thread. */
  public List<DecisionFailure> decisionFailures() {
    return failures.get();
  }

  /** The elections that this node has held from one log; callable on any thread. */
  public List<SingleLogElection> singleLogElections() {
    return singleLogs.get();
  }

  /** The nodes whose disk reports this node last missed as the controller; for any thread. */
  public List<NodeId> overdueDiskReports() {
    return overdueDisks.get();
  }

  private void confirm(List<VerifiedReplica> replicas) {
    IsrProposals known = proposals;
    if (known != null) {
      known.confirm(replicas);
    }
  }

  private long brokerEpoch() {
    BrokerLifecycle known = lifecycle;
    return known == null ? -1 : known.incarnation();
  }

  private void propose(IsrProposal proposal, Consumer<IsrProposal> whenRefused) {
    IsrProposals known = proposals;
    if (known != null) {
      known.propose(proposal, whenRefused);
    }
  }

  @Override
  public Future<?> start() {
    environment.onOwner().accept(context);
    NodeId self = environment.membership().nodeId();
    LoopBus opened =
        LoopBus.open(vertx, environment.bus(), environment.time(), environment.limits());
    loop = opened;
    ClusterMeters made = new ClusterMeters(self, cluster.metrics());
    meters = made;
    ImagePublications publications =
        new ImagePublications(
            new ImagePublisher(opened, environment.latest(), environment.shards()));
    ControllerDriver driver =
        new ControllerDriver(
            self,
            environment.log(),
            new Controller(
                environment.settings(),
                environment.random(),
                environment.memory(),
                environment.ignoresCase()),
            state -> {
              environment.latest().setControllerTerm(state.controllerTerm());
              onCommitted(state.cluster(), publications);
            },
            this::onLogFailed);
    BrokerSupervisor supervisor = createSupervisor(driver);
    brokerSupervisor = supervisor;
    failures = driver::failures;
    singleLogs = driver::singleLogElections;
    driver.setLeadershipListener(leadership(driver, supervisor));
    ControllerService service =
        new ControllerService(
            driver, supervisor, environment.time(), tierRemovals(self, opened)::check);
    service.locateDirectoriesBy(cluster.busOfDirectory());
    ControllerClient controller = controller(self, service, opened);
    BrokerLifecycle broker = createBroker(self, controller, publications);
    VersionFloor floor = new VersionFloor(driver, sessionMs(), broker::failStart);
    service.onRefused(floor::onCommand);
    cluster.hints().accept(node -> context.runOnContext(now -> supervisor.onHint(node)));
    registrations.add(
        new ControllerRequestHandler(
                environment.bus(), service, () -> committed, environment.time())
            .listen(self));
    registrations.add(
        new MetadataRequestHandler(
                controller,
                publications,
                self,
                environment.settings().get(ServerSettings.METADATA_PENDING_MAX))
            .listen(environment.bus()));
    startDiskBalancing(driver, service, controller);
    startDiskGuard(self, broker, opened);
    ticks = Ticks.every(vertx, environment.time(), TICK_MS, () -> tick(driver, supervisor, floor));
    startHeartbeats(broker);
    driver.start();
    return holdsLeadership ? broker.hold() : broker.active();
  }

  /** All nodes send theirs together, by the wall clock, so that one confirmation serves them. */
  private void startHeartbeats(BrokerLifecycle broker) {
    int delayMs = heartbeatMs() - Math.floorMod(environment.time().wallClockMs(), heartbeatMs());
    timers.add(vertx.setTimer(1, id -> broker.onHeartbeatDue()));
    timers.add(vertx.setPeriodic(delayMs, heartbeatMs(), id -> broker.onHeartbeatDue()));
  }

  /** Makes the node report its disk use, and plan by sizes; call this before the deployment. */
  public void measureDiskBy(DiskReporter.Source source) {
    disk = source;
  }

  private void startDiskBalancing(
      ControllerDriver driver, ControllerService service, ControllerClient controller) {
    DiskReporter.Source source = disk;
    if (source == null) {
      return;
    }
    driver.inform(own -> own.brokers().moves().expectReports());
    overdueDisks = driver.read(own -> own.brokers().moves())::overdueReports;
    DiskReporter reporter = new DiskReporter(environment, source, controller);
    MovePlanning planning =
        new MovePlanning(
            driver, environment.time(), planner -> context.executeBlocking(planner::plan, false));
    service.planMovesWith(planning);
    diskTick =
        () -> {
          reporter.tick();
          planning.tick();
        };
  }

  /** Has the node replaced while its disk hangs; call this before the deployment. */
  public void guardDisk(DiskHealth health) {
    diskHealth = health;
  }

  private void startDiskGuard(NodeId self, BrokerLifecycle broker, LoopBus opened) {
    DiskHealth health = diskHealth;
    if (health == null) {
      return;
    }
    BusNodeReportClient nodes = new BusNodeReportClient(opened, self, () -> committed);
    diskGuard =
        new HungDiskGuard(
            self,
            health,
            new HungDiskGuard.Cluster() {
              @Override
              public Future<Boolean> ask(NodeId node, DiskHang hang) {
                return DiskProbeReport.ask(nodes, node, hang).map(DiskProbeReport::isQuick);
              }

              @Override
              public void withholdHeartbeats(boolean withholds) {
                broker.withholdHeartbeats(withholds);
              }

              @Override
              public void resign() {
                environment.log().resign();
              }
            },
            NodeSettings.of(environment.settings(), () -> self, () -> committed),
            () -> committed,
            environment.time());
  }

  /** Keeps the node fenced until {@link #lead}; call this before the deployment. */
  public void holdLeadership() {
    holdsLeadership = true;
  }

  /** Lets the deployed node lead; callable on any thread. Completes when it is unfenced. */
  public Future<Void> lead() {
    Promise<Void> done = Promise.promise();
    context.runOnContext(now -> Objects.requireNonNull(lifecycle).release().onComplete(done));
    return done.future();
  }

  private void onLogFailed(Throwable cause) {
    BrokerLifecycle broker = lifecycle;
    if (broker == null || !broker.failStart(cause)) {
      environment.onFailure().accept(cause);
    }
  }

  private TierRemovals tierRemovals(NodeId self, LoopBus opened) {
    return new TierRemovals(
        environment.settings(),
        () -> committed,
        new ReplicaStartClient(opened, self, environment.shards(), () -> committed));
  }

  private BrokerSupervisor createSupervisor(ControllerDriver driver) {
    return new BrokerSupervisor(driver, sessionMs(), HEARTBEATS_MISSED * heartbeatMs());
  }

  private int sessionMs() {
    return environment.settings().get(ControllerSettings.BROKER_SESSION_TIMEOUT_MS);
  }

  private int heartbeatMs() {
    return environment.settings().get(ControllerSettings.BROKER_HEARTBEAT_INTERVAL_MS);
  }

  private ControllerClient controller(NodeId self, ControllerService service, LoopBus opened) {
    return new ControllerClient(
        self,
        service,
        new RemoteControllerClient(opened)::send,
        () -> committed,
        environment.time(),
        (delayMs, task) -> vertx.setTimer(delayMs, id -> task.run()));
  }

  private BrokerLifecycle createBroker(
      NodeId self, ControllerClient controller, ImagePublications publications) {
    BrokerLifecycle broker =
        new BrokerLifecycle(
            environment.membership().clusterId(),
            cluster.registration(),
            new RecordedRegistration(controller, cluster.record(), context::executeBlocking),
            lease,
            cluster.positions(),
            environment.time(),
            sessionMs(),
            environment.settings().get(SecuritySettings.SECURITY_MODE) == SecurityMode.ENFORCE);
    broker.declareRetention(RetentionSettings.of(environment.settings().given()));
    broker.shareBudget(environment.memory());
    broker.onSuperseded(environment.onFailure());
    lifecycle = broker;
    proposals =
        new IsrProposals(
            self, controller, broker::incarnation, task -> context.runOnContext(now -> task.run()));
    publications.onPublished(
        image -> {
          drain.onPublished(image.version());
          broker.onImageApplied(image);
        });
    broker.onRegistered(() -> publish(publications));
    return broker;
  }

  private void onCommitted(ClusterImage image, ImagePublications publications) {
    committed = image;
    lease.onCommitted(image.isFenced(environment.membership().nodeId()));
    BrokerSupervisor supervisor = brokerSupervisor;
    if (supervisor != null) {
      supervisor.onImage(image, environment.time().monotonicNanos());
      updateMeters(image, supervisor.isLeading());
    }
    publish(publications);
  }

  /**
   * Publishes the committed image to the shards, unless it is older than this node's registration:
   * its leaderships would be those of an earlier registration.
   */
  private void publish(ImagePublications publications) {
    BrokerLifecycle known = lifecycle;
    if (known == null || !known.isRegisteredIn(committed)) {
      return;
    }
    if (VersionFloor.excludes(committed)) {
      // Only the controller of an older release registers a broker below the floor.
      known.failStart(VersionFloor.refusal(committed, committed.controller()));
    } else {
      publications.committed(committed);
      if (known.withholdsHeartbeats() && lease.isRevoked()) {
        // The shards may wait for the hung disk, and clients ask this node for the new leaders.
        publications.bypassShards();
      }
    }
  }

  private ControllerDriver.LeadershipListener leadership(
      ControllerDriver driver, BrokerSupervisor supervisor) {
    return new ControllerDriver.LeadershipListener() {
      @Override
      public void onLeading() {
        supervisor.onLeading(committed, environment.time().monotonicNanos());
        updateMeters(committed, true);
        createClusterIfNeeded(driver);
      }

      @Override
      public void onDeposed() {
        supervisor.onDeposed();
        updateMeters(committed, false);
      }
    };
  }

  private void updateMeters(ClusterImage image, boolean leads) {
    if (meters != null) {
      meters.onCommitted(image, leads);
    }
  }

  /** Proposes the creation of the cluster until it is committed, since a proposal may be lost. */
  private void createClusterIfNeeded(ControllerDriver driver) {
    if (cluster.founds() && driver.isLeading() && committed.clusterId().isEmpty()) {
      driver.execute(controller -> controller.initialize(environment.membership().clusterId()));
    }
  }

  private void tick(ControllerDriver driver, BrokerSupervisor supervisor, VersionFloor floor) {
    long now = environment.time().monotonicNanos();
    if (diskGuard != null) {
      diskGuard.tick();
    }
    driver.retryTermStart();
    floor.tick(TICK_MS);
    createClusterIfNeeded(driver);
    supervisor.tick(now).forEach(broker -> probe(broker, supervisor));
    diskTick.run();
    if (driver.isLeading() && (now - maintenanceDueNanos >= 0 || hasOtherVoters(driver))) {
      long intervalMs = environment.settings().get(ControllerSettings.CLUSTER_BALANCE_INTERVAL_MS);
      maintenanceDueNanos = now + intervalMs * 1_000_000;
      long delayMs = environment.settings().get(ControllerSettings.AUTO_LEADER_REBALANCE_DELAY_MS);
      boolean isCalm = supervisor.isCalm(delayMs * 1_000_000, now);
      driver.attempt(
          "maintain leaders, replicas and voters",
          controller -> controller.brokers().maintain(isCalm));
      driver.reconcileQuorum();
    }
  }

  /** A cluster that grows survives the loss of its controller only with the new voters. */
  private static boolean hasOtherVoters(ControllerDriver driver) {
    return driver.read(controller -> controller.brokers().hasOtherVoters());
  }

  private void probe(BrokerImage broker, BrokerSupervisor supervisor) {
    broker
        .endpoint(BrokerListener.BUS)
        .map(cluster.probe())
        .orElseGet(() -> Future.succeededFuture(false))
        .otherwise(false)
        .onSuccess(
            refused -> supervisor.onProbed(broker, refused, environment.time().monotonicNanos()));
  }

  /**
   * Hands over this node's leaderships; callable on any thread. Completes when that is done, which
   * can take some seconds.
   */
  public Future<Void> handOver() {
    Promise<Void> done = Promise.promise();
    context.runOnContext(
        now -> {
          boolean handsOver = committed.supports(Feature.HANDOVER) && !isSoleVoterOfSeveral();
          if (handsOver) {
            drain.leave();
          }
          drainWhenHandedOver(
              environment.time().monotonicNanos() + (handsOver ? HANDOVER_NANOS : 0), done);
        });
    return done.future();
  }

  private void drainWhenHandedOver(long deadlineNanos, Promise<Void> done) {
    long nowNanos = environment.time().monotonicNanos();
    if (drain.handedOverShards() < environment.shards()
        && deadlineNanos - nowNanos > 0
        && lease.isValid()) {
      vertx.setTimer(DRAIN_POLL_MS, id -> drainWhenHandedOver(deadlineNanos, done));
    } else {
      drain.begin();
      handOverWhenDrained(nowNanos + DRAIN_NANOS, done);
    }
  }

  /** A sole voter keeps its leaderships, since no other node has a lease while it is down. */
  private void handOverWhenDrained(long deadlineNanos, Promise<Void> done) {
    BrokerLifecycle broker = lifecycle;
    if (drain.drainedShards() < environment.shards()
        && deadlineNanos - environment.time().monotonicNanos() > 0) {
      vertx.setTimer(DRAIN_POLL_MS, id -> handOverWhenDrained(deadlineNanos, done));
    } else if (broker == null || isSoleVoterOfSeveral()) {
      done.complete();
    } else {
      broker
          .beginControlledShutdown()
          .compose(handedOver -> keepFetching(environment.time().monotonicNanos() + DRAIN_NANOS))
          .onComplete(done);
    }
  }

  /**
   * Lets the replicas that may still be elected fetch their leaders' last records. Otherwise a
   * follower that stopped earlier could have more, and would have to set those aside.
   */
  private Future<Void> keepFetching(long deadlineNanos) {
    NodeId self = environment.membership().nodeId();
    boolean isElectable =
        committed.topics().stream()
            .flatMap(topic -> topic.partitions().stream())
            .anyMatch(
                each -> each.mayLead(self) && each.leader().isPresent() && !each.isLedBy(self));
    return isElectable && deadlineNanos - environment.time().monotonicNanos() > 0
        ? vertx.timer(DRAIN_POLL_MS).compose(passed -> keepFetching(deadlineNanos))
        : Future.succeededFuture();
  }

  private boolean isSoleVoterOfSeveral() {
    return committed.brokers().size() > 1
        && committed.voters().equals(Set.of(environment.membership().nodeId()));
  }

  @Override
  public Future<?> stop() {
    registrations.forEach(TypedBus.Registration::close);
    timers.forEach(vertx::cancelTimer);
    if (ticks != null) {
      ticks.cancel();
    }
    lease.end();
    return Future.fromCompletionStage(environment.log().close())
        .onComplete(
            closed -> {
              if (loop != null) {
                loop.close();
              }
              if (meters != null) {
                meters.close();
              }
            });
  }
}
