package io.millrace.cli.bench;

import io.millrace.cli.common.AdminSession;
import io.millrace.cli.common.ClientOptions;
import io.millrace.cli.common.ExitCode;
import io.millrace.cli.common.OutputOption;
import io.millrace.cli.common.Subcommand;
import io.millrace.client.TopicDetails;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The {@code bench fanout} command: one producer sends to a topic at a fixed rate, and many
 * WebSocket consumers read it; every consumer must get every message once.
 */
@Command(
    name = "fanout",
    description = {
      "Measure the fan-out of one topic to many WebSocket consumers.",
      "",
      "One producer sends messages over TCP at a fixed rate (acks=1, no linger). Each consumer"
          + " opens its own WebSocket and subscribes by URL with from=latest. The warm-up lasts"
          + " until every consumer has received messages and --warm-up has elapsed. Then --rate x"
          + " --seconds messages are measured.",
      "",
      "Latency is measured in this process for every delivery, from a message's scheduled send"
          + " time until it is read from the consumer's socket. A message is lost if a consumer"
          + " receives later messages of its partition without it, or if nothing arrives for"
          + " --patience. It is repeated if it arrives twice or out of order. The consumers only"
          + " scan frames for the messages. Their CPU time is printed too, to show whether they"
          + " were the bottleneck.",
      "",
      "With --keyed, messages cycle through the keys k0, k1 and so on, and each consumer filters"
          + " for one key. A message that reaches the wrong consumer is counted as stray.",
      "",
      "With --system nats or jetstream, the same messages go to a NATS server for comparison. A"
          + " file-backed stream named FANOUT stores and acknowledges them. --bootstrap-server is"
          + " the server's client address, and --http its WebSocket address. Consumers subscribe"
          + " to the subject (nats), or are push consumers of the stream (jetstream). With"
          + " nats-core there is no stream, so nothing is stored or acknowledged. Each key has"
          + " its own subject.",
      "",
      "Exits with code 1 if any message was lost, repeated or stray."
    },
    sortOptions = false)
final class BenchFanoutCommand extends Subcommand implements Callable<Integer> {
  private static final String MILLRACE = "millrace";
  private static final Map<String, FanoutNats.Mode> NATS_MODES =
      Map.of(
          "nats",
          FanoutNats.Mode.STORED,
          "nats-core",
          FanoutNats.Mode.UNSTORED,
          "jetstream",
          FanoutNats.Mode.FROM_STREAM);
  private static final int DEFAULT_HTTP_PORT = 8080;
  private static final int DEFAULT_NATS_PORT = 4222;
  private static final int MAX_CONSUMERS = 60_000;

  @Mixin private ClientOptions client;

  @Option(
      names = "--http",
      paramLabel = "HOST:PORT",
      description = "The broker's HTTP address, for the consumers (default: ${DEFAULT-VALUE}).",
      defaultValue = "127.0.0.1:8080")
  private String http;

  @Option(
      names = "--http-trust",
      paramLabel = "FILE",
      description = "Connect the consumers with TLS, and trust the certificates in this PEM file.")
  private @Nullable Path httpTrust;

  @Option(
      names = "--system",
      paramLabel = "NAME",
      description = "millrace, nats, nats-core or jetstream (default: ${DEFAULT-VALUE}).",
      defaultValue = MILLRACE)
  private String system;

  @Option(
      names = "--topic",
      paramLabel = "NAME",
      description = "The topic, which is created if it does not exist (default: ${DEFAULT-VALUE}).",
      defaultValue = "bench-fanout")
  private String topic;

  @Option(
      names = {"-p", "--partitions"},
      paramLabel = "N",
      description = "Number of partitions, if the topic is created (default: ${DEFAULT-VALUE}).",
      defaultValue = "1")
  private int newPartitions;

  @Option(
      names = "--consumers",
      paramLabel = "N",
      description = "Number of WebSocket consumers (default: ${DEFAULT-VALUE}).",
      defaultValue = "1000")
  private int consumers;

  @Option(names = "--keyed", description = "Have each consumer filter for its own key.")
  private boolean keyed;

  @Option(
      names = "--rate",
      paramLabel = "PER_SECOND",
      description = "Messages per second (default: ${DEFAULT-VALUE}).",
      defaultValue = "100")
  private int rate;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      description = "Duration of the measurement (default: ${DEFAULT-VALUE}).",
      defaultValue = "30")
  private int seconds;

  @Option(
      names = "--warm-up",
      paramLabel = "SECONDS",
      description = "Duration of the warm-up (default: ${DEFAULT-VALUE}).",
      defaultValue = "10")
  private int warmUpSeconds;

  @Option(
      names = "--size",
      paramLabel = "BYTES",
      description = "Value size in bytes (default: ${DEFAULT-VALUE}).",
      defaultValue = "100")
  private int sizeBytes;

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      description = "The consumers' subprotocol: json or avro (default: ${DEFAULT-VALUE}).",
      defaultValue = "json")
  private String format;

  @Option(
      names = "--threads",
      paramLabel = "N",
      description =
          "Number of reader threads, shared by all consumers (default: ${DEFAULT-VALUE}).",
      defaultValue = "1")
  private int threads;

  @Option(
      names = "--patience",
      paramLabel = "SECONDS",
      description =
          "Time without a delivery after which missing messages count as lost (default:"
              + " ${DEFAULT-VALUE}).",
      defaultValue = "10")
  private int patienceSeconds;

  @Option(
      names = "--broker-pid",
      paramLabel = "PID",
      description = "The broker's process id, to measure its CPU time and memory (Linux only).",
      defaultValue = "0")
  private long brokerPid;

  @Mixin private OutputOption output;

  @Override
  public Integer call() throws IOException, InterruptedException {
    requireUsable();
    int keys = keyed ? consumers : 0;
    FanoutNats.Mode mode = NATS_MODES.get(system);
    if (mode != null) {
      InetSocketAddress nats =
          address(client.bootstrapServer(), "--bootstrap-server", DEFAULT_NATS_PORT);
      FanoutTarget target = FanoutNats.target(http(), topic, mode, new FanoutLanes(1, keys));
      try (FanoutSink sink = FanoutNats.open(nats, topic, mode, keyed)) {
        return run(sink, target);
      }
    }
    FanoutLanes lanes = new FanoutLanes(partitions(), keys);
    String scheme = httpTrust == null ? "http://" : "https://";
    Optional<String> authorization =
        client.authorization(URI.create(scheme + FanoutTarget.shown(http())));
    FanoutTarget target =
        FanoutTarget.topic(http(), topic, "millrace." + format + ".v1", lanes, authorization);
    try (FanoutSink sink = FanoutTopic.open(producerSettings(), new TopicName(topic))) {
      return run(sink, target);
    }
  }

  private int run(FanoutSink sink, FanoutTarget plain) throws IOException, InterruptedException {
    FanoutTarget target = httpTrust == null ? plain : plain.withTls(FanoutTls.trusting(httpTrust));
    FanoutMarker marker = new FanoutMarker(new SplittableRandom().nextInt());
    FanoutLanes lanes = target.lanes();
    try (FanoutReaders readers = FanoutReaders.open(threads, consumers, target, marker)) {
      FanoutProducer source = new FanoutProducer(sink, lanes, marker, sizeBytes, rate);
      warmUp(source, readers, lanes);
      FanoutResult result = measure(source, readers, lanes);
      result.print(out(), output.isJson());
      return result.isComplete() ? ExitCode.OK : ExitCode.FAILED;
    }
  }

  private void requireUsable() {
    require(consumers > 0 && consumers <= MAX_CONSUMERS, "--consumers", "1 to " + MAX_CONSUMERS);
    require(newPartitions > 0, "--partitions", "at least 1");
    require(rate > 0, "--rate", "at least 1");
    require(seconds > 0, "--seconds", "at least 1");
    require(warmUpSeconds >= 0, "--warm-up", "at least 0");
    require(patienceSeconds > 0, "--patience", "at least 1");
    require(threads > 0 && threads <= consumers, "--threads", "1 to the number of consumers");
    require(
        sizeBytes >= FanoutMarker.SIZE_BYTES,
        "--size",
        "at least " + FanoutMarker.SIZE_BYTES + ", the room for number and time");
    require(
        system.equals(MILLRACE) || NATS_MODES.containsKey(system),
        "--system",
        "millrace, nats, nats-core or jetstream");
    require(format.equals("json") || format.equals("avro"), "--format", "json or avro");
  }

  private void require(boolean fine, String name, String expected) {
    if (!fine) {
      throw usageError("Invalid value for option '" + name + "': expected " + expected);
    }
  }

  private InetSocketAddress http() {
    return address(http, "--http", DEFAULT_HTTP_PORT);
  }

  private InetSocketAddress address(String text, String option, int defaultPort) {
    int colon = text.lastIndexOf(':');
    String host = colon < 0 ? text : text.substring(0, colon);
    String port = colon < 0 ? Integer.toString(defaultPort) : text.substring(colon + 1);
    require(!host.isEmpty() && port.matches("[0-9]{1,5}"), option, "HOST:PORT");
    int number = Integer.parseInt(port);
    require(number > 0 && number <= 0xFFFF, option, "a port of 1 to 65535");
    return new InetSocketAddress(host, number);
  }

  private Map<String, String> producerSettings() {
    return client.settings(Map.of("acks", "1", "enable.idempotence", "false", "linger.ms", "0"));
  }

  /** Creates the topic if it does not exist; returns its number of partitions. */
  private int partitions() throws InterruptedException {
    TopicName name = new TopicName(topic);
    try (AdminSession session = new AdminSession(client)) {
      try {
        AdminSession.await(session.admin().createTopic(name, newPartitions, Map.of(), false));
      } catch (StreamException e) {
        if (e.code() != ErrorCode.TOPIC_ALREADY_EXISTS) {
          throw e;
        }
      }
      List<TopicDetails> details =
          AdminSession.await(session.admin().describeTopics(List.of(name)));
      return details.get(0).partitions().size();
    }
  }

  private void warmUp(FanoutProducer source, FanoutReaders readers, FanoutLanes lanes)
      throws InterruptedException {
    long started = System.nanoTime();
    long wanted = (long) consumers * lanes.perConsumer();
    long patienceNanos = TimeUnit.SECONDS.toNanos(warmUpSeconds + (long) patienceSeconds);
    source.send((long) rate * warmUpSeconds);
    while (readers.joined() < wanted) {
      readers.requireHealthy();
      if (System.nanoTime() - started > patienceNanos) {
        throw new IllegalStateException(
            "%s of %s consumers (times partitions) got no message at all"
                .formatted(wanted - readers.joined(), wanted));
      }
      source.send(lanes.count());
    }
  }

  private FanoutResult measure(FanoutProducer source, FanoutReaders readers, FanoutLanes lanes)
      throws IOException, InterruptedException {
    long messages = (long) rate * seconds;
    long wanted = lanes.deliveries(messages, consumers);
    readers.measureFrom(source.nextSequence());
    BrokerCost brokerBefore = BrokerCost.of(brokerPid);
    double clientBefore = ownCpuSeconds();
    long started = System.nanoTime();
    source.send(messages);
    double sendSeconds = (System.nanoTime() - started) / 1e9;
    readers.awaitDeliveries(wanted, TimeUnit.SECONDS.toNanos(patienceSeconds));
    BrokerCost broker = BrokerCost.of(brokerPid).since(brokerBefore);
    double clientCpuSeconds = ownCpuSeconds() - clientBefore;
    source.requireAllSent();
    readers.end();
    return FanoutResult.of(
        readers, consumers, messages, wanted, started, sendSeconds, broker, clientCpuSeconds);
  }

  /** CPU time of this process; 0 where the system does not report it. */
  private static double ownCpuSeconds() {
    return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO).toNanos() / 1e9;
  }
}
