package io.millrace.server;

import io.millrace.bus.BusLimits;
import io.millrace.bus.client.CommandClient;
import io.millrace.bus.client.NodeClients;
import io.millrace.bus.client.TransactionClient;
import io.millrace.bus.report.ComparisonReport;
import io.millrace.bus.report.DiskProbeReport;
import io.millrace.bus.report.ErasureReport;
import io.millrace.bus.report.JournalReport;
import io.millrace.bus.report.LinkReport;
import io.millrace.bus.report.MoveReport;
import io.millrace.bus.report.StartReport;
import io.millrace.bus.report.StoreReport;
import io.millrace.bus.report.TrashReport;
import io.millrace.bus.report.UndoReport;
import io.millrace.cli.common.ServerStarter;
import io.millrace.diagnosis.BackupStatus;
import io.millrace.diagnosis.ControllerProblems;
import io.millrace.diagnosis.DiskLatencyProblems;
import io.millrace.diagnosis.DownloadNotes;
import io.millrace.diagnosis.DuplicateNodes;
import io.millrace.diagnosis.ErasureProblems;
import io.millrace.diagnosis.EvadableTickets;
import io.millrace.diagnosis.EventLog;
import io.millrace.diagnosis.KeyIndexProblems;
import io.millrace.diagnosis.KeyScanProblems;
import io.millrace.diagnosis.ListenerProblems;
import io.millrace.diagnosis.MemoryProblems;
import io.millrace.diagnosis.MessageIdProblems;
import io.millrace.diagnosis.MissingReplicas;
import io.millrace.diagnosis.OlderBackups;
import io.millrace.diagnosis.ProblemSource;
import io.millrace.diagnosis.Readers;
import io.millrace.diagnosis.RebalanceLog;
import io.millrace.diagnosis.RetentionProblems;
import io.millrace.diagnosis.SingleLogProblems;
import io.millrace.diagnosis.SlowNetwork;
import io.millrace.diagnosis.StateNearBudget;
import io.millrace.diagnosis.StoreProblems;
import io.millrace.diagnosis.StrayRecords;
import io.millrace.diagnosis.UncheckedIds;
import io.millrace.diagnosis.UnleasedLeader;
import io.millrace.diagnosis.UnreportedDisks;
import io.millrace.diagnosis.VolatileVolume;
import io.millrace.endpoint.Listener;
import io.millrace.endpoint.NodeState;
import io.millrace.endpoint.http.HttpEndpoint;
import io.millrace.endpoint.kafka.listener.KafkaEndpoint;
import io.millrace.endpoint.tcp.TcpEndpoint;
import io.millrace.log.Disk;
import io.millrace.log.NioDisk;
import io.millrace.log.keys.NodeKeyIndexes;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.model.config.LoggerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.image.BrokerEndpoint;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.limit.StateMemory;
import io.millrace.model.memory.MemoryPlan;
import io.millrace.partition.MessageIdMemory;
import io.millrace.protocol.kafka.ConsumerProtocolCodec;
import io.millrace.schema.LatestSchemas;
import io.millrace.schema.SchemaValidation;
import io.millrace.verticle.NodeReportVerticle;
import io.millrace.verticle.backup.StoreStatuses;
import io.millrace.verticle.controller.DiskHealth;
import io.millrace.verticle.coordinator.NodeEnvironment;
import io.millrace.verticle.diagnosis.DiagnosisEnvironment;
import io.millrace.verticle.diagnosis.NodeDiagnosis;
import io.millrace.verticle.restore.NodeRestores;
import io.millrace.verticle.shard.BatchCheck;
import io.millrace.verticle.shard.NodeLoad;
import io.millrace.verticle.shard.ReplicationEnvironment;
import io.millrace.verticle.shard.ShareEnvironment;
import io.netty.util.internal.PlatformDependent;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A broker: its parts in the order in which they start, endpoints last. SIGTERM stops them in
 * reverse: the node reports that it is not ready, clients are told to disconnect, connections are
 * closed once their requests are answered, the logs are synced and closed, and the clean marker is
 * written last.
 *
 * <p>It makes the parts and hands them to each other, which is why it knows all of them.
 *
 * <p>Threading: started on one thread; stopped on the thread of the signal or on one of its own.
 */
public final class Server implements ServerStarter.Running, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Server.class);

  private final SettingValues settings;
  private final Map<String, String> origins;
  private final NodeState state = new NodeState();
  private final StateMemory memory;
  private final DataDirectoryStep data;
  private final JournalStep journal;
  private final VertxStep loops;
  private final MetadataLogStep metadataLog;
  private final MetadataStep metadata;
  private final AccessStep access;
  private final StoreStep store;
  private final LinkStep links;
  private final BackupStep backup;
  private final EventLoopClients clients;
  private final Endpoints endpoints;
  private final EndpointStep<TcpEndpoint> tcp;
  private final EndpointStep<HttpEndpoint> http;
  private final List<EndpointStep<KafkaEndpoint>> kafka;
  private final EndpointStep<HttpEndpoint> schemaRegistry;
  private final LatestSchemas schemas = new LatestSchemas();
  private final TimeSource coordinatorTime;
  private final EventLog events = new EventLog(TimeSource.SYSTEM);
  private final RebalanceLog rebalances = new RebalanceLog(TimeSource.SYSTEM);
  private final Readers readers = new Readers();
  private final LogLevels logLevels = new LogLevels(LoggerFactory.getILoggerFactory());
  private final StartSequence sequence;
  private final AtomicBoolean stopping = new AtomicBoolean();
  private final CompletableFuture<Integer> exitCode = new CompletableFuture<>();
  private final long createdNanos = System.nanoTime();
  private long readyMs;

  private Server(
      SettingValues settings,
      Map<String, String> origins,
      ListedUsers users,
      Function<Path, Disk> volumes,
      TimeSource coordinatorTime) {
    this.coordinatorTime = coordinatorTime;
    this.origins = origins;
    this.settings = settings;
    MemoryPlan plan = MemoryPlan.ofProcess(settings, PlatformDependent.maxDirectMemory());
    this.memory = plan.newStateMemory();
    BusLimits limits = BusLimits.of(settings);
    this.data = new DataDirectoryStep(settings, volumes);
    this.journal = new JournalStep(settings, data);
    this.loops = new VertxStep(settings, plan, data);
    JoinStep joining = new JoinStep(settings, origins, data, loops, limits, this::image);
    this.metadataLog = new MetadataLogStep(settings, data, loops, joining, limits, this::image);
    this.store = new StoreStep(settings, loops, this::image);
    this.links = new LinkStep(settings, loops, metadataLog::self, this::image, this::clients);
    this.backup =
        new BackupStep(settings, data, loops, store, memory, metadataLog::self, this::clients);
    ShardsStep shards =
        new ShardsStep(
            settings,
            limits,
            data,
            loops,
            metadataLog,
            this::replication,
            this::transactions,
            schemaCheck(schemas),
            links.mirrors(),
            new ShareEnvironment(memory, this::clients),
            store);
    this.metadata = metadataStep(joining, shards, limits);
    this.clients = new EventLoopClients(settings, metadataLog, shards, metadata, limits);
    this.access =
        new AccessStep(settings, users, data, journal, loops, metadata, clients, this::nodeId);
    this.endpoints =
        new Endpoints(
            settings,
            state,
            loops,
            metadataLog,
            metadata,
            access,
            clients,
            schemas,
            readers,
            logLevels,
            links::acls,
            restores(),
            this::ownListeners);
    this.tcp = new EndpointStep<>(Listener.TCP, loops, settings, endpoints::tcp);
    this.http =
        new EndpointStep<>(Listener.HTTP, loops, settings, () -> endpoints.http(Listener.HTTP));
    this.kafka = EndpointStep.ofKafka(loops, settings, endpoints::kafka);
    this.schemaRegistry =
        new EndpointStep<>(
            Listener.SCHEMA_REGISTRY,
            loops,
            settings,
            () -> endpoints.http(Listener.SCHEMA_REGISTRY));
    this.sequence = new StartSequence(steps(joining, shards, limits));
  }

  private MetadataStep metadataStep(JoinStep joining, ShardsStep shards, BusLimits limits) {
    return new MetadataStep(
        settings, data, loops, joining, metadataLog, shards, limits, memory, this::metadataFailed);
  }

  private List<BrokerEndpoint> ownListeners() {
    return AdvertisedEndpoints.ofSingleNode(settings, i -> kafka.get(i).port(), http.port());
  }

  private NodeRestores restores() {
    Executor daemon = restore -> RestoreStep.thread(restore).start();
    return new NodeRestores(settings, () -> store.store().uploads(), daemon, TimeSource.SYSTEM);
  }

  private List<StartStep> steps(JoinStep joining, ShardsStep shards, BusLimits limits) {
    Supplier<NodeEnvironment> node = () -> environment(settings, shards, limits);
    RestoreStep restores = new RestoreStep(loops, data, this::image);
    List<StartStep> first =
        List.of(
            data,
            journal,
            loops,
            joining,
            metadataLog,
            store,
            shards,
            metadata,
            new GatewayStep(loops, metadataLog, shards, metadata, limits),
            CoordinatorStep.ofGroups(loops, node, this::onRebalance, memory),
            CoordinatorStep.ofTransactions(loops, node, memory),
            CoordinatorStep.ofShares(loops, node, memory),
            CoordinatorStep.ofSchemas(loops, node, schemas, memory),
            access,
            restores,
            new NodeReportStep(loops, metadataLog, () -> reports(shards, restores)),
            new SplitStep(loops, metadataLog::self, this::clients),
            links,
            backup);
    List<EndpointStep<?>> listeners = new ArrayList<>(List.of(tcp, http));
    listeners.addAll(kafka);
    listeners.add(schemaRegistry);
    List<StartStep> last =
        List.of(
            new ListenerStopStep(listeners),
            new PresenceStep(loops, endpoints::presenceSweeper),
            new LeadershipTransferStep(settings, metadata, endpoints::moveMembers));
    return Stream.of(first, listeners, last).<StartStep>flatMap(List::stream).toList();
  }

  private NodeEnvironment environment(SettingValues settings, ShardsStep shards, BusLimits limits) {
    return new NodeEnvironment(
        metadataLog.self(),
        shards.bus(),
        limits,
        shards.admissions(),
        metadata.latest(),
        settings,
        coordinatorTime,
        loops.metrics());
  }

  /**
   * Starts a broker, which reports that it is ready after {@link #toReady}. From then on SIGTERM
   * stops it cleanly and ends the process with code 0.
   *
   * @throws StreamException if it cannot start, with a line for each problem
   */
  public static Server start(Optional<Path> configFile, List<String> flags) {
    FatalErrors.watchThreads();
    Configuration configuration = Configuration.load(configFile, System.getenv(), flags);
    configuration.warnings().forEach(LOG::warn);
    Preloading.begin(configuration.settings());
    Server server =
        new Server(
            configuration.settings(),
            configuration.origins(),
            configuration.users(),
            NioDisk::at,
            TimeSource.SYSTEM);
    ConsoleLogging.useQueue();
    Runtime.getRuntime().addShutdownHook(new Thread(ConsoleLogging::flush, "flush-log"));
    try {
      server.startParts();
    } finally {
      ConsoleLogging.flush();
    }
    Runtime.getRuntime().addShutdownHook(new Thread(server::onSignal, "stop"));
    return server;
  }

  /**
   * Starts a broker inside another program, which closes it; returns when it is ready.
   *
   * @throws StreamException if it cannot start
   */
  public static Server open(SettingValues settings) {
    return open(settings, Map.of(), ListedUsers.NONE);
  }

  static Server open(SettingValues settings, Map<String, String> origins, ListedUsers users) {
    return open(settings, origins, users, NioDisk::at, TimeSource.SYSTEM);
  }

  static Server open(
      SettingValues settings,
      Map<String, String> origins,
      ListedUsers users,
      Function<Path, Disk> volumes,
      TimeSource coordinatorTime) {
    Server server = new Server(settings, origins, users, volumes, coordinatorTime);
    server.startParts();
    server.toReady();
    return server;
  }

  @Override
  public SettingValues settings() {
    return settings;
  }

  @Override
  public int tcpPort() {
    return tcp.port();
  }

  @Override
  public int httpPort() {
    return http.port();
  }

  /** The port of a listener, -1 if it is off. */
  public int port(Listener listener) {
    return switch (listener) {
      case TCP -> tcp.port();
      case HTTP -> http.port();
      case KAFKA -> kafka.get(0).port();
      case SCHEMA_REGISTRY -> schemaRegistry.port();
    };
  }

  /** Runs a command with the controller's interface, past access control. */
  <T> Future<T> command(Function<CommandClient, Future<T>> command) {
    Promise<CommandClient> onLoop = Promise.promise();
    Future<T> result = onLoop.future().compose(command);
    loops.vertx().runOnContext(now -> onLoop.complete(clients().metadata()));
    return result;
  }

  /** Stops the broker as SIGTERM does; returns when its data is synced and closed. */
  @Override
  public void close() {
    stop(0);
  }

  private void startParts() {
    NodeSettings inForce = NodeSettings.of(settings, metadataLog::self, this::image);
    metadata.latest().onChange(() -> logLevels.follow(inForce.logLevels()));
    metadata.latest().onChange(links::onImage);
    try {
      sequence.start();
    } catch (StreamException e) {
      throw e;
    } catch (Exception e) {
      throw new StreamException(
          ErrorCode.UNKNOWN_SERVER_ERROR, "the broker did not start: " + e, e);
    }
    loops.vertx().runOnContext(now -> clients.ofContext().abandoned().abort());
    endpoints.measure();
    ConsoleLogging.measure(loops.metrics());
    memory.measure(loops.metrics());
    loops.memory().measure(loops.metrics());
    new ListenerProblems(metadataLog.self())
        .problems(image())
        .forEach(problem -> LOG.warn("{} {}", problem.text(), problem.todo()));
    journal.onReady();
  }

  @Override
  public void toReady() {
    if (!stopping.get()) {
      state.toReady();
    }
    readyMs = (System.nanoTime() - createdNanos) / 1_000_000;
  }

  private int nodeId() {
    return metadataLog.self().value();
  }

  private ClusterImage image() {
    return metadata.latest().get();
  }

  private ReplicationEnvironment replication() {
    return metadata.replication();
  }

  private NodeClients clients() {
    return clients.current();
  }

  private TransactionClient transactions() {
    return clients.current().transactions();
  }

  /** This node's reports on itself. */
  private Map<String, NodeReportVerticle.Source> reports(ShardsStep shards, RestoreStep restores) {
    NodeLoad load =
        new NodeLoad(
            loops.vertx(),
            shards.topicMeters(),
            loops.memory(),
            data.directory().path(),
            metadata.latest(),
            TimeSource.SYSTEM);
    StoreStatuses stores =
        new StoreStatuses(
            store.store(), shards.tierStatus(), backup::status, settings, TimeSource.SYSTEM);
    stores.measure(loops.metrics());
    NodeDiagnosis diagnosis =
        new NodeDiagnosis(
            new DiagnosisEnvironment(
                loops.vertx(),
                metadataLog.self(),
                settings,
                clients.current(),
                clients.ofContext().blockingTransactions(),
                new ConsumerProtocolCodec(),
                events,
                rebalances,
                access.logins().journal().refusals(),
                readers,
                access.quotas()::pauses,
                shards.topicMeters(),
                shards.unserved()::offline,
                problemSources(shards, stores),
                loops.certificates(),
                data.directory().path(),
                TimeSource.SYSTEM));
    diagnosis.measure(loops.metrics(), replication().lease());
    Map<String, NodeReportVerticle.Source> reports = new HashMap<>(load.reports());
    reports.putAll(diagnosis.reports());
    reports.putAll(restores.reports());
    reports.putAll(endpoints.reports());
    reports.put(
        JournalReport.NAME,
        topic -> loops.vertx().executeBlocking(() -> journal.report(topic), false));
    reports.put(
        UndoReport.NAME,
        any ->
            loops
                .vertx()
                .executeBlocking(
                    () -> new UndoReport(data.directory().trash().whyKeepsNothing()).toJson(),
                    false));
    reports.put(LinkReport.NAME, links::report);
    reports.put(ComparisonReport.NAME, links::compare);
    reports.put(
        MoveReport.NAME,
        any ->
            loops
                .vertx()
                .executeBlocking(() -> MoveReport.of(replication().moves()).toJson(), false));
    reports.put(
        TrashReport.NAME,
        new NodeTrash(loops.vertx(), metadataLog.self(), data.directory(), this::image));
    reports.putAll(new NodeSegments(loops.vertx(), data.directory()).byName());
    reports.put(ErasureReport.NAME, erasureReports());
    reports.put(
        StoreReport.NAME,
        any ->
            loops.vertx().executeBlocking(() -> StoreReport.of(stores.status()).toJson(), false));
    reports.put(StartReport.NAME, any -> Future.succeededFuture(startReport().toJson()));
    reports.put(DiskProbeReport.NAME, about -> Future.succeededFuture(probeReport(about).toJson()));
    return reports;
  }

  private DiskProbeReport probeReport(String about) {
    return new DiskProbeReport(metadata.diskHealth().answer(DiskProbeReport.hangIn(about)));
  }

  private NodeErasureReports erasureReports() {
    return new NodeErasureReports(
        loops.vertx(),
        metadataLog.self(),
        data.directory(),
        data.partitions().erasures(),
        () ->
            new OlderBackups(
                image(),
                backup.status().map(BackupStatus::erasedBelow).orElse(Map.of()),
                settings));
  }

  private StartReport startReport() {
    return new StartReport(
        settings.given(),
        origins,
        LoggerSettings.of(LoggerSettings.ROOT).format(logLevels.rootAtStart()),
        List.copyOf(logLevels.all().keySet()));
  }

  private List<ProblemSource> problemSources(ShardsStep shards, StoreStatuses stores) {
    NodeKeyIndexes keys = shards.keyIndexes();
    List<ProblemSource> sources = new ArrayList<>();
    sources.add(new MissingReplicas());
    sources.add(new UnleasedLeader(metadataLog.self(), replication().lease()));
    sources.add(new ControllerProblems(metadataLog.self(), metadata::decisionFailures));
    sources.add(new SingleLogProblems(metadata::singleLogElections));
    sources.add(new UnreportedDisks(metadataLog.self(), metadata::overdueDiskReports));
    DiskHealth disk = metadata.diskHealth();
    sources.add(
        image ->
            new DiskLatencyProblems(
                    metadataLog.self(), disk.latency(), disk.isQuick(), disk.hangs())
                .problems(image, TimeSource.SYSTEM.wallClockMs()));
    sources.add(new SlowNetwork(metadataLog.self(), loops::replicationFrom));
    sources.add(
        image ->
            loops.certificates().problems(metadataLog.self(), image, loops::rejectedCertificateOf));
    sources.add(
        new DuplicateNodes(metadataLog.self(), () -> loops.duplicatesOf(metadataLog.self())));
    sources.add(new VolatileVolume(metadataLog.self(), data.fileSystem()));
    sources.add(new EvadableTickets(metadataLog.self(), access.logins()::hasWarnedOfTickets));
    sources.add(new RetentionProblems());
    sources.add(new ListenerProblems(metadataLog.self()));
    sources.add(new StrayRecords(metadataLog.self(), data.directory().kept()::strays));
    sources.add(new StateNearBudget(memory, metadataLog::self));
    sources.add(image -> endpoints.socketLoad().problems());
    sources.add(new MemoryProblems(metadataLog.self(), loops.memory(), TimeSource.SYSTEM));
    sources.add(
        new ErasureProblems(metadataLog.self(), data.partitions().erasures()::unreadBatches));
    sources.add(new KeyIndexProblems(metadataLog.self(), keys::statuses, keys.limitBytes()));
    sources.add(
        new KeyScanProblems(
            () -> shards.topicMeters().repeatedKeyScans(TimeSource.SYSTEM.monotonicNanos())));
    MessageIdMemory ids = shards.messageIds();
    UncheckedIds unchecked = access.logins().journal().refusals().uncheckedIds();
    sources.add(
        new MessageIdProblems(metadataLog.self(), unchecked, ids::usedBytes, ids.ceilingBytes()));
    sources.add(links.problems());
    sources.add(new DownloadNotes(metadataLog.self(), stores::downloads));
    sources.add(
        new StoreProblems(
            metadataLog.self(),
            settings,
            stores::status,
            backup::foreignBackupMs,
            TimeSource.SYSTEM));
    return sources;
  }

  private void onRebalance(String groupId, int epoch, String cause, String repeatable) {
    events.onRebalance(groupId, epoch, cause);
    rebalances.add(groupId, repeatable);
  }

  @Override
  public String readyLine() {
    return "millrace is ready: "
        + tcp.listensOn()
        + ", "
        + http.listensOn()
        + ", "
        + String.join(", ", kafka.stream().map(EndpointStep::listensOn).toList())
        + ", data "
        + data.directory().path()
        + " ("
        + readyMs
        + " ms)";
  }

  @Override
  public int awaitStop() throws InterruptedException {
    try {
      return exitCode.get();
    } catch (ExecutionException e) {
      throw new IllegalStateException(e);
    }
  }

  private void metadataFailed(Throwable cause) {
    LOG.error("metadata log failed; stopping the broker. Remove the cause, then restart", cause);
    new Thread(() -> stop(1), "stop-after-failure").start();
  }

  private void onSignal() {
    if (stopping.get()) {
      return;
    }
    LOG.info("stopping");
    FatalErrors.nameOverwrittenJar();
    stop(0);
    Runtime.getRuntime().halt(exitCode.join());
  }

  private void stop(int code) {
    if (stopping.compareAndSet(false, true)) {
      state.toStopping();
      boolean clean = sequence.stop();
      LOG.info("stopped{}", clean ? "" : ", not cleanly");
      logLevels.follow(Map.of());
      ConsoleLogging.flush();
      exitCode.complete(clean ? code : 1);
    }
  }

  private static BatchCheck schemaCheck(LatestSchemas schemas) {
    SchemaValidation validation = new SchemaValidation(schemas);
    return BatchCheck.of(validation::refuse, schemas::newest, validation::refuseFinally);
  }
}
