package io.millrace.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.CommandResult;
import io.millrace.cli.TerminalRun;
import io.millrace.testing.Await;
import io.millrace.testing.FileSearch;
import io.millrace.testing.Http;
import io.millrace.testing.LongRun;
import io.millrace.testing.Tools;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An erasure on three nodes under writes, while one is down and another is killed. */
@LongRun
@Timeout(value = 8, unit = TimeUnit.MINUTES)
final class ErasureClusterIT {
  private static final String TOPIC = "customers";
  private static final String KEY = "c-7";
  private static final String SECRET = "Elm Street";
  private static final int PARTITIONS = 3;
  private static final int FIRST_RECORDS = 20_000;

  /** The acknowledged records that are not erased, by {@code partition:offset}. */
  private final Map<String, String> kept = new ConcurrentHashMap<>();

  @TempDir private Path folder;
  @TempDir private Path bucket;
  @TempDir private Path restoredFolder;

  @Test
  void shouldLeaveNoBytesOfTheKeyAndKeepAllOtherOffsets() throws Exception {
    Tools.require("kcat");
    AtomicBoolean isWriting = new AtomicBoolean(true);
    try (LocalCluster cluster = LocalCluster.start(folder, 3, store());
        KafkaProducer<String, String> producer = producer(cluster)) {
      // given
      Http http = Http.at(cluster.httpPort(1));
      fill(cluster, http, producer);
      run(cluster, "cluster", "backup");
      assertThat(FileSearch.filesWith(bucket, SECRET)).isNotEmpty();
      CompletableFuture<Void> writer =
          CompletableFuture.runAsync(
              () -> writeWhile(isWriting, producer), task -> new Thread(task).start());
      cluster.kill(3);
      limitRewrites(http, 1 << 20);

      // when
      String id =
          Await.until(
              () ->
                  http.post("/v1/topics/" + TOPIC + "/erasures", JsonObject.of("key", KEY))
                      .getString("id"));
      assertThat(http.get("/v1/topics/" + TOPIC + "/history/" + KEY).getJsonArray("records"))
          .isEmpty();
      Await.until(() -> requireRewriting(cluster.data(2)));
      cluster.kill(2);
      assertThat(FileSearch.filesWith(cluster.data(2), SECRET)).isNotEmpty();
      cluster.launch(2);
      cluster.awaitReady(2);
      limitRewrites(http, Long.MAX_VALUE);
      awaitOnlyNodeThreeMissing(http, id);
      assertThat(FileSearch.filesWith(cluster.data(3), SECRET)).isNotEmpty();
      cluster.launch(3);
      CommandResult waited =
          TerminalRun.result(
              "erase",
              TOPIC,
              "--status",
              id,
              "--wait",
              "--timeout",
              "120",
              "-b",
              cluster.tcpAddresses());

      // then
      assertThat(waited.out()).contains("erasure complete", "backup (until ");
      assertThat(FileSearch.filesWith(folder, SECRET)).isEmpty();
      isWriting.set(false);
      writer.get();
      assertThat(kept).hasSizeGreaterThan(FIRST_RECORDS);
      assertThat(readWithKafka(cluster).equals(kept))
          .as("Kafka's client reads the others")
          .isTrue();
      assertThat(readWithKcat(cluster).equals(kept)).as("kcat reads the others").isTrue();
      run(cluster, "cluster", "backup");
      System.out.println("records that kept their offsets: " + kept.size() + "\n" + waited.out());
    } finally {
      isWriting.set(false);
    }
    try (LocalCluster restored = LocalCluster.start(restoredFolder, 3, store())) {
      run(restored, "cluster", "restore", "--read-only");
      assertThat(readWithKafka(restored).equals(kept)).as("the backup has the others").isTrue();
      assertThat(FileSearch.filesWith(restoredFolder, SECRET)).isEmpty();
    }
  }

  private Map<String, String> store() {
    return Map.of(
        "remote.storage.url", bucket.toString(), "topic.defaults.remote.storage.enable", "true");
  }

  private static void run(LocalCluster cluster, String... words) {
    CommandResult result =
        TerminalRun.result(
            Stream.concat(Stream.of(words), Stream.of("-b", cluster.tcpAddresses()))
                .toArray(String[]::new));
    assertThat(result.exitCode()).as(result.err()).isZero();
  }

  private static KafkaProducer<String, String> producer(LocalCluster cluster) {
    return new KafkaProducer<>(
        Map.of("bootstrap.servers", cluster.kafkaAddresses(), "linger.ms", "5"),
        new StringSerializer(),
        new StringSerializer());
  }

  /** The key is in every partition: in closed and active segments, and in the write-ahead log. */
  private void fill(LocalCluster cluster, Http http, KafkaProducer<String, String> producer)
      throws IOException {
    Map<String, String> settings =
        Map.of(
            "erasure.enable",
            "true",
            "key.history.enable",
            "true",
            "flush.mode",
            "ack",
            "segment.bytes",
            "500000");
    http.post(
        "/v1/topics/" + TOPIC,
        JsonObject.of("partitions", PARTITIONS, "replicationFactor", 3, "settings", settings));
    for (int i = 0; i < FIRST_RECORDS; i++) {
      var unused = send(producer, "c-" + i % 100, i);
    }
    producer.flush();
    for (int node = 1; node <= cluster.size(); node++) {
      assertThat(FileSearch.filesWith(cluster.data(node), SECRET)).hasSizeGreaterThan(PARTITIONS);
    }
  }

  private Future<RecordMetadata> send(
      KafkaProducer<String, String> producer, String key, int number) {
    String value = (key.equals(KEY) ? SECRET : "Oak Street") + " " + number + "x".repeat(200);
    return producer.send(
        new ProducerRecord<>(TOPIC, number % PARTITIONS, key, value),
        (written, failure) -> {
          if (failure == null && !key.equals(KEY)) {
            kept.put(written.partition() + ":" + written.offset(), value);
          }
        });
  }

  private void writeWhile(AtomicBoolean isWriting, KafkaProducer<String, String> producer) {
    for (int number = FIRST_RECORDS; isWriting.get(); number++) {
      Future<RecordMetadata> sent = send(producer, "other", number);
      Await.until(sent::get);
    }
  }

  /** A slow rewrite lasts long enough to be interrupted. */
  private static void limitRewrites(Http http, long bytesPerSecond) {
    JsonObject rate = JsonObject.of("log.cleaner.io.max.bytes.per.second", "" + bytesPerSecond);
    Await.until(() -> http.call("PATCH", "/v1/cluster/settings", JsonObject.of("settings", rate)));
  }

  private static Path requireRewriting(Path data) throws IOException {
    try (Stream<Path> files = Files.walk(data)) {
      return files.filter(file -> file.toString().endsWith(".log.cleaned")).findAny().orElseThrow();
    }
  }

  private static void awaitOnlyNodeThreeMissing(Http http, String id) {
    Await.until(
        () -> {
          JsonObject status =
              http.post("/v1/topics/" + TOPIC + "/erasures/status", JsonObject.of("id", id));
          assertThat(status.getBoolean("complete")).isFalse();
          List<String> reasons =
              Http.objects(status, "waiting").stream().map(one -> one.getString("reason")).toList();
          Await.require(reasons.equals(List.of("node 3 does not respond")), status.encode());
          return status;
        });
  }

  private static Map<String, String> readWithKafka(LocalCluster cluster) {
    List<TopicPartition> all =
        IntStream.range(0, PARTITIONS).mapToObj(each -> new TopicPartition(TOPIC, each)).toList();
    Map<String, String> read = new TreeMap<>();
    try (var consumer =
        new KafkaConsumer<>(
            Map.<String, Object>of("bootstrap.servers", cluster.kafkaAddresses()),
            new StringDeserializer(),
            new StringDeserializer())) {
      consumer.assign(all);
      consumer.seekToBeginning(all);
      Map<TopicPartition, Long> ends = consumer.endOffsets(all);
      while (all.stream().anyMatch(each -> consumer.position(each) < ends.get(each))) {
        for (var record : consumer.poll(Duration.ofSeconds(1))) {
          if (record.value() == null) {
            assertThat(record.key()).isEqualTo(KEY);
            assertThat(record.timestamp()).isLessThanOrEqualTo(System.currentTimeMillis());
          } else {
            read.put(record.partition() + ":" + record.offset(), record.value());
          }
        }
      }
    }
    return read;
  }

  private static Map<String, String> readWithKcat(LocalCluster cluster) throws Exception {
    Process kcat =
        new ProcessBuilder(
                "kcat", "-Ceq", "-b", cluster.kafkaAddresses(), "-t", TOPIC, "-f", "%p:%o=%s\\n")
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    try (var lines = kcat.inputReader(UTF_8)) {
      return lines
          .lines()
          .map(line -> line.split("="))
          .filter(parts -> parts.length == 2)
          .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1]));
    } finally {
      kcat.destroy();
    }
  }
}
