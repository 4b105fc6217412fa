package io.millrace.cli.bench;

import io.millrace.cli.common.AdminSession;
import io.millrace.cli.common.ClientOptions;
import io.millrace.cli.common.CommandVertx;
import io.millrace.cli.common.ExitCode;
import io.millrace.cli.common.OutputOption;
import io.millrace.cli.common.Profiles;
import io.millrace.cli.common.Subcommand;
import io.millrace.client.BlockingProducer;
import io.millrace.client.Consumer;
import io.millrace.client.ConsumerSettings;
import io.millrace.client.Producer;
import io.millrace.client.ProducerRecord;
import io.millrace.client.ProducerSettings;
import io.millrace.client.RecordMetadata;
import io.millrace.client.StartPosition;
import io.millrace.client.Subscription;
import io.millrace.model.config.Setting;
import io.vertx.core.Completable;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** The {@code bench end-to-end} command: writes at a fixed rate and reads at the same time. */
@Command(
    name = "end-to-end",
    description = {
      "Measure end-to-end latency at a fixed rate, with an idempotent producer and acks=all."
          + " Fails unless each record arrives exactly once.",
      "",
      "It also checks each value, and the order within each partition. Latency counts from when a"
          + " record was due, so it grows if the producer falls behind."
    },
    sortOptions = false)
final class BenchEndToEndCommand extends Subcommand implements Callable<Integer> {
  private static final long ARRIVAL_TIMEOUT_MS = 30_000;

  /** Records are sent in bursts, since a wake-up costs more than a record. */
  private static final long LEAST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  /** The bytes that a record takes in a full batch beyond its value, rounded up. */
  private static final long RECORD_OVERHEAD_BYTES = 12;

  /** The share of the rate below which the output says that it was missed. */
  private static final double HELD_SHARE = 0.95;

  @Mixin private ClientOptions client;
  @Mixin private BenchOptions bench;
  @Mixin private OutputOption output;

  @Parameters(
      index = "0",
      paramLabel = "TOPIC",
      arity = "0..1",
      description =
          "The topic to produce to and consume from. It must exist. Optional with --local.")
  private String topic = "bench";

  @Option(
      names = "--local",
      description =
          "Start a temporary broker with 256 MB of heap. Its data is in java.io.tmpdir until the command exits.")
  private boolean isLocal;

  @Option(
      names = {"-p", "--partitions"},
      paramLabel = "N",
      description = "Number of partitions, with --local (default: ${DEFAULT-VALUE}).",
      defaultValue = "12")
  private int partitions;

  @Option(
      names = "--seconds",
      paramLabel = "N",
      description = "Duration, in place of --records. The default warm-up is then half as long.")
  private @Nullable Integer seconds;

  @Option(
      names = "--max-latency",
      paramLabel = "MS",
      description = "Exit with code 1 if a measured record takes longer.")
  private long maxLatencyMs = Long.MAX_VALUE;

  @Option(
      names = "--rate",
      paramLabel = "PER_SECOND",
      description = "Records per second (default: ${DEFAULT-VALUE}).",
      defaultValue = "100000")
  private int rate;

  @Option(
      names = "--record-size",
      paramLabel = "BYTES",
      description = "Value size in bytes, at least 8 (default: ${DEFAULT-VALUE}).",
      defaultValue = "100")
  private int recordSizeBytes;

  @Option(
      names = "--batch-size",
      paramLabel = "BYTES",
      description = "The producer's batch.size (default: ${DEFAULT-VALUE}).",
      defaultValue = "131072")
  private int batchSizeBytes;

  @Option(
      names = "--linger",
      paramLabel = "MS",
      description = "The producer's linger.ms (default: ${DEFAULT-VALUE}).",
      defaultValue = "5")
  private int lingerMs;

  @Option(
      names = "--client-defaults",
      description = "Use the client's own defaults, in place of --batch-size and --linger.")
  private boolean usesClientDefaults;

  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

  @Override
  public Integer call() throws IOException, InterruptedException {
    requireUsable();
    Map<String, String> batching =
        usesClientDefaults
            ? Map.of()
            : Map.of(
                "batch.size",
                Integer.toString(batchSizeBytes),
                "linger.ms",
                Integer.toString(lingerMs));
    BenchResult result =
        isLocal
            ? measureLocally(batching)
            : measure(client.settings(Map.of()), client.settings(batching), bench.brokerPid());
    result.print(out(), output.isJson());
    if (!output.isJson()) {
      print("checked: none lost, duplicated, corrupt, or reordered within a partition");
      double reached = result.records() * 1e9 / result.nanos();
      if (reached < HELD_SHARE * rate) {
        print(
            "not reached: %,d records/s were asked for, and %,.0f arrived"
                .formatted(rate, reached));
      }
    }

    double slowestMs = result.latencyUs().getMaxValue() / 1e3;
    if (slowestMs > maxLatencyMs) {
      throw new IllegalStateException(
          "the slowest record took %.2f ms, more than --max-latency %d; try a lower --rate"
              .formatted(slowestMs, maxLatencyMs));
    }
    return ExitCode.OK;
  }

  /** Measures a temporary broker, without the saved address and credentials of any cluster. */
  private BenchResult measureLocally(Map<String, String> batching)
      throws IOException, InterruptedException {
    Map<String, String> reading = client.givenSettings();
    if (reading.containsKey(Profiles.ADDRESS)) {
      throw usageError("--local starts its own broker; leave out the address or profile");
    }
    boolean isWebSocket = "websocket".equalsIgnoreCase(reading.get("via"));
    double dataBytes = (double) (warmUp() + records()) * (recordSizeBytes + RECORD_OVERHEAD_BYTES);
    try (TemporaryBroker broker = new TemporaryBroker((long) dataBytes)) {
      TemporaryBroker.Addresses addresses = broker.start();
      broker.createTopic(topic, partitions);
      reading.put(Profiles.ADDRESS, isWebSocket ? addresses.http() : addresses.tcp());
      Map<String, String> writing = new HashMap<>(batching);
      writing.putAll(reading);
      return measure(reading, writing, broker.measurablePid());
    }
  }

  /** The given settings, without those that only the other client has. */
  private static Map<String, String> only(
      Map<String, String> given, List<Setting<?>> own, List<Setting<?>> others) {
    Map<String, String> kept = new HashMap<>(given);
    others.stream()
        .filter(setting -> !own.contains(setting))
        .map(Setting::name)
        .forEach(kept::remove);
    return kept;
  }

  private BenchResult measure(
      Map<String, String> given, Map<String, String> withBatching, long brokerPid)
      throws IOException, InterruptedException {
    Map<String, String> reading = only(given, ConsumerSettings.all(), ProducerSettings.all());
    Map<String, String> writing =
        only(withBatching, ProducerSettings.all(), ConsumerSettings.all());
    ConsumerSettings.of(reading);
    ProducerSettings.of(writing);
    AdminSession.requireBroker(reading);
    Vertx vertx = CommandVertx.open();
    try {
      Consumer consumer = Consumer.create(vertx, reading).exceptionHandler(this::fail);
      AdminSession.await(
          consumer.subscribe(Subscription.topics(topic).from(StartPosition.latest())));
      BenchResult result;
      try (BlockingProducer producer = BlockingProducer.of(Producer.create(vertx, writing))) {
        run(producer, consumer, (int) warmUp());
        BrokerCost before = BrokerCost.of(brokerPid);
        result =
            run(producer, consumer, (int) records()).result(BrokerCost.of(brokerPid).since(before));
      }
      AdminSession.await(consumer.close());
      return result;
    } finally {
      vertx.close();
    }
  }

  private long records() {
    return seconds == null ? bench.records() : (long) rate * seconds;
  }

  private long warmUp() {
    return seconds == null || isGiven("--warm-up") ? bench.warmUp() : records() / 2;
  }

  private boolean isGiven(String option) {
    return spec.commandLine().getParseResult().hasMatchedOption(option);
  }

  private void requireNotBoth(String one, String other) {
    if (isGiven(one) && isGiven(other)) {
      throw usageError("give either " + one + " or " + other);
    }
  }

  private void requireUsable() {
    if (!isLocal && !spec.commandLine().getParseResult().hasMatchedPositional(0)) {
      throw usageError("Missing required parameter: 'TOPIC'; or use --local");
    }
    if (!isLocal && isGiven("--partitions")) {
      throw usageError("--partitions needs --local");
    }
    requireNotBoth("--seconds", "--records");
    requireNotBoth("--local", "--broker-pid");
    requireNotBoth("--client-defaults", "--batch-size");
    requireNotBoth("--client-defaults", "--linger");
    if (partitions < 1 || maxLatencyMs < 1) {
      throw usageError("--partitions and --max-latency must be at least 1");
    }
    if (rate < 1 || recordSizeBytes < NumberedRecords.LEAST_BYTES) {
      throw usageError("--rate must be at least 1, and --record-size at least 8");
    }
    if (seconds != null && (seconds < 1 || records() > Integer.MAX_VALUE)) {
      throw usageError("at this rate, --seconds must be from 1 to " + Integer.MAX_VALUE / rate);
    }
    if (bench.records() < 1
        || bench.warmUp() < 0
        || Math.max(bench.records(), bench.warmUp()) > Integer.MAX_VALUE) {
      throw usageError(
          "--records must be from 1, and --warm-up from 0, up to " + Integer.MAX_VALUE);
    }
  }

  /** Sends so many records, and waits until each has arrived once. */
  private NumberedRecords run(BlockingProducer producer, Consumer consumer, int count)
      throws InterruptedException {
    int id = ThreadLocalRandom.current().nextInt();
    NumberedRecords records =
        new NumberedRecords(id, recordSizeBytes, rate, count, System.nanoTime());
    consumer.chunkHandler(chunk -> records.onReceived(chunk, System.nanoTime()));
    send(producer, records, count);
    producer.flush();
    requireNoFailure();
    records.awaitAll(ARRIVAL_TIMEOUT_MS);
    requireNoFailure();
    records.requireCorrect();
    return records;
  }

  private void send(BlockingProducer producer, NumberedRecords records, int count)
      throws InterruptedException {
    Completable<RecordMetadata> whenSent = (metadata, cause) -> fail(cause);
    long now = System.nanoTime();
    for (int number = 0; number < count && failure.get() == null; number++) {
      long due = records.dueNanos(number);
      if (due - now > 0) {
        now = await(due);
      }
      producer.send(new ProducerRecord(topic, null, records.value(number)), whenSent);
    }
  }

  /** Returns the time after the wait. */
  private static long await(long dueNanos) {
    long now = System.nanoTime();
    while (dueNanos - now > 0) {
      LockSupport.parkNanos(Math.max(LEAST_PAUSE_NANOS, dueNanos - now));
      now = System.nanoTime();
    }
    return now;
  }

  private void fail(@Nullable Throwable cause) {
    if (cause != null) {
      failure.compareAndSet(null, cause);
    }
  }

  private void requireNoFailure() {
    Throwable cause = failure.get();
    if (cause != null) {
      throw new IllegalStateException("the run failed: " + cause.getMessage(), cause);
    }
  }
}
