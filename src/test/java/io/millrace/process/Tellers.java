package io.millrace.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.Listener;
import io.millrace.testing.Await;
import io.millrace.testing.Seeds;
import io.millrace.testing.TestNodes;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/**
 * An application of Kafka's transactional producers. Each transfer goes to two topics with
 * flush.mode=ack and to one with async, and commits the count of its teller's transfers as an
 * offset. Teller N writes to partition N.
 */
final class Tellers implements AutoCloseable {
  private static final int COUNT = 3;
  private static final List<String> TOPICS = List.of("debits", "credits", "audit");

  private final String servers;
  private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
  private final AtomicIntegerArray counts = new AtomicIntegerArray(COUNT);
  private final List<KafkaProducer<String, String>> producers = new ArrayList<>();
  private final List<CompletableFuture<Void>> work = new ArrayList<>();
  private final List<Thread> threads = new ArrayList<>();

  Tellers(TestNodes nodes) throws IOException {
    servers = nodes.addresses(Listener.KAFKA);
    for (String topic : TOPICS) {
      nodes
          .http(1)
          .post(
              "/v1/topics/" + topic,
              JsonObject.of(
                  "partitions",
                  COUNT,
                  "replicationFactor",
                  nodes.ids().size(),
                  "settings",
                  JsonObject.of("flush.mode", topic.equals("audit") ? "async" : "ack")));
    }
  }

  /**
   * Starts each teller with the transactional id that it had before, and checks the past before
   * they write.
   */
  void start(long seed) {
    for (int teller = 0; teller < COUNT; teller++) {
      open("teller-" + teller, 60_000);
    }
    check();
    for (int i = 0; i < COUNT; i++) {
      int teller = i;
      KafkaProducer<String, String> producer = producers.get(teller);
      work.add(
          CompletableFuture.runAsync(
              () -> transfer(producer, teller, seed),
              task -> threads.add(new Thread(task, "teller"))));
    }
    threads.forEach(Thread::start);
  }

  private KafkaProducer<String, String> open(String id, int timeoutMs) {
    var producer =
        new KafkaProducer<>(
            Map.of(
                "bootstrap.servers",
                servers,
                "transactional.id",
                id,
                "transaction.timeout.ms",
                timeoutMs,
                "linger.ms",
                0),
            new StringSerializer(),
            new StringSerializer());
    producers.add(producer);
    producer.initTransactions();
    return producer;
  }

  private void transfer(KafkaProducer<String, String> producer, int teller, long seed) {
    Random random = Seeds.random(seed * COUNT + teller);
    ConsumerGroupMetadata group;
    try (var consumer = consumer()) {
      group = consumer.groupMetadata();
    }
    for (int i = 0; !Thread.currentThread().isInterrupted(); i++) {
      boolean commits = random.nextInt(5) > 0;
      String id = "%s %s-%s-%s".formatted(commits ? "transfer" : "aborted", seed, teller, i);
      write(producer, teller, id);
      producer.sendOffsetsToTransaction(
          Map.of(
              new TopicPartition("debits", teller), new OffsetAndMetadata(counts.get(teller) + 1L)),
          group);
      if (commits) {
        producer.commitTransaction();
        acknowledged.add(id);
        counts.incrementAndGet(teller);
      } else {
        producer.abortTransaction();
      }
    }
  }

  private static void write(KafkaProducer<String, String> producer, int partition, String id) {
    producer.beginTransaction();
    for (String topic : TOPICS) {
      var unused =
          producer.send(
              new ProducerRecord<>(topic, partition, null, id)); // The commit reports a failure.
    }
    producer.flush();
  }

  /** Leaves a transaction open whose producer never returns, so that only its timeout ends it. */
  void abandon(long seed) {
    write(open("gone-" + seed, 2_000), 0, "abandoned");
  }

  /** Waits until every teller has committed so many more transfers. */
  void awaitCommits(int more) {
    int[] wanted = IntStream.range(0, COUNT).map(teller -> counts.get(teller) + more).toArray();
    Await.until(
        () -> {
          work.forEach(teller -> assertThat(teller).isNotDone());
          Await.require(
              IntStream.range(0, COUNT).allMatch(teller -> counts.get(teller) >= wanted[teller]),
              "a teller is stuck");
          return true;
        });
  }

  private void check() {
    try (var consumer = consumer();
        var uncommitted = consumer("read_uncommitted")) {
      List<TopicPartition> all =
          TOPICS.stream()
              .flatMap(
                  topic ->
                      IntStream.range(0, COUNT)
                          .mapToObj(teller -> new TopicPartition(topic, teller)))
              .toList();
      Map<TopicPartition, Long> ends = uncommitted.endOffsets(all);
      Map<TopicPartition, List<String>> read = new HashMap<>();
      all.forEach(partition -> read.put(partition, new ArrayList<>()));
      consumer.assign(all);
      consumer.seekToBeginning(all);
      Await.until(
          () -> {
            consumer
                .poll(Duration.ofMillis(200))
                .forEach(
                    record ->
                        read.get(new TopicPartition(record.topic(), record.partition()))
                            .add(record.value()));
            all.forEach(
                partition ->
                    Await.require(
                        consumer.position(partition) >= ends.get(partition),
                        "a transaction hangs in " + partition));
            return true;
          });
      Set<String> lost = new HashSet<>(acknowledged);
      for (int teller = 0; teller < COUNT; teller++) {
        TopicPartition own = new TopicPartition("debits", teller);
        List<String> debits = read.get(own);
        debits.forEach(lost::remove);
        assertThat(debits)
            .doesNotHaveDuplicates()
            .allMatch(id -> id.startsWith("transfer"))
            .isEqualTo(read.get(new TopicPartition("credits", teller)));
        assertThat(read.get(new TopicPartition("audit", teller)))
            .as("the output with flush.mode=async")
            .isEqualTo(debits);
        OffsetAndMetadata committed = consumer.committed(Set.of(own)).get(own);
        assertThat(committed == null ? 0 : committed.offset())
            .as("the offset of teller %s", teller)
            .isEqualTo(debits.size());
        counts.set(teller, debits.size());
      }
      assertThat(lost).as("committed transfers that are lost").isEmpty();
    }
  }

  private KafkaConsumer<String, String> consumer() {
    return consumer("read_committed");
  }

  private KafkaConsumer<String, String> consumer(String isolation) {
    return new KafkaConsumer<>(
        Map.of(
            "bootstrap.servers",
            servers,
            "group.id",
            "tellers",
            "enable.auto.commit",
            false,
            "isolation.level",
            isolation,
            "max.poll.records",
            100_000,
            "fetch.max.wait.ms",
            50),
        new StringDeserializer(),
        new StringDeserializer());
  }

  int acknowledged() {
    return acknowledged.size();
  }

  /** Ends the producers as a power cut does; {@link #start} may follow. */
  void kill() {
    threads.forEach(Thread::interrupt);
    producers.forEach(producer -> producer.close(Duration.ZERO));
    work.forEach(teller -> teller.handle((done, interrupted) -> true).join());
    threads.clear();
    producers.clear();
    work.clear();
  }

  @Override
  public void close() {
    kill();
  }
}
