package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.Listener;
import io.millrace.testing.Await;
import io.millrace.testing.Http;
import io.millrace.testing.TestNodes;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The flush mode of the topics of transactions and schemas. */
class SyncedTopicsIT {
  @TempDir private Path folder;

  @Test
  void shouldSyncTopicsThatHaveNoFlushModeOfTheirOwn() throws Exception {
    try (TestNodes nodes = TestNodes.start(folder, 1, Map.of());
        var producer =
            new KafkaProducer<>(
                Map.of(
                    "bootstrap.servers", nodes.addresses(Listener.KAFKA), "transactional.id", "t"),
                new StringSerializer(),
                new StringSerializer())) {
      // given
      Http http = nodes.http(1);
      producer.initTransactions();
      http.post("/registry/subjects/s/versions", JsonObject.of("schema", "\"int\""));
      for (String path : List.of("/v1/topics/__transaction_state", "/v1/topics/_schemas")) {
        assertThat(mode(http, path)).isEqualTo("ack");
        setMode(http, path, "async");
        assertThat(mode(http, path)).isEqualTo("async");

        // when
        setMode(http, path, "");

        // then
        Await.until(
            () -> {
              Await.require("ack".equals(mode(http, path)), path + " is not synced");
              return true;
            });
      }
    }
  }

  private static void setMode(Http http, String path, String mode) throws IOException {
    http.call("PATCH", path, JsonObject.of("settings", JsonObject.of("flush.mode", mode)));
  }

  private static String mode(Http http, String path) throws IOException {
    return http.get(path).getJsonObject("settings").getJsonObject("flush.mode").getString("value");
  }
}
