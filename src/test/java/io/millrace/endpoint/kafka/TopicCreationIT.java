package io.millrace.endpoint.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.ErrorCode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.message.ApiMessageType;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataRequestData.MetadataRequestTopic;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Topics that come into being because Kafka clients ask for them. */
class TopicCreationIT {
  private static final int VERSION = 12;

  private static void ask(RawKafkaClient client, List<String> topics) throws Exception {
    client.send(
        ApiMessageType.METADATA,
        VERSION,
        1,
        new MetadataRequestData()
            .setTopics(
                topics.stream().map(name -> new MetadataRequestTopic().setName(name)).toList()));
  }

  /** The error of each topic in the next answer. */
  private static Map<String, Errors> errors(RawKafkaClient client) throws Exception {
    var answer = (MetadataResponseData) client.receive(ApiMessageType.METADATA, VERSION, 1);
    return answer.topics().stream()
        .collect(Collectors.toMap(each -> each.name(), each -> Errors.forCode(each.errorCode())));
  }

  @Test
  void shouldGiveAllThatAskAtOnceTheSameTopic(@TempDir Path data) throws Exception {
    try (KafkaBroker broker = new KafkaBroker(data, "event.loops", "1")) {
      List<RawKafkaClient> clients = new ArrayList<>();
      for (int i = 0; i < 8; i++) {
        clients.add(new RawKafkaClient("127.0.0.1", broker.port()));
      }
      for (int round = 0; round < 20; round++) {
        // when
        String topic = "first-use-" + round;
        for (RawKafkaClient client : clients) {
          ask(client, List.of(topic));
        }

        // then
        for (RawKafkaClient client : clients) {
          assertThat(errors(client)).isEqualTo(Map.of(topic, Errors.NONE));
        }
      }
      for (RawKafkaClient client : clients) {
        client.close();
      }
    }
  }

  @Test
  void shouldMakeMoreTopicsThanMayWaitToBeCommitted(@TempDir Path data) throws Exception {
    // given
    List<String> topics = IntStream.range(0, 60).mapToObj(i -> "many-" + i).toList();
    try (KafkaBroker broker = new KafkaBroker(data, "metadata.pending.max", "20");
        RawKafkaClient client = new RawKafkaClient("127.0.0.1", broker.port())) {
      // when
      ask(client, topics);

      // then
      assertThat(errors(client))
          .hasSize(60)
          .allSatisfy((name, e) -> assertThat(e).isEqualTo(Errors.NONE));
    }
  }

  @Test
  void shouldTellOnlyErrorsAfterWhichClientsAskAgain() throws Exception {
    try (KafkaFixture broker = new KafkaFixture();
        RawKafkaClient client = broker.connect()) {
      Map<ErrorCode, Errors> expected =
          Map.of(
              // Another node made it, and its image is not here yet.
              ErrorCode.TOPIC_ALREADY_EXISTS, Errors.LEADER_NOT_AVAILABLE,
              ErrorCode.THROTTLED, Errors.LEADER_NOT_AVAILABLE,
              ErrorCode.REQUEST_TIMED_OUT, Errors.LEADER_NOT_AVAILABLE,
              ErrorCode.LIMIT_EXCEEDED, Errors.UNKNOWN_TOPIC_OR_PARTITION);
      for (ErrorCode code : expected.keySet()) {
        // when
        broker.metadata.failCreations(code);
        ask(client, List.of("new", "t"));

        // then
        assertThat(errors(client)).isEqualTo(Map.of("new", expected.get(code), "t", Errors.NONE));
      }
    }
  }

  @Test
  void shouldCreateNoTopicBeforeTheNodeIsReady() throws Exception {
    try (KafkaFixture broker = new KafkaFixture();
        RawKafkaClient client = broker.connect()) {
      // given
      broker.isReady.set(false);

      // when
      ask(client, List.of("new", "t"));

      // then
      assertThat(errors(client))
          .isEqualTo(Map.of("new", Errors.LEADER_NOT_AVAILABLE, "t", Errors.NONE));
      broker.isReady.set(true);
      ask(client, List.of("new"));
      assertThat(errors(client)).isEqualTo(Map.of("new", Errors.NONE));
    }
  }

  @Test
  void shouldLetAProducerGoOnWhoseTopicIsMadeAnew(@TempDir Path data) throws Exception {
    try (KafkaBroker broker = new KafkaBroker(data);
        Admin admin = broker.admin()) {
      Properties options = broker.client();
      options.put("linger.ms", "0");
      options.put("request.timeout.ms", "5000");
      options.put("delivery.timeout.ms", "15000");
      try (KafkaProducer<String, String> producer =
          new KafkaProducer<>(options, new StringSerializer(), new StringSerializer())) {
        // given
        for (int i = 0; i < 3; i++) {
          KafkaBroker.await(producer.send(new ProducerRecord<>("anew", "before-" + i)));
        }
        KafkaBroker.await(admin.deleteTopics(List.of("anew")).all());

        // when
        long offset = KafkaBroker.await(producer.send(new ProducerRecord<>("anew", "v"))).offset();

        // then
        assertThat(offset).isZero();
      }
    }
  }
}
