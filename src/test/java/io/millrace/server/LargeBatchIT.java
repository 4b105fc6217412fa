package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.LongRun;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A batch that only a raised decompression.max.bytes lets in. */
@LongRun
final class LargeBatchIT {
  @Test
  void shouldServeItsRecordsAsJson(@TempDir Path data) throws Exception {
    try (GuardedBroker broker = new GuardedBroker(data, "decompression.max.bytes", "80000000")) {
      // given
      broker.post("/v1/topics/large", "{\"partitions\":1}");
      Properties settings = broker.kafkaSettings();
      settings.putAll(
          Map.of(
              "compression.type",
              "zstd",
              "batch.size",
              "75000000",
              "buffer.memory",
              "75000000",
              "linger.ms",
              "60000"));
      try (KafkaProducer<String, String> producer =
          new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
        for (int i = 0; i < 68; i++) {
          producer.send(new ProducerRecord<>("large", "padding", "x".repeat(1_000_000)));
        }
        producer.send(new ProducerRecord<>("large", "last", "wanted"));
      }

      // when // then
      for (String query : List.of("offset=68", "offset=68&where=key%3D'last'")) {
        assertThat(broker.get("/v1/topics/large/records?partition=0&" + query).encode())
            .contains("wanted")
            .doesNotContain("damaged");
      }
    }
  }
}
