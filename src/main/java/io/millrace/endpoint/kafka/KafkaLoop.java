package io.millrace.endpoint.kafka;

import io.millrace.bus.client.GroupClient;
import io.millrace.bus.client.MetadataClient;
import io.millrace.bus.client.NodeClients;
import io.millrace.bus.client.NodeReportClient;
import io.millrace.bus.client.PartitionClient;
import io.millrace.bus.client.ShareClient;
import io.millrace.bus.client.TransactionClient;
import io.millrace.bus.request.FetchRequest;
import io.millrace.diagnosis.ExpiredWrites;
import io.millrace.diagnosis.Readers.Reading;
import io.millrace.diagnosis.SplitRisk;
import io.millrace.endpoint.FrameSocket;
import io.millrace.endpoint.Listener;
import io.millrace.endpoint.RequestMeters;
import io.millrace.endpoint.access.AccessControl;
import io.millrace.endpoint.access.ClientLogins;
import io.millrace.model.ErrorCode;
import io.millrace.model.Metrics;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.PublicReason;
import io.millrace.model.RecordConverter;
import io.millrace.model.TopicPartition;
import io.millrace.model.access.Identity;
import io.millrace.model.access.Operation;
import io.millrace.model.config.KafkaListener;
import io.millrace.model.config.KafkaListeners;
import io.millrace.model.config.KafkaSettings;
import io.millrace.model.config.ListenerSettings;
import io.millrace.model.config.LoggerSettings;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.TopicImage;
import io.millrace.protocol.kafka.RequestDecoder;
import io.vertx.core.Future;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.LongFunction;

/**
 * All Kafka connections of one listener on one event loop, and what they share.
 *
 * <p>Threading: made and used on one event loop.
 */
public final class KafkaLoop {
  private final KafkaServices services;
  private final KafkaListener listener;
  private final LongFunction<Future<?>> later;
  private final ListenerView view;
  private final NodeSettings settings;
  private final KafkaLimits limits;
  private final RequestDecoder decoder;
  private final PartitionClient partitions;
  private final MetadataClient metadata;
  private final GroupClient groups;
  private final TransactionClient transactions;
  private final AccessControl access;
  private final FetchSessions fetchSessions;
  private final PartitionClient clusterPartitions;
  private final NodeReportClient reports;
  private final ShareClient shares;
  private final ShareSessions shareSessions;
  private final RequestMeters meters;
  private final SupportedApis apis;
  private final Set<KafkaConnection> connections = new LinkedHashSet<>();

  /**
   * @param later returns a future that completes after this many milliseconds
   * @param handlers creates the handlers, once the rest of the loop is ready
   */
  public KafkaLoop(
      KafkaServices services,
      KafkaListener listener,
      LongFunction<Future<?>> later,
      Function<KafkaLoop, SupportedApis> handlers) {
    this.later = later;
    this.services = services;
    this.listener = listener;
    this.view =
        new ListenerView(
            listener.name(), listener.equals(KafkaListeners.first(services.listener().settings())));
    NodeClients clients = services.clients().get();
    this.metadata = clients.metadata();
    this.settings =
        NodeSettings.of(
            services.listener().settings(), () -> new NodeId(nodeId()), metadata::image);
    this.limits = KafkaLimits.of(settings.ofBroker(), services.listener().memory());
    this.decoder =
        new RequestDecoder(
            settings().get(KafkaSettings.KAFKA_REQUEST_MAX_FIELDS),
            settings().get(ListenerSettings.SOCKET_REQUEST_MAX_BYTES));
    this.partitions = clients.localPartitions();
    this.groups = clients.localGroups();
    this.transactions = clients.localTransactions();
    this.access =
        new AccessControl(
            services.listener().settings(),
            metadata,
            services.listener().quotas(),
            services.listener().logins().journal(),
            services.listener().logins().tokenNames(),
            services.listener().time());
    this.fetchSessions =
        new FetchSessions(
            services.fetchSessions(),
            () -> ThreadLocalRandom.current().nextInt(),
            this::nowNanos,
            () -> image().version(),
            partitions.localShards(),
            partitions::endSession);
    this.clusterPartitions = clients.partitions();
    this.reports = clients.reports();
    this.shares = clients.localShares();
    this.shareSessions = new ShareSessions(this, services.shareSessions());
    this.meters = new RequestMeters(services.listener().metrics(), Listener.KAFKA);
    this.apis = handlers.apply(this);
  }

  public KafkaConnection open(
      FrameSocket socket, String peer, ClientAddress connectedTo, Identity identity) {
    KafkaListener.Address told = listener.advertisedOr(connectedTo.host(), connectedTo.port());
    KafkaConnection connection =
        new KafkaConnection(
            this, socket, peer, new ClientAddress(told.host(), told.port()), identity);
    connections.add(connection);
    return connection;
  }

  void remove(KafkaConnection connection) {
    connections.remove(connection);
    fetchSessions.closeOf(connection);
    shareSessions.closeOf(connection);
  }

  /** Closes connections whose deadlines have passed. */
  public void tick() {
    long now = nowNanos();
    List.copyOf(connections).forEach(connection -> connection.sweep(now));
    shareSessions.tick(now);
  }

  /** Accepts no more requests; connections close when their pending ones are answered. */
  public void end() {
    List.copyOf(connections).forEach(KafkaConnection::end);
  }

  public NodeSettings settings() {
    return settings;
  }

  /** The converter of the records of {@code __consumer_offsets} to Kafka's format. */
  public RecordConverter offsetsFormat() {
    return services.offsetsFormat().apply(image());
  }

  /** The loggers of this node with their levels, ordered by name. */
  public Map<String, LoggerSettings.LogLevel> loggers() {
    return services.loggers().get();
  }

  public KafkaListener listener() {
    return listener;
  }

  public ListenerView view() {
    return view;
  }

  /** Whether the listener's protocol demands a log-in, or the whole cluster does. */
  boolean requiresLogin() {
    return limits.isEnforced()
        && (listener.protocol().requiresLogin() || access.clusterRequiresLogin());
  }

  public Future<KafkaServices.DiskSpace> diskSpace() {
    return services.disk().get();
  }

  KafkaLimits limits() {
    return limits;
  }

  /** The largest batch that this node accepts, whatever its topic allows. */
  public int maxBatchBytes() {
    return limits.maxBatchBytes();
  }

  boolean isShortOfConnections(String peer) {
    return services.listener().limits().isRunningShort(peer);
  }

  public Metrics metrics() {
    return services.listener().metrics();
  }

  RequestMeters meters() {
    return meters;
  }

  RequestDecoder decoder() {
    return decoder;
  }

  public FetchSessions fetchSessions() {
    return fetchSessions;
  }

  public ShareSessions shareSessions() {
    return shareSessions;
  }

  /** The client for the partitions of all nodes. */
  public PartitionClient clusterPartitions() {
    return clusterPartitions;
  }

  public NodeReportClient reports() {
    return reports;
  }

  public ShareClient shares() {
    return shares;
  }

  public SupportedApis apis() {
    return apis;
  }

  public PartitionClient partitions() {
    return partitions;
  }

  AccessControl access() {
    return access;
  }

  GroupClient groups() {
    return groups;
  }

  TransactionClient transactions() {
    return transactions;
  }

  public ClusterImage image() {
    return metadata.image();
  }

  public ClientLogins logins() {
    return services.listener().logins();
  }

  /** Remembers that a topic did not take the records of a producer. */
  public void onRefusedRecords(
      KafkaCall call, PartitionId partition, ErrorCode error, PublicReason reason) {
    TopicImage topic = call.access().topic(Operation.WRITE, partition.topicId());
    if (topic != null) {
      String clientId = Objects.requireNonNullElse(call.head().clientId(), "");
      logins()
          .journal()
          .refusals()
          .onRecords(clientId, call.connection().peer(), topic.name().value(), error, reason);
    }
  }

  /** Remembers the writer of a batch. */
  public void onWrite(KafkaCall call, TopicImage topic) {
    String clientId = Objects.requireNonNullElse(call.head().clientId(), "");
    logins()
        .journal()
        .refusals()
        .unfencedWriters()
        .onWrite(
            topic.id(), SplitRisk.KAFKA_PRODUCER, clientId, call.connection().peer(), nowNanos());
  }

  /** Notes whether a stored batch has expired already, by the timestamp of its newest record. */
  public void onStored(KafkaCall call, TopicImage topic, long newestMs) {
    if (ExpiredWrites.isOld(newestMs, services.listener().time().wallClockMs())) {
      String clientId = Objects.requireNonNullElse(call.head().clientId(), "");
      logins()
          .journal()
          .refusals()
          .expiredWrites()
          .onWrite(clientId, call.connection().peer(), topic, settings().ofTopic(topic), newestMs);
    }
  }

  /** Remembers that a client wanted records that had been deleted. */
  public void onDeletedRecords(KafkaCall call, FetchRequest.Entry asked, long logStartOffset) {
    TopicImage topic = call.access().topic(Operation.READ, asked.partition().topicId());
    if (topic != null) {
      logins()
          .journal()
          .refusals()
          .onDeletedRecords(
              Objects.requireNonNullElse(call.head().clientId(), ""),
              call.connection().peer(),
              new TopicPartition(topic.name(), asked.partition().partition()),
              asked.offset(),
              logStartOffset);
    }
  }

  /** The clients of this loop that read these partitions. */
  public List<Reading> readers(Set<PartitionId> wanted) {
    return connections.stream()
        .flatMap(
            each -> each.fetches().readers(wanted, each.peer(), each.quotas(), nowNanos()).stream())
        .toList();
  }

  public int nodeId() {
    return services.nodeId().getAsInt();
  }

  boolean isNodeReady() {
    return services.isReady().getAsBoolean();
  }

  public long wallClockMs() {
    return services.listener().time().wallClockMs();
  }

  public Future<?> later(long delayMs) {
    return later.apply(delayMs);
  }

  public long nowNanos() {
    return services.listener().time().monotonicNanos();
  }

  /** The monotonic time this many milliseconds from now. */
  public long inMs(long delayMs) {
    return nowNanos() + TimeUnit.MILLISECONDS.toNanos(delayMs);
  }

  /** The deadline of a request that has no timeout of its own. */
  public long deadlineNanos() {
    return inMs(settings().get(ServerSettings.REQUEST_TIMEOUT_MS));
  }
}
