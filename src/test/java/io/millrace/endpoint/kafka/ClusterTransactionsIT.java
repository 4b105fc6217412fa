package io.millrace.endpoint.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Http;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Transactions whose partitions, group and coordinator are on different nodes. */
class ClusterTransactionsIT {
  private static final List<TopicPartition> PARTITIONS =
      IntStream.range(0, 6).mapToObj(number -> new TopicPartition("payments", number)).toList();

  private static final String REFUNDS = "refunds";

  @TempDir static Path folder;
  private static KafkaCluster cluster;

  @BeforeAll
  static void start() {
    cluster = new KafkaCluster(folder, 3, "cluster.balance.enable", "false");
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @Test
  void shouldCommitInAllPartitionsOrNone() {
    // given
    NewTopic topic = new NewTopic("payments", PARTITIONS.size(), (short) 3);
    KafkaBroker.await(cluster.admin().createTopics(List.of(topic)).all());
    cluster.partition("payments");

    // when
    write(4);

    // then
    Properties properties = cluster.client();
    properties.put("isolation.level", "read_committed");
    properties.put("group.id", "g");
    properties.put("enable.auto.commit", "false");
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(properties, new StringDeserializer(), new StringDeserializer())) {
      TopicPartition first = PARTITIONS.get(0);
      assertThat(consumer.committed(Set.of(first)).get(first).offset()).isEqualTo(2);
      consumer.assign(PARTITIONS);
      consumer.seekToBeginning(PARTITIONS);
      List<String> values = new ArrayList<>();
      KafkaCluster.until(
          "all committed records are read",
          () -> {
            consumer.poll(Duration.ofMillis(100)).forEach(record -> values.add(record.value()));
            return values.size() >= 2 * PARTITIONS.size();
          });
      assertThat(values).hasSize(2 * PARTITIONS.size()).containsOnly("0", "2");
    }
  }

  @Test
  void shouldRecognizeATransactionThatComesAgainThroughAnotherNode() throws Exception {
    // given
    for (String topic : List.of("orders", "mails")) {
      KafkaBroker.await(
          cluster.admin().createTopics(List.of(new NewTopic(topic, 3, (short) 3))).all());
      cluster.partition(topic, partition -> partition.leaderId() > 0);
    }
    String transaction =
        """
          {"topics":[{"topic":"orders","records":[{"key":"1","value":"paid"}]},
                     {"topic":"mails","records":[{"key":"1","value":"thanks"}]}],
           "transactionalId":"shop","commitId":"order 1"}\
          """;

    // when
    List<JsonObject> answers = new ArrayList<>();
    for (int node = 1; node <= 3; node++) {
      answers.add(produce(cluster.httpPort(node), transaction));
    }

    // then
    assertThat(answers)
        .extracting(answer -> answer.getBoolean("duplicate"))
        .containsExactly(false, true, true);
    Properties properties = cluster.client();
    properties.put("isolation.level", "read_committed");
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(properties, new StringDeserializer(), new StringDeserializer())) {
      List<TopicPartition> all =
          Stream.of("orders", "mails")
              .flatMap(topic -> IntStream.range(0, 3).mapToObj(n -> new TopicPartition(topic, n)))
              .toList();
      // One record and its marker in each topic.
      KafkaCluster.until(
          "both markers are written",
          () -> consumer.endOffsets(all).values().stream().filter(end -> end > 0).count() >= 2);
      assertThat(consumer.endOffsets(all).values().stream().mapToLong(end -> end).sum())
          .isEqualTo(4);
    }
  }

  /** Node 1 has the only replica, and node 2 reads from there. */
  @Test
  void shouldHideTheSameRecordsOnEveryNode() throws Exception {
    // given
    cluster.createOn(REFUNDS, 1);
    Properties properties = cluster.client();
    properties.put("transactional.id", "refunder");
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(properties, new StringSerializer(), new StringSerializer())) {
      producer.initTransactions();
      send(producer, "aborted");
      producer.abortTransaction();
      send(producer, "committed");
      producer.commitTransaction();

      // when
      send(producer, "open");
      JsonObject first = read(cluster.httpPort(1));
      JsonObject second = read(cluster.httpPort(2));
      producer.abortTransaction();

      // then
      JsonArray records = first.getJsonArray("records");
      assertThat(records).hasSize(1);
      assertThat(records.getJsonObject(0).getString("value")).isEqualTo("committed");
      assertThat(first.getString("endOffset")).isEqualTo("4");
      assertThat(second).isEqualTo(first);
    }
  }

  private static void send(KafkaProducer<String, String> producer, String value) {
    producer.beginTransaction();
    producer.send(new ProducerRecord<>(REFUNDS, 0, null, value));
    producer.flush();
  }

  private static JsonObject read(int port) throws Exception {
    HttpResponse<String> response = Http.at(port).send("GET", "/v1/topics/" + REFUNDS + "/records");
    return new JsonObject(response.body());
  }

  private static JsonObject produce(int port, String transaction) throws Exception {
    HttpResponse<String> response = Http.at(port).send("POST", "/v1/transactions", transaction);
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return new JsonObject(response.body());
  }

  /** Writes one record and one offset in each transaction, and aborts every second one. */
  private static void write(int transactions) {
    Properties properties = cluster.client();
    properties.put("transactional.id", "a");
    Properties group = cluster.client();
    group.put("group.id", "g");
    try (KafkaProducer<String, String> producer =
            new KafkaProducer<>(properties, new StringSerializer(), new StringSerializer());
        KafkaConsumer<String, String> consumer =
            new KafkaConsumer<>(group, new StringDeserializer(), new StringDeserializer())) {
      producer.initTransactions();
      for (int i = 0; i < transactions; i++) {
        producer.beginTransaction();
        for (TopicPartition to : PARTITIONS) {
          producer.send(new ProducerRecord<>(to.topic(), to.partition(), null, "" + i));
        }
        producer.sendOffsetsToTransaction(
            Map.of(PARTITIONS.get(0), new OffsetAndMetadata(i)), consumer.groupMetadata());
        if (i % 2 == 0) {
          producer.commitTransaction();
        } else {
          producer.flush();
          producer.abortTransaction();
        }
      }
    }
  }
}
