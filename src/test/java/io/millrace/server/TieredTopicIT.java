package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.Listener;
import io.millrace.model.config.BrokerSettings;
import io.millrace.testing.Await;
import io.millrace.testing.SettingPairs;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.admin.RecordsToDelete;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The history of a topic on a single node with its default store, through Kafka's clients. */
@Timeout(120)
final class TieredTopicIT {
  private static final TopicPartition FLIGHTS = new TopicPartition("flights", 0);
  private static final int RECORDS = 30;

  @TempDir Path data;
  private Server server;
  private Admin admin;

  private void start() {
    server =
        Server.open(
            BrokerSettings.of(
                SettingPairs.ofBroker(
                    data,
                    "remote.upload.interval.ms",
                    "100",
                    "log.retention.check.interval.ms",
                    "100")));
    admin = Admin.create(settings());
  }

  @AfterEach
  void stop() {
    admin.close(Duration.ZERO);
    server.close();
  }

  private Map<String, Object> settings() {
    return Map.of("bootstrap.servers", "127.0.0.1:" + server.port(Listener.KAFKA));
  }

  private long offset(OffsetSpec which) throws Exception {
    return admin.listOffsets(Map.of(FLIGHTS, which)).partitionResult(FLIGHTS).get().offset();
  }

  private List<Long> offsetsFromTheStart() {
    List<Long> offsets = new ArrayList<>();
    try (KafkaConsumer<String, String> consumer =
        new KafkaConsumer<>(settings(), new StringDeserializer(), new StringDeserializer())) {
      consumer.assign(List.of(FLIGHTS));
      consumer.seekToBeginning(List.of(FLIGHTS));
      while (consumer.position(FLIGHTS) < RECORDS) {
        consumer.poll(Duration.ofMillis(50)).forEach(record -> offsets.add(record.offset()));
      }
    }
    return offsets;
  }

  @Test
  void shouldKeepItsHistoryAndItsDeletionsOverARestart() throws Exception {
    // given
    start();
    Map<String, String> tiered = Map.of("remote.storage.enable", "true", "local.retention.ms", "0");
    admin
        .createTopics(List.of(new NewTopic(FLIGHTS.topic(), 1, (short) 1).configs(tiered)))
        .all()
        .get();
    long firstMs = System.currentTimeMillis() - 60_000;
    try (KafkaProducer<String, String> producer =
        new KafkaProducer<>(settings(), new StringSerializer(), new StringSerializer())) {
      for (int i = 0; i < RECORDS; i++) {
        producer.send(new ProducerRecord<>(FLIGHTS.topic(), 0, firstMs + i, null, "late"));
      }
    }
    Await.until(
        () -> {
          Await.require(offset(OffsetSpec.earliestLocal()) == RECORDS, "records are on the disk");
          return admin;
        });
    admin.deleteRecords(Map.of(FLIGHTS, RecordsToDelete.beforeOffset(5))).all().get();
    assertThat(offsetsFromTheStart()).hasSize(RECORDS - 5);

    // when
    stop();
    start();

    // then
    assertThat(data.resolve("remote-cache")).doesNotExist();
    assertThat(offsetsFromTheStart()).isEqualTo(LongStream.range(5, RECORDS).boxed().toList());
    assertThat(offset(OffsetSpec.forTimestamp(firstMs))).isEqualTo(5);
    assertThat(offset(OffsetSpec.forTimestamp(firstMs + 17))).isEqualTo(17);
    assertThat(offset(OffsetSpec.maxTimestamp())).isEqualTo(RECORDS - 1);
    assertThat(offset(OffsetSpec.latestTiered())).isEqualTo(RECORDS - 1);
    assertThat(offset(OffsetSpec.earliestPendingUpload())).isEqualTo(RECORDS);
  }
}
