package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.Listener;
import io.millrace.model.config.BrokerSettings;
import io.millrace.server.Server;
import io.millrace.testing.Http;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What operators are told when readers of committed records wait for a transaction. */
@Timeout(120)
class BlockingTransactionIT {
  @TempDir private Path data;

  private static JsonObject partition(String description) {
    return new JsonObject(description).getJsonArray("partitions").getJsonObject(0);
  }

  @Test
  void shouldNameTheTransactionThatReadersWaitFor() throws Exception {
    Map<String, String> settings =
        Map.of("data.dir", data.toString(), "tcp.port", "0", "http.port", "0", "kafka.port", "0");
    try (Server server = Server.open(BrokerSettings.of(settings))) {
      // given
      String address = "127.0.0.1:" + server.port(Listener.TCP);
      TerminalRun.run("topic", "create", "payments", "--partitions", "1", "-b", address);
      Properties properties = new Properties();
      properties.put("bootstrap.servers", "127.0.0.1:" + server.port(Listener.KAFKA));
      properties.put("transactional.id", "billing");
      try (KafkaProducer<String, String> producer =
          new KafkaProducer<>(properties, new StringSerializer(), new StringSerializer())) {
        producer.initTransactions();
        producer.beginTransaction();
        producer.send(new ProducerRecord<>("payments", "1"));
        producer.flush();

        // when
        String text = TerminalRun.run("topic", "describe", "payments", "-b", address);
        JsonObject json =
            partition(
                TerminalRun.run(
                    "topic", "describe", "payments", "-b", address, "--output", "json"));
        JsonObject listed =
            new JsonArray(TerminalRun.run("topic", "list", "-b", address, "--output", "json"))
                .stream()
                    .map(JsonObject.class::cast)
                    .filter(topic -> topic.getString("name").equals("payments"))
                    .map(topic -> partition(topic.encode()))
                    .findFirst()
                    .orElseThrow();
        JsonObject http =
            partition(
                Http.at(server.port(Listener.HTTP)).send("GET", "/v1/topics/payments").body());
        TerminalRun.run(
            "group", "reset", "g", "--topic", "payments", "--to-earliest", "-b", address);
        JsonObject group =
            partition(TerminalRun.run("group", "describe", "g", "-b", address, "--output", "json"));
        producer.commitTransaction();

        // then
        assertThat(text)
            .contains("partition 0: readers of committed records wait at offset 0")
            .containsPattern("transactional id 'billing' \\(producer id \\d+\\), open for \\d+ s");
        assertThat(group.getLong("lag")).as("by Kafka's formula").isEqualTo(1);
        assertThat(json.getLong("lastStableOffset")).isZero();
        assertThat(json.getLong("highWatermark")).isEqualTo(1);
        assertThat(listed.getLong("lastStableOffset")).isZero();
        assertThat(listed.getLong("highWatermark")).isEqualTo(1);
        assertThat(http.getString("lastStableOffset")).isEqualTo("0");
        assertThat(http.getString("endOffset")).isEqualTo("1");
        assertThat(http.getJsonObject("blockingTransaction").getString("transactionalId"))
            .isEqualTo(json.getJsonObject("blockingTransaction").getString("transactionalId"))
            .isEqualTo("billing");
        assertThat(http.getJsonObject("blockingTransaction").getInteger("coordinator"))
            .isEqualTo(json.getJsonObject("blockingTransaction").getInteger("coordinator"))
            .isNotNegative();
      }
    }
  }
}
