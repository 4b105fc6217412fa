package io.millrace.endpoint.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.LongRun;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Transactions of Kafka's clients while nodes go away without handing over what they lead. */
@Timeout(180)
class TransactionFailoverIT {
  private static final String ORDERS = "orders";
  private static final String PAYMENTS = "payments";
  private static final String ID = "cashier";
  private static final List<String> NUMBERS =
      IntStream.range(0, 200).mapToObj(Integer::toString).toList();

  @TempDir Path folder;
  private KafkaCluster cluster;

  @Test
  @LongRun
  void shouldCountEachInputOnceWhenNodesFailInATransaction() {
    try (KafkaCluster nodes =
        new KafkaCluster(folder, 3, "group.initial.rebalance.delay.ms", "0")) {
      // given
      cluster = nodes;
      List<NewTopic> topics =
          List.of(new NewTopic(ORDERS, 1, (short) 3), new NewTopic(PAYMENTS, 3, (short) 3));
      KafkaBroker.await(cluster.admin().createTopics(topics).all());
      try (KafkaProducer<String, String> producer = producer(cluster.client())) {
        NUMBERS.forEach(number -> producer.send(new ProducerRecord<>(ORDERS, number)));
      }

      // when
      payOrders();

      // then
      assertThat(payments()).containsExactlyInAnyOrderElementsOf(NUMBERS);
    }
  }

  /** Copies the orders in transactions of up to 20; in two of them a node goes away. */
  private void payOrders() {
    Properties reading = cluster.client();
    reading.put("group.id", "cashiers");
    reading.put("auto.offset.reset", "earliest");
    reading.put("enable.auto.commit", "false");
    reading.put("max.poll.records", "20");
    Properties writing = cluster.client();
    writing.put("transactional.id", ID);
    try (KafkaConsumer<String, String> consumer = consumer(reading);
        KafkaProducer<String, String> producer = producer(writing)) {
      consumer.subscribe(List.of(ORDERS));
      producer.initTransactions();
      int transactions = 0;
      for (int paid = 0; paid < NUMBERS.size(); ) {
        ConsumerRecords<String, String> orders = consumer.poll(Duration.ofMillis(200));
        if (orders.isEmpty()) {
          continue;
        }
        producer.beginTransaction();
        orders.forEach(
            order ->
                producer.send(
                    new ProducerRecord<>(PAYMENTS, (int) order.offset() % 3, null, order.value())));
        producer.flush();
        transactions++;
        int failing = transactions == 3 ? leader() : transactions == 6 ? coordinator() : 0;
        if (failing > 0) {
          cluster.stop(failing);
        }
        producer.sendOffsetsToTransaction(orders.nextOffsets(), consumer.groupMetadata());
        producer.commitTransaction();
        paid += orders.count();
        if (failing > 0) {
          cluster.start(failing);
        }
      }
    }
  }

  private int leader() {
    return cluster.partition(PAYMENTS).leaderId();
  }

  private int coordinator() {
    return KafkaBroker.await(cluster.admin().describeTransactions(List.of(ID)).description(ID))
        .coordinatorId();
  }

  private List<String> payments() {
    Properties reading = cluster.client();
    reading.put("isolation.level", "read_committed");
    List<TopicPartition> partitions =
        IntStream.range(0, 3).mapToObj(number -> new TopicPartition(PAYMENTS, number)).toList();
    List<String> values = new ArrayList<>();
    try (KafkaConsumer<String, String> consumer = consumer(reading)) {
      consumer.assign(partitions);
      consumer.seekToBeginning(partitions);
      Map<TopicPartition, Long> ends = consumer.endOffsets(partitions);
      KafkaCluster.until(
          "all payments are read",
          () -> {
            for (ConsumerRecord<String, String> payment : consumer.poll(Duration.ofMillis(100))) {
              values.add(payment.value());
            }
            return partitions.stream().allMatch(p -> consumer.position(p) >= ends.get(p));
          });
    }
    return values;
  }

  private static KafkaProducer<String, String> producer(Properties properties) {
    return new KafkaProducer<>(properties, new StringSerializer(), new StringSerializer());
  }

  private static KafkaConsumer<String, String> consumer(Properties properties) {
    return new KafkaConsumer<>(properties, new StringDeserializer(), new StringDeserializer());
  }
}
