package io.millrace.verticle.controller;

import io.millrace.bus.request.ControllerReply;
import io.millrace.metadata.BrokerSupervisor;
import io.millrace.metadata.Controller;
import io.millrace.metadata.ControllerDriver;
import io.millrace.metadata.MetadataState;
import io.millrace.model.Acks;
import io.millrace.model.AppendOrigin;
import io.millrace.model.BatchResult;
import io.millrace.model.ErrorCode;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.model.TopicPartition;
import io.millrace.model.control.BrokerRegistration;
import io.millrace.model.control.ControllerCommand;
import io.millrace.model.control.ReplicaPosition;
import io.millrace.model.image.BrokerEndpoint;
import io.millrace.model.image.BrokerImage;
import io.millrace.model.image.BrokerListener;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.PartitionImage;
import io.millrace.model.image.ProcessIncarnation;
import io.millrace.model.image.QuorumImage;
import io.millrace.model.image.TopicImage;
import io.millrace.model.status.DiskHang;
import io.millrace.model.transaction.ProducerTransaction;
import io.millrace.model.transaction.TransactionReply;
import io.millrace.model.transaction.TransactionRequest;
import io.millrace.partition.SimulatedFetches;
import io.millrace.partition.SimulatedKeys;
import io.millrace.partition.SimulatedPartition;
import io.millrace.partition.TransactionHistory;
import io.millrace.partition.TransactionVerifier;
import io.millrace.replication.IsrProposal;
import io.millrace.testing.SimulatedTime;
import io.millrace.transaction.WriteMarkers;
import io.millrace.verticle.coordinator.SimulatedTransactionCoordinators;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A node of a {@link ClusterWorld}: the real controller with its sessions, the real life of a
 * broker with its lease, and real partitions, wired as {@link ClusterMetadataVerticle} and the
 * shards do it. It can be killed, lose its power, and stand still.
 */
final class ClusterNode {
  private static final int SESSION_MS = 3_000;
  private static final int HEARTBEAT_MS = 500;
  private static final int HANDOVER_MS = 2_000;

  private final ClusterWorld world;
  private final NodeId self;
  private final Map<PartitionId, SimulatedPartition.Disk> disks = new HashMap<>();
  private final Map<PartitionId, SimulatedPartition> partitions =
      new TreeMap<>(
          Comparator.comparing((PartitionId id) -> id.topicId().toString())
              .thenComparing(PartitionId::partition));
  private final Map<PartitionId, SimulatedKeys> keys = new HashMap<>();
  private final HangingDisk hangingDisk;
  private @Nullable Life current;
  private int lives;
  private long pausedUntilNanos;
  private boolean powerLost;
  private long lostPowerIn = -1;

  ClusterNode(ClusterWorld world, NodeId self) {
    this.world = world;
    this.self = self;
    this.hangingDisk = new HangingDisk(world.time());
  }

  /** The timing of its fsyncs, in a world with hung disks. */
  HangingDisk hangingDisk() {
    return hangingDisk;
  }

  NodeId self() {
    return self;
  }

  boolean isUp() {
    return current != null;
  }

  boolean isPaused() {
    return pausedUntilNanos - world.time().monotonicNanos() > 0;
  }

  /** Whether the controller has yet to hear that it lost what was not synced. */
  boolean isPowerLost() {
    return powerLost;
  }

  /** Whether it lost what was not synced in a life that it still has for who follows this image. */
  boolean hasLostPowerFor(ClusterImage seen) {
    return seen.broker(self).filter(broker -> broker.incarnation() <= lostPowerIn).isPresent();
  }

  SimulatedPartition.Disk disk(PartitionId id) {
    return disks.computeIfAbsent(id, partition -> new SimulatedPartition.Disk());
  }

  void start() {
    pausedUntilNanos = 0;
    Life life = new Life(++lives);
    current = life;
    life.begin();
  }

  /** Only the process dies: the page cache keeps what was written. */
  void kill() {
    current = null;
    world.log().close(self.value());
    partitions.values().forEach(SimulatedPartition::close);
    partitions.clear();
    keys.clear();
  }

  void losePower() {
    kill();
    powerLost = true;
    lostPowerIn = world.incarnationOf(self);
    disks.values().forEach(SimulatedPartition.Disk::losePower);
  }

  void pause(long nanos) {
    pausedUntilNanos = world.time().monotonicNanos() + nanos;
  }

  void goOn() {
    pausedUntilNanos = 0;
  }

  /** Has others lead, and then ends. */
  void stopGently(Runnable whenDone) {
    Life life = current;
    if (life != null) {
      partitions.values().forEach(SimulatedPartition::leave);
      stopOnceHandedOver(life, HANDOVER_MS, whenDone);
    }
  }

  private void stopOnceHandedOver(Life life, int leftMs, Runnable whenDone) {
    if (leftMs > 0 && partitions.values().stream().anyMatch(SimulatedPartition::isHandingOver)) {
      life.later(50, 50, () -> stopOnceHandedOver(life, leftMs - 50, whenDone));
    } else {
      life.consented = true;
      life.broker.beginControlledShutdown().onSuccess(done -> whenDone.run());
    }
  }

  /** Whether it asked others to lead. */
  boolean hasConsented() {
    Life life = current;
    return life != null && life.consented;
  }

  /** Whether it would serve as the leader in this life, and has not asked others to lead. */
  boolean wouldServe(long incarnation) {
    Life life = current;
    return life != null
        && life.broker.incarnation() == incarnation
        && life.lease.isValid()
        && !life.consented;
  }

  /** Runs this once the node does anything, unless it is in another life by then. */
  private void on(@Nullable Life life, Runnable what) {
    if (life == null || life != current) {
      return;
    }
    long wait = pausedUntilNanos - world.time().monotonicNanos();
    if (wait > 0) {
      world.time().after(wait, () -> on(life, what));
      return;
    }
    what.run();
    partitions.values().forEach(SimulatedPartition::check);
  }

  void onMessage(Runnable what) {
    on(current, what);
  }

  void produce(PartitionId id, byte[] batch, Acks acks, Consumer<ErrorCode> onAnswer) {
    SimulatedPartition partition = partitions.get(id);
    if (partition == null) {
      onAnswer.accept(ErrorCode.NOT_LEADER_OR_FOLLOWER);
      return;
    }
    BatchResult.Listener listener = produced -> onAnswer.accept(produced.error());
    partition.produce(ByteBuffer.wrap(batch.clone()), acks, listener);
  }

  /** Runs this on this node as long as it lives as it does now. */
  <T> Consumer<T> inThisLife(Consumer<T> what) {
    Life life = current;
    return value -> on(life, () -> what.accept(value));
  }

  /** The image that its partitions follow. */
  ClusterImage image() {
    Life life = current;
    return life == null ? ClusterImage.empty() : life.followed;
  }

  /** Appends a client's batch to a transaction; its sender waits for so long. */
  void produce(
      PartitionId id,
      byte[] batch,
      ProducerTransaction transaction,
      long waitNanos,
      Consumer<ErrorCode> onAnswer) {
    SimulatedPartition partition = partitions.get(id);
    if (partition == null) {
      onAnswer.accept(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    } else {
      partition.append(
          ByteBuffer.wrap(batch),
          transaction,
          world.time().monotonicNanos() + waitNanos,
          produced -> onAnswer.accept(produced.error()));
    }
  }

  /** Appends the marker that ends a transaction. */
  void mark(PartitionId id, byte[] marker, Consumer<ErrorCode> onAnswer) {
    SimulatedPartition partition = partitions.get(id);
    if (partition == null) {
      onAnswer.accept(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    } else {
      partition.append(
          ByteBuffer.wrap(marker.clone()),
          AppendOrigin.MARKER,
          Optional.empty(),
          produced -> onAnswer.accept(produced.error()));
    }
  }

  /** The key index of a partition; empty until it is open. */
  Optional<SimulatedKeys> keys(PartitionId id) {
    return Optional.ofNullable(keys.get(id));
  }

  /** Asks the transaction coordinator on this node. */
  void ask(TransactionRequest<?> request, Consumer<TransactionReply> onAnswer) {
    Life life = current;
    if (life != null && life.coordinators != null) {
      life.coordinators.ask(request, onAnswer);
    }
  }

  void readCommitted(PartitionId id, long offset, TransactionHistory history) {
    SimulatedPartition partition = partitions.get(id);
    if (partition != null) {
      partition.readCommitted(offset, history);
    }
  }

  void read(PartitionId id, long offset) {
    SimulatedPartition partition = partitions.get(id);
    if (partition != null) {
      partition.read(offset);
    }
  }

  /** Has the controller do something, if it is here. */
  void control(Consumer<ControllerDriver> what) {
    Life life = current;
    if (life != null && !isPaused() && life.driver.isLeading()) {
      what.accept(life.driver);
    }
  }

  private void answer(ControllerCommand<?> ask, Consumer<ControllerReply> onReply) {
    Life life = current;
    if (life != null) {
      life.answer(ask)
          .onSuccess(
              reply -> {
                if (life == current) {
                  onReply.accept(reply);
                }
              });
    }
  }

  @Override
  public String toString() {
    return "node " + self + (isUp() ? "" : " down") + (powerLost ? " lost power" : "") + partitions;
  }

  /** From a start to an end. */
  private final class Life implements SimulatedFetches.Node, HungDiskGuard.Cluster {
    private final int number;
    private final BrokerLease lease = new BrokerLease(world.time());
    private final DiskHealth diskHealth = hangingDisk.newHealth();
    private final ControllerDriver driver;
    private final BrokerSupervisor supervisor;
    private final ControllerService service;
    private final ControllerClient controller;
    private final BrokerLifecycle broker;
    private final IsrProposals proposals;
    private final @Nullable SimulatedTransactionCoordinators coordinators;
    private final @Nullable SimulatedFetches fetches;
    private ClusterImage committed = ClusterImage.empty();
    private ClusterImage followed = ClusterImage.empty();
    private boolean following;
    private boolean consented;
    private long maintenanceDueNanos;

    Life(int number) {
      this.number = number;
      TimeSource time = world.time();
      driver =
          new ControllerDriver(
              self,
              world.log().open(self.value()),
              new Controller(world.settings(), world.random()),
              this::onCommitted,
              failure -> {
                throw new AssertionError(failure);
              });
      supervisor = new BrokerSupervisor(driver, SESSION_MS, 2 * HEARTBEAT_MS);
      driver.setLeadershipListener(new Watching());
      service = new ControllerService(driver, supervisor, time);
      controller =
          new ControllerClient(
              self,
              service,
              this::askPeer,
              () -> committed,
              time,
              (delayMs, task) -> later(delayMs, delayMs, task));
      broker =
          new BrokerLifecycle(
              ClusterWorld.CLUSTER_ID,
              registration(),
              controller,
              lease,
              this::positions,
              time,
              SESSION_MS,
              false);
      proposals =
          new IsrProposals(self, controller, broker::incarnation, task -> later(0, 1, task));
      coordinators =
          world.transactions() == null
              ? null
              : new SimulatedTransactionCoordinators(new Coordinating(this));
      fetches =
          world.fetchFaults() == null ? null : new SimulatedFetches(this, world.fetchFaults());
    }

    @Override
    public NodeId self() {
      return self;
    }

    @Override
    public TimeSource time() {
      return world.time();
    }

    @Override
    public long brokerEpoch() {
      return broker.incarnation();
    }

    @Override
    public void post(NodeId to, Consumer<SimulatedFetches> onArrival) {
      world.send(self, to, () -> onArrival.accept(world.node(to).current.fetches));
    }

    private BrokerRegistration registration() {
      return new BrokerRegistration(
          self,
          "disk" + self,
          Optional.empty(),
          List.of(new BrokerEndpoint(BrokerListener.BUS, "host", 1)),
          MetadataState.SUPPORTED_VERSION,
          powerLost && !world.ackMode(),
          new ProcessIncarnation(number, "life " + number));
    }

    void begin() {
      broker.onRegistered(
          () -> {
            powerLost = false;
            publish();
          });
      driver.start();
      every(HEARTBEAT_MS, broker::onHeartbeatDue);
      every(100, this::tick);
      every(100, () -> partitions.values().forEach(one -> one.propose(world.lagNanos())));
      every(30, () -> partitions.values().forEach(SimulatedPartition::fetch));
      every(20, () -> partitions.values().forEach(SimulatedPartition::flush));
      every(900, this::askForProducerIds);
      every(1_000, () -> partitions.values().forEach(SimulatedPartition::checkpoint));
      if (coordinators != null) {
        every(50, coordinators::tick);
      }
      if (fetches != null) {
        every(SimulatedFetches.TICK_MS, fetches::tick);
      }
      if (world.hasHungDisks()) {
        NodeSettings settings =
            new NodeSettings(
                world
                    .settings()
                    .with(Map.of("topic.defaults.flush.mode", world.ackMode() ? "ack" : "async")),
                () -> committed);
        every(
            100,
            new HungDiskGuard(self, diskHealth, this, settings, this::withVoters, world.time())
                ::tick);
      }
    }

    /** The committed image with the voters, which the model of the log does not record. */
    private ClusterImage withVoters() {
      Set<NodeId> voters =
          committed.brokers().stream().map(BrokerImage::id).collect(Collectors.toSet());
      return committed.withQuorum(new QuorumImage(committed.controller(), voters, Set.of()));
    }

    @Override
    public Future<Boolean> ask(NodeId to, DiskHang hang) {
      Promise<Boolean> answer = Promise.promise();
      world.send(
          self,
          to,
          () -> {
            boolean isQuick = world.node(to).current.diskHealth.answer(hang);
            world.send(to, self, () -> on(this, () -> answer.tryComplete(isQuick)));
          });
      return answer.future();
    }

    @Override
    public void withholdHeartbeats(boolean withholds) {
      broker.withholdHeartbeats(withholds);
    }

    @Override
    public void resign() {
      world.log().depose(self.value());
    }

    @Override
    public void later(long fromMs, long toMs, Runnable what) {
      world.time().after(world.time().between(fromMs, toMs), () -> on(this, what));
    }

    private void every(long ms, Runnable what) {
      later(ms / 2, ms, () -> again(ms, what));
    }

    private void again(long ms, Runnable what) {
      what.run();
      later(ms, ms, () -> again(ms, what));
    }

    private void onCommitted(MetadataState state) {
      committed = state.cluster();
      supervisor.onImage(committed, world.time().monotonicNanos());
      publish();
    }

    /** Shows the partitions what is committed, unless it is older than this life. */
    private void publish() {
      if (!following
          && broker.isRegisteredIn(committed)
          && committed.version() > followed.version()) {
        following = true;
        later(
            0,
            10,
            () -> {
              following = false;
              follow(committed);
              publish();
            });
      }
    }

    private void follow(ClusterImage image) {
      followed = image;
      for (TopicImage topic : image.topics()) {
        for (PartitionImage partition : topic.partitions()) {
          PartitionId id = topic.partitionId(partition.partition());
          SimulatedPartition replica = partitions.computeIfAbsent(id, none -> open(id, topic));
          replica.follow(image.tier(id), image.version());
          replica.follow(partition);
          if (world.counter() != null && !topic.isInternal()) {
            keys.computeIfAbsent(id, none -> partitions.get(id).indexKeys());
          }
        }
      }
      if (coordinators != null) {
        coordinators.onImage(image);
      }
      broker.onImageApplied(image);
    }

    private SimulatedPartition open(PartitionId id, TopicImage topic) {
      ClusterTiers tiers = topic.isInternal() ? null : world.tiers();
      SimulatedPartition partition =
          new SimulatedPartition(
              id,
              new TopicPartition(topic.name(), id.partition()),
              new Replica(this, id),
              disk(id),
              world.topicSettings().with(tiers == null ? Map.of() : ClusterTiers.TOPIC),
              world.history(id));
      if (fetches != null) {
        fetches.add(partition);
      }
      if (tiers != null) {
        tiers.attach(id, partition, new Replica(this, id), controller, () -> followed);
      }
      return partition;
    }

    private void tick() {
      long now = world.time().monotonicNanos();
      driver.retryTermStart();
      if (driver.isLeading() && committed.clusterId().isEmpty()) {
        driver.execute(controller -> controller.initialize(ClusterWorld.CLUSTER_ID));
      }
      supervisor.tick(now).forEach(this::probe);
      if (driver.isLeading() && now - maintenanceDueNanos >= 0) {
        maintenanceDueNanos = now + 1_000 * SimulatedTime.MS;
        driver.execute(controller -> controller.brokers().maintain(true));
      }
    }

    private void askForProducerIds() {
      controller
          .execute(new ControllerCommand.AllocateProducerIds(self), 2_000)
          .onSuccess(answer -> world.onProducerIds(answer.firstProducerId()));
    }

    private void probe(BrokerImage probed) {
      boolean refused = world.refuses(self, probed.id());
      later(1, 20, () -> supervisor.onProbed(probed, refused, world.time().monotonicNanos()));
    }

    private Future<Map<PartitionId, ReplicaPosition>> positions(List<PartitionId> wanted) {
      Map<PartitionId, ReplicaPosition> found = new HashMap<>();
      wanted.stream()
          .filter(partitions::containsKey)
          .forEach(id -> found.put(id, partitions.get(id).position()));
      return Future.succeededFuture(found);
    }

    private Future<ControllerReply> askPeer(
        NodeId to, ControllerCommand<?> ask, long deadlineNanos) {
      Promise<ControllerReply> promise = Promise.promise();
      ClusterNode other = world.node(to);
      Runnable arrival =
          () ->
              other.answer(
                  ask,
                  reply -> world.send(to, self, () -> on(this, () -> promise.tryComplete(reply))));
      world.send(self, to, arrival);
      if (ask instanceof ControllerCommand.RegisterBroker) {
        world.sendLateCopy(self, to, arrival);
      }
      world
          .time()
          .after(
              deadlineNanos - world.time().monotonicNanos(),
              () ->
                  on(
                      this,
                      () -> promise.tryFail(new StreamException(ErrorCode.REQUEST_TIMED_OUT))));
      return promise.future();
    }

    Future<ControllerReply> answer(ControllerCommand<?> ask) {
      return service
          .execute(ask)
          .<ControllerReply>map(given -> new ControllerReply.Answered(1, given))
          .otherwise(
              error ->
                  new ControllerReply.Refused(
                      1,
                      error instanceof StreamException known
                          ? known.code()
                          : ErrorCode.UNKNOWN_SERVER_ERROR,
                      String.valueOf(error.getMessage()),
                      committed.controller()));
    }

    private final class Watching implements ControllerDriver.LeadershipListener {
      @Override
      public void onLeading() {
        supervisor.onLeading(committed, world.time().monotonicNanos());
      }

      @Override
      public void onDeposed() {
        supervisor.onDeposed();
      }
    }
  }

  /** The node as its transaction coordinators see it. */
  private final class Coordinating implements SimulatedTransactionCoordinators.Node {
    private final Life life;

    Coordinating(Life life) {
      this.life = life;
    }

    @Override
    public NodeId self() {
      return self;
    }

    @Override
    public TimeSource time() {
      return world.time();
    }

    @Override
    public ClusterImage image() {
      return life.followed;
    }

    @Override
    public long newProducerId() {
      return world.transactions().newProducerId();
    }

    @Override
    public void later(long delayMs, Runnable task) {
      life.later(delayMs, delayMs, task);
    }

    @Override
    public @Nullable SimulatedPartition partition(PartitionId id) {
      return partitions.get(id);
    }

    @Override
    public void write(WriteMarkers marker, int coordinatorEpoch, Consumer<ErrorCode> whenDone) {
      world.transactions().write(ClusterNode.this, marker, coordinatorEpoch, whenDone);
    }
  }

  /** The node as one of its replicas sees it. */
  private final class Replica implements SimulatedPartition.Node {
    private final Life life;
    private final PartitionId id;

    Replica(Life life, PartitionId id) {
      this.life = life;
      this.id = id;
    }

    @Override
    public NodeId self() {
      return self;
    }

    @Override
    public TimeSource time() {
      return world.time();
    }

    @Override
    public boolean hasLease() {
      return life.lease.isValid();
    }

    @Override
    public OptionalLong activeEpoch(NodeId other) {
      return life.followed
          .broker(other)
          .filter(broker -> !broker.fenced())
          .map(broker -> OptionalLong.of(broker.incarnation()))
          .orElseGet(OptionalLong::empty);
    }

    @Override
    public long brokerEpoch() {
      return life.broker.incarnation();
    }

    @Override
    public void later(long fromMs, long toMs, Runnable what) {
      life.later(fromMs, toMs, what);
    }

    @Override
    public void sync(Runnable whenDone) {
      if (world.hasHungDisks()) {
        hangingDisk.sync(() -> on(life, whenDone));
      } else {
        SimulatedPartition.Node.super.sync(whenDone);
      }
    }

    @Override
    public void send(NodeId to, Consumer<SimulatedPartition> onArrival) {
      ClusterNode other = world.node(to);
      world.send(
          self,
          to,
          () -> {
            SimulatedPartition there = other.partitions.get(id);
            if (there != null) {
              onArrival.accept(there);
            }
          });
    }

    @Override
    public void propose(IsrProposal proposal, Consumer<IsrProposal> whenRefused) {
      world.onProposal(ClusterNode.this, proposal);
      life.proposals.propose(
          proposal, refused -> life.later(0, 1, () -> whenRefused.accept(refused)));
    }

    @Override
    public void onAcknowledged(long baseOffset, int crc) {
      world.requireOnEnough(life.followed, id, baseOffset, crc);
    }

    @Override
    public void requireLead(int epoch, String what) {
      if (!life.consented) {
        world.requireLead(self, id, epoch, what + " as of " + life.broker.incarnation());
      }
    }

    @Override
    public TransactionVerifier transactions() {
      return world.transactions() == null
          ? TransactionVerifier.NOBODY
          : world.transactions().verifier(ClusterNode.this);
    }

    @Override
    public String toString() {
      return "life " + life.number + " of " + self;
    }
  }
}
