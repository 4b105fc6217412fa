package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.common.ExitCode;
import io.millrace.testing.Http;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The trash of a running broker, through the command line and HTTP. */
final class TrashCommandsIT {
  @TempDir private static Path data;
  private static CommandBroker broker;

  @BeforeAll
  static void start() throws Exception {
    Files.createDirectories(data.resolve("stray/AAAAAAAAAAEAAAAAAAAAAQ-0.1.cut/cut-0"));
    broker = new CommandBroker(data, "log.trash.min.free.percent", "0");
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  private static void fill(String topic) {
    broker.done("topic", "create", topic, "--partitions", "1");
    assertThat(broker.talk(CommandBroker.utf8("a\nb\nc\n"), "produce", topic).exitCode()).isZero();
  }

  private static HttpResponse<String> http(String method, String path) throws Exception {
    return Http.at(broker.http()).send(method, path);
  }

  private static JsonArray entries(String method, String topic) throws Exception {
    return new JsonObject(http(method, "/v1/trash?topic=" + topic).body()).getJsonArray("entries");
  }

  @Test
  void shouldListDeletedTopicsAndPurgeOnlyTheNamedOne() throws Exception {
    // given
    for (String topic : List.of("orders", "patients")) {
      fill(topic);
      http("DELETE", "/v1/topics/" + topic);
    }
    Path folder = Path.of(entries("GET", "patients").getJsonObject(0).getString("path"));
    assertThat(folder).isNotEmptyDirectory();

    // when
    String purged = broker.done("trash", "purge", "patients");

    // then
    assertThat(purged).contains("entries purged from the trash: 1");
    assertThat(folder).doesNotExist();
    assertThat(entries("GET", "patients")).isEmpty();
    assertThat(broker.done("trash", "list", "orders"))
        .containsPattern("orders +0 +0 +0 +3 +[0-9]+ +topic-deleted");
    assertThat(http("GET", "/metrics").body()).containsPattern("millrace_trash_bytes [1-9]");
    assertThat(entries("DELETE", "orders")).hasSize(1);
  }

  @Test
  void shouldKeepNothingOfATopicWhoseDelayWasSetToZero() throws Exception {
    // given
    fill("secrets");
    broker.done("topic", "alter", "secrets", "--config", "file.delete.delay.ms=0");

    // when
    int status = http("DELETE", "/v1/topics/secrets").statusCode();

    // then
    assertThat(status).isBetween(200, 204);
    assertThat(entries("GET", "secrets")).isEmpty();
  }

  @Test
  void shouldFailAPurgeThatLeavesACopyInStray() {
    // when
    CommandResult purge = broker.talk("trash", "purge", "cut");

    // then
    assertThat(purge.exitCode()).isEqualTo(ExitCode.FAILED);
    assertThat(purge.err()).contains("node 0 has records of cut outside the trash", ".1.cut");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "?topic=", "?topic=a&all=true", "?topic=a&topic=b"})
  void shouldRefuseAPurgeThatIsUnclearAboutItsTopic(String query) throws Exception {
    // when / then
    assertThat(http("DELETE", "/v1/trash" + query).statusCode()).isEqualTo(400);
  }
}
