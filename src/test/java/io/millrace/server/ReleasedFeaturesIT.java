package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.TerminalRun;
import io.millrace.endpoint.Listener;
import io.millrace.model.config.BrokerSettings;
import io.millrace.testing.Await;
import io.millrace.testing.Http;
import io.millrace.testing.LongRun;
import io.millrace.testing.Released;
import io.millrace.testing.SettingPairs;
import io.vertx.core.json.JsonObject;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** A release's queue, tiered topic, key index, link, stored setting and backup open whole. */
class ReleasedFeaturesIT {
  private static final List<String> RELEASES =
      List.of(
          "fc5fe88", "6782901", "c0a246d", "0352e0b", "a6c5331", "abc47a7", "c41b5cb", "e30b40a",
          "e8959d4");
  private static final List<String> SAMPLE = Released.sample(RELEASES);
  private static final String NEVER = Integer.toString(Integer.MAX_VALUE);

  @TempDir private Path data;
  @TempDir private Path store;
  private Server server;

  @AfterEach
  void stop() {
    server.close();
  }

  @ParameterizedTest
  @FieldSource("SAMPLE")
  void shouldShowWhatTheReleaseShowed(String release) throws Exception {
    // given
    Released.unpack(release, "features/", data);

    // when
    start(release);

    // then
    assertThat(facts()).isEqualTo(Released.lines(release, "features.facts"));
  }

  @ParameterizedTest
  @FieldSource("RELEASES")
  @LongRun
  void shouldRestoreTheHistoryFromTheStoreAlone(String release) throws Exception {
    // given
    start(release);

    // when
    TerminalRun.run("cluster", "restore", "-b", "127.0.0.1:" + server.port(Listener.TCP));

    // then
    assertThat(records("history")).isEqualTo(Released.lines(release, "features.facts").get(0));
  }

  private void start(String release) {
    Released.unpack(release, "features-store/", store);
    server =
        Server.open(
            BrokerSettings.of(
                SettingPairs.ofBroker(
                    data,
                    "remote.storage.url",
                    store.toString(),
                    "offsets.retention.minutes",
                    NEVER)));
  }

  private List<String> facts() throws Exception {
    List<String> facts = new ArrayList<>();
    for (String topic : List.of("history", "prices", "jobs", "dead", "mirrored")) {
      facts.add(records(topic));
    }
    for (int i = 0; i < 7; i++) {
      facts.add("latest " + i + " " + get("topics/prices/keys/%C3%BC" + i).getString("value"));
    }
    String settings =
        new JsonObject(new TreeMap<>(get("queues/workers").getJsonObject("settings").getMap()))
            .encode();
    facts.add("queue-settings " + settings.replaceAll("\"[:,]", "$0 "));
    HttpRequest.Builder peek =
        request("queues/workers/peek")
            .header("Content-Type", "application/json")
            .POST(
                HttpRequest.BodyPublishers.ofString(
                    "{\"topic\":\"jobs\",\"partition\":0,\"maxRecords\":50}"));
    for (JsonObject job : recordsOf(send(peek))) {
      facts.add("unfinished " + job.getValue("offset") + " " + job.getValue("deliveryCount"));
    }
    JsonObject mirror = get("topics/mirrored").getJsonObject("mirror");
    facts.add(
        "mirror %s %s %s"
            .formatted(
                mirror.getString("link"),
                mirror.getString("state"),
                mirror.getString("sourceTopic")));
    if (get("cluster/settings?name=max.connections").encode().contains("4321")) {
      facts.add("setting True");
    }
    return facts;
  }

  /** The number of a topic's records and their digest, in the notation of the facts. */
  private String records(String topic) throws Exception {
    MessageDigest digest = MessageDigest.getInstance("SHA-256");
    int count = 0;
    String offset = "earliest";
    JsonObject page;
    do {
      page = get("topics/" + topic + "/records?partition=0&max=1000&offset=" + offset);
      offset = page.getString("nextOffset");
      for (JsonObject record : recordsOf(page)) {
        count++;
        List<String> fields =
            Stream.of("offset", "timestampMs", "key", "value")
                .map(record::getString)
                .map(text -> text == null ? "None" : "'" + text + "'")
                .toList();
        digest.update(fields.toString().getBytes(StandardCharsets.UTF_8));
      }
    } while (!offset.equals(page.getString("endOffset")));
    return "topic %s %s %s"
        .formatted(topic, count, HexFormat.of().formatHex(digest.digest(), 0, 8));
  }

  private static List<JsonObject> recordsOf(JsonObject answer) {
    return answer.getJsonArray("records").stream().map(JsonObject.class::cast).toList();
  }

  private HttpRequest.Builder request(String path) {
    return Http.at(server.port(Listener.HTTP)).request("/v1/" + path);
  }

  private JsonObject get(String path) {
    return send(request(path));
  }

  /** Asks again while indexes and coordinators load. */
  private JsonObject send(HttpRequest.Builder request) {
    return Await.until(
        () -> {
          HttpResponse<String> answer = Http.send(request);
          Await.require(answer.statusCode() == 200, answer.body());
          return new JsonObject(answer.body());
        });
  }
}
