package io.millrace.endpoint;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.access.login.TestIssuer;
import io.millrace.access.login.TestUsers;
import io.millrace.bus.MemoryBudget;
import io.millrace.bus.client.BlockingTransactionFinder;
import io.millrace.bus.client.NoGroups;
import io.millrace.bus.client.NodeReportClient.NodeReports;
import io.millrace.bus.client.TestClients;
import io.millrace.bus.presence.NodePresence;
import io.millrace.endpoint.access.AccessJournal;
import io.millrace.endpoint.access.AuditTrail;
import io.millrace.endpoint.access.ClientLogins;
import io.millrace.endpoint.session.CrowdLimits;
import io.millrace.endpoint.session.LoopScheduler;
import io.millrace.endpoint.session.LoopTasks;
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
import io.millrace.model.Lease;
import io.millrace.model.Metrics;
import io.millrace.model.TimeSource;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.image.Disconnects;
import io.millrace.model.memory.WorkMemory;
import io.millrace.protocol.kafka.ConsumerProtocolCodec;
import io.millrace.schema.LatestSchemas;
import io.millrace.schema.SchemaParser;
import io.millrace.testing.TestLoop;
import io.millrace.testing.TestQuotas;
import io.netty.util.ResourceLeakDetector;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;

/** An endpoint before partitions in memory; it checks at the end that nothing is held any more. */
public abstract class EndpointFixture implements AutoCloseable {
  public volatile long leaseLapsedMs;

  static {
    ResourceLeakDetector.setLevel(ResourceLeakDetector.Level.PARANOID);
  }

  public final InMemoryPartitions partitions = new InMemoryPartitions();
  public final InMemoryMetadata metadata = new InMemoryMetadata(partitions);
  public final WorkMemory workMemory = new WorkMemory(() -> 32 << 20);
  public final Vertx vertx;
  public final TestUsers users = new TestUsers(metadata::changeAccess);
  public final TestQuotas quotas = new TestQuotas();

  /** The audit log. */
  public final Queue<AuditTrail.AuditEvent> events = new ConcurrentLinkedQueue<>();

  public final SettingValues settings;
  public final ConnectionLimits limits;
  public final MemoryBudget memory;
  public final OutgoingMemory outgoing;
  public final ListenerServices listener;

  /** The clock of the listener and its sessions. */
  public final SkippingTime time = new SkippingTime();

  private final Map<Class<?>, Long> handled = new ConcurrentHashMap<>();
  private String deployment = "";
  public ListenerVerticle deployed;

  protected EndpointFixture(Metrics metrics, Map<String, String> given) {
    this(Vertx.vertx(), metrics, given);
  }

  protected EndpointFixture(Vertx vertx, Metrics metrics, Map<String, String> given) {
    this.vertx = vertx;
    settings = BrokerSettings.of(given);
    limits = new ConnectionLimits(() -> settings);
    ConnectionMemory connections = ConnectionMemory.of(settings);
    memory = connections.incoming();
    outgoing = connections.outgoing();
    ClientLogins logins =
        new ClientLogins(
            vertx,
            users,
            () -> Disconnects.NONE,
            settings,
            /* isLocal= */ true,
            TestIssuer.issuers(settings, TimeSource.SYSTEM),
            TimeSource.SYSTEM,
            new AccessJournal(events::add));
    listener =
        new ListenerServices(
            settings, limits, connections, logins, quotas.node(TimeSource.SYSTEM), metrics, time);
  }

  /** The stream sessions of the endpoint. */
  protected final SessionLoop sessions(RequestMeters meters) {
    return new SessionLoop(
        sessionServices(),
        meters,
        loop ->
            new CountingDispatcher(
                handled,
                new MessageHandlers(
                    new SharedReads(loop, new TableMemory(settings), new NodeFeeds()),
                    new EndpointProducers(loop, new NodeProducers(settings)),
                    new LoopPresence(loop, new NodePresence(settings, "run")),
                    new MemberClaims(),
                    null)));
  }

  /** The number of messages of this type that have reached their handler. */
  public final long handled(Class<?> type) {
    return handled.getOrDefault(type, 0L);
  }

  private SessionServices sessionServices() {
    LoopTasks tasks = LoopTasks.of(vertx.getOrCreateContext());
    return new SessionServices(
        settings,
        TestClients.of(
            metadata,
            partitions,
            new NoGroups(),
            new NoTransactions(),
            null,
            null,
            (report, about) -> Future.succeededFuture(new NodeReports(Map.of(), List.of()))),
        new BlockingTransactionFinder(
            partitions, null, new InMemoryMetadata(partitions), TimeSource.SYSTEM),
        null,
        null,
        null,
        new ConsumerProtocolCodec(),
        new RecordSchemas(
            new LatestSchemas(),
            new SchemaParser(),
            topic -> Optional.empty(),
            task -> Future.succeededFuture(task.get())),
        workMemory,
        listener.logins(),
        listener.quotas(),
        listener.logins().journal(),
        listener.logins().tokenNames(),
        new Lease() {
          @Override
          public boolean isValid() {
            return leaseLapsedMs == 0;
          }

          @Override
          public long lapsedMs() {
            return leaseLapsedMs;
          }
        },
        time,
        () -> 0,
        List::of,
        "test",
        delayMs -> vertx.timer(delayMs).map(delayMs),
        tasks,
        new LoopScheduler(tasks, time),
        CrowdLimits.DEFAULT,
        limits.memory());
  }

  protected final void deploy(ListenerVerticle endpoint) {
    deployed = endpoint;
    deployment = await(vertx.deployVerticle(endpoint));
  }

  public static <T> T await(Future<T> future) {
    return TestLoop.get(future);
  }

  public static void until(BooleanSupplier condition) {
    TestLoop.until(condition);
  }

  /** Stops the endpoint as a node that ends does; completes when it is gone. */
  public Future<Void> stop() {
    String running = deployment;
    deployment = "";
    return running.isEmpty() ? Future.succeededFuture() : vertx.undeploy(running);
  }

  @Override
  public void close() {
    await(stop());
    until(() -> limits.openNow() == 0);
    until(() -> limits.memory().usedBytes() == 0);
    until(() -> memory.usedBytes() == 0);
    until(() -> outgoing.waitingBytes() == 0);
    await(vertx.close());
    assertThat(partitions.slicesHeld()).as("slices held").isZero();
  }
}
