package io.millrace.endpoint.kafka;

import static io.millrace.model.quota.QuotaKey.PRODUCER_BYTE_RATE;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.ErrorCode;
import io.millrace.model.TopicName;
import io.millrace.model.quota.Quota;
import io.millrace.model.quota.QuotaEntity;
import io.millrace.testing.Await;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ProduceRequestData.PartitionProduceData;
import org.apache.kafka.common.message.ProduceRequestData.TopicProduceData;
import org.apache.kafka.common.message.ProduceResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Producers without idempotence that have several requests in flight, as librdkafka's do. */
final class WriteOrderIT {
  private static final int VERSION = 7;

  @AutoClose private final KafkaFixture node = new KafkaFixture();

  @Test
  void shouldAnswerAndThenMuteAProducerThatIsFarBeyondItsQuota() throws Exception {
    // given
    limitTo(1_000);
    try (RawKafkaClient client = node.connect()) {
      // when
      send(client, "t", 540_000, 1);

      // then
      assertThat(receive(client).throttleTimeMs()).isBetween(200_000, 231_000);
      node.time.skip(Duration.ofSeconds(231));
      assertThat(outcome(client)).isEqualTo("NONE 1");
    }
  }

  @Test
  void shouldNotCountAPauseAgainstTheRequestThatItHasInterrupted() throws Exception {
    // given two requests, of which one read ends within the second
    limitTo(2);
    ByteBuffer bytes = ByteBuffer.allocate(2_000);
    for (int size : List.of(1_000, 1)) {
      byte[] frame = RawKafkaClient.frame(ApiMessageType.PRODUCE, VERSION, 0, request("t", size));
      bytes.putInt(frame.length).put(frame);
    }
    int cut = bytes.position() - 10;
    try (RawKafkaClient client = node.connect()) {
      client.sendRaw(Arrays.copyOf(bytes.array(), cut));
      int pauseMs = receive(client).throttleTimeMs();
      assertThat(pauseMs).isGreaterThan(60_000);

      // when
      client.sendRaw(Arrays.copyOfRange(bytes.array(), cut, bytes.position()));
      node.time.skip(Duration.ofMillis(pauseMs));

      // then
      assertThat(outcome(client)).isEqualTo("NONE 1");
    }
  }

  @Test
  void shouldTakeNoWriteBehindOneThatTheQuotaHasRefused() throws Exception {
    // given
    limitTo(100);
    try (RawKafkaClient first = node.connect();
        RawKafkaClient second = node.connect()) {
      send(first, "t", 300_000);
      receive(first);
      send(second, "t", 1, 1);
      assertThat(outcome(second)).isEqualTo("NOT_ENOUGH_REPLICAS -1");

      // when
      limitTo(1e9);
      node.time.skip(Duration.ofSeconds(10));

      // then
      assertThat(second.isClosedByPeer()).isTrue();
      assertThat(node.partitions.origins()).hasSize(1);
    }
  }

  @Test
  void shouldResendAThrottledBatchBeforeTheNext() throws Exception {
    // given
    node.partitions.crowd();
    node.metadata.createTopic(new TopicName("busy"), 1, Map.of(), false).await();
    node.partitions.failWith(ErrorCode.THROTTLED);
    try (RawKafkaClient client = node.connect()) {
      send(client, "busy", 1, 1);
      Await.until("two attempts", () -> node.partitions.origins().size() >= 2);

      // when
      node.partitions.failWith(ErrorCode.NONE);

      // then
      assertThat(List.of(outcome(client), outcome(client))).containsExactly("NONE 0", "NONE 1");
    }
  }

  @Test
  void shouldRefuseNoProducerOfAFullShard(@TempDir Path data) throws Exception {
    // One loop, since a queue of one has no spare half for loops that find it free at once.
    try (KafkaBroker broker =
            new KafkaBroker(
                data, "log.threading", "worker", "shard.queue.messages", "1", "event.loops", "1");
        Admin admin = broker.admin();
        RawKafkaClient first = new RawKafkaClient("127.0.0.1", broker.port());
        RawKafkaClient second = new RawKafkaClient("127.0.0.1", broker.port())) {
      // given
      NewTopic topic = new NewTopic("t", 1, (short) 1).configs(Map.of("flush.mode", "ack"));
      KafkaBroker.await(admin.createTopics(List.of(topic)).all());

      // when
      send(first, "t", new int[30]);
      send(second, "t", new int[30]);

      // then
      for (RawKafkaClient client : List.of(first, second)) {
        List<Long> offsets = new ArrayList<>();
        while (offsets.size() < 30) {
          offsets.add(Long.valueOf(outcome(client).split(" ")[1]));
        }
        assertThat(offsets).doesNotContain(-1L).isSorted();
      }
    }
  }

  private void limitTo(double rate) {
    node.quotas.set(new Quota(QuotaEntity.ofClientId("raw"), PRODUCER_BYTE_RATE, rate));
  }

  private static void send(RawKafkaClient client, String topic, int... valueBytes)
      throws IOException {
    for (int size : valueBytes) {
      client.send(ApiMessageType.PRODUCE, VERSION, 0, request(topic, size));
    }
  }

  private static ProduceRequestData request(String topic, int valueBytes) {
    var data =
        new PartitionProduceData()
            .setRecords(
                MemoryRecords.withRecords(
                    Compression.NONE, new SimpleRecord(new byte[valueBytes])));
    var request = new ProduceRequestData().setAcks((short) -1).setTimeoutMs(30_000);
    request.topicData().add(new TopicProduceData().setName(topic).setPartitionData(List.of(data)));
    return request;
  }

  private static ProduceResponseData receive(RawKafkaClient client) throws IOException {
    return (ProduceResponseData) client.receive(ApiMessageType.PRODUCE, VERSION, 0);
  }

  private static String outcome(RawKafkaClient client) throws IOException {
    var result = receive(client).responses().iterator().next().partitionResponses().get(0);
    return Errors.forCode(result.errorCode()) + " " + result.baseOffset();
  }
}
