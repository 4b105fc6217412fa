package io.millrace.endpoint.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.diagnosis.Refusals;
import io.millrace.testing.Await;
import io.millrace.testing.LogLines;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The limits of Kafka's port admit what Kafka admits, and report what they refuse. */
@Timeout(120)
final class KafkaLimitsIT {
  @TempDir static Path data;
  private static KafkaBroker broker;

  @BeforeAll
  static void start() throws Exception {
    broker =
        new KafkaBroker(
            data,
            "http.port",
            "0",
            "request.memory.bytes",
            "67108864",
            "cluster.frame.max.bytes",
            "22000000");
    create(
        new NewTopic("large", 1, (short) 1)
            .configs(
                Map.of("max.message.bytes", "2147483647", "compression.type", "uncompressed")));
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  @Test
  void shouldStoreABatchAboveTheLimitOfOtherProtocols() throws Exception {
    // when // then
    assertThat(produce(Compression.NONE, 10 << 20)).isEqualTo(Errors.NONE);
  }

  @Test
  void shouldRefuseABatchThatIsOrBecomesTooLargeForTheNode() throws Exception {
    // when // then
    assertThat(produce(Compression.NONE, 11 << 20)).isEqualTo(Errors.MESSAGE_TOO_LARGE);
    awaitWhy("rejects records from client raw", "raise socket.request.max.bytes");
    assertThat(produce(Compression.gzip().build(), 11 << 20)).isEqualTo(Errors.MESSAGE_TOO_LARGE);
  }

  @Test
  void shouldNameTheClientAndTheSettingOfARequestThatIsTooLarge() throws Exception {
    try (LogLines log = new LogLines(Refusals.class);
        RawKafkaClient client = new RawKafkaClient("127.0.0.1", broker.port())) {
      // given
      askVersions(client);

      // when
      client.sendRaw(ByteBuffer.allocate(4).putInt(57 << 20).array());

      // then
      assertThat(client.isClosedByPeer()).isTrue();
      awaitWhy("Client raw exceeds a limit", "58720256 (kafka.request.max.bytes)");
      assertThat(log.all())
          .singleElement()
          .asString()
          .contains("client=raw", "kafka.request.max.bytes");
    }
  }

  @Test
  void shouldNameTheClientAndTheSettingOfAnErrorResponse() throws Exception {
    // when
    assertThatThrownBy(() -> create(new NewTopic("wide", 10_001, (short) 1)))
        .hasMessageContaining("10001");

    // then
    awaitWhy("Client deploy exceeds a limit", "max.partitions.per.topic");
  }

  @Test
  void shouldNameTheSettingOfARefusalWhoseResponseHasNoMessage(@TempDir Path folder)
      throws Exception {
    try (KafkaBroker full = new KafkaBroker(folder, "max.partitions", "1");
        LogLines log = new LogLines(Refusals.class);
        RawKafkaClient client = new RawKafkaClient("127.0.0.1", full.port())) {
      // when
      for (String topic : List.of("first", "second")) {
        var asked = new MetadataRequestData.MetadataRequestTopic().setName(topic);
        client.send(
            ApiMessageType.METADATA, 4, 1, new MetadataRequestData().setTopics(List.of(asked)));
        client.receive(ApiMessageType.METADATA, 4, 1);
      }

      // then
      assertThat(log.all()).singleElement().asString().contains("client=raw", "(max.partitions)");
    }
  }

  @Test
  void shouldKeepASilentConnectionUntilItIsIdle() throws Exception {
    try (KafkaFixture fixture = new KafkaFixture();
        RawKafkaClient older = fixture.connect()) {
      // given
      KafkaFixture.until(() -> fixture.limits.openNow() == 1);
      fixture.time.skip(Duration.ofMinutes(5));
      try (RawKafkaClient newer = fixture.connect()) {
        KafkaFixture.until(() -> fixture.limits.openNow() == 2);

        // when
        fixture.time.skip(Duration.ofMinutes(6));

        // then
        assertThat(older.isClosedByPeer()).isTrue();
        askVersions(newer);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"max.connections, 1", "security.mode, enforce"})
  void shouldCloseASilentConnectionThatIsNeededOrMustAuthenticate(String name, String value)
      throws Exception {
    try (KafkaFixture fixture = new KafkaFixture(name, value);
        RawKafkaClient silent = fixture.connect()) {
      // given
      KafkaFixture.until(() -> fixture.limits.openNow() == 1);

      // when
      fixture.time.skip(Duration.ofSeconds(11));

      // then
      assertThat(silent.isClosedByPeer()).isTrue();
      assertThat(refusals(fixture)).contains("handshake.timeout.ms");
    }
  }

  @Test
  void shouldKeepTheSmallLimitUntilAClientHasAuthenticated() throws Exception {
    try (KafkaFixture fixture = new KafkaFixture("security.mode", "enforce");
        RawKafkaClient client = fixture.connect()) {
      // given
      askVersions(client);

      // when
      client.sendRaw(ByteBuffer.allocate(4).putInt(65_537).array());

      // then
      assertThat(client.isClosedByPeer()).isTrue();
      assertThat(refusals(fixture)).contains("handshake.max.bytes");
    }
  }

  private static String refusals(KafkaFixture fixture) {
    return fixture.listener.logins().journal().refusals().problems("", user -> false).toString();
  }

  private static void awaitWhy(String client, String setting) {
    Await.until(
        () -> {
          String said = why();
          Await.require(said.contains(client) && said.contains(setting), said);
          return said;
        });
  }

  private static String why() throws Exception {
    try (InputStream body =
        URI.create("http://127.0.0.1:" + broker.httpPort() + "/v1/problems").toURL().openStream()) {
      return new String(body.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private static void create(NewTopic topic) throws Exception {
    try (Admin admin =
        Admin.create(Map.of("bootstrap.servers", broker.bootstrap(), "client.id", "deploy"))) {
      admin.createTopics(List.of(topic)).all().get();
    }
  }

  private static Errors produce(Compression compression, int valueBytes) throws IOException {
    try (RawKafkaClient client = new RawKafkaClient("127.0.0.1", broker.port())) {
      MemoryRecords batch =
          MemoryRecords.withRecords(
              compression, new SimpleRecord(System.currentTimeMillis(), new byte[valueBytes]));
      return Errors.forCode(client.produce(1, "large", 0, batch).errorCode());
    }
  }

  private static void askVersions(RawKafkaClient client) throws IOException {
    client.send(ApiMessageType.API_VERSIONS, 0, 7, new ApiVersionsRequestData());
    client.receive(ApiMessageType.API_VERSIONS, 0, 7);
  }
}
