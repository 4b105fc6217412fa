package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.BlockingConsumer;
import io.millrace.client.BlockingQueueWorker;
import io.millrace.client.QueueRecord;
import io.millrace.client.StartPosition;
import io.millrace.client.Subscription;
import io.millrace.endpoint.Listener;
import io.millrace.endpoint.TestTls;
import io.millrace.testing.Await;
import io.millrace.testing.FileReads;
import io.millrace.testing.FreePorts;
import io.millrace.testing.KafkaClients;
import io.millrace.testing.LongRun;
import io.millrace.testing.SettingPairs;
import io.millrace.testing.TestNodes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The bytes that brokers read for each byte of a backlog that they deliver. Old records are read
 * once to verify them, and once to send them.
 */
final class ReadAmplificationIT {
  private static final int RECORD_BYTES = 1_000;
  private static final double MAX_RATIO = 2.2;

  /** A node copies a small append from its segment to the write-ahead log at most once. */
  private static final double MAX_COPY_RATIO = 1.1;

  /** Nothing is fresh, and no background work reads. */
  private static final Map<String, String> OLD =
      Map.of(
          "log.hot.bytes",
          "0",
          "log.scrub.bytes.per.second",
          "0",
          "metrics.max.group.lags",
          "0",
          "topic.defaults.flush.ms",
          "600000");

  private static final Backlog LARGE_BATCHES = new Backlog(10, 3, 600);
  private static final Backlog SMALL_BATCHES = new Backlog(100, 12, 16);
  private static final Backlog MANY_PARTITIONS = new Backlog(1_000, 1, 16);

  @TempDir private Path folder;
  private final SoftAssertions softly = new SoftAssertions();

  /** A topic with so many batches in each partition. */
  private record Backlog(int partitions, int batches, int batchRecords) {
    String topic() {
      return "backlog-" + partitions;
    }

    int records() {
      return partitions * batches * batchRecords;
    }

    double ratioOf(long bytesRead) {
      return (double) bytesRead / records() / RECORD_BYTES;
    }

    List<TopicPartition> all() {
      return IntStream.range(0, partitions).mapToObj(p -> new TopicPartition(topic(), p)).toList();
    }
  }

  @Test
  @LongRun
  void shouldReadOnlyWhatClientsGetOfSmallBatches() throws Throwable {
    measureClients("8", List.of(SMALL_BATCHES));
  }

  @LongRun
  @ParameterizedTest
  @ValueSource(strings = {"1", "8"})
  void shouldReadOnlyWhatClientsGet(String loops) throws Throwable {
    measureClients(loops, List.of(LARGE_BATCHES, SMALL_BATCHES));
  }

  @LongRun
  @ParameterizedTest
  @ValueSource(strings = {"1", "8"})
  void shouldReadOnlyWhatClientsGetOfManyPartitions(String loops) throws Throwable {
    measureClients(loops, List.of(SMALL_BATCHES, MANY_PARTITIONS));
  }

  private void measureClients(String loops, List<Backlog> backlogs) throws Throwable {
    // given
    String plain = "127.0.0.1:" + FreePorts.next();
    String tls = "127.0.0.1:" + FreePorts.next();
    Map<String, String> settings =
        SettingPairs.over(
            OLD,
            "event.loops",
            loops,
            "listeners",
            "PLAINTEXT://" + plain + ",SSL://" + tls,
            "tls.certificate.file",
            TestTls.pem("server", "cert"),
            "tls.key.file",
            TestTls.pem("server", "key"));
    Map<String, String> overTls =
        Map.of(
            "bootstrap.servers",
            tls,
            "security.protocol",
            "SSL",
            "ssl.truststore.type",
            "PEM",
            "ssl.truststore.location",
            TestTls.pem("ca", "cert"));
    try (TestNodes nodes = TestNodes.start(folder, 1, settings)) {
      String tcp = nodes.address(1, Listener.TCP);
      for (Backlog backlog : backlogs) {
        create(nodes, backlog);
        fill(plain, backlog);

        // when
        measure("TLS", backlog, () -> consume(overTls, backlog));
        measure(
            "plain",
            backlog,
            () ->
                consume(Map.of("bootstrap.servers", plain, "fetch.max.bytes", "2000000"), backlog));
        measure("stream", backlog, () -> stream(tcp, backlog, 1_000_000));
      }
      measure("small credit", SMALL_BATCHES, () -> stream(tcp, SMALL_BATCHES, 100));
    }

    // then
    softly.assertAll();
  }

  /**
   * The node is new, since the diagnosis reads a queue's records once a minute. A number of locks
   * that does not divide a batch lets fetches ask partitions for records that they cannot take.
   */
  @ParameterizedTest
  @CsvSource({"1, 500", "8, 70"})
  @LongRun
  void shouldReadOnlyWhatWorkersGet(String loops, String locks) throws Throwable {
    // given
    try (TestNodes nodes =
        TestNodes.start(folder, 1, SettingPairs.over(OLD, "event.loops", loops))) {
      create(nodes, LARGE_BATCHES);
      fill(nodes.address(1, Listener.KAFKA), LARGE_BATCHES);

      // when
      measure(
          "queue", LARGE_BATCHES, () -> work(nodes.address(1, Listener.TCP), LARGE_BATCHES, locks));
    }

    // then
    softly.assertAll();
  }

  @Test
  @LongRun
  void shouldReadOnlyWhatOtherNodesGet() throws Throwable {
    // given
    try (TestNodes nodes = TestNodes.start(folder, 3, SettingPairs.over(OLD, "event.loops", "2"))) {
      Await.until(
          () -> {
            Await.require(
                nodes.http(1).tree("/v1/cluster").get("voters").size() == 3, "too few voters");
            return nodes;
          });
      create(nodes, SMALL_BATCHES);
      awaitInSync(nodes, SMALL_BATCHES);
      nodes.stop(List.of(3));
      fill(nodes.address(1, Listener.KAFKA), SMALL_BATCHES);

      // when
      try (FileReads reads = new FileReads()) {
        nodes.start(List.of(3));
        awaitInSync(nodes, SMALL_BATCHES);
        long ofFollower = reads.bytesBelow(nodes.data(3));
        judge("follower", SMALL_BATCHES, reads.bytesBelow(folder) - ofFollower);
        softly
            .assertThat(SMALL_BATCHES.ratioOf(ofFollower))
            .as("what the follower reads for its write-ahead log")
            .isLessThan(MAX_COPY_RATIO);
      }
      measure(
          "forwarded stream",
          SMALL_BATCHES,
          () -> stream(nodes.address(3, Listener.TCP), SMALL_BATCHES, 1_000_000));
    }

    // then
    softly.assertAll();
  }

  private void measure(String reader, Backlog backlog, Executable read) throws Throwable {
    try (FileReads reads = new FileReads()) {
      read.execute();
      judge(reader, backlog, reads.bytesBelow(folder));
    }
  }

  private void judge(String reader, Backlog backlog, long bytesRead) {
    double ratio = backlog.ratioOf(bytesRead);
    System.out.printf("%s of %s: %.2f bytes read for each byte%n", reader, backlog, ratio);
    softly.assertThat(ratio).as("%s of %s", reader, backlog).isBetween(1.0, MAX_RATIO);
  }

  private static void create(TestNodes nodes, Backlog backlog) throws IOException {
    nodes
        .http(1)
        .post(
            "/v1/topics/" + backlog.topic(),
            "{\"partitions\":%d,\"replicationFactor\":%d}"
                .formatted(backlog.partitions(), nodes.ids().size()));
  }

  private static void awaitInSync(TestNodes nodes, Backlog backlog) {
    try (Admin admin = KafkaClients.at(nodes.address(1, Listener.KAFKA)).admin()) {
      Await.until(
          () -> {
            var topic =
                admin
                    .describeTopics(List.of(backlog.topic()))
                    .allTopicNames()
                    .get()
                    .get(backlog.topic());
            Await.require(
                topic.partitions().stream().allMatch(each -> each.isr().size() == 3),
                "a replica is behind");
            return topic;
          });
    }
  }

  private static void fill(String address, Backlog backlog) {
    Map<String, Object> settings =
        Map.of(
            "bootstrap.servers",
            address,
            "batch.size",
            backlog.batchRecords() * (RECORD_BYTES + 50),
            "linger.ms",
            60_000);
    try (var producer =
        new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
      for (int batch = 0; batch < backlog.batches(); batch++) {
        for (int i = 0; i < backlog.partitions() * backlog.batchRecords(); i++) {
          producer.send(
              new ProducerRecord<>(
                  backlog.topic(), i / backlog.batchRecords(), null, new byte[RECORD_BYTES]));
        }
        producer.flush();
      }
    }
  }

  private static void consume(Map<String, String> settings, Backlog backlog) throws Exception {
    var consumer =
        new KafkaConsumer<>(
            new HashMap<String, Object>(settings),
            new ByteArrayDeserializer(),
            new ByteArrayDeserializer());
    try {
      consumer.assign(backlog.all());
      consumer.seekToBeginning(backlog.all());
      poll(backlog.records(), () -> consumer.poll(Await.LIMIT).count());
    } finally {
      consumer.close(CloseOptions.timeout(Duration.ZERO));
    }
  }

  private static void stream(String address, Backlog backlog, int creditRecords) throws Exception {
    try (BlockingConsumer consumer =
        BlockingConsumer.open(
            Map.of("bootstrap.servers", address, "fetch.max.records", "" + creditRecords))) {
      consumer.subscribe(Subscription.topics(backlog.topic()).from(StartPosition.earliest()));
      poll(backlog.records(), () -> consumer.poll(Await.LIMIT).size());
    }
  }

  private static void work(String address, Backlog backlog, String locks) throws Exception {
    try (BlockingQueueWorker worker =
        BlockingQueueWorker.open(
            Map.of(
                "bootstrap.servers",
                address,
                "group.id",
                "workers",
                "auto.offset.reset",
                "earliest",
                "max.locked.records",
                locks))) {
      worker.subscribe(List.of(backlog.topic()));
      poll(
          backlog.records(),
          () -> {
            List<QueueRecord> jobs = worker.poll(Await.LIMIT);
            jobs.forEach(QueueRecord::accept);
            return jobs.size();
          });
    }
  }

  private static void poll(int records, Callable<Integer> poll) throws Exception {
    for (int left = records; left > 0; ) {
      int polled = poll.call();
      assertThat(polled).as("a poll while %d records are left", left).isPositive();
      left -= polled;
    }
  }
}
