package io.millrace.server;

import io.millrace.bus.presence.NodePresence;
import io.millrace.bus.presence.PresenceSweeper;
import io.millrace.bus.report.AclReport;
import io.millrace.bus.report.ClientReport;
import io.millrace.bus.report.ConnectionReport;
import io.millrace.bus.report.ReadinessReport;
import io.millrace.diagnosis.Readers;
import io.millrace.diagnosis.SocketLoad;
import io.millrace.endpoint.ConnectionLimits;
import io.millrace.endpoint.ConnectionMemory;
import io.millrace.endpoint.Listener;
import io.millrace.endpoint.ListenerServices;
import io.millrace.endpoint.NodeState;
import io.millrace.endpoint.RequestMeters;
import io.millrace.endpoint.SocketMemory;
import io.millrace.endpoint.access.AccessControl;
import io.millrace.endpoint.admin.LinkAdmin;
import io.millrace.endpoint.http.HttpEndpoint;
import io.millrace.endpoint.http.HttpServices;
import io.millrace.endpoint.http.ManualFiles;
import io.millrace.endpoint.http.ReadinessProbe;
import io.millrace.endpoint.http.SearchSlots;
import io.millrace.endpoint.kafka.FetchSessionSlots;
import io.millrace.endpoint.kafka.KafkaServices;
import io.millrace.endpoint.kafka.NodeShareSessions;
import io.millrace.endpoint.kafka.listener.KafkaEndpoint;
import io.millrace.endpoint.schema.SchemaLookups;
import io.millrace.endpoint.schema.SchemaRoutes;
import io.millrace.endpoint.schema.SchemaServices;
import io.millrace.endpoint.schema.StreamRegistry;
import io.millrace.endpoint.session.ClientBalancer;
import io.millrace.endpoint.session.CrowdLimits;
import io.millrace.endpoint.session.LoopScheduler;
import io.millrace.endpoint.session.LoopTasks;
import io.millrace.endpoint.session.NodeSessions;
import io.millrace.endpoint.session.RecordSchemas;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.SessionServices;
import io.millrace.endpoint.session.cursor.TableMemory;
import io.millrace.endpoint.session.feed.NodeFeeds;
import io.millrace.endpoint.session.group.MemberClaims;
import io.millrace.endpoint.session.handler.MessageHandlers;
import io.millrace.endpoint.session.presence.LoopPresence;
import io.millrace.endpoint.session.read.SharedReads;
import io.millrace.endpoint.session.write.EndpointProducers;
import io.millrace.endpoint.session.write.NodeProducers;
import io.millrace.endpoint.tcp.TcpEndpoint;
import io.millrace.endpoint.websocket.StreamRoutes;
import io.millrace.group.codec.KafkaGroupRecords;
import io.millrace.link.MirrorTopics;
import io.millrace.model.Lease;
import io.millrace.model.TimeSource;
import io.millrace.model.config.KafkaListener;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.ShareSettings;
import io.millrace.model.image.BrokerEndpoint;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.system.OpenFiles;
import io.millrace.protocol.kafka.ConsumerProtocolCodec;
import io.millrace.schema.LatestSchemas;
import io.millrace.schema.SchemaParser;
import io.millrace.verticle.NodeReportVerticle;
import io.millrace.verticle.restore.NodeRestores;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The makers of the endpoints, and what all connections of this node share: limits, memory, known
 * schemas.
 *
 * <p>Threading: an endpoint is made on its own event loop; what is shared is for any thread.
 */
final class Endpoints {
  private final SettingValues settings;
  private final NodeState state;
  private final VertxStep loops;
  private final MetadataLogStep identity;
  private final MetadataStep metadata;
  private final AccessStep access;
  private final EventLoopClients clients;
  private final LatestSchemas schemas;
  private final Readers readers;
  private final LogLevels logLevels;
  private final LinkAdmin.SourceAcls sourceAcls;
  private final NodeRestores restores;
  private final Supplier<List<BrokerEndpoint>> ownListeners;
  private final ConnectionLimits connections;
  private final ConnectionMemory memory;
  private final FetchSessionSlots fetchSessions;
  private final NodeShareSessions shareSessions;
  private final SearchSlots searches = new SearchSlots();
  private final ManualFiles manual = new ManualFiles();
  private final MemberClaims claims = new MemberClaims();
  private final NodeSessions nodeSessions = new NodeSessions();
  private final ClientBalancer balancer = new ClientBalancer(nodeSessions);
  private final Map<Thread, LoopScheduler> schedulers = new ConcurrentHashMap<>();
  private final NodeFeeds feeds = new NodeFeeds();
  private final TableMemory tableMemory;
  private final NodeProducers producers;
  private final NodePresence presence;

  private final SchemaParser schemaParser;
  private final SchemaLookups schemaLookups = new SchemaLookups();
  private final RecordSchemas recordSchemas;

  Endpoints(
      SettingValues settings,
      NodeState state,
      VertxStep loops,
      MetadataLogStep identity,
      MetadataStep metadata,
      AccessStep access,
      EventLoopClients clients,
      LatestSchemas schemas,
      Readers readers,
      LogLevels logLevels,
      LinkAdmin.SourceAcls sourceAcls,
      NodeRestores restores,
      Supplier<List<BrokerEndpoint>> ownListeners) {
    this.settings = settings;
    this.state = state;
    this.loops = loops;
    this.identity = identity;
    this.metadata = metadata;
    this.access = access;
    this.clients = clients;
    this.schemas = schemas;
    this.readers = readers;
    readers.setStreams(nodeSessions::risksOfSplit);
    this.logLevels = logLevels;
    this.sourceAcls = sourceAcls;
    this.restores = restores;
    this.ownListeners = ownListeners;
    this.tableMemory = new TableMemory(settings, loops.memory());
    this.connections =
        new ConnectionLimits(
            NodeSettings.of(settings, identity::self, metadata.latest()::get)::ofBroker,
            OpenFiles.ofProcess(),
            new ReplicaCount(identity::self, metadata.latest()::get),
            new SocketMemory(loops.memory()));
    this.memory = ConnectionMemory.of(settings, loops.memory());

    this.presence = new NodePresence(settings, UUID.randomUUID().toString());
    this.producers = new NodeProducers(settings, loops.memory());
    this.fetchSessions = new FetchSessionSlots(settings);
    this.shareSessions =
        new NodeShareSessions(settings.get(ShareSettings.GROUP_SHARE_MAX_SHARE_SESSIONS));
    this.schemaParser = new SchemaParser(loops.memory());
    this.recordSchemas =
        new RecordSchemas(
            schemas,
            schemaParser,
            topic -> MirrorTopics.withoutSchemas(metadata.latest().get(), topic),
            this::onWorker);
  }

  /** Adds the metrics of what connections share, and of the lease that they depend on. */
  void measure() {
    memory.measure(loops.metrics());
    tableMemory.measure(loops.metrics());
    feeds.measure(loops.metrics());
    connections.memory().measure(loops.metrics());
    loops
        .metrics()
        .gauge(
            "millrace.subscriptions.waiting",
            "Subscriptions that wait for their turn to start or to read.",
            nodeSessions::waitingSubscriptions);
    recordSchemas.measure(loops.metrics());
    Lease lease = metadata.replication().lease();
    var _ =
        loops
            .metrics()
            .gauge(
                "millrace.controller.lease.lapsed.seconds",
                "Time since this node's controller lease expired. Without a lease it serves no"
                    + " partitions, and its cluster metrics are stale.",
                () -> lease.lapsedMs() / 1_000.0);
  }

  SocketLoad socketLoad() {
    SocketMemory sockets = connections.memory();
    return new SocketLoad(
        identity.self(),
        connections.openNow(),
        sockets.usedBytes(),
        sockets.limitBytes(),
        sockets.isNearLimit(),
        nodeSessions.waitingSubscriptions(),
        nodeSessions.overloadedMs());
  }

  TcpEndpoint tcp() {
    return new TcpEndpoint(listenerServices(), this::sessions);
  }

  HttpEndpoint http(Listener kind) {
    ListenerServices listener = listenerServices();
    return new HttpEndpoint(
        new HttpServices(
            kind,
            listener,
            this::sessions,
            state,
            (sessions, bodies) ->
                kind == Listener.HTTP
                    ? List.of(
                        new StreamRoutes(loops.vertx(), listener, sessions),
                        new SchemaRoutes("/registry", schemaServices(), bodies))
                    : List.of(new SchemaRoutes("", schemaServices(), bodies)),
            loops.metrics()::scrape,
            searches,
            manual));
  }

  KafkaEndpoint kafka(KafkaListener listener) {
    return new KafkaEndpoint(
        new KafkaServices(
            listenerServices(),
            clients::current,
            fetchSessions,
            shareSessions,
            readers,
            KafkaGroupRecords::new,
            logLevels::all,
            () -> loops.vertx().executeBlocking(this::diskSpace, false),
            this::nodeId,
            state::isReady),
        listener);
  }

  private KafkaServices.DiskSpace diskSpace() throws IOException {
    FileStore disk = Files.getFileStore(Path.of(settings.get(ServerSettings.DATA_DIR)));
    return new KafkaServices.DiskSpace(disk.getTotalSpace(), disk.getUsableSpace());
  }

  private ListenerServices listenerServices() {
    return new ListenerServices(
        settings,
        connections,
        memory,
        access.logins(),
        access.quotas(),
        loops.metrics(),
        TimeSource.SYSTEM);
  }

  private SessionLoop sessions(RequestMeters meters) {
    SessionLoop sessions =
        new SessionLoop(
            sessionServices(),
            meters,
            loop ->
                new MessageHandlers(
                    new SharedReads(loop, tableMemory, feeds),
                    new EndpointProducers(loop, producers),
                    new LoopPresence(loop, presence),
                    claims,
                    new StreamRegistry(schemaServices())));
    nodeSessions.add(sessions);
    balancer.add(sessions);
    return sessions;
  }

  /** See {@link ClientBalancer#moveMembers}. */
  Future<?> moveMembers() {
    return Future.fromCompletionStage(balancer.moveMembers());
  }

  /** A sweeper for the present event loop. */
  PresenceSweeper presenceSweeper() {
    return new PresenceSweeper(clients.current(), presence, identity.self(), TimeSource.SYSTEM);
  }

  /** The reports on readiness, connections and missing ACLs, by their names. */
  Map<String, NodeReportVerticle.Source> reports() {
    return Map.of(
        AclReport.NAME,
        any -> Future.succeededFuture(accessOfThisLoop().missingAcls().toJson()),
        ReadinessReport.NAME,
        any -> Future.succeededFuture(readiness().report().toJson()),
        ClientReport.NAME,
        any ->
            Future.fromCompletionStage(balancer.report(), loops.vertx().getOrCreateContext())
                .map(ClientReport::toJson),
        ConnectionReport.NAME,
        search -> onThisLoop(nodeSessions.list(null, search)),
        ConnectionReport.DISCONNECTED,
        subject -> disconnect(null, subject),
        ConnectionReport.OF_ISSUER,
        about ->
            ConnectionReport.forIssuer(
                about, (issuer, search) -> onThisLoop(nodeSessions.list(issuer, search))),
        ConnectionReport.DISCONNECTED_BY_ISSUER,
        about -> ConnectionReport.forIssuer(about, this::disconnect),
        ConnectionReport.TICKET_ENDED,
        about -> ConnectionReport.forIssuer(about, this::endTicket));
  }

  private Future<JsonObject> endTicket(String issuer, String ticketId) {
    access.logins().expireTicket(issuer, ticketId);
    return onThisLoop(nodeSessions.endTicket(issuer, ticketId));
  }

  private Future<JsonObject> disconnect(@Nullable String issuer, String subject) {
    access.logins().expireTicketsOf(issuer, subject);
    return onThisLoop(nodeSessions.disconnect(issuer, subject));
  }

  private AccessControl accessOfThisLoop() {
    return new AccessControl(
        settings,
        clients.current().metadata(),
        access.quotas(),
        access.logins().journal(),
        access.logins().tokenNames(),
        TimeSource.SYSTEM);
  }

  private ReadinessProbe readiness() {
    return new ReadinessProbe(
        identity.self(), state, metadata.replication().lease(), metadata.latest().get());
  }

  private Future<JsonObject> onThisLoop(CompletionStage<ConnectionReport> report) {
    return Future.fromCompletionStage(report, loops.vertx().getOrCreateContext())
        .map(ConnectionReport::toJson);
  }

  /** The dependencies of the sessions on the present event loop. */
  private SessionServices sessionServices() {
    EventLoopClients.OfContext own = clients.ofContext();
    LoopTasks tasks = LoopTasks.of(loops.vertx().getOrCreateContext());
    return new SessionServices(
        settings,
        own.clients(),
        own.blockingTransactions(),
        sourceAcls,
        restores.clientOf(
            loops.vertx().getOrCreateContext(), own.clients(), own.reports(), own.backups()),
        own.transactionWriter(),
        new ConsumerProtocolCodec(),
        recordSchemas,
        loops.memory().work(),
        access.logins(),
        access.quotas(),
        access.logins().journal(),
        access.logins().tokenNames(),
        metadata.replication().lease(),
        TimeSource.SYSTEM,
        this::nodeId,
        ownListeners,
        version(),
        delayMs -> loops.vertx().timer(delayMs).map(delayMs),
        tasks,
        schedulers.computeIfAbsent(
            Thread.currentThread(), first -> new LoopScheduler(tasks, TimeSource.SYSTEM)),
        CrowdLimits.DEFAULT,
        connections.memory());
  }

  /** The dependencies of the schema registry's routes on the present event loop. */
  private SchemaServices schemaServices() {
    return new SchemaServices(
        loops.vertx(),
        settings,
        schemas,
        schemaParser,
        schemaLookups,
        clients.current().schemas(),
        TimeSource.SYSTEM);
  }

  private Future<String> onWorker(Supplier<String> task) {
    return loops.vertx().executeBlocking(task::get, false);
  }

  private int nodeId() {
    return identity.self().value();
  }

  private static String version() {
    return Optional.ofNullable(Endpoints.class.getPackage().getImplementationVersion())
        .orElse("unpackaged");
  }
}
