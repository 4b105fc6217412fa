package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.Listener;
import io.millrace.model.config.BrokerSettings;
import io.millrace.testing.SettingPairs;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Parameters in the wrong place or spelling, with which a request would do more than was meant. */
class IgnoredParametersIT {
  private static final HttpClient CLIENT = HttpClient.newHttpClient();
  @TempDir private static Path data;
  private static Server server;

  @BeforeAll
  static void start() throws Exception {
    server = Server.open(BrokerSettings.of(SettingPairs.ofBroker(data)));
    send("POST", "topics/t", "{'settings':{'key.index.enable':'true'}}");
    send("POST", "topics/t/records?_=1", "{'key':'seat','value':'ann'}");
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static HttpResponse<String> send(String method, String path, String json)
      throws Exception {
    URI uri = URI.create("http://127.0.0.1:" + server.port(Listener.HTTP) + "/v1/" + path);
    return CLIENT.send(
        HttpRequest.newBuilder(uri)
            .header("Content-Type", "application/json")
            .method(
                method,
                HttpRequest.BodyPublishers.ofString(json == null ? "" : json.replace('\'', '"')))
            .build(),
        HttpResponse.BodyHandlers.ofString());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "POST | topics/t/records | if-key-offset | {'key':'seat','value':'bob'}",
        "POST | topics/t/records | key | {'value':'bob'}",
        "POST | transactions | ifKeyOffset | {'topics':[{'topic':'t','records':[{'value':'bob'}]}]}",
        "GET | topics/t/records | filter |",
        "GET | topics/t/records | from |",
        "GET | topics/t/find | offset |",
        "GET | topics/t/keys/seat | where |",
        "POST | topics/t/restore | before | {}",
        "DELETE | trash | partition |",
        "DELETE | topics/t/records | before |",
        "DELETE | topics/t | partition |"
      })
  void shouldRefuseAParameterByNameAndChangeNothing(
      String method, String path, String parameter, String body) throws Exception {
    // when
    HttpResponse<String> answer = send(method, path + "?" + parameter + "=0", body);

    // then
    assertThat(answer.statusCode()).isEqualTo(400);
    assertThat(answer.body()).contains("'" + parameter + "' has no effect");
    assertThat(send("GET", "topics/t/records?nocache=1", null).body())
        .contains("ann")
        .doesNotContain("bob");
  }

  @Test
  void shouldObeyAParameterInAnyCase() throws Exception {
    assertThat(send("GET", "topics/t/records?OFFSET=1", null).body()).contains("\"records\":[]");
  }
}
