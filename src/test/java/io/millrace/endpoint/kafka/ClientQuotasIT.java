package io.millrace.endpoint.kafka;

import static org.apache.kafka.common.quota.ClientQuotaEntity.CLIENT_ID;
import static org.apache.kafka.common.quota.ClientQuotaEntity.IP;
import static org.apache.kafka.common.quota.ClientQuotaEntity.USER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.quota.ClientQuotas;
import io.millrace.testing.Await;
import java.io.IOException;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.CloseOptions;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.Producer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Metric;
import org.apache.kafka.common.MetricName;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.ThrottlingQuotaExceededException;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaAlteration.Op;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.quota.ClientQuotaFilterComponent;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Quotas as Kafka's own clients change, describe and feel them. */
final class ClientQuotasIT {
  @TempDir static Path data;
  private static KafkaBroker broker;
  private static Admin admin;

  @BeforeAll
  static void start() {
    broker = new KafkaBroker(data);
    admin = broker.admin();
  }

  @AfterAll
  static void stop() {
    admin.close();
    broker.close();
  }

  @AfterEach
  void removeAll() {
    describe(ClientQuotaFilter.all())
        .forEach(
            (entity, values) -> values.keySet().forEach(key -> alter(entity, new Op(key, null))));
  }

  private static Map<ClientQuotaEntity, Map<String, Double>> describe(ClientQuotaFilter filter) {
    return KafkaBroker.await(admin.describeClientQuotas(filter).entities());
  }

  private static void alter(ClientQuotaEntity entity, Op... changes) {
    KafkaBroker.await(
        admin
            .alterClientQuotas(List.of(new ClientQuotaAlteration(entity, Arrays.asList(changes))))
            .all());
  }

  @Test
  void shouldKeepAndFindQuotas() {
    // given
    ClientQuotaEntity ann = new ClientQuotaEntity(Map.of(USER, "ann"));
    ClientQuotaEntity anyClientOfAnn = new ClientQuotaEntity(named("ann", null));
    ClientQuotaEntity address = new ClientQuotaEntity(Map.of(IP, "10.0.0.1"));
    alter(ann, new Op("request_percentage", 12.3), new Op("producer_byte_rate", 1e6));
    alter(ann, new Op("producer_byte_rate", null));
    alter(anyClientOfAnn, new Op("consumer_byte_rate", 5e6));
    alter(address, new Op("connection_creation_rate", 7.0));

    // when
    broker.restart();

    // then
    assertThat(describe(ClientQuotaFilter.all()))
        .containsOnly(
            Map.entry(ann, Map.of("request_percentage", 12.3)),
            Map.entry(anyClientOfAnn, Map.of("consumer_byte_rate", 5e6)),
            Map.entry(address, Map.of("connection_creation_rate", 7.0)));
    assertThat(
            describe(
                ClientQuotaFilter.containsOnly(
                    List.of(ClientQuotaFilterComponent.ofEntity(USER, "ann")))))
        .containsOnlyKeys(ann);
    assertThat(
            describe(
                ClientQuotaFilter.contains(
                    List.of(ClientQuotaFilterComponent.ofDefaultEntity(CLIENT_ID)))))
        .containsOnlyKeys(anyClientOfAnn);
  }

  /** What 10 s allow is free, and the last record goes far beyond it. */
  @Test
  void shouldThrottleProducersAndConsumers() {
    // given
    alter(
        new ClientQuotaEntity(Map.of(CLIENT_ID, "throttled")),
        new Op("producer_byte_rate", 50_000.0),
        new Op("consumer_byte_rate", 50_000.0));
    KafkaBroker.await(admin.createTopics(List.of(new NewTopic("slow", 1, (short) 1))).all());
    Properties client = broker.client();
    client.put("client.id", "throttled");
    Producer<byte[], byte[]> producer =
        new KafkaProducer<>(client, new ByteArraySerializer(), new ByteArraySerializer());
    Consumer<byte[], byte[]> consumer =
        new KafkaConsumer<>(client, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    try {
      // when
      KafkaBroker.await(producer.send(new ProducerRecord<>("slow", new byte[450_000])));
      KafkaBroker.await(producer.send(new ProducerRecord<>("slow", new byte[450_000])));
      consumer.assign(List.of(new TopicPartition("slow", 0)));
      consumer.seekToBeginning(consumer.assignment());
      int read = 0;
      long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(KafkaBroker.TIMEOUT_MS);
      while (read < 2 && System.nanoTime() < deadline) {
        read += consumer.poll(Duration.ofSeconds(1)).count();
      }

      // then
      assertThat(read).isEqualTo(2);
      assertThat(metric(producer.metrics(), "produce-throttle-time-max")).isBetween(1.0, 8_100.0);
      assertThat(metric(consumer.metrics(), "fetch-throttle-time-max")).isBetween(1.0, 8_100.0);
    } finally {
      // Neither waits for the end of its pause.
      producer.close(Duration.ZERO);
      consumer.close(CloseOptions.timeout(Duration.ZERO));
    }
  }

  @ParameterizedTest
  @CsvSource({"compression.type, uncompressed", "cleanup.policy, compact"})
  void shouldCountAnExpandedBatchAndThenRefuseANewConnection(String setting, String name) {
    // given
    alter(new ClientQuotaEntity(Map.of(CLIENT_ID, name)), new Op("producer_byte_rate", 500.0));
    KafkaBroker.await(
        admin
            .createTopics(List.of(new NewTopic(name, 1, (short) 1).configs(Map.of(setting, name))))
            .all());

    // when
    writeZeros(name);

    // then
    assertThatThrownBy(() -> writeZeros(name)).hasStackTraceContaining(ClientQuotas.OVERDRAWN);
  }

  private static void writeZeros(String name) {
    Properties client = broker.client();
    client.putAll(Map.of("client.id", name, "compression.type", "gzip", "retries", 0));
    Producer<byte[], byte[]> producer =
        new KafkaProducer<>(client, new ByteArraySerializer(), new ByteArraySerializer());
    try {
      KafkaBroker.await(producer.send(new ProducerRecord<>(name, new byte[1], new byte[900_000])));
    } finally {
      producer.close(Duration.ZERO);
    }
  }

  private static double metric(Map<MetricName, ? extends Metric> metrics, String name) {
    return metrics.entrySet().stream()
        .filter(metric -> metric.getKey().name().equals(name) && metric.getKey().tags().size() == 1)
        .mapToDouble(metric -> (double) metric.getValue().metricValue())
        .max()
        .orElseThrow();
  }

  @Test
  void shouldRefuseChangesOfTopicsBeyondTheQuota() {
    // given
    alter(
        new ClientQuotaEntity(Map.of(CLIENT_ID, "creator")),
        new Op("controller_mutation_rate", 0.5));
    Properties client = broker.client();
    client.put("client.id", "creator");
    try (Admin creator = Admin.create(client)) {
      KafkaBroker.await(creator.createTopics(List.of(new NewTopic("first", 20, (short) 1))).all());

      // when
      var second =
          creator.createTopics(
              List.of(new NewTopic("second", 1, (short) 1)),
              new CreateTopicsOptions().retryOnQuotaViolation(false));

      // then
      assertThatThrownBy(() -> second.all().get())
          .hasCauseInstanceOf(ThrottlingQuotaExceededException.class);
    }
  }

  /** About eleven fit. */
  @Test
  void shouldCloseConnectionsBeyondTheQuotaOfTheirAddressLate() throws IOException {
    // given
    Map<String, String> anyAddress = Collections.singletonMap(IP, null);
    alter(new ClientQuotaEntity(anyAddress), new Op("connection_creation_rate", 1.0));
    List<Socket> sockets = new ArrayList<>();

    // when
    for (int i = 0; i < 16; i++) {
      sockets.add(new Socket("localhost", broker.port()));
    }

    // then
    // Several loops count the connections, so the first to arrive need not be among the admitted.
    Await.until(
        () -> {
          Await.require(countClosed(sockets) > 0, "all connections are open");
          return true;
        });
    assertThat(countClosed(sockets)).isLessThan(sockets.size());
    for (Socket socket : sockets) {
      socket.close();
    }
  }

  private static Map<String, String> named(String user, String clientId) {
    Map<String, String> names = new HashMap<>(Map.of(USER, user));
    names.put(CLIENT_ID, clientId);
    return names;
  }

  @Test
  void shouldRefuseOnlyTheQuotasThatCannotBe() {
    // given
    ClientQuotaEntity bob = new ClientQuotaEntity(Map.of(USER, "bob"));
    ClientQuotaEntity mixed = new ClientQuotaEntity(Map.of(USER, "bob", IP, "10.0.0.1"));

    // when
    var results =
        admin
            .alterClientQuotas(
                List.of(
                    new ClientQuotaAlteration(bob, List.of(new Op("producer_byte_rate", 1e6))),
                    new ClientQuotaAlteration(
                        mixed, Collections.singleton(new Op("producer_byte_rate", 1e6)))))
            .values();

    // then
    KafkaBroker.await(results.get(bob));
    assertThatThrownBy(() -> results.get(mixed).get())
        .hasCauseInstanceOf(InvalidRequestException.class)
        .hasMessageContaining("Invalid quota entity combination");
    assertThatThrownBy(() -> alter(bob, new Op("producer_byte_rate", 10.5)))
        .hasStackTraceContaining("invalid value 10.5");
    assertThat(describe(ClientQuotaFilter.all()))
        .containsOnly(Map.entry(bob, Map.of("producer_byte_rate", 1e6)));
  }

  private static int countClosed(List<Socket> sockets) throws IOException {
    int closed = sockets.size();
    for (Socket socket : sockets) {
      socket.setSoTimeout(20);
      try {
        assertThat(socket.getInputStream().read()).isEqualTo(-1);
      } catch (SocketTimeoutException isOpen) {
        closed--;
      }
    }
    return closed;
  }
}
