package io.millrace.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.millrace.client.ClientSettings.Via;
import io.millrace.endpoint.TestTls;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.testing.SettingPairs;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The clients over real sockets, both transports, against the model broker. */
class ClientIT {
  private static final String TOPIC = "events";
  private static final int PARTITIONS = 3;
  private static final long DEADLINE_S = 20;

  private Vertx vertx;
  private SocketBroker broker;
  private SocketBroker encrypted;
  private ModelBroker model;

  @BeforeEach
  void start() throws Exception {
    vertx = Vertx.vertx();
    CompletableFuture<Void> started = new CompletableFuture<>();
    vertx.runOnContext(
        ignored -> {
          model = new ModelBroker(VertxEventLoop.of(vertx), new Random(1));
          model.createTopic(TOPIC, PARTITIONS);
          broker = new SocketBroker(vertx, model, false);
          encrypted = new SocketBroker(vertx, model, true);
          Future.all(broker.start(), encrypted.start())
              .<Void>mapEmpty()
              .onSuccess(started::complete)
              .onFailure(started::completeExceptionally);
        });
    started.get(DEADLINE_S, TimeUnit.SECONDS);
  }

  @AfterEach
  void stop() throws Exception {
    await(vertx.close());
  }

  @ParameterizedTest
  @EnumSource(Via.class)
  void shouldReadWhatWasSent(Via via) throws Exception {
    // given
    int count = 3_000;
    Producer producer = Producer.create(vertx, settings(via));
    Consumer consumer = Consumer.create(vertx, consumerSettings(via));
    Reading reading = new Reading(consumer, count);
    await(consumer.subscribe(Subscription.topics(TOPIC)));

    // when
    List<Future<RecordMetadata>> sent = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      sent.add(producer.send(ProducerRecord.ofText(TOPIC, "key" + i % 10, "v" + i)));
    }
    await(Future.all(sent));

    // then
    reading.awaitAll();
    for (int i = 0; i < count; i++) {
      RecordMetadata metadata = sent.get(i).result();
      assertThat(reading.values(metadata.partition()).get((int) metadata.offset()))
          .isEqualTo("v" + i);
    }
    await(producer.close());
    await(consumer.close());
  }

  @ParameterizedTest
  @EnumSource(Via.class)
  void shouldConnectAgainWhenABrokerGoesDeadWithoutClosing(Via via) throws Exception {
    // given
    String[] impatient = {"connection.ping.ms", "100", "connection.ping.timeout.ms", "400"};
    Producer producer = Producer.create(vertx, settings(via, impatient));
    Consumer consumer = Consumer.create(vertx, SettingPairs.over(consumerSettings(via), impatient));
    Reading reading = new Reading(consumer, 2);
    await(consumer.subscribe(Subscription.topics(TOPIC)));
    await(producer.send(ProducerRecord.ofText(TOPIC, null, "before").withPartition(0)));

    // when
    vertx.runOnContext(ignored -> broker.silenceAll());
    await(producer.send(ProducerRecord.ofText(TOPIC, null, "after").withPartition(0)));

    // then
    reading.awaitAll();
    assertThat(reading.values(0)).containsExactly("before", "after");
    await(producer.close());
    await(consumer.close());
  }

  @ParameterizedTest
  @EnumSource(Via.class)
  void shouldLoseAndRepeatNothingWhenConnectionsBreak(Via via) throws Exception {
    // given
    int count = 5_000;
    Producer producer = Producer.create(vertx, settings(via));
    Consumer consumer = Consumer.create(vertx, consumerSettings(via));
    Reading reading = new Reading(consumer, count);
    await(consumer.subscribe(Subscription.topics(TOPIC)));

    // when
    List<Future<RecordMetadata>> sent = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      sent.add(producer.send(ProducerRecord.ofText(TOPIC, "key" + i % 10, "v" + i)));
      if (i % 1_000 == 500) {
        await(sent.get(i - 300));
        vertx.runOnContext(ignored -> broker.cutAll());
      }
    }
    await(Future.all(sent));

    // then
    reading.awaitAll();
    Map<Integer, List<String>> expected = new HashMap<>();
    for (int i = 0; i < count; i++) {
      int partition = sent.get(i).result().partition();
      expected.computeIfAbsent(partition, missing -> new ArrayList<>()).add("v" + i);
    }
    expected.forEach(
        (partition, values) -> assertThat(reading.values(partition)).isEqualTo(values));
    await(producer.close());
    await(consumer.close());
  }

  @ParameterizedTest
  @EnumSource(Via.class)
  void shouldServeCodeThatBlocks(Via via) throws Exception {
    // given
    try (BlockingProducer producer = BlockingProducer.open(settings(via));
        BlockingConsumer consumer = BlockingConsumer.open(consumerSettings(via))) {
      consumer.subscribe(Subscription.partitions(TOPIC, 0));

      // when
      RecordMetadata metadata =
          producer
              .send(ProducerRecord.ofText(TOPIC, null, "hello").withPartition(0))
              .get(DEADLINE_S, TimeUnit.SECONDS);
      List<ConsumerRecord> polled = consumer.poll(Duration.ofSeconds(DEADLINE_S));

      // then
      assertThat(polled).extracting(ConsumerRecord::valueText).containsExactly("hello");
      assertThat(polled.get(0).offset()).isEqualTo(metadata.offset());
      assertThat(consumer.positions()).containsEntry(TopicPartition.of(TOPIC, 0), 1L);
    }
  }

  @ParameterizedTest
  @EnumSource(Via.class)
  void shouldEncryptAndTrustTheGivenAuthorityOnly(Via via) throws Exception {
    // given
    String address = via == Via.TCP ? encrypted.tcpAddress() : encrypted.httpAddress();
    Map<String, String> tls = settings(via, "bootstrap.servers", address, "tls.enabled", "true");
    Map<String, String> distrusting =
        SettingPairs.over(
            tls, "request.timeout.ms", "500", "delivery.timeout.ms", "1000", "max.block.ms", "500");
    Map<String, String> trusting =
        SettingPairs.over(tls, "tls.trust.pem", TestTls.pem("ca", "cert"));

    try (BlockingProducer one = BlockingProducer.open(trusting);
        BlockingProducer other = BlockingProducer.open(distrusting)) {
      // when
      RecordMetadata metadata =
          one.send(ProducerRecord.ofText(TOPIC, null, "secret")).get(DEADLINE_S, TimeUnit.SECONDS);
      CompletableFuture<RecordMetadata> refused =
          other.send(ProducerRecord.ofText(TOPIC, null, "never"));

      // then
      assertThat(metadata.offset()).isZero();
      assertThatThrownBy(() -> refused.get(DEADLINE_S, TimeUnit.SECONDS))
          .isInstanceOf(ExecutionException.class);
    }
  }

  @ParameterizedTest
  @EnumSource(Via.class)
  void shouldNameAnUnusableAuthorityFileAndTakeAChangedOne(Via via, @TempDir Path folder)
      throws Exception {
    // given
    String address = via == Via.TCP ? encrypted.tcpAddress() : encrypted.httpAddress();
    Path file = folder.resolve("ca.pem");
    Map<String, String> tls =
        settings(
            via,
            "bootstrap.servers",
            address,
            "tls.enabled",
            "true",
            "tls.trust.pem",
            file.toString());
    for (String text : List.of("", "0\u0082", "-----BEGIN CERTIFICATE-----\nAAAA")) {
      Files.writeString(file, text, StandardCharsets.ISO_8859_1);
      assertThatThrownBy(() -> BlockingProducer.open(tls).close())
          .hasMessageContaining("tls.trust.pem is '" + file + "', which cannot be used");
    }
    Files.writeString(file, Files.readString(Path.of(TestTls.pem("cluster-ca", "cert"))));

    Map<String, String> impatient =
        SettingPairs.over(
            tls, "request.timeout.ms", "500", "delivery.timeout.ms", "1000", "max.block.ms", "500");

    try (BlockingProducer producer = BlockingProducer.open(impatient)) {
      assertThat(isSent(producer)).isFalse();

      // when
      Files.writeString(
          file, Files.readString(Path.of(TestTls.pem("ca", "cert"))), StandardCharsets.UTF_16);

      // then
      for (int attempt = 0; !isSent(producer); attempt++) {
        assertThat(attempt).as("failed sends").isLessThan(40);
      }
    }
  }

  private static boolean isSent(BlockingProducer producer) throws Exception {
    return producer
        .send(ProducerRecord.ofText(TOPIC, null, "a"))
        .handle((sent, failure) -> failure == null)
        .get(DEADLINE_S, TimeUnit.SECONDS);
  }

  @ParameterizedTest
  @EnumSource(Via.class)
  void shouldNameTheTlsSettingThatIsWrong(Via via) {
    // given
    String address = via == Via.TCP ? encrypted.tcpAddress() : encrypted.httpAddress();
    Map<String, String> plain = settings(via, "bootstrap.servers", address);
    Map<String, String> tls = SettingPairs.over(plain, "tls.enabled", "true");
    String otherCa = TestTls.pem("cluster-ca", "cert");

    // when // then
    assertThat(failureOf(plain)).contains("set tls.enabled=true");
    assertThat(failureOf(tls)).contains("is not trusted", "set tls.trust.pem");
    assertThat(failureOf(SettingPairs.over(tls, "tls.trust.pem", otherCa)))
        .contains("is not trusted", "set tls.trust.pem");
    assertThat(failureOf(SettingPairs.over(tls, "bootstrap.servers", broker.httpAddress())))
        .contains("does not use TLS", "tls.enabled=false");
  }

  private static String failureOf(Map<String, String> settings) {
    try (BlockingAdmin admin = BlockingAdmin.open(settings)) {
      return catchThrowable(() -> admin.connected(0)).getMessage();
    }
  }

  @Test
  void shouldWaitForRoomAndFailNoRecordThatWasTakenIn() throws Exception {
    // given
    int count = 3_000;
    Map<String, String> settings =
        settings(Via.TCP, "buffer.memory", "40000", "batch.size", "1000");
    List<CompletableFuture<RecordMetadata>> sent = new ArrayList<>();

    // when
    try (BlockingProducer producer = BlockingProducer.open(settings)) {
      for (int i = 0; i < count; i++) {
        sent.add(producer.send(ProducerRecord.ofText(TOPIC, null, "x".repeat(100))));
      }
    }

    // then
    assertThat(sent)
        .hasSize(count)
        .allMatch(each -> each.isDone() && !each.isCompletedExceptionally());
  }

  @Test
  void shouldReadAgainAfterABlockingSeek() throws Exception {
    // given
    try (BlockingProducer producer = BlockingProducer.open(settings(Via.TCP));
        BlockingConsumer consumer = BlockingConsumer.open(consumerSettings(Via.TCP))) {
      consumer.subscribe(Subscription.partitions(TOPIC, 1));
      for (int i = 0; i < 10; i++) {
        producer.send(ProducerRecord.ofText(TOPIC, null, "v" + i).withPartition(1));
      }
      producer.flush();
      List<ConsumerRecord> before = pollCount(consumer, 10);

      // when
      consumer.seek(StartPosition.offsets(Map.of(TopicPartition.of(TOPIC, 1), 4L)));
      List<ConsumerRecord> after = pollCount(consumer, 6);

      // then
      assertThat(before).hasSize(10);
      assertThat(after).extracting(ConsumerRecord::offset).containsExactly(4L, 5L, 6L, 7L, 8L, 9L);
    }
  }

  @Test
  void shouldReturnFromAPollThatIsWokenUp() throws Exception {
    // given
    try (BlockingConsumer consumer = BlockingConsumer.open(consumerSettings(Via.TCP))) {
      consumer.subscribe(Subscription.topics(TOPIC));

      // when
      consumer.wakeup();

      // then
      assertThat(consumer.poll(Duration.ofMinutes(5))).isEmpty();
    }
  }

  @Test
  void shouldRefuseASubscriptionToATopicThatDoesNotExist() throws Exception {
    try (BlockingConsumer consumer = BlockingConsumer.open(consumerSettings(Via.TCP))) {
      assertThatThrownBy(() -> consumer.subscribe(Subscription.topics("missing")))
          .isInstanceOfSatisfying(
              StreamException.class,
              e -> assertThat(e.code()).isEqualTo(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION));
    }
  }

  @Test
  void shouldCreateAndDescribeTopics() throws Exception {
    // given
    Admin admin = Admin.create(vertx, Map.of("bootstrap.servers", broker.tcpAddress()));
    TopicName name = new TopicName("made");

    // when
    TopicChange made = await(admin.createTopic(name, 4, Map.of(), false));
    List<TopicDetails> described = await(admin.describeTopics(List.of(name)));

    // then
    assertThat(made.partitions()).isEqualTo(4);
    assertThat(described).singleElement().satisfies(it -> assertThat(it.partitions()).hasSize(4));
    await(admin.close());
  }

  @Test
  void shouldSayWhyATopicDidNotBecomeKnown() throws Exception {
    // given
    try (BlockingProducer producer =
        BlockingProducer.open(settings(Via.TCP, "max.block.ms", "50"))) {
      // when
      CompletableFuture<RecordMetadata> sent =
          producer.send(ProducerRecord.ofText("missing", null, "v"));

      // then
      assertThatThrownBy(() -> sent.get(DEADLINE_S, TimeUnit.SECONDS))
          .isInstanceOf(ExecutionException.class)
          .hasMessageContaining("topic missing did not become known within max.block.ms");
    }
  }

  private static List<ConsumerRecord> pollCount(BlockingConsumer consumer, int count)
      throws InterruptedException {
    List<ConsumerRecord> all = new ArrayList<>();
    while (all.size() < count) {
      List<ConsumerRecord> polled = consumer.poll(Duration.ofSeconds(DEADLINE_S));
      assertThat(polled).isNotEmpty();
      all.addAll(polled);
    }
    return all;
  }

  private Map<String, String> settings(Via via, String... more) {
    String address = via == Via.TCP ? broker.tcpAddress() : broker.httpAddress();
    String name = via.name().toLowerCase(Locale.ROOT);
    Map<String, String> usual =
        Map.of("bootstrap.servers", address, "via", name, "reconnect.backoff.ms", "1");
    return SettingPairs.over(usual, more);
  }

  private Map<String, String> consumerSettings(Via via) {
    return settings(via, "auto.offset.reset", "earliest");
  }

  private static <T> T await(Future<T> future) throws Exception {
    return future.toCompletionStage().toCompletableFuture().get(DEADLINE_S, TimeUnit.SECONDS);
  }

  /** What a consumer read so far. */
  private static final class Reading {
    private final Map<Integer, List<String>> byPartition = new HashMap<>();
    private final CompletableFuture<Void> all = new CompletableFuture<>();
    private int left;

    private Reading(Consumer consumer, int count) {
      left = count;
      consumer.handler(this::onRecord);
    }

    private void onRecord(ConsumerRecord record) {
      List<String> values =
          byPartition.computeIfAbsent(record.partition(), missing -> new ArrayList<>());
      if (record.offset() != values.size()) {
        all.completeExceptionally(
            new AssertionError("read " + record.offset() + ", expected " + values.size()));
      }
      values.add(record.valueText());
      left--;
      if (left == 0) {
        all.complete(null);
      }
    }

    private void awaitAll() throws Exception {
      all.get(DEADLINE_S, TimeUnit.SECONDS);
    }

    private List<String> values(int partition) {
      return byPartition.getOrDefault(partition, List.of());
    }
  }
}
