package io.millrace.endpoint.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Transactions of Kafka's own producer in a compacted topic, and what its consumer reads. */
class CompactedTransactionsIT {
  private static final TopicPartition PARTITION = new TopicPartition("balances", 0);
  private static final int TRANSACTIONS = 100;
  private static final int KEYS = 5;

  @TempDir Path folder;

  @Test
  void shouldKeepTheLastCommittedRecordOfEachKey() {
    // given
    try (KafkaBroker broker =
        new KafkaBroker(folder, "log.checkpoint.interval.ms", "1", "log.cleaner.backoff.ms", "1")) {
      Map<String, String> settings =
          Map.of(
              "cleanup.policy", "compact",
              "min.cleanable.dirty.ratio", "0.01",
              "delete.retention.ms", "0",
              "segment.bytes", "2048");
      try (Admin admin = broker.admin()) {
        NewTopic topic = new NewTopic(PARTITION.topic(), 1, (short) 1).configs(settings);
        KafkaBroker.await(admin.createTopics(List.of(topic)).all());
      }

      // when
      transact(broker);
      broker.awaitCommitMarkers("bank");

      // then
      long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(30);
      long aborted;
      do {
        assertThat(System.nanoTime() - deadline).isNegative();
        aborted =
            read(broker, IsolationLevel.READ_UNCOMMITTED).stream()
                .filter(record -> record.value().startsWith("aborted"))
                .count();
      } while (aborted > TRANSACTIONS * KEYS / 5);
      Map<String, String> latest = new HashMap<>();
      for (ConsumerRecord<String, String> record : read(broker, IsolationLevel.READ_COMMITTED)) {
        assertThat(record.value()).startsWith("committed");
        latest.put(record.key(), record.value());
      }
      assertThat(latest).hasSize(KEYS);
      latest.forEach((key, value) -> assertThat(value).isEqualTo("committed-" + lastCommit(key)));
    }
  }

  /** Each transaction writes all keys but one; one of three is committed. */
  private static void transact(KafkaBroker broker) {
    Properties properties = broker.client();
    properties.put("transactional.id", "bank");
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(properties, new StringSerializer(), new StringSerializer())) {
      producer.initTransactions();
      for (int i = 0; i < TRANSACTIONS; i++) {
        producer.beginTransaction();
        String value = (i % 3 == 0 ? "committed-" : "aborted-") + i;
        for (int key = 0; key < KEYS; key++) {
          if (key != i % KEYS) {
            producer.send(new ProducerRecord<>(PARTITION.topic(), Integer.toString(key), value));
          }
        }
        producer.flush();
        if (i % 3 == 0) {
          producer.commitTransaction();
        } else {
          producer.abortTransaction();
        }
      }
    }
  }

  private static int lastCommit(String key) {
    int last = TRANSACTIONS - 1;
    while (last % 3 != 0 || last % KEYS == Integer.parseInt(key)) {
      last--;
    }
    return last;
  }

  private static List<ConsumerRecord<String, String>> read(
      KafkaBroker broker, IsolationLevel isolation) {
    Properties properties = broker.client();
    properties.put("isolation.level", isolation.toString());
    properties.put("enable.auto.commit", "false");
    List<ConsumerRecord<String, String>> records = new ArrayList<>();
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(properties, new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(List.of(PARTITION));
      consumer.seekToBeginning(List.of(PARTITION));
      long end = consumer.endOffsets(List.of(PARTITION)).get(PARTITION);
      long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(KafkaBroker.TIMEOUT_MS);
      while (consumer.position(PARTITION) < end) {
        assertThat(System.nanoTime() - deadline).isNegative();
        consumer.poll(Duration.ofMillis(100)).forEach(records::add);
      }
    }
    return records;
  }
}
