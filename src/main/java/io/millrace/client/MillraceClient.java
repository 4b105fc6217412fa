package io.millrace.client;

import io.millrace.model.StreamException;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingValues;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.internal.ContextInternal;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The entry point for Vert.x applications. Its clients follow the conventions of Vert.x:
 *
 * <ul>
 *   <li>A future completes on the context of its caller, with that context's local values.
 *   <li>Handlers run on the context that created their client: an event loop, a worker or a virtual
 *       thread. The connection is always served by an event loop.
 *   <li>A client closes when the verticle that created it is undeployed, or else with Vert.x.
 *       Consumers and queue workers get five seconds to finish their work, and commit it. Then
 *       producers get {@code request.timeout.ms} to send what waits.
 * </ul>
 *
 * <p>Each client has a connection of its own, which it opens in the background.
 *
 * <pre>{@code
 * public class Billing extends VerticleBase {
 *   public Future<?> start() {
 *     var millrace = MillraceClient.create(vertx, Map.of("bootstrap.servers", "127.0.0.1:7070"));
 *     Producer bills = millrace.producer();
 *     Consumer orders = millrace.consumer(Map.of("group.id", "billing"));
 *     orders.process(order -> bills.send(ProducerRecord.ofText("bills", order.keyText(), "due")));
 *     return orders.subscribe(Subscription.topics("orders"));
 *   }
 * }
 * }</pre>
 *
 * <p>Threading: safe from any thread. A client that is created outside Vert.x's threads belongs to
 * the context that created this object.
 */
public final class MillraceClient {
  private final Vertx vertx;
  private final Map<String, String> shared;
  private final @Nullable ContextInternal creator;
  private final ClientOwner clients = new ClientOwner();
  private volatile @Nullable AsyncSchemaRegistry registry;

  private MillraceClient(Vertx vertx, Map<String, String> shared) {
    this.vertx = vertx;
    this.shared = shared;
    this.creator = VertxEventLoop.currentContext(vertx);
  }

  /**
   * Creates the entry point; it connects to nothing yet.
   *
   * @param settings shared by its clients, each of which takes those that it knows
   * @throws StreamException INVALID_CONFIG for a name that no client knows, or a value out of range
   */
  public static MillraceClient create(Vertx vertx, Map<String, String> settings) {
    Map<String, Setting<?>> known = new LinkedHashMap<>();
    Stream.of(ProducerSettings.all(), ConsumerSettings.all(), QueueWorkerSettings.all())
        .flatMap(List::stream)
        .forEach(setting -> known.putIfAbsent(setting.name(), setting));
    var _ = KafkaCounterparts.parse(List.copyOf(known.values()), settings);
    return new MillraceClient(Objects.requireNonNull(vertx, "vertx"), Map.copyOf(settings));
  }

  /** A new producer with the shared settings. */
  public Producer producer() {
    return producer(Map.of());
  }

  /**
   * A new producer, whose settings ({@link ProducerSettings}) override the shared ones.
   *
   * @throws StreamException INVALID_CONFIG
   */
  public Producer producer(Map<String, String> settings) {
    SettingValues values = ProducerSettings.of(merged(ProducerSettings.all(), settings));
    return producer(settings, Partitioners.named(values.get(ProducerSettings.PARTITIONER_CLASS)));
  }

  /** As {@link #producer(Map)}, with a partitioner instead of {@code partitioner.class}. */
  public Producer producer(Map<String, String> settings, Partitioner partitioner) {
    Producer client =
        Producer.on(
            newLoop(), ProducerSettings.of(merged(ProducerSettings.all(), settings)), partitioner);
    clients.add(new ClientOwner.Member(false, client::close, client.closed()));
    return client;
  }

  /** A new consumer with the shared settings. */
  public Consumer consumer() {
    return consumer(Map.of());
  }

  /**
   * A new consumer, whose settings ({@link ConsumerSettings}) override the shared ones.
   *
   * @throws StreamException INVALID_CONFIG
   */
  public Consumer consumer(Map<String, String> settings) {
    Consumer client =
        Consumer.on(
            newLoop(),
            ConsumerSettings.of(merged(ConsumerSettings.all(), settings)),
            merged(ProducerSettings.all(), Map.of()));
    client.fetchSchemasWith(this::fetchSchemas);
    clients.add(new ClientOwner.Member(true, client::close, client.closed()));
    return client;
  }

  /** A new copy of a topic's rows, which begins to load them. It uses the shared settings. */
  public LiveTable table(TableQuery query) {
    VertxEventLoop loop = newLoop();
    LiveTable table = new LiveTable(loop, () -> consumer(LiveTable.CONSUMER_SETTINGS), query);
    ClientOwner.Member member = new ClientOwner.Member(true, table::close, table.closed());
    clients.add(member);
    loop.closeWithOwner(member);
    return table;
  }

  /**
   * A new worker of a queue, whose settings ({@link QueueWorkerSettings}) override the shared ones.
   *
   * @throws StreamException INVALID_CONFIG
   */
  public QueueWorker queueWorker(Map<String, String> settings) {
    QueueWorker client =
        QueueWorker.on(
            newLoop(), QueueWorkerSettings.of(merged(QueueWorkerSettings.all(), settings)));
    client.fetchSchemasWith(this::fetchSchemas);
    clients.add(new ClientOwner.Member(true, client::close, client.closed()));
    return client;
  }

  /** A new client for outputs, with a connection of its own. */
  public Outputs outputs() {
    Outputs client =
        Outputs.on(newLoop(), ClientSettings.of(merged(ClientSettings.all(), Map.of())));
    clients.add(new ClientOwner.Member(false, client::close, client.closed()));
    return client;
  }

  /** A new admin client with the shared settings. */
  public Admin admin() {
    return admin(Map.of());
  }

  /**
   * A new admin client, whose settings ({@link ClientSettings}) override the shared ones.
   *
   * @throws StreamException INVALID_CONFIG
   */
  public Admin admin(Map<String, String> settings) {
    Admin client = Admin.on(newLoop(), ClientSettings.of(merged(ClientSettings.all(), settings)));
    clients.add(new ClientOwner.Member(false, client::close, client.closed()));
    return client;
  }

  /**
   * The cluster's schema registry, reached with the shared addresses and credentials. Every call
   * returns the same one, which belongs to the context that created this object.
   */
  public synchronized AsyncSchemaRegistry schemaRegistry() {
    requireOpen();
    AsyncSchemaRegistry known = registry;
    if (known == null) {
      SettingValues settings = ClientSettings.of(merged(ClientSettings.all(), Map.of()));
      VertxEventLoop loop = VertxEventLoop.following(vertx, creator);
      AdminRequests requests =
          new AdminRequests(settings, loop, loop.opener(settings), new Random());
      ClientOwner.Member member = new ClientOwner.Member(false, requests::close, requests.closed());
      loop.closeWithOwner(member);
      clients.add(member);
      known = new AsyncSchemaRegistry(loop, requests);
      registry = known;
    }
    return known;
  }

  private Future<?> fetchSchemas(Iterable<ConsumerRecord> records) {
    AsyncSchemaRegistry known = registry;
    return known == null ? Future.succeededFuture() : known.fetch(records);
  }

  /**
   * Closes the consumers and queue workers, and then the other clients, each as its own {@code
   * close} does. Return this from a verticle's {@code stop} to let running work finish while the
   * verticle's timers and other clients still work.
   *
   * @return fails with REQUEST_TIMED_OUT if a producer had records left
   */
  public Future<Void> close() {
    ContextInternal caller = ContextInternal.current();
    Future<Void> closed = clients.close();
    return caller == null ? closed : caller.future(closed::onComplete);
  }

  private void requireOpen() {
    if (clients.isClosing()) {
      throw ClientExceptions.closed("MillraceClient");
    }
  }

  private VertxEventLoop newLoop() {
    requireOpen();
    ContextInternal current = VertxEventLoop.currentContext(vertx);
    return VertxEventLoop.following(vertx, current == null ? creator : current);
  }

  private Map<String, String> merged(List<Setting<?>> known, Map<String, String> own) {
    Map<String, String> settings = new HashMap<>(shared);
    settings.keySet().retainAll(known.stream().map(Setting::name).toList());
    settings.putAll(own);
    return settings;
  }
}
