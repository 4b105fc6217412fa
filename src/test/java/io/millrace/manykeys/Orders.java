package io.millrace.manykeys;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.client.BlockingProducer;
import io.millrace.client.Producer;
import io.millrace.client.ProducerRecord;
import io.millrace.client.SendCondition;
import io.millrace.client.SendOutcome;
import io.millrace.record.KeyHash;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** An indexed topic in a broker, and its loads through the Java client. Each result is checked. */
final class Orders implements AutoCloseable {
  private static final String TOPIC = "orders";
  private static final int PARTITIONS = 6;
  private static final byte[] VALUE = Workload.VALUE.getBytes(UTF_8);

  private final Broker broker;
  private final Context loop;
  private final Producer client;
  private final int[] offsets;
  private final SplittableRandom random = new SplittableRandom(1);
  private long nextNewKey;
  private long calls;

  /** The result of a load. */
  record Run(double callsPerSecond, double cpuMicrosPerCall) {}

  /** Creates and fills the topic, and waits for its index. */
  Orders(Vertx vertx, Broker broker, int keys) throws Exception {
    this.broker = broker;
    this.offsets = new int[keys];
    this.nextNewKey = keys;
    broker.await(
        "POST",
        "/v1/topics/" + TOPIC,
        """
        {"partitions":%s,"settings":{"key.index.enable":"true","retention.ms":"-1"}}"""
            .formatted(PARTITIONS));
    fill();
    broker.await("PATCH", "/v1/topics/" + TOPIC, "{\"settings\":{\"flush.mode\":\"ack\"}}");
    broker.await("GET", "/v1/topics/" + TOPIC + "/keys/" + Workload.key(keys - 1L), "");
    this.loop = vertx.getOrCreateContext();
    this.client = Producer.create(vertx, Map.of("bootstrap.servers", broker.tcpAddress()));
  }

  private void fill() throws InterruptedException {
    AtomicInteger stored = new AtomicInteger();
    Map<String, String> settings =
        Map.of("bootstrap.servers", broker.tcpAddress(), "batch.size", "16384", "linger.ms", "100");
    try (BlockingProducer producer = BlockingProducer.open(settings)) {
      for (int i = 0; i < offsets.length; i++) {
        int number = i;
        byte[] key = Workload.key(number).getBytes(UTF_8);
        producer.send(
            new ProducerRecord(TOPIC, key, VALUE)
                .withPartition(KeyHash.partitionFor(ByteBuffer.wrap(key), PARTITIONS)),
            (written, failure) -> {
              if (failure == null) {
                offsets[number] = Math.toIntExact(written.offset());
                stored.incrementAndGet();
              }
            });
      }
      producer.flush();
    }
    require(stored.get() == offsets.length, "only " + stored + " records were stored");
  }

  /** Conditional appends, of which half create a key. Writers share no key, so none conflicts. */
  Run appends(int seconds) throws Exception {
    return run(Workload.WRITERS, seconds, this::append);
  }

  private Future<?> append(int writer) {
    boolean isNew = random.nextBoolean();
    int own = random.nextInt(offsets.length / Workload.WRITERS) * Workload.WRITERS + writer;
    byte[] key = Workload.key(isNew ? nextNewKey++ : own).getBytes(UTF_8);
    return client
        .sendIf(
            SendCondition.keyOffset(isNew ? SendCondition.ABSENT : offsets[own]),
            List.of(new ProducerRecord(TOPIC, key, VALUE)))
        .map(
            outcome -> {
              if (!(outcome instanceof SendOutcome.Written written)) {
                throw new IllegalStateException("a writer that is alone has " + outcome);
              } else if (!isNew) {
                offsets[own] = Math.toIntExact(written.records().get(0).offset());
              }
              return outcome;
            });
  }

  /** Lookups of random keys, one at a time. */
  Run lookups(int seconds) throws Exception {
    return run(
        1,
        seconds,
        reader -> {
          int number = random.nextInt(offsets.length);
          return client
              .latest(TOPIC, Workload.key(number))
              .map(
                  found -> {
                    require(found.orElseThrow().offset() == offsets[number], "an old record");
                    return found;
                  });
        });
  }

  private Run run(int callers, int seconds, IntFunction<Future<?>> call) throws Exception {
    long cpuBefore = broker.cpuNanos();
    long began = System.nanoTime();
    List<Promise<Void>> ends =
        IntStream.range(0, callers).mapToObj(caller -> Promise.<Void>promise()).toList();
    calls = 0;
    for (int i = 0; i < callers; i++) {
      int caller = i;
      repeat(() -> call.apply(caller), began + seconds * 1_000_000_000L, ends.get(i));
    }
    Future.all(ends.stream().map(Promise::future).toList()).await();
    return new Run(
        calls * 1e9 / (System.nanoTime() - began), (broker.cpuNanos() - cpuBefore) / 1e3 / calls);
  }

  private void repeat(Supplier<Future<?>> call, long endNanos, Promise<Void> end) {
    loop.runOnContext(
        now ->
            call.get()
                .onFailure(end::fail)
                .onSuccess(
                    done -> {
                      calls++;
                      if (System.nanoTime() - endNanos < 0) {
                        repeat(call, endNanos, end);
                      } else {
                        end.complete();
                      }
                    }));
  }

  /** Kills the broker; returns the seconds until it has taken a conditional write to an old key. */
  double secondsFromKill() throws Exception {
    int number = random.nextInt(offsets.length);
    long began = System.nanoTime();
    broker.kill();
    broker.start();
    String written =
        broker.await(
            "POST",
            "/v1/topics/" + TOPIC + "/records?ifKeyOffset=" + offsets[number],
            "{\"key\":\"%s\",\"value\":\"%s\"}".formatted(Workload.key(number), Workload.VALUE));
    double seconds = (System.nanoTime() - began) / 1e9;
    offsets[number] =
        Integer.parseInt(written.replaceFirst("(?s).*\"baseOffset\":\"(\\d+).*", "$1"));
    return seconds;
  }

  /** The broker's metrics of its key indexes. */
  List<String> metrics() throws Exception {
    return broker
        .await("GET", "/metrics", "")
        .lines()
        .filter(line -> line.startsWith("millrace_key_index") || line.contains("kind=\"keys\""))
        .toList();
  }

  private static void require(boolean condition, String otherwise) {
    if (!condition) {
      throw new IllegalStateException(otherwise);
    }
  }

  @Override
  public void close() {
    client.close().await();
  }
}
