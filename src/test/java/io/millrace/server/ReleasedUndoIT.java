package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.TerminalRun;
import io.millrace.endpoint.Listener;
import io.millrace.model.config.BrokerSettings;
import io.millrace.testing.Await;
import io.millrace.testing.Http;
import io.millrace.testing.Released;
import io.millrace.testing.SettingPairs;
import io.vertx.core.json.JsonObject;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * The write-ahead log, the trash, key indexes, erasures and message ids of a released node that was
 * killed open whole.
 */
class ReleasedUndoIT {
  private static final List<String> WITH_TRASH =
      Released.sample(
          List.of(
              "6782901", "c0a246d", "0352e0b", "a6c5331", "abc47a7", "c41b5cb", "e30b40a",
              "e8959d4"));
  private static final List<String> WITH_HISTORY =
      Released.sample(
          List.of("c0a246d", "0352e0b", "a6c5331", "abc47a7", "c41b5cb", "e30b40a", "e8959d4"));
  private static final List<String> WITH_ERASURES =
      Released.sample(List.of("0352e0b", "a6c5331", "abc47a7", "c41b5cb", "e30b40a", "e8959d4"));
  private static final List<Integer> NUMBERS = IntStream.rangeClosed(1, 3_000).boxed().toList();

  @TempDir private Path data;
  private Server server;

  private void start(String release) {
    Released.unpack(release, "undo/", data);
    // The sample gets older, and nothing in it may expire.
    server =
        Server.open(
            BrokerSettings.of(
                SettingPairs.ofBroker(
                    data,
                    "log.retention.check.interval.ms",
                    Integer.toString(Integer.MAX_VALUE),
                    "log.trash.ms",
                    "9000000000000",
                    "log.trash.min.free.percent",
                    "0")));
  }

  @AfterEach
  void stop() {
    server.close();
  }

  @ParameterizedTest
  @FieldSource("WITH_TRASH")
  void shouldHaveEveryAcknowledgedRecordAndRestoreADeletedTopic(String release) {
    // given
    start(release);

    // when
    TerminalRun.run("topic", "restore", "gone", "-b", address());

    // then
    assertThat(numbersOf("gone")).isEqualTo(NUMBERS);
    assertThat(numbersOf("durable")).isEqualTo(NUMBERS);
  }

  @ParameterizedTest
  @FieldSource("WITH_HISTORY")
  void shouldHaveTheHistoryOfAKey(String release) {
    // given
    start(release);

    // when
    String history =
        TerminalRun.run(
            "history", "rooms", "room-7", "--max", "500", "--format", "raw", "-b", address());

    // then
    assertThat(history.lines()).hasSize(100).doesNotHaveDuplicates();
  }

  @ParameterizedTest
  @FieldSource("WITH_ERASURES")
  void shouldKeepErasuresKeysMessageIdsAndPresence(String release) throws Exception {
    // given
    start(release);
    Http http = Http.at(server.port(Listener.HTTP));
    // The sample's window ends after a week, so its digests are compared with those of a new write.
    http.post("/v1/topics/retries", "{\"settings\":{\"message.id.window.ms\":60000}}");

    // when
    HttpRequest.Builder write =
        http.request("POST", "/v1/topics/retries/records", "{\"key\":\"k\",\"value\":\"1250\"}")
            .header("Idempotency-Key", "payment-17");
    Await.until(
        "the leader has loaded its message ids", () -> Http.send(write).statusCode() == 200);

    // then
    assertThat(digestsOf("payments")).hasSize(1).isEqualTo(digestsOf("retries"));
    assertThat(numbersOf("payments")).containsExactly(1250);
    assertThat(keysWithValues("people"))
        .doesNotContain("p-7", "p-8")
        .filteredOn("p-9"::equals)
        .hasSize(10);
    assertThat(Await.until(() -> http.text("GET", "/v1/topics/accounts/keys/a-1234")))
        .contains("\"value\":\"1234\"");
    assertThat(TerminalRun.run("topic", "describe", "online", "-b", address()))
        .containsPattern("presence.enable\\W+true");
  }

  /** The stamps of a topic's message ids, without their times. */
  private List<String> digestsOf(String topic) {
    return Pattern.compile("millrace\\.message\\.id.*?\"([\\w-]{33})")
        .matcher(TerminalRun.run("consume", topic, "--format", "json", "-b", address()))
        .results()
        .map(stamp -> stamp.group(1))
        .toList();
  }

  private List<String> keysWithValues(String topic) {
    return TerminalRun.run("consume", topic, "--format", "json", "-b", address())
        .lines()
        .map(JsonObject::new)
        .filter(record -> record.getValue("value") != null)
        .map(record -> record.getString("key"))
        .toList();
  }

  private List<Integer> numbersOf(String topic) {
    return TerminalRun.run("consume", topic, "--format", "raw", "-b", address())
        .lines()
        .map(Integer::valueOf)
        .sorted()
        .toList();
  }

  private String address() {
    return "127.0.0.1:" + server.port(Listener.TCP);
  }
}
