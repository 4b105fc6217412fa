package io.millrace.endpoint.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ProducerFencedException;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Transactions of Kafka's own producer and consumer, against a whole broker. */
class TransactionsIT {
  private static final String TOPIC = "payments";
  private static final List<TopicPartition> PARTITIONS =
      List.of(new TopicPartition(TOPIC, 0), new TopicPartition(TOPIC, 1));

  @TempDir Path folder;
  private KafkaBroker broker;

  @BeforeEach
  void start() {
    broker = new KafkaBroker(folder);
    try (Admin admin = broker.admin()) {
      KafkaBroker.await(
          admin.createTopics(List.of(new NewTopic(TOPIC, PARTITIONS.size(), (short) 1))).all());
    }
  }

  @AfterEach
  void stop() {
    broker.close();
  }

  private KafkaProducer<String, String> producer(String transactionalId) {
    Properties properties = broker.client();
    properties.put("transactional.id", transactionalId);
    properties.put("max.block.ms", KafkaBroker.TIMEOUT_MS);
    KafkaProducer<String, String> producer =
        new KafkaProducer<>(properties, new StringSerializer(), new StringSerializer());
    producer.initTransactions();
    return producer;
  }

  private static void send(KafkaProducer<String, String> producer, String... values) {
    for (String value : values) {
      for (TopicPartition partition : PARTITIONS) {
        producer.send(new ProducerRecord<>(TOPIC, partition.partition(), null, value));
      }
    }
  }

  /** The values in the first partition, up to its present end. */
  private List<String> read(IsolationLevel isolation) {
    Properties properties = broker.client();
    properties.put("isolation.level", isolation.toString());
    properties.put("enable.auto.commit", "false");
    List<String> values = new ArrayList<>();
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(properties, new StringDeserializer(), new StringDeserializer())) {
      TopicPartition partition = PARTITIONS.get(0);
      consumer.assign(List.of(partition));
      consumer.seekToBeginning(List.of(partition));
      long end = consumer.endOffsets(List.of(partition)).get(partition);
      long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(KafkaBroker.TIMEOUT_MS);
      while (consumer.position(partition) < end) {
        assertThat(System.nanoTime() - deadline).isNegative();
        for (ConsumerRecord<String, String> record : consumer.poll(Duration.ofMillis(100))) {
          values.add(record.value());
        }
      }
    }
    return values;
  }

  @Test
  void shouldShowOnlyCommittedTransactionsToReadersOfCommittedRecords() {
    // given
    try (KafkaProducer<String, String> producer = producer("a")) {
      // when
      producer.beginTransaction();
      send(producer, "1", "2");
      producer.commitTransaction();
      producer.beginTransaction();
      send(producer, "3");
      producer.flush();
      producer.abortTransaction();
      producer.beginTransaction();
      send(producer, "4");
      producer.commitTransaction();

      // then
      broker.awaitCommitMarkers("a");
      assertThat(read(IsolationLevel.READ_COMMITTED)).containsExactly("1", "2", "4");
      assertThat(read(IsolationLevel.READ_UNCOMMITTED)).containsExactly("1", "2", "3", "4");
    }
  }

  @Test
  void shouldHideAnOpenTransactionUntilItCommits() {
    // given
    try (KafkaProducer<String, String> producer = producer("a")) {
      producer.beginTransaction();
      send(producer, "1");
      producer.flush();
      List<String> before = read(IsolationLevel.READ_COMMITTED);

      // when
      producer.commitTransaction();

      // then
      assertThat(before).isEmpty();
      broker.awaitCommitMarkers("a");
      assertThat(read(IsolationLevel.READ_COMMITTED)).containsExactly("1");
    }
  }

  @Test
  void shouldFenceTheFirstOfTwoProducersWithOneId() {
    // given
    try (KafkaProducer<String, String> first = producer("a")) {
      first.beginTransaction();
      send(first, "lost");
      first.flush();

      // when
      try (KafkaProducer<String, String> second = producer("a")) {
        second.beginTransaction();
        send(second, "kept");
        second.commitTransaction();
      }

      // then
      assertThatThrownBy(first::commitTransaction).isInstanceOf(ProducerFencedException.class);
      broker.awaitCommitMarkers("a");
      assertThat(read(IsolationLevel.READ_COMMITTED)).containsExactly("kept");
    }
  }

  @Test
  void shouldCommitOffsetsWithTheTransaction() {
    // given
    TopicPartition partition = PARTITIONS.get(0);
    Properties properties = broker.client();
    properties.put("group.id", "readers");
    try (KafkaProducer<String, String> producer = producer("a");
        KafkaConsumer<String, String> consumer =
            new KafkaConsumer<>(properties, new StringDeserializer(), new StringDeserializer())) {
      // when
      producer.beginTransaction();
      producer.sendOffsetsToTransaction(
          Map.of(partition, new OffsetAndMetadata(7)), consumer.groupMetadata());
      producer.commitTransaction();
      producer.beginTransaction();
      producer.sendOffsetsToTransaction(
          Map.of(partition, new OffsetAndMetadata(8)), consumer.groupMetadata());
      producer.abortTransaction();

      // then
      assertThat(
              consumer
                  .committed(java.util.Set.of(partition), Duration.ofMillis(KafkaBroker.TIMEOUT_MS))
                  .get(partition)
                  .offset())
          .isEqualTo(7);
    }
  }
}
