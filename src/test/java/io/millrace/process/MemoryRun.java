package io.millrace.process;

import static io.millrace.testing.Await.require;
import static java.nio.charset.StandardCharsets.UTF_8;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.slf4j.LoggerFactory;

/**
 * A run that fills all memory budgets together, while a quiet client writes and reads.
 *
 * <pre>MemoryRun FILL_SECONDS HOLD_SECONDS KAFKA_BOOTSTRAP HTTP_ADDRESS...</pre>
 */
final class MemoryRun {
  private static final Duration PATIENCE = Duration.ofSeconds(30);
  private static final long SAMPLE_NANOS = 500_000_000;
  private static final List<String> FILLED =
      List.of("state", "sockets", "tables", "message ids", "producers", "work");

  private static final double FULL = 0.9;

  private static final Pattern GAUGE =
      Pattern.compile("millrace_memory_(used|limit)_bytes\\{budget=\"([^\"]+)\".* (\\S+)");
  private static final Pattern OFFSET = Pattern.compile("\"baseOffset\":\"(\\d+)\"");

  private final MemoryLoad load;
  private final Map<String, Double> fullest = new TreeMap<>();
  private final Set<String> quietKeys = ConcurrentHashMap.newKeySet();
  private final AtomicInteger quietNumber = new AtomicInteger();
  private final AtomicLong servedNanos = new AtomicLong();
  private final AtomicLong longestWaitNanos = new AtomicLong();
  private String figures = "";

  private MemoryRun(MemoryLoad load) {
    this.load = load;
  }

  public static void main(String[] words) {
    // Each refused offset would be an error of its own.
    ((Logger) LoggerFactory.getLogger("org.apache.kafka")).setLevel(Level.OFF);
    int status = 1;
    try {
      MemoryLoad load = new MemoryLoad(words[2], List.of(words).subList(3, words.length));
      new MemoryRun(load).run(Long.parseLong(words[0]), Long.parseLong(words[1]));
      status = 0;
    } catch (Exception | AssertionError e) {
      System.out.print("FAILED: ");
      e.printStackTrace(System.out);
    } finally {
      System.exit(status); // After a failure, clients still wait for their node.
    }
  }

  private void run(long fillSeconds, long holdSeconds) throws Exception {
    load.prepare();
    ScheduledExecutorService quiet = Executors.newSingleThreadScheduledExecutor();
    servedNanos.set(System.nanoTime());
    var unused = quiet.scheduleWithFixedDelay(this::useQuietly, 0, 200, TimeUnit.MILLISECONDS);
    load.startGrowing();
    long endNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(fillSeconds);
    watch(() -> notFull().equals(List.of("work")) || System.nanoTime() > endNanos);
    System.out.println("filled: " + figures);
    load.startLarge();
    long heldNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(holdSeconds);
    watch(() -> System.nanoTime() > heldNanos);
    System.out.println("held: " + figures);
    System.out.println("load: " + load.counts());
    load.stop();
    quiet.shutdown();
    require(quiet.awaitTermination(1, TimeUnit.MINUTES), "the quiet client hangs");
    System.out.printf(
        "the quiet client was served %s times, and waited %s ms at most%n",
        quietKeys.size(), TimeUnit.NANOSECONDS.toMillis(longestWaitNanos.get()));
    load.requireServedAgain();
    requireStored("quiet", 1, quietKeys);
    requireStored("documents", MemoryLoad.DOCUMENT_PARTITIONS, load.acknowledgedDocuments());
    require(notFull().isEmpty(), "these budgets were never full: " + notFull() + ", " + fullest);
  }

  private void watch(BooleanSupplier isOver) throws IOException, InterruptedException {
    do {
      LockSupport.parkNanos(SAMPLE_NANOS);
      require(
          System.nanoTime() - servedNanos.get() < PATIENCE.toNanos(),
          "the quiet client is not served");
      sample();
    } while (!isOver.getAsBoolean());
  }

  private List<String> notFull() {
    return FILLED.stream().filter(name -> fullest.getOrDefault(name, 0.0) < FULL).toList();
  }

  private void sample() throws IOException, InterruptedException {
    Map<String, Double> used = new TreeMap<>();
    Map<String, Double> limits = new TreeMap<>();
    for (Matcher gauge = GAUGE.matcher(load.get(0, "/metrics").body()); gauge.find(); ) {
      (gauge.group(1).equals("used") ? used : limits)
          .put(gauge.group(2), Double.valueOf(gauge.group(3)));
    }
    List<String> parts = new ArrayList<>();
    used.forEach(
        (name, bytes) -> {
          fullest.merge(name, bytes / Math.max(1, limits.get(name)), Math::max);
          parts.add("%s %.0f/%.0f".formatted(name, bytes / 1e6, limits.get(name) / 1e6));
        });
    figures = "MB used/allowed on the first node: " + String.join(", ", parts);
  }

  /** Writes a small record, and reads it through a filter. */
  private void useQuietly() {
    String key = "q" + quietNumber.incrementAndGet();
    try {
      HttpResponse<String> written =
          load.post(
              0, "/v1/topics/quiet/records", "{\"key\":\"%s\",\"value\":\"v\"}".formatted(key));
      Matcher offset = OFFSET.matcher(written.body());
      if (written.statusCode() != 200 || !offset.find()) {
        System.out.println("the quiet client could not write: " + written.body());
        return;
      }
      quietKeys.add(key);
      String path = "/v1/topics/quiet/records?partition=0&where=key!%3D'x'&offset=";
      String read = load.get(0, path + offset.group(1)).body();
      if (read.contains('"' + key + '"')) {
        long nowNanos = System.nanoTime();
        longestWaitNanos.accumulateAndGet(nowNanos - servedNanos.getAndSet(nowNanos), Math::max);
      } else {
        System.out.println("the quiet client could not read: " + read);
      }
    } catch (IOException e) {
      System.out.println("the quiet client has failed: " + e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void requireStored(String topic, int partitions, Set<String> keys) {
    Set<String> missing = new HashSet<>(keys);
    Map<String, Object> config =
        Map.of(
            "enable.metrics.push",
            false,
            "bootstrap.servers",
            load.bootstrap(),
            "max.poll.records",
            1,
            "fetch.max.bytes",
            1 << 20);
    try (KafkaConsumer<byte[], byte[]> consumer =
        new KafkaConsumer<>(config, new ByteArrayDeserializer(), new ByteArrayDeserializer())) {
      List<TopicPartition> all = new ArrayList<>();
      for (int partition = 0; partition < partitions; partition++) {
        all.add(new TopicPartition(topic, partition));
      }
      consumer.assign(all);
      consumer.seekToBeginning(all);
      long endNanos = System.nanoTime() + 4 * PATIENCE.toNanos();
      while (!missing.isEmpty() && System.nanoTime() < endNanos) {
        consumer
            .poll(Duration.ofMillis(200))
            .forEach(record -> missing.remove(new String(record.key(), UTF_8)));
      }
    }
    require(missing.isEmpty(), "acknowledged records of " + topic + " are lost: " + missing);
    System.out.printf("all %s acknowledged records of %s are stored%n", keys.size(), topic);
  }
}
