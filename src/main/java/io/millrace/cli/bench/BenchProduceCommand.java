package io.millrace.cli.bench;

import io.millrace.cli.common.AdminSession;
import io.millrace.cli.common.ClientOptions;
import io.millrace.cli.common.ExitCode;
import io.millrace.cli.common.OutputOption;
import io.millrace.cli.common.Subcommand;
import io.millrace.client.BlockingProducer;
import io.millrace.client.ProducerRecord;
import io.millrace.client.ProducerSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.ConcurrentHistogram;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The {@code bench produce} command: sends generated records as fast as it can, or at a fixed rate,
 * and reports the rate, the latency and the broker's CPU time and memory.
 */
@Command(
    name = "produce",
    description =
        "Measure producer throughput, latency and, with --broker-pid, the broker's CPU time."
            + " Values are random letters.",
    sortOptions = false)
final class BenchProduceCommand extends Subcommand implements Callable<Integer> {
  private static final int DISTINCT_VALUES = 1_000;
  private static final long MAX_LATENCY_US = TimeUnit.MINUTES.toMicros(10);

  @Mixin private ClientOptions client;
  @Mixin private BenchOptions bench;
  @Mixin private OutputOption output;

  @Parameters(
      index = "0",
      paramLabel = "TOPIC",
      description = "The topic to produce to. It must exist.")
  private String topic;

  @Option(
      names = "--record-size",
      paramLabel = "BYTES",
      description = "Value size in bytes (default: ${DEFAULT-VALUE}).",
      defaultValue = "1024")
  private int recordSizeBytes;

  @Option(
      names = "--batch-size",
      paramLabel = "BYTES",
      description = "The producer's batch.size (default: ${DEFAULT-VALUE}).",
      defaultValue = "16384")
  private int batchSizeBytes;

  @Option(
      names = "--linger",
      paramLabel = "MS",
      description = "The producer's linger.ms (default: ${DEFAULT-VALUE}).",
      defaultValue = "0")
  private int lingerMs;

  @Option(
      names = "--acks",
      paramLabel = "0|1|all",
      description = "The acknowledgements that the producer requires (default: ${DEFAULT-VALUE}).",
      defaultValue = "1")
  private String acks;

  @Option(
      names = {"-z", "--compression"},
      paramLabel = "TYPE",
      description =
          "The compression codec: none, gzip, snappy, lz4 or zstd (default: ${DEFAULT-VALUE}).",
      defaultValue = "none")
  private String compression;

  @Option(
      names = "--rate",
      paramLabel = "PER_SECOND",
      description = "Records per second; 0 for no limit (default: ${DEFAULT-VALUE}).",
      defaultValue = "0")
  private int rate;

  private final ConcurrentHistogram latencyUs = new ConcurrentHistogram(MAX_LATENCY_US, 3);
  private final AtomicReference<@Nullable Throwable> failure = new AtomicReference<>();

  @Override
  public Integer call() throws IOException, InterruptedException {
    ProducerSettings.of(settings());
    AdminSession.requireBroker(settings());
    List<ByteBuffer> values = values();
    try (BlockingProducer producer = BlockingProducer.open(settings())) {
      send(producer, values, bench.warmUp());
      producer.flush();
      latencyUs.reset();
      BrokerCost before = bench.brokerCost();
      long started = System.nanoTime();
      send(producer, values, bench.records());
      producer.flush();
      long nanos = System.nanoTime() - started;
      Throwable cause = failure.get();
      if (cause != null) {
        throw new IllegalStateException("a record was not sent: " + cause.getMessage(), cause);
      }
      BenchResult result =
          new BenchResult(
              bench.records(),
              bench.records() * recordSizeBytes,
              nanos,
              latencyUs,
              bench.brokerCost().since(before));
      result.print(out(), output.isJson());
    }
    return ExitCode.OK;
  }

  private Map<String, String> settings() {
    Map<String, String> chosen = new LinkedHashMap<>();
    chosen.put("acks", acks);
    chosen.put("enable.idempotence", Boolean.toString(acks.equals("all")));
    chosen.put("compression.type", compression);
    chosen.put("batch.size", Integer.toString(batchSizeBytes));
    chosen.put("linger.ms", Integer.toString(lingerMs));
    return client.settings(chosen);
  }

  private List<ByteBuffer> values() {
    SplittableRandom random = new SplittableRandom(7);
    return java.util.stream.IntStream.range(0, DISTINCT_VALUES)
        .mapToObj(
            i -> {
              ByteBuffer value = ByteBuffer.allocate(recordSizeBytes);
              while (value.hasRemaining()) {
                value.put((byte) ('A' + random.nextInt(26)));
              }
              return value.flip();
            })
        .toList();
  }

  private void send(BlockingProducer producer, List<ByteBuffer> values, long records)
      throws InterruptedException {
    long start = System.nanoTime();
    for (long i = 0; i < records && failure.get() == null; i++) {
      long due = rate == 0 ? System.nanoTime() : start + i * TimeUnit.SECONDS.toNanos(1) / rate;
      for (long wait = due - System.nanoTime(); wait > 0; wait = due - System.nanoTime()) {
        LockSupport.parkNanos(wait);
      }
      ProducerRecord record =
          new ProducerRecord(topic, null, values.get((int) (i % DISTINCT_VALUES)).duplicate());
      // Its outcome, also a failure, is seen by acknowledge.
      var _ = producer.send(record).whenComplete((metadata, cause) -> acknowledge(cause, due));
    }
  }

  private void acknowledge(@Nullable Throwable cause, long sentNanos) {
    if (cause == null) {
      latencyUs.recordValue(Math.min(MAX_LATENCY_US, (System.nanoTime() - sentNanos) / 1_000));
    } else {
      failure.compareAndSet(null, cause);
    }
  }
}
