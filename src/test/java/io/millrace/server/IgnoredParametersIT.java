package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.endpoint.Listener;
import io.millrace.model.config.BrokerSettings;
import io.millrace.testing.Http;
import io.millrace.testing.SettingPairs;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Parameters in the wrong place or spelling, with which a request would do more than was meant. */
class IgnoredParametersIT {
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
    return Http.at(server.port(Listener.HTTP))
        .send(method, "/v1/" + path, json == null ? "" : json.replace('\'', '"'));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "POST | topics/t/records | if-key-offset | {'key':'seat','value':'bob'}",
        "POST | topics/t/records | schemaVersion | {'value':'bob'}",
        "POST | topics/t/records | key | {'value':'bob'}",
        "POST | transactions | ifKeyOffset | {'topics':[{'topic':'t','records':[{'value':'bob'}]}]}",
        "GET | topics/t/records | filter |",
        "GET | topics/t/records | from |",
        "GET | topics/t/find | offset |",
        "GET | topics/t/keys/seat | where |",
        "POST | topics/t/restore | before | {}",
        "DELETE | trash | partition |",
        "GET | groups | topic |",
        "GET | topics | serach |",
        "GET | topics/t/records | fromOffset |",
        "POST | topics/u | replication-factor | {}",
        "POST | links/old/failover | topics | {}",
        "DELETE | groups/g | topic |",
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

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "GET | topics/t/records?offset=0&OFFSET=1 | | has several values",
        "GET | topics/t/records | {'where':'value.n = 1'} | no effect in the body",
        "POST | topics/t/records?_=1;ifKeyOffset=-1 | {'key':'seat','value':'bob'} | after a ;",
        "POST | groups/g/positions | {'topic':'t','to':'latest','timestampMs':5} | timestampMs",
        "POST | links/old/failover | {'topics':[]} | topics is empty"
      })
  void shouldRefuseOtherInputThatWouldBeLost(String method, String path, String body, String reason)
      throws Exception {
    assertThat(send(method, path, body).body()).contains("INVALID_REQUEST", reason);
  }

  @Test
  void shouldWriteAWholeKeyButNotPastAHeaderThatMatters() throws Exception {
    // given
    send("POST", "topics/raw", "{}");
    HttpRequest.Builder write =
        Http.at(server.port(Listener.HTTP))
            .request("/v1/topics/raw/records?key=x;y")
            .header("Content-Type", "application/octet-stream")
            .POST(HttpRequest.BodyPublishers.ofString("v"));

    // when
    Http.send(write);

    // then
    assertThat(send("GET", "topics/raw/records", null).body()).contains("\"key\":\"x;y\"");
    for (String name : List.of("If-None-Match", "Millrace-Key")) {
      assertThat(Http.send(write.copy().header(name, "*")).body())
          .contains("'" + name + "' has no effect");
    }
  }

  @Test
  void shouldListAllMembersOfATicket() throws Exception {
    assertThat(
            send("POST", "tickets", "{'topics':['t'],'operations':['read'],'keyPrefix':'a'}")
                .body())
        .contains("known are consumerByteRate, keyPrefixes");
  }

  @Test
  void shouldObeyAParameterInAnyCase() throws Exception {
    assertThat(send("GET", "topics/t/records?OFFSET=1", null).body()).contains("\"records\":[]");
  }
}
