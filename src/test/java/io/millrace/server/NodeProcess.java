package io.millrace.server;

import io.millrace.bus.Admission;
import io.millrace.bus.BusLimits;
import io.millrace.bus.LatestImage;
import io.millrace.bus.LoopBus;
import io.millrace.bus.Peers;
import io.millrace.bus.TypedBus;
import io.millrace.bus.client.BusGroupClient;
import io.millrace.bus.client.BusMetadataClient;
import io.millrace.bus.client.BusNodeReportClient;
import io.millrace.bus.client.BusPartitionClient;
import io.millrace.bus.client.BusTransactionClient;
import io.millrace.bus.client.MetadataClient;
import io.millrace.bus.client.NoGroups;
import io.millrace.bus.client.PartitionClient;
import io.millrace.bus.client.TestClients;
import io.millrace.bus.client.TransactionClient;
import io.millrace.bus.report.LinkReport;
import io.millrace.bus.request.Addresses;
import io.millrace.cluster.ClusterConfig;
import io.millrace.diagnosis.Problem;
import io.millrace.diagnosis.ReplicationRules;
import io.millrace.diagnosis.StoreProblems;
import io.millrace.diagnosis.StoreStatus;
import io.millrace.diagnosis.UnleasedLeader;
import io.millrace.link.Mirrors;
import io.millrace.log.compaction.NodeCompaction;
import io.millrace.log.directory.DataDirectory;
import io.millrace.log.directory.TrashLimits;
import io.millrace.log.keys.NodeKeyIndexes;
import io.millrace.log.keys.TestKeyIndexes;
import io.millrace.log.retention.RetentionClock;
import io.millrace.log.scrub.ScrubCycle;
import io.millrace.log.segment.LogLimits;
import io.millrace.log.simulation.SimulatedDisk;
import io.millrace.metadata.LogMembers;
import io.millrace.metadata.MemberId;
import io.millrace.metadata.Membership;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.MetadataState;
import io.millrace.metadata.RegistrationRecord;
import io.millrace.metadata.file.FileMetadataLog;
import io.millrace.metadata.raft.ClusterMetadataLog;
import io.millrace.metadata.raft.ObserverMetadataLog;
import io.millrace.metadata.raft.RaftConfig;
import io.millrace.metadata.raft.SimulatedLogs;
import io.millrace.model.Lease;
import io.millrace.model.Metrics;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.RestoreRequest;
import io.millrace.model.StreamException;
import io.millrace.model.TopicRestoreReport;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.ClusterSettings;
import io.millrace.model.config.LogSettings;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.control.BrokerRegistration;
import io.millrace.model.control.ReplicaPosition;
import io.millrace.model.image.BrokerEndpoint;
import io.millrace.model.image.BrokerListener;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.UnservedPartitions;
import io.millrace.model.limit.StateMemory;
import io.millrace.model.memory.MemoryPlan;
import io.millrace.model.status.StrayDirectory;
import io.millrace.node.ClusterStart;
import io.millrace.node.DiskMetadataDirectory;
import io.millrace.node.NodeFiles;
import io.millrace.partition.PartitionLogs;
import io.millrace.partition.storage.DirectoryLogs;
import io.millrace.partition.storage.StoredPartitions;
import io.millrace.testing.SimulatedTime;
import io.millrace.tier.Manifests;
import io.millrace.tier.NodeTier;
import io.millrace.tier.ObjectStore;
import io.millrace.tier.TierStatus;
import io.millrace.tier.backup.OwnedStore;
import io.millrace.verticle.GatewayEnvironment;
import io.millrace.verticle.HelloVerticle;
import io.millrace.verticle.NodeGateway;
import io.millrace.verticle.NodeReportVerticle;
import io.millrace.verticle.backup.BackupEnvironment;
import io.millrace.verticle.backup.BackupVerticle;
import io.millrace.verticle.controller.ClusterEnvironment;
import io.millrace.verticle.controller.ClusterMetadataVerticle;
import io.millrace.verticle.controller.MetadataEnvironment;
import io.millrace.verticle.controller.MetadataLinks;
import io.millrace.verticle.controller.MetadataVerticle;
import io.millrace.verticle.coordinator.NodeEnvironment;
import io.millrace.verticle.link.LinkEnvironment;
import io.millrace.verticle.link.LinkStatuses;
import io.millrace.verticle.link.LinkVerticle;
import io.millrace.verticle.replication.ReplicationVerticle;
import io.millrace.verticle.restore.SimulatedRestores;
import io.millrace.verticle.restore.TrashSteps;
import io.millrace.verticle.shard.BatchCheck;
import io.millrace.verticle.shard.BatchedTierCommits;
import io.millrace.verticle.shard.LogVerticle;
import io.millrace.verticle.shard.NoQueues;
import io.millrace.verticle.shard.NodeLimits;
import io.millrace.verticle.shard.ReplicationEnvironment;
import io.millrace.verticle.shard.ShardEnvironment;
import io.millrace.verticle.shard.TierEnvironment;
import io.millrace.verticle.shard.TopicMeters;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One run of a broker on an {@link OperatedNode}: the parts of {@link Server} that keep records and
 * metadata, started and stopped in its order. Its steps block, so here they are chained instead.
 */
final class NodeProcess implements ObserverMetadataLog.OwnerThread {
  private static final long MANIFEST_SYNC_MS = 5_000;
  private static final long RESERVE_BYTES = 16 * 1024;
  private static final long HAND_OVER_MS = 8_000;
  private static final int REQUEST_TIMEOUT_MS = 5_000;

  private final OperatorWorld world;
  private final OperatedNode node;
  private final SimulatedDisk disk;
  private final SettingValues settings;
  private final BusLimits limits;
  private final boolean clustered;
  private final SimulatedVertx loop;
  private final LatestImage latest = new LatestImage();
  private final UnservedPartitions unserved = new UnservedPartitions();
  private final TierStatus tierStatus = new TierStatus(Metrics.NONE);
  private final Gauges gauges = new Gauges();
  private final List<Admission> admissions;
  private final ArrayDeque<VerticleBase> deployed = new ArrayDeque<>();

  private final Mirrors mirrors;
  private final SimulatedThreads threads;
  private TypedBus bus;
  private LoopBus calls;
  private DataDirectory directory;
  private NodeFiles files;
  private StoredPartitions stored;
  private @Nullable SimulatedJoin joining;
  private @Nullable ClusterMetadataVerticle clusterMetadata;
  private @Nullable SimulatedEndpoint endpoint;
  private MetadataClient metadata;
  private PartitionClient partitions;
  private ScrubCycle scrubCycle;
  private boolean ready;

  NodeProcess(OperatorWorld world, OperatedNode node) {
    this.world = world;
    this.node = node;
    this.disk = node.disk();
    this.mirrors = new Mirrors(link -> world.link().orElseThrow().source().reachedFrom(this));
    this.settings = BrokerSettings.of(node.settings());
    this.limits = BusLimits.of(settings);
    this.clustered = ClusterConfig.isWanted(settings);
    this.admissions =
        Stream.generate(limits::newAdmission)
            .limit(settings.get(ServerSettings.LOG_SHARDS))
            .toList();
    this.loop =
        new SimulatedVertx(
            world.time(),
            (address, frame) -> world.send(node, address, frame),
            event -> world.runOn(node, event));
    this.threads = world.threadsOf(loop);
  }

  SimulatedVertx loop() {
    return loop;
  }

  boolean isReady() {
    return ready;
  }

  /** The image that the shards have applied. */
  ClusterImage image() {
    return latest.get();
  }

  MetadataClient metadata() {
    return metadata;
  }

  /** The client of the partitions that this node leads. */
  PartitionClient partitions() {
    return partitions;
  }

  SimulatedEndpoint endpoint() {
    return Objects.requireNonNull(endpoint);
  }

  Lease lease() {
    return clusterMetadata == null ? Lease.ALWAYS : clusterMetadata.replication().lease();
  }

  /** The problems of nodes and partitions in this node's report for {@code why}. */
  List<Problem> problems() {
    List<Problem> problems =
        new ArrayList<>(new UnleasedLeader(node.id(), lease()).problems(image()));
    problems.addAll(
        new ReplicationRules(image(), unserved.all(), new NodeSettings(settings, this::image), 50)
            .examine(""));
    problems.addAll(
        new StoreProblems(node.id(), settings, this::storeStatus, any -> OptionalLong.empty(), node)
            .problems(image()));
    return problems;
  }

  /** Only the uploads, which tell of the partitions that wait for the store. */
  private StoreStatus storeStatus() {
    List<StoreStatus.Upload> uploads =
        tierStatus.uploads().stream()
            .map(
                each ->
                    new StoreStatus.Upload(
                        each.name(),
                        each.lagBytes(),
                        each.lagMs(),
                        each.storedBytes(),
                        each.problem(),
                        each.stall()))
            .toList();
    return new StoreStatus(
        uploads,
        List.of(),
        Optional.empty(),
        tierStatus.damagedObjects(),
        Optional.empty(),
        OptionalLong.empty());
  }

  /** Whether {@code why} reports an unusable replica here, for which it advises a restart. */
  boolean hasOfflineReplica() {
    return unserved.offline().values().stream().anyMatch(reason -> !reason.contains("accept-loss"));
  }

  DataDirectory directory() {
    return directory;
  }

  /** The folders that {@code why} reports as set aside. */
  List<StrayDirectory> strays() {
    try {
      return directory.kept().strays();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  double gauge(String name) {
    return gauges.value(name);
  }

  /** Its name in the metadata log of a cluster. */
  Optional<MemberId> member() {
    return joining().flatMap(SimulatedJoin::identity).map(ClusterIdentity::self);
  }

  Optional<SimulatedJoin> joining() {
    return Optional.ofNullable(joining);
  }

  long deadline(long ms) {
    return node.monotonicNanos() + ms * SimulatedTime.MS;
  }

  @Override
  public void execute(Runnable task) {
    loop.execute(task);
  }

  @Override
  public void after(long delayMs, Runnable task) {
    loop.after(delayMs, task);
  }

  void start() {
    execute(
        () ->
            step(this::openDirectory)
                .compose(opened -> step(clustered ? this::startInCluster : this::startAlone))
                .onFailure(this::giveUp)
                .onSuccess(started -> execute(this::onStarted)));
  }

  private static Future<?> step(Callable<Future<?>> step) {
    return SimulatedVertx.attempt(step).compose(done -> done);
  }

  private void giveUp(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (!(cause instanceof StreamException || cause instanceof IOException)) {
      world.fail(
          "NoUnexpectedError: node %s: %s at %s", node.id(), cause, List.of(cause.getStackTrace()));
    }
    execute(() -> node.onRefused(cause));
  }

  private Future<?> deploy(VerticleBase verticle) {
    deployed.push(verticle);
    return loop.deploy(verticle);
  }

  private Future<?> openDirectory() throws IOException {
    directory = DataDirectory.open(disk, OperatedNode.DATA, node);
    directory.trash().configure(TrashLimits.of(settings), node);
    directory.trash().listen(node.removals());
    files =
        NodeFiles.open(
            DiskMetadataDirectory.nodeDisk(directory.disk(), OperatedNode.DATA), directory);
    stored = StoredPartitions.check(directory, directory.disk(), RESERVE_BYTES);
    directory.useJournal(
        settings.get(LogSettings.LOG_WRITE_JOURNAL_BYTES), world.random().nextLong(), node);
    world.journals().onReplayed(directory.replay().restoredBytes());
    return Future.succeededFuture();
  }

  private void openBus(TypedBus opened) {
    bus = opened;
    calls = LoopBus.open(loop.vertx(), bus, node, limits);
    metadata = new BusMetadataClient(calls, latest, REQUEST_TIMEOUT_MS, unserved);
    loop.vertx()
        .setPeriodic(MANIFEST_SYNC_MS, timer -> step(this::syncManifest).onFailure(this::giveUp));
  }

  private Future<?> syncManifest() throws IOException {
    files.sync();
    return Future.succeededFuture();
  }

  /** Discovery is not simulated: every node has a route to every other. */
  private record AllPeers(String selfKey) implements Peers {
    @Override
    public boolean hasRoute(String key) {
      return true;
    }
  }

  private Future<?> startAlone() throws IOException {
    openBus(new TypedBus(loop.vertx()));
    FileMetadataLog log = files.openAlone(settings, this::execute, this::execute);
    Membership membership =
        Membership.decide(
            files.identity().map(known -> new Membership(known.clusterId(), known.nodeId())),
            node.id().value(),
            log.recovered(),
            world.random());
    startShards(ReplicationEnvironment.ALONE);
    return deploy(new MetadataVerticle(environment(log, membership), Metrics.NONE))
        .compose(
            active ->
                step(
                    () -> {
                      files.keepAlone(membership, world.random());
                      return onRecovered();
                    }));
  }

  private Future<?> startInCluster() throws IOException {
    ClusterStart start = files.startInCluster(world.random());
    String key = Addresses.keyOfDirectory(start.directoryId());
    openBus(new TypedBus(loop.vertx(), new AllPeers(key), 1 << 20, Metrics.NONE));
    joining =
        new SimulatedJoin(
            world, node, start, calls, settings.get(ClusterSettings.CLUSTER_BOOTSTRAP));
    deploy(new HelloVerticle(bus, key, () -> joining.hello(image())));
    return joining.join().compose(joined -> step(() -> startAsMember(joined, start)));
  }

  private Future<?> startAsMember(ClusterIdentity joined, ClusterStart start) throws IOException {
    RegistrationRecord registration = start.registration(world.random());
    stored.inUseBeforeRecovery();
    MetadataLinks links =
        new MetadataLinks(loop.vertx(), bus, limits, node, joined.self(), this::sources);
    RaftConfig config =
        new RaftConfig(
            files.place().metadataPath(),
            joined.self(),
            new LogMembers(Set.of(joined.founder()), Set.of()),
            settings,
            start.history(settings));
    ClusterMetadataLog log =
        SimulatedLogs.open(
            config,
            files.metadata(),
            links.transport(),
            links.source(),
            this,
            world.time(),
            () -> disk.setCapacityBytes(Long.MAX_VALUE));
    links.serve(log.source());
    clusterMetadata =
        new ClusterMetadataVerticle(
            environment(log, joined.membership()), clusterEnvironment(joined, registration));
    startShards(clusterMetadata.replication());
    return deploy(clusterMetadata)
        .compose(active -> step(this::onRecovered))
        .compose(
            recovered ->
                deploy(
                    new NodeGateway(
                        new GatewayEnvironment(
                            MemoryPlan.ofProcess(settings),
                            node.id(),
                            bus,
                            limits,
                            admissions,
                            latest,
                            image -> {},
                            node))))
        .compose(opened -> deploy(new ReplicationVerticle(bus, node.id(), admissions.size())));
  }

  /** The nodes that may have the metadata log, voters first. */
  private Collection<NodeId> sources() {
    Set<NodeId> sources = new LinkedHashSet<>(image().voters());
    world.others(node).forEach(other -> sources.add(other.id()));
    return sources;
  }

  private MetadataEnvironment environment(MetadataLog log, Membership membership) {
    return new MetadataEnvironment(
        world.history().watch(log, node, this),
        membership,
        bus,
        limits,
        latest,
        admissions.size(),
        settings,
        node,
        world.random(),
        context -> {},
        this::giveUp,
        new StateMemory(settings.get(ServerSettings.STATE_MEMORY_BYTES)),
        false);
  }

  private ClusterEnvironment clusterEnvironment(
      ClusterIdentity joined, RegistrationRecord registration) {
    return new ClusterEnvironment(
        new BrokerRegistration(
            node.id(),
            joined.self().directoryId(),
            Optional.empty(),
            listeners(),
            MetadataState.SUPPORTED_VERSION,
            stored.hasLostRecords(),
            registration.own(),
            stored.synced()),
        registration,
        joined.isFounder(),
        directory -> Optional.empty(),
        probed ->
            calls
                .later(2)
                .map(later -> world.refuses(node, new NodeId(Integer.parseInt(probed.host())))),
        hints -> {},
        gauges,
        this::positions);
  }

  private List<BrokerEndpoint> listeners() {
    BrokerEndpoint ofBus = new BrokerEndpoint(BrokerListener.BUS, node.id().toString(), 7801);
    return world.hasEndpoints()
        ? List.of(ofBus, SimulatedEndpoint.addressOf(node.id()))
        : List.of(ofBus);
  }

  private Future<Map<PartitionId, ReplicaPosition>> positions(List<PartitionId> wanted) {
    return new BusPartitionClient(calls, admissions, () -> 0)
        .describeLogs(wanted, deadline(2_000))
        .map(reply -> reply.positions(wanted));
  }

  private TierEnvironment openTier() throws IOException {
    Path cache = OperatedNode.DATA.resolve("remote-cache");
    disk.delete(cache);
    ObjectStore store = world.store().client();
    return new TierEnvironment(
        settings,
        new NodeTier(
            new OwnedStore(store, () -> image().tiers().owner()),
            store,
            new Manifests(),
            directory.disk(),
            cache,
            tierStatus,
            node,
            new RetentionClock(node),
            world.random()::nextLong),
        new BatchedTierCommits(metadata::execute, this::after));
  }

  /** Begins a cycle now, for which a real node waits up to a day. */
  void beginScrubCycle() {
    scrubCycle.start(Optional.empty(), progress -> {}, node.monotonicNanos());
  }

  private void startShards(ReplicationEnvironment replication) throws IOException {
    TierEnvironment tiers = openTier();
    PartitionLogs logs = new DirectoryLogs(stored, node.id(), LogLimits.of(settings), node);
    TopicMeters meters = new TopicMeters(Metrics.NONE);
    NodeCompaction compaction =
        new NodeCompaction(settings, Metrics.NONE, world.random()::nextLong);
    NodeKeyIndexes keyIndexes = TestKeyIndexes.roomy();
    NodeLimits ofNode = new NodeLimits(settings, admissions.size(), node);
    scrubCycle = ofNode.scrubCycle();
    beginScrubCycle();
    for (int shard = 0; shard < admissions.size(); shard++) {
      deploy(
              new LogVerticle(
                  new ShardEnvironment(
                      shard,
                      admissions.size(),
                      node.id(),
                      bus,
                      logs,
                      settings,
                      node,
                      Metrics.NONE,
                      meters,
                      compaction,
                      keyIndexes,
                      replication,
                      this::transactions,
                      BatchCheck.NONE,
                      unserved,
                      mirrors,
                      NoQueues.environment(),
                      tiers,
                      ofNode)))
          .onFailure(this::giveUp);
    }
  }

  TransactionClient transactions() {
    return new BusTransactionClient(
        calls, metadata, BusGroupClient.newAdmission(settings), settings, false);
  }

  private Future<?> onRecovered() throws IOException {
    stored.recovered(image(), node.id());
    return Future.succeededFuture();
  }

  private void onStarted() {
    partitions =
        clustered
            ? BusPartitionClient.ofLeader(calls, admissions, node.id(), latest)
            : new BusPartitionClient(calls, admissions, () -> image().version());
    TrashSteps steps = restores().steps(directory);
    Map<String, NodeReportVerticle.Source> reports = new HashMap<>(steps.reports());
    Optional<LinkVerticle> links = world.link().map(linked -> links(reports));
    deploy(new NodeReportVerticle(bus, node.id(), () -> reports)).onFailure(this::giveUp);
    links.ifPresent(verticle -> deploy(verticle).onFailure(this::giveUp));
    if (world.hasEndpoints()) {
      startEndpoint();
    } else {
      startBackup();
    }
    ready = true;
    node.onReady();
  }

  private void startEndpoint() {
    NodeEnvironment environment =
        new NodeEnvironment(
            node.id(), bus, limits, admissions, latest, settings, node, Metrics.NONE);
    endpoint = new SimulatedEndpoint(this, environment, calls);
    endpoint.verticles().forEach(verticle -> deploy(verticle).onFailure(this::giveUp));
  }

  /** Runs {@code topic restore} from the trash; no result comes if the process ends. */
  Future<TopicRestoreReport> restore(RestoreRequest request) {
    return restores().run(request, world.random());
  }

  private SimulatedRestores restores() {
    return new SimulatedRestores(
        loop.vertx().getOrCreateContext(),
        metadata,
        BusPartitionClient.ofCluster(calls, admissions, node.id(), latest),
        new BusNodeReportClient(calls, node.id(), latest::get),
        threads,
        node);
  }

  private void startBackup() {
    BackupEnvironment environment =
        new BackupEnvironment(
            node.id(),
            settings,
            TestClients.of(
                metadata, BusPartitionClient.ofCluster(calls, admissions, node.id(), latest), null),
            world.store().client(),
            1 << 20,
            threads,
            node);
    deploy(new BackupVerticle(() -> environment)).onFailure(this::giveUp);
  }

  /** Without group coordinators, since the source has no groups. */
  private LinkVerticle links(Map<String, NodeReportVerticle.Source> reports) {
    LinkVerticle links =
        new LinkVerticle(
            () ->
                new LinkEnvironment(
                    loop.vertx().getOrCreateContext(),
                    node.id(),
                    settings,
                    TestClients.of(
                        metadata,
                        BusPartitionClient.ofCluster(calls, admissions, node.id(), latest),
                        new NoGroups(),
                        null,
                        null,
                        null,
                        new BusNodeReportClient(calls, node.id(), latest::get)),
                    mirrors,
                    node));
    LinkStatuses statuses = new LinkStatuses(latest::get, mirrors, links::statuses, node);
    reports.put(LinkReport.NAME, about -> Future.succeededFuture(statuses.report(about)));
    return links;
  }

  /** Stops as at SIGTERM; a process that is still starting just ends. */
  void stop() {
    if (!ready) {
      node.kill();
      return;
    }
    ready = false;
    execute(
        () ->
            Future.any(
                    clusterMetadata == null ? Future.succeededFuture() : clusterMetadata.handOver(),
                    calls.later(HAND_OVER_MS))
                .transform(handedOver -> undeploy(true))
                .compose(allClosed -> step(() -> closeDirectory(allClosed)))
                .onComplete(closed -> execute(node::kill)));
  }

  /** Completes with whether every verticle stopped without a failure. */
  private Future<Boolean> undeploy(boolean cleanSoFar) {
    return deployed.isEmpty()
        ? Future.succeededFuture(cleanSoFar)
        : loop.undeploy(deployed.pop())
            .transform(stopped -> undeploy(cleanSoFar && stopped.succeeded()));
  }

  private Future<?> closeDirectory(boolean allClosed) throws IOException {
    files.close();
    stored.close(allClosed);
    return Future.succeededFuture();
  }

  void end() {
    ready = false;
    loop.end();
    if (endpoint != null) {
      endpoint.stop();
    }
  }
}
