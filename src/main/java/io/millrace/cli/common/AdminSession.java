package io.millrace.cli.common;

import io.millrace.client.Admin;
import io.millrace.client.BlockingQueueWorker;
import io.millrace.client.ClientSettings;
import io.millrace.client.ClientSettings.IsolationLevel;
import io.millrace.client.OffsetAnswer;
import io.millrace.client.TopicDetails;
import io.millrace.client.TopicLoad;
import io.millrace.model.ChildPartition;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.Setting;
import io.millrace.model.transaction.BlockingTransaction;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** An admin client for one command, with blocking calls: the main thread waits for each reply. */
public final class AdminSession implements AutoCloseable {
  private static final int TIMEOUT_MS = 10_000;
  private static final Map<String, String> PATIENCE =
      Map.of("request.timeout.ms", String.valueOf(TIMEOUT_MS));
  private static final long CONNECT_TIMEOUT_MS = 3_000;
  private static final Pattern EVERY_ADDRESS = Pattern.compile("^(0\\.0\\.0\\.0|\\[[0:]+])(?=:)");

  /** A failure that the client blames on a TLS setting or a certificate, so a server is there. */
  private static final Pattern TLS_ADVICE = Pattern.compile("; .*( tls\\.[a-z]+|the clock)");

  private static final TopicLoad UNKNOWN_LOAD = new TopicLoad(0, 0, 0);

  private final Vertx vertx = CommandVertx.open();
  private final Map<String, String> settings;
  private final Admin admin;

  /**
   * Connects.
   *
   * @throws StreamException CONNECTION_LOST if no broker answers within seconds
   */
  public AdminSession(ClientOptions options) throws InterruptedException {
    this(options.settings(PATIENCE));
  }

  /** Starts a queue on topics with a worker that takes no job. */
  public void startQueue(String queue, List<String> topics) throws InterruptedException {
    Map<String, String> ofWorker = new HashMap<>(settings);
    ofWorker.putAll(Map.of("group.id", queue, "reconnect.timeout.ms", "10s"));
    try (var worker = BlockingQueueWorker.open(ofWorker)) {
      worker.limit(0);
      worker.subscribe(topics);
    }
  }

  /** A session for a request that the broker may work on for long. */
  public static AdminSession waitingUpTo(Duration timeout, ClientOptions options)
      throws InterruptedException {
    Map<String, String> chosen = new HashMap<>(PATIENCE);
    chosen.put("request.timeout.ms", String.valueOf(timeout.toMillis()));
    return new AdminSession(options.settings(chosen));
  }

  private AdminSession(Map<String, String> settings) throws InterruptedException {
    this.settings = settings;
    try {
      admin = Admin.create(vertx, settings);
    } catch (StreamException e) {
      vertx.close();
      throw e;
    }
    try {
      await(admin.connected(CONNECT_TIMEOUT_MS));
    } catch (StreamException e) {
      close();
      if (e.code() == ErrorCode.AUTHENTICATION_FAILED) {
        throw new StreamException(
            e.code(),
            e.getMessage()
                + "; name a file with user and password by --login, or with a token by --token-file",
            e);
      } else if (e.code() == ErrorCode.CREDENTIAL_EXPIRED) {
        throw new StreamException(e.code(), e.getMessage() + "; get a new one", e);
      } else if (e.code() == ErrorCode.UNSUPPORTED_VERSION
          || (e.getCause() instanceof StreamException answer
              && answer.code() == ErrorCode.REQUEST_TIMED_OUT)) {
        throw e; // A broker has answered.
      } else if (TLS_ADVICE.matcher(String.valueOf(e.getMessage())).find()) {
        throw new StreamException(
            e.code(), e.getMessage() + "; a command takes settings as --property NAME=VALUE", e);
      }
      throw new StreamException(
          e.code(),
          "no broker answered ("
              + e.getMessage()
              + "); start one with 'millrace serve', or say where it is with --bootstrap-server",
          e);
    }
  }

  /**
   * A session beside another client, whose commands would try to reach a broker for ever, or until
   * records time out.
   *
   * @param settings of that client; only those that all clients share are used
   * @throws StreamException CONNECTION_LOST if no broker answers within seconds
   */
  public static AdminSession of(Map<String, String> settings) throws InterruptedException {
    return new AdminSession(common(settings));
  }

  /** Checks that a broker answers; see {@link #of}. */
  public static void requireBroker(Map<String, String> settings) throws InterruptedException {
    of(settings).close();
  }

  /** Connects, waits for the result of one request, and disconnects. */
  public static <T extends @Nullable Object> T ask(
      ClientOptions options, Function<Admin, Future<T>> request) throws InterruptedException {
    try (AdminSession session = new AdminSession(options)) {
      return await(request.apply(session.admin()));
    }
  }

  /** Those of the settings that all clients share. */
  public static Map<String, String> common(Map<String, String> settings) {
    Map<String, String> common = new HashMap<>(settings);
    common.keySet().retainAll(ClientSettings.all().stream().map(Setting::name).toList());
    return common;
  }

  public Admin admin() {
    return admin;
  }

  /** Whether the broker accepts another connection, with the settings of this log-in. */
  public boolean canLogIn(Map<String, String> login) {
    Map<String, String> other = new HashMap<>(settings);
    LoginOptions.override(other, login);
    // A broker delays its refusals by up to five seconds.
    other.put("socket.connection.setup.timeout.ms", String.valueOf(TIMEOUT_MS));
    Admin probe = Admin.create(vertx, other);
    // A request fails with the first refusal, and this one needs no right.
    return probe
        .offsets(List.of(), Admin.LATEST)
        .map(true)
        .recover(
            failure ->
                StreamException.of(failure).code() == ErrorCode.AUTHENTICATION_FAILED
                    ? Future.succeededFuture(false)
                    : Future.failedFuture(failure))
        .eventually(probe::close)
        .await();
  }

  /** The Kafka listeners of the nodes that run, comma-separated. */
  public String kafkaAddresses() throws InterruptedException {
    return await(admin.describeCluster()).nodes().stream()
        .filter(node -> !node.fenced() && node.endpoints().containsKey("kafka"))
        .map(node -> reachable(node.endpoints().get("kafka"), settings))
        .collect(Collectors.joining(","));
  }

  /** A single node that listens on every address is at the host where a client has reached it. */
  public static String reachable(String address, Map<String, String> settings) {
    String host = BrokerRegistry.bootstrapHost(settings);
    return EVERY_ADDRESS.matcher(address).replaceFirst(Matcher.quoteReplacement(host));
  }

  /**
   * The given topics, with the present start and end offset of each partition; -1 where it has no
   * leader.
   */
  public List<TopicReport> withOffsets(List<TopicDetails> topics) throws InterruptedException {
    return withOffsets(topics, List.of());
  }

  /** The partitions that splits have created. */
  public List<ChildPartition> children(TopicName topic) throws InterruptedException {
    return await(admin.childPartitions(topic));
  }

  /** A topic with its offsets, and the transactions behind which its readers wait. */
  public TopicReport describe(TopicDetails topic) throws InterruptedException {
    List<BlockingTransaction> blocking =
        await(admin.blockingTransactions(new TopicName(topic.name())));
    return withOffsets(List.of(topic), blocking).get(0);
  }

  private List<TopicReport> withOffsets(
      List<TopicDetails> topics, List<BlockingTransaction> blocking) throws InterruptedException {
    List<TopicPartition> all = topics.stream().flatMap(TopicReport::onlinePartitions).toList();
    Map<TopicPartition, OffsetAnswer> starts = await(admin.offsets(all, Admin.EARLIEST));
    Map<TopicPartition, OffsetAnswer> stable = await(admin.offsets(all, Admin.LATEST));
    Map<TopicPartition, OffsetAnswer> ends = highWatermarks(all);
    Map<String, TopicLoad> loads =
        await(
            admin.topicLoads(
                topics.size() == 1 ? List.of(new TopicName(topics.get(0).name())) : List.of()));
    return topics.stream()
        .map(
            topic ->
                TopicReport.of(
                    topic,
                    loads.getOrDefault(topic.name(), UNKNOWN_LOAD),
                    starts,
                    ends,
                    stable,
                    blocking))
        .toList();
  }

  /** The ends for readers of all records, which only a connection of such a reader is told. */
  private Map<TopicPartition, OffsetAnswer> highWatermarks(List<TopicPartition> partitions)
      throws InterruptedException {
    Map<String, String> uncommitted = new HashMap<>(settings);
    uncommitted.put(
        ClientSettings.ISOLATION_LEVEL.name(), IsolationLevel.READ_UNCOMMITTED.toString());
    Admin reader = Admin.create(vertx, uncommitted);
    return await(reader.offsets(partitions, Admin.LATEST).eventually(reader::close));
  }

  /**
   * The offset of each partition at this time.
   *
   * @param timestampMs as for {@link Admin#offsets}
   * @throws StreamException if a partition does not tell it
   */
  public static Map<TopicPartition, Long> offsets(
      Admin admin, Collection<TopicPartition> partitions, long timestampMs)
      throws InterruptedException {
    Map<TopicPartition, Long> offsets = new LinkedHashMap<>();
    for (Map.Entry<TopicPartition, OffsetAnswer> each :
        await(admin.offsets(partitions, timestampMs)).entrySet()) {
      OffsetAnswer answer = each.getValue();
      if (answer.error() != ErrorCode.NONE) {
        throw new StreamException(answer.error(), each.getKey() + ": " + answer.error().sentence());
      }
      offsets.put(each.getKey(), answer.offset());
    }
    return offsets;
  }

  /**
   * The future's value.
   *
   * @throws StreamException as the future failed
   */
  public static <T extends @Nullable Object> T await(Future<T> future) throws InterruptedException {
    try {
      return future.toCompletionStage().toCompletableFuture().get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof StreamException known) {
        throw known;
      }
      throw new StreamException(ErrorCode.UNKNOWN_SERVER_ERROR, String.valueOf(e.getMessage()), e);
    }
  }

  /** The future's value; empty if it fails with this error. */
  public static <T> Optional<T> unless(ErrorCode expected, Future<T> future)
      throws InterruptedException {
    try {
      return Optional.of(await(future));
    } catch (StreamException e) {
      if (e.code() == expected) {
        return Optional.empty();
      }
      throw e;
    }
  }

  @Override
  public void close() {
    admin.close().eventually(vertx::close).toCompletionStage().toCompletableFuture().join();
  }
}
