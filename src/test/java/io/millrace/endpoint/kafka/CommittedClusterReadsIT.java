package io.millrace.endpoint.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.testing.Http;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Reads of committed records from a partition that another node leads. */
@Timeout(180)
class CommittedClusterReadsIT {
  private static final String TOPIC = "payments";

  @Test
  void shouldHideTheSameRecordsOnEveryNode(@TempDir Path folder) throws Exception {
    // given
    try (KafkaCluster cluster = new KafkaCluster(folder, 2)) {
      KafkaBroker.await(
          cluster.admin().createTopics(List.of(new NewTopic(TOPIC, 1, (short) 1))).all());
      cluster.partition(TOPIC, partition -> partition.leaderId() > 0);
      Properties properties = cluster.client();
      properties.put("transactional.id", "a");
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
  }

  private static void send(KafkaProducer<String, String> producer, String value) {
    producer.beginTransaction();
    producer.send(new ProducerRecord<>(TOPIC, 0, null, value));
    producer.flush();
  }

  private static JsonObject read(int port) throws Exception {
    HttpResponse<String> response = Http.at(port).send("GET", "/v1/topics/" + TOPIC + "/records");
    return new JsonObject(response.body());
  }
}
