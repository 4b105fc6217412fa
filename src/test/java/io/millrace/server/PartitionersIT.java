package io.millrace.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.client.BlockingAdmin;
import io.millrace.client.BlockingProducer;
import io.millrace.client.ClientInterceptor;
import io.millrace.client.ConsumerRecord;
import io.millrace.client.Partitioner;
import io.millrace.client.Producer;
import io.millrace.client.ProducerRecord;
import io.millrace.client.RecordMetadata;
import io.millrace.client.SendCondition;
import io.millrace.client.Transaction;
import io.millrace.model.TopicName;
import io.millrace.model.config.BrokerSettings;
import io.millrace.record.KeyHash;
import io.millrace.testing.Await;
import io.millrace.testing.FreePorts;
import io.millrace.testing.LogLines;
import io.millrace.testing.SettingPairs;
import io.vertx.core.Future;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A producer with the application's own partitioner and interceptor. */
class PartitionersIT {
  private static final int PORT = FreePorts.next();
  private static final Map<String, String> ADDRESS =
      Map.of("bootstrap.servers", "127.0.0.1:" + PORT);

  @TempDir private static Path folder;
  private static Server server;
  private static BlockingAdmin admin;

  /** The last partition for one key. It consumes every buffer before it hashes the other keys. */
  public static final class Bananas implements Partitioner {
    @Override
    public int partition(ProducerRecord record, int count) {
      return consume(record).equals("Banana") ? count - 1 : Partitioner.byKey(record, count - 1);
    }
  }

  private static String consume(ProducerRecord record) {
    record.headers().forEach(header -> UTF_8.decode(header.value()));
    UTF_8.decode(record.value());
    return UTF_8.decode(record.key()).toString();
  }

  @BeforeAll
  static void start() {
    server =
        Server.open(
            BrokerSettings.of(
                SettingPairs.ofBroker(folder, "tcp.port", "" + PORT, "kafka.port", "-1")));
    admin = BlockingAdmin.open(ADDRESS);
  }

  @AfterAll
  static void stop() {
    admin.close();
    server.close();
  }

  private static void create(String topic) throws InterruptedException {
    admin.createTopic(
        new TopicName(topic),
        4,
        Map.of(
            "cleanup.policy", "compact", "key.index.enable", "true", "message.id.window.ms", "5m"),
        false);
  }

  private static BlockingProducer open(String... more) {
    return BlockingProducer.open(
        SettingPairs.over(
            SettingPairs.over(ADDRESS, "partitioner.class", Bananas.class.getName()), more));
  }

  private static List<ProducerRecord> banana(String topic) {
    return List.of(ProducerRecord.ofText(topic, "Banana", "ripe"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"send", "transaction", "condition", "id"})
  void shouldStoreWholeRecordsWhereThePartitionerSays(String way) throws Exception {
    // given
    create(way);
    try (BlockingProducer producer = open()) {
      producer.interceptor(
          new ClientInterceptor() {
            @Override
            public ProducerRecord onSend(
                ProducerRecord record, CompletionStage<RecordMetadata> outcome) {
              consume(record);
              return record
                  .withHeader("text", record.keyText() + record.valueText())
                  .withHeader("key", record.keyBytes())
                  .withHeader("value", record.valueBytes());
            }
          });
      for (String key : List.of("Apple", "Banana", "Cherry", "Date", "Fig")) {
        ProducerRecord record = ProducerRecord.ofText(way, key, "ripe").withHeader("from", "farm");

        // when
        switch (way) {
          case "send" -> producer.send(record).join();
          case "transaction" -> producer.sendTransaction(Transaction.of(List.of(record)));
          case "condition" -> producer.sendIf(new SendCondition.KeyOffset(-1), List.of(record));
          default -> producer.sendOnce(key, List.of(record));
        }

        // then
        ConsumerRecord stored = producer.latest(way, key).orElseThrow();
        assertThat(stored.partition())
            .isEqualTo(key.equals("Banana") ? 3 : KeyHash.partitionFor(UTF_8.encode(key), 3));
        assertThat(stored.valueText()).isEqualTo("ripe");
        assertThat(List.of("from", "text", "key", "value"))
            .map(stored::headerText)
            .containsExactly("farm", key + "ripe", key, "ripe");
      }
    }
  }

  @Test
  void shouldStoreARecordThatIsReadWhileItWaitsForItsTopic() throws Exception {
    try (BlockingProducer producer = open()) {
      // given
      ProducerRecord record = banana("read").get(0);
      CompletableFuture<RecordMetadata> sent = producer.send(record);

      // when
      consume(record);
      create("read");
      sent.join();

      // then
      assertThat(producer.latest("read", "Banana")).map(ConsumerRecord::valueText).contains("ripe");
    }
  }

  @Test
  void shouldFlushTransactionsInOrderThatWaitForTheirTopic() throws Exception {
    // given
    create("early");
    try (BlockingProducer blocking = open()) {
      Producer producer = blocking.reactive();
      var first =
          producer.sendTransaction(
              Transaction.of(List.of(banana("early").get(0), banana("late").get(0))));
      var second = producer.sendTransaction(Transaction.of(banana("early")));
      Future<Void> flushed = producer.flush();
      blocking.sendOnce("not held up", banana("early"));
      assertThat(flushed.isComplete()).isFalse();

      // when
      create("late");
      flushed.await(Await.LIMIT.toSeconds(), TimeUnit.SECONDS);

      // then
      assertThat(first.await().get(0).offset()).isLessThan(second.await().get(0).offset());
    }
  }

  @Test
  void shouldFailAWriteWhoseTopicDoesNotAppear() {
    try (BlockingProducer producer = open("max.block.ms", "50")) {
      assertThatThrownBy(() -> producer.sendTransaction(Transaction.of(banana("missing"))))
          .hasMessageContaining("missing did not become known");
    }
  }

  @Test
  void shouldRefuseAMessageIdWhoseRepeatWouldGoElsewhere() throws Exception {
    create("turns");
    try (BlockingProducer producer = open("partitioner.class", "round-robin")) {
      assertThatThrownBy(() -> producer.sendOnce("1", banana("turns")))
          .hasMessageContaining("different partitions for the same record");
      assertThat(producer.sendTransaction(Transaction.of(banana("turns")))).hasSize(1);
    }
  }

  @Test
  void shouldReportAKeyThatThePartitionerHasSplit() throws Exception {
    // given
    create("split");
    try (LogLines log = new LogLines(Producer.class);
        BlockingProducer producer = open()) {
      producer.send(banana("split").get(0).withPartition(1)).join();
      assertThat(producer.latest("split", "Banana")).isPresent();
      assertThat(admin.problems("").toString()).doesNotContain("split-keys");

      // when
      producer.send(banana("split").get(0)).join();

      // then
      assertThat(log.all()).singleElement().asString().contains("Topic split has a key index");
      assertThatThrownBy(() -> producer.latest("split", "Banana")).hasMessageContaining("[1, 3]");
      assertThat(admin.problems("topic split").toString())
          .contains("split-keys:topic split", "key of split-1@0", "in partitions [1, 3]")
          .doesNotContain("Banana");
    }
  }
}
