package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.Listener;
import io.millrace.model.config.BrokerSettings;
import io.millrace.schema.format.SchemaPrefix;
import io.millrace.testing.Http;
import io.millrace.testing.SettingPairs;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A topic that demands schemas takes what the registry knows, and nothing else. */
class SchemaValidationIT {
  private int post(Server server, String path, String json) throws Exception {
    HttpResponse<String> answer = Http.at(server.port(Listener.HTTP)).send("POST", path, json);
    return answer.statusCode();
  }

  private static String record(int schemaId) {
    byte[] value = SchemaPrefix.write(schemaId, new byte[] {2});
    return "{\"valueBase64\":\"" + Base64.getEncoder().encodeToString(value) + "\"}";
  }

  @Test
  void shouldHoldWritersToTheRegistry(@TempDir Path data) throws Exception {
    try (Server server = Server.open(BrokerSettings.of(SettingPairs.ofBroker(data)))) {
      // given
      post(
          server,
          "/v1/topics/flights",
          "{\"settings\":{\"confluent.value.schema.validation\":\"true\"}}");
      assertThat(
              post(
                  server,
                  "/registry/subjects/flights-value/versions",
                  "{\"schema\":\"\\\"int\\\"\"}"))
          .isEqualTo(200);

      // then
      assertThat(post(server, "/v1/topics/flights/records", record(1))).isEqualTo(200);
      assertThat(post(server, "/v1/topics/flights/records", record(5))).isEqualTo(400);
      assertThat(post(server, "/v1/topics/flights/records", "{\"value\":\"text\"}")).isEqualTo(400);
      String transaction = "{\"topics\":[{\"topic\":\"flights\",\"records\":[%s,%s]},%s]}";
      post(server, "/v1/topics/mails", "{}");
      String mail = "{\"topic\":\"mails\",\"records\":[{\"value\":\"booked\"}]}";
      assertThat(
              post(server, "/v1/transactions", transaction.formatted(record(1), record(1), mail)))
          .isEqualTo(200);
      assertThat(Http.at(server.port(Listener.HTTP)).send("GET", "/v1/topics/flights").body())
          .as("the marker needs no schema")
          .containsPattern("\"lastStableOffset\":\"?4");
    }
  }
}
