package io.millrace.cli;

import io.millrace.client.BlockingProducer;
import io.millrace.client.Consumer;
import io.millrace.client.ConsumerSettings;
import io.millrace.client.Producer;
import io.millrace.client.ProducerRecord;
import io.millrace.client.ProducerSettings;
import io.millrace.client.RecordMetadata;
import io.millrace.client.StartPosition;
import io.millrace.client.Subscription;
import io.vertx.core.Completable;
import io.vertx.core.Vertx;
import java.io.IOException;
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
    description =
        "Measure end-to-end latency at a fixed rate, with an idempotent producer and acks=all."
            + " Fails unless each record arrives exactly once.",
    sortOptions = false)
final class BenchEndToEndCommand extends Subcommand implements Callable<Integer> {
  private static final long ARRIVAL_TIMEOUT_MS = 30_000;

  /** Records are sent in bursts, since a wake-up costs more than a record. */
  private static final long LEAST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  @Mixin private ClientOptions client;
  @Mixin private BenchOptions bench;
  @Mixin private OutputOption output;

  @Parameters(
      index = "0",
      paramLabel = "TOPIC",
      description = "The topic to produce to and consume from. It must exist.")
  private String topic;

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

  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

  @Override
  public Integer call() throws IOException, InterruptedException {
    requireUsable();
    Map<String, String> reading = client.settings(Map.of());
    Map<String, String> writing =
        client.settings(
            Map.of(
                "batch.size",
                Integer.toString(batchSizeBytes),
                "linger.ms",
                Integer.toString(lingerMs)));
    ConsumerSettings.of(reading);
    ProducerSettings.of(writing);
    AdminSession.requireBroker(reading);
    Vertx vertx = CommandVertx.open();
    try {
      Consumer consumer = Consumer.create(vertx, reading).exceptionHandler(this::fail);
      AdminSession.await(
          consumer.subscribe(Subscription.topics(topic).from(StartPosition.latest())));
      try (BlockingProducer producer = BlockingProducer.of(Producer.create(vertx, writing))) {
        run(producer, consumer, (int) bench.warmUp());
        BrokerCost before = bench.brokerCost();
        run(producer, consumer, (int) bench.records())
            .result(bench.brokerCost().since(before))
            .print(out(), output.isJson());
      }
      AdminSession.await(consumer.close());
    } finally {
      vertx.close();
    }
    return ExitCode.OK;
  }

  private void requireUsable() {
    if (rate < 1 || recordSizeBytes < NumberedRecords.LEAST_BYTES) {
      throw usageError("--rate must be at least 1, and --record-size at least 8");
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
    if (records.lost() > 0 || records.repeated() > 0) {
      throw new IllegalStateException(
          "%,d acknowledged records did not arrive, and %,d arrived again"
              .formatted(records.lost(), records.repeated()));
    }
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
