package io.millrace.client;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/**
 * The program of {@code scripts/bench/transform.sh}: {@link Consumer#transform} on Millrace and a
 * transactional loop on Kafka copy a topic in turns. Each is timed from its first record to its
 * last commit.
 */
public final class TransformComparison {
  private static final int WARM_UP_ROUNDS = 2;
  private static final int ROUNDS = 5;
  private static final int PARTITIONS = 6;

  /** The commit interval of Kafka Streams with exactly-once processing. */
  private static final int STREAMS_INTERVAL_MS = 100;

  private final String tcp;
  private final String kafka;
  private final int records;

  private TransformComparison(String[] arguments) {
    tcp = arguments[0];
    kafka = arguments[2];
    records = Integer.parseInt(arguments[3]);
  }

  /** Takes Millrace's TCP and Kafka addresses, Kafka's address, and the number of records. */
  public static void main(String[] arguments) throws Exception {
    TransformComparison comparison = new TransformComparison(arguments);
    comparison.fill(arguments[1]);
    comparison.fill(arguments[2]);
    Vertx vertx = Vertx.vertx();
    try {
      comparison.run(vertx);
    } finally {
      vertx.close();
    }
  }

  private void fill(String address) throws Exception {
    Map<String, Object> settings = Map.of("bootstrap.servers", address);
    try (var admin = org.apache.kafka.clients.admin.Admin.create(settings);
        var producer = kafkaProducer(settings)) {
      admin
          .createTopics(
              Stream.of("in", "out")
                  .map(name -> new NewTopic(name, PARTITIONS, (short) 1))
                  .toList())
          .all()
          .get();
      for (int i = 0; i < records; i++) {
        var sent =
            producer.send(
                kafkaRecord("in", ("key-" + i).getBytes(StandardCharsets.UTF_8), new byte[100]));
        if (i < 100) {
          sent.get(); // Until each new partition has its leader.
        }
      }
    }
  }

  private void run(Vertx vertx) {
    List<double[]> rates = new ArrayList<>();
    for (int round = 0; round < WARM_UP_ROUNDS + ROUNDS; round++) {
      // A commit for each poll is slow, so a tenth of the records takes about as long.
      rates.add(
          new double[] {
            withTransform(vertx, "own-" + round),
            withKafka("poll-" + round, 0, records / 10),
            withKafka("timed-" + round, STREAMS_INTERVAL_MS, records)
          });
    }
    print("transform, records/s", rates, each -> each[0]);
    print("Kafka, a commit for each poll", rates, each -> each[1]);
    print("  ratio", rates, each -> each[0] / each[1]);
    print("Kafka, a commit every 100 ms", rates, each -> each[2]);
    print("  ratio", rates, each -> each[0] / each[2]);
  }

  private static void print(String name, List<double[]> rates, ToDoubleFunction<double[]> figure) {
    double[] sorted = rates.stream().skip(WARM_UP_ROUNDS).mapToDouble(figure).sorted().toArray();
    System.out.printf(
        "%s: %.2f (%.2f-%.2f)%n", name, sorted[ROUNDS / 2], sorted[0], sorted[ROUNDS - 1]);
  }

  private double withTransform(Vertx vertx, String group) {
    Consumer consumer =
        Consumer.create(
            vertx,
            Map.of("bootstrap.servers", tcp, "group.id", group, "auto.offset.reset", "earliest"));
    AtomicLong count = new AtomicLong();
    AtomicLong startNanos = new AtomicLong();
    Future<Void> ended =
        consumer.transform(
            record -> {
              if (count.incrementAndGet() == 1) {
                startNanos.set(System.nanoTime());
              } else if (count.get() == records) {
                consumer.close();
              }
              return Future.succeededFuture(
                  List.of(new ProducerRecord("out", record.key(), record.value())));
            });
    consumer.subscribe(Subscription.topics("in")).compose(joined -> ended).await();
    if (consumer.metrics().recordsSent() != records) {
      throw new IllegalStateException(consumer.metrics().recordsSent() + " records are committed");
    }
    return records * 1e9 / (System.nanoTime() - startNanos.get());
  }

  private double withKafka(String group, int intervalMs, int wanted) {
    Map<String, Object> reading =
        Map.of(
            "bootstrap.servers",
            kafka,
            "group.id",
            group,
            "auto.offset.reset",
            "earliest",
            "enable.auto.commit",
            false,
            "isolation.level",
            "read_committed");
    try (var consumer =
            new KafkaConsumer<>(reading, new ByteArrayDeserializer(), new ByteArrayDeserializer());
        var producer =
            kafkaProducer(Map.of("bootstrap.servers", kafka, "transactional.id", group))) {
      producer.initTransactions();
      consumer.subscribe(List.of("in"));
      long count = 0;
      long startNanos = 0;
      while (count < wanted) {
        long commitNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(intervalMs);
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        producer.beginTransaction();
        do {
          var polled = consumer.poll(Duration.ofMinutes(1));
          if (polled.isEmpty()) {
            throw new IllegalStateException("Kafka has only " + count + " records");
          }
          startNanos = count == 0 ? System.nanoTime() : startNanos;
          polled.forEach(record -> producer.send(kafkaRecord("out", record.key(), record.value())));
          offsets.putAll(polled.nextOffsets());
          count += polled.count();
        } while (count < wanted && System.nanoTime() - commitNanos < 0);
        producer.sendOffsetsToTransaction(offsets, consumer.groupMetadata());
        producer.commitTransaction();
      }
      return count * 1e9 / (System.nanoTime() - startNanos);
    }
  }

  private static KafkaProducer<byte[], byte[]> kafkaProducer(Map<String, Object> settings) {
    return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
  }

  private static org.apache.kafka.clients.producer.ProducerRecord<byte[], byte[]> kafkaRecord(
      String topic, byte[] key, byte[] value) {
    return new org.apache.kafka.clients.producer.ProducerRecord<>(topic, key, value);
  }
}
