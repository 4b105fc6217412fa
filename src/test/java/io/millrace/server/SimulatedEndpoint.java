package io.millrace.server;

import io.millrace.access.login.TokenNames;
import io.millrace.bus.LoopBus;
import io.millrace.bus.Ticks;
import io.millrace.bus.client.BlockingTransactionFinder;
import io.millrace.bus.client.BusGroupClient;
import io.millrace.bus.client.BusPartitionClient;
import io.millrace.bus.client.NodeClients;
import io.millrace.bus.client.PartitionClient;
import io.millrace.bus.client.TestClients;
import io.millrace.bus.presence.NodePresence;
import io.millrace.bus.request.OwnedBuffer;
import io.millrace.bus.request.ProduceRequest;
import io.millrace.endpoint.ConnectionLimits;
import io.millrace.endpoint.Listener;
import io.millrace.endpoint.RequestMeters;
import io.millrace.endpoint.access.AccessJournal;
import io.millrace.endpoint.access.AuditTrail;
import io.millrace.endpoint.access.Needs;
import io.millrace.endpoint.session.CrowdLimits;
import io.millrace.endpoint.session.LoopScheduler;
import io.millrace.endpoint.session.LoopTasks;
import io.millrace.endpoint.session.RecordSchemas;
import io.millrace.endpoint.session.SessionLoop;
import io.millrace.endpoint.session.SessionServices;
import io.millrace.endpoint.session.SessionTransport;
import io.millrace.endpoint.session.StreamSession;
import io.millrace.endpoint.session.cursor.TableMemory;
import io.millrace.endpoint.session.feed.NodeFeeds;
import io.millrace.endpoint.session.group.MemberClaims;
import io.millrace.endpoint.session.handler.MessageHandlers;
import io.millrace.endpoint.session.presence.LoopPresence;
import io.millrace.endpoint.session.read.SharedReads;
import io.millrace.endpoint.session.write.EndpointProducers;
import io.millrace.endpoint.session.write.NodeProducers;
import io.millrace.endpoint.transaction.ProducerPool;
import io.millrace.group.GroupCoordinator;
import io.millrace.group.GroupDependencies;
import io.millrace.group.assignor.RangeAssignor;
import io.millrace.group.assignor.StickyTaskAssignor;
import io.millrace.group.assignor.UniformAssignor;
import io.millrace.model.Metrics;
import io.millrace.model.NodeId;
import io.millrace.model.access.Identity;
import io.millrace.model.access.Principal;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.image.BrokerEndpoint;
import io.millrace.model.image.BrokerListener;
import io.millrace.model.limit.StateMemory;
import io.millrace.model.memory.WorkMemory;
import io.millrace.protocol.kafka.ConsumerProtocolCodec;
import io.millrace.protocol.stream.WireFormat;
import io.millrace.schema.LatestSchemas;
import io.millrace.schema.SchemaParser;
import io.millrace.testing.SimulatedTime;
import io.millrace.testing.TestQuotas;
import io.millrace.verticle.controller.SplitVerticle;
import io.millrace.verticle.coordinator.NodeEnvironment;
import io.millrace.verticle.group.GroupVerticle;
import io.millrace.verticle.transaction.TransactionVerticle;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.vertx.core.Future;
import io.vertx.core.VerticleBase;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;

/**
 * The parts of a {@link NodeProcess} that serve clients: the sessions of the TCP listener, the
 * coordinators of groups and transactions, and the verticle that finishes splits. It has no queues,
 * schemas or logins.
 */
final class SimulatedEndpoint extends VerticleBase implements LoopTasks {
  private static final long MEMORY_BYTES = 1 << 28;

  /** The limits on every other node, where a few readers are a crowd. */
  private static final CrowdLimits FEW = new CrowdLimits(2, 2, 3);

  private final NodeProcess process;
  private final NodeEnvironment node;
  private final LoopBus calls;
  private final NodeClients clients;
  private final ConnectionLimits connections;
  private final SessionLoop sessions;

  SimulatedEndpoint(NodeProcess process, NodeEnvironment node, LoopBus calls) {
    this.process = process;
    this.node = node;
    this.calls = calls;
    SettingValues settings = node.settings();
    this.clients =
        TestClients.of(
            process.metadata(),
            withHeapBatches(
                BusPartitionClient.ofCluster(calls, node.admissions(), node.self(), node.latest())),
            new BusGroupClient(
                calls, process.metadata(), BusGroupClient.newAdmission(settings), settings),
            process.transactions(),
            null,
            null,
            null);
    this.connections = new ConnectionLimits(() -> settings);
    this.sessions =
        new SessionLoop(
            services(),
            new RequestMeters(Metrics.NONE, Listener.TCP),
            loop ->
                new MessageHandlers(
                    new SharedReads(loop, new TableMemory(settings), new NodeFeeds()),
                    new EndpointProducers(loop, new NodeProducers(settings)),
                    new LoopPresence(loop, new NodePresence(settings, "run")),
                    new MemberClaims(),
                    null));
  }

  static BrokerEndpoint addressOf(NodeId id) {
    return new BrokerEndpoint(BrokerListener.TCP, "n" + id, 7070);
  }

  /** Moves batches out of Netty's pool, since a killed process gives nothing back. */
  private static PartitionClient withHeapBatches(PartitionClient real) {
    return MetadataHistory.intercept(
        PartitionClient.class,
        real,
        (method, arguments) -> {
          if (method.equals("produce")) {
            ProduceRequest request = (ProduceRequest) arguments[0];
            arguments[0] =
                new ProduceRequest(
                    request.entries().stream().map(SimulatedEndpoint::onHeap).toList(),
                    request.acks(),
                    request.imageVersion(),
                    request.deadlineNanos());
          }
        });
  }

  private static ProduceRequest.Entry onHeap(ProduceRequest.Entry entry) {
    OwnedBuffer pooled = entry.batch();
    pooled.take();
    ByteBuf copy = Unpooled.copiedBuffer(pooled.bytes());
    pooled.release();
    return new ProduceRequest.Entry(
        entry.partition(),
        new OwnedBuffer(copy),
        entry.condition(),
        entry.origin(),
        entry.transaction(),
        entry.clientCondition(),
        entry.partitionCount());
  }

  private SessionServices services() {
    return new SessionServices(
        node.settings(),
        clients,
        new BlockingTransactionFinder(
            clients.partitions(), clients.transactions(), clients.metadata(), node.time()),
        null,
        null,
        new ProducerPool(
            new ProducerPool.Services(
                node.time(),
                calls::later,
                clients,
                node.settings().get(ServerSettings.REQUEST_TIMEOUT_MS)),
            "millrace-" + node.self() + "-0-"),
        new ConsumerProtocolCodec(),
        new RecordSchemas(
            new LatestSchemas(),
            new SchemaParser(),
            topic -> Optional.empty(),
            parse -> onWorker(parse::get)),
        new WorkMemory(() -> 32 << 20),
        null,
        new TestQuotas().node(node.time()),
        new AccessJournal(AuditTrail.NONE),
        TokenNames.NONE,
        process.lease(),
        node.time(),
        node.self()::value,
        List::of,
        "simulated",
        delayMs -> calls.later(delayMs).map(delayMs),
        this,
        new LoopScheduler(this, node.time()),
        node.self().value() % 2 == 0 ? CrowdLimits.DEFAULT : FEW,
        connections.memory());
  }

  /** The verticles in the order of their start. */
  List<VerticleBase> verticles() {
    GroupDependencies groups =
        new GroupDependencies(
            node.settings(),
            new ConsumerProtocolCodec(),
            List.of(new UniformAssignor(), new RangeAssignor()),
            new StickyTaskAssignor(),
            () -> new UUID(node.self().value(), node.time().monotonicNanos()),
            (access, reader, topic) -> true,
            (group, epoch, cause, repeatable) -> {},
            new StateMemory(MEMORY_BYTES));
    return List.of(
        new GroupVerticle(node, () -> new GroupCoordinator(groups)),
        new TransactionVerticle(node, new StateMemory(MEMORY_BYTES)),
        new SplitVerticle(node.self(), () -> clients, node.time()),
        this);
  }

  @Override
  public Future<?> start() {
    Ticks.every(vertx, node.time(), SessionLoop.TICK_MS, sessions::tick);
    return Future.succeededFuture();
  }

  @Override
  public Future<?> stop() {
    sessions.close();
    return Future.succeededFuture();
  }

  StreamSession accept(SessionTransport transport) {
    String peer = "10.0.0.7";
    StreamSession session =
        sessions.open(
            transport,
            WireFormat.AVRO,
            sessions.access().of(Identity.of(Principal.ANONYMOUS), peer, Needs.NOTHING),
            peer);
    var unused = session.register(connections, peer);
    return session;
  }

  @Override
  public void now(Runnable task) {
    task.run();
  }

  @Override
  public void later(Runnable task) {
    process.execute(task);
  }

  @Override
  public void afterReading(long delayNanos, Runnable task) {
    process.after(1 + delayNanos / SimulatedTime.MS, task);
  }

  @Override
  public <T> Future<T> onWorker(Callable<T> task) {
    return process.loop().vertx().executeBlocking(task, false);
  }

  @Override
  public <T> Future<T> await(CompletionStage<T> result) {
    return Future.fromCompletionStage(result);
  }
}
