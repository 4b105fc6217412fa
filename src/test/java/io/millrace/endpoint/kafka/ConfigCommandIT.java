package io.millrace.endpoint.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.CommandResult;
import io.millrace.cli.TerminalRun;
import io.millrace.server.Server;
import io.millrace.testing.Http;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/** The command {@code config} and the routes of settings, on a broker whose users log in. */
class ConfigCommandIT {
  private static final String RETENTION = "topic.defaults.retention.ms";

  @TempDir static Path data;
  private static KafkaBroker broker;

  @BeforeAll
  static void start() {
    broker =
        new KafkaBroker(
            data,
            "node.id",
            "7",
            "tcp.port",
            "0",
            "http.port",
            "0",
            "security.mode",
            "enforce",
            "audit.enable",
            "true",
            "console.trace.url",
            "https://ann:hidden@traces.example.org/t?key=hidden",
            RETENTION,
            "7200000");
  }

  @AfterAll
  static void stop() {
    broker.close();
  }

  private static CommandResult as(Path login, String line) {
    return TerminalRun.result(
        (line + " -b 127.0.0.1:" + broker.tcpPort() + " --login " + login).split(" "));
  }

  private static CommandResult config(String line) {
    return as(data.resolve("admin.properties"), "config " + line);
  }

  private static String shown(String line) {
    CommandResult result = config(line);
    assertThat(result.exitCode()).as(result.err()).isZero();
    return result.out().replaceAll(" +", " ");
  }

  @Test
  void shouldKeepValuesOverARestartAndTellTheirSources() {
    // given
    assertThat(shown("get log.retention.ms")).contains(RETENTION + " 7200000 start 7 cluster");
    assertThat(shown("set log.retention.ms=5 --dry-run"))
        .isEqualTo("would delete no records now\nwould be set for the cluster\n");
    assertThat(shown("set max.connections=500 --node 7")).contains("set for node 7");

    // when
    String set =
        shown("set log.retention.ms=3600000 max.connections=900 logger.io.millrace.server=WARN");
    broker.restart();

    // then
    assertThat(set).contains("max.connections 500 node 7");
    assertThat(shown("list"))
        .contains(
            RETENTION + " 3600000 cluster",
            "logger.io.millrace.server warn cluster",
            "num.partitions 1 default")
        .doesNotContain("http.port");
    assertThat(LoggerFactory.getLogger(Server.class).isInfoEnabled()).isFalse();
    assertThat(shown("unset max.connections --node 7")).contains("max.connections 900 cluster");
    assertThat(shown("unset log.retention.ms logger.io.millrace.server"))
        .contains(RETENTION + " 7200000 start", "logger.io.millrace.server - inherited");
    assertThat(shown("unset log.retention.ms")).startsWith("not set for the cluster");
    KafkaCluster.until(
        "the change is in the audit log",
        () ->
            Files.readAllLines(data.resolve("audit/audit.log")).stream()
                .anyMatch(
                    line -> line.contains(RETENTION + "=3600000") && line.contains("User:admin")));
  }

  @Test
  void shouldRefuseWithTheReason() {
    config("set num.partitions=2 http.port=1").assertFailed(1, "http.port needs a restart");
    config("set logger.io.millrace.sever=debug").assertFailed(1, "io.millrace.server");
    config("get num.partition").assertFailed(1, "did you mean num.partitions");
    config("list --node 8").assertFailed(1, "there is no broker 8");
    assertThat(shown("get num.partitions")).contains("num.partitions 1 default");
  }

  @Test
  void shouldShowNoCredentials() {
    assertThat(shown("list --all --output json"))
        .contains("https://***@traces.example.org/t?***")
        .doesNotContain("hidden");
  }

  @Test
  void shouldNeedRightsOnTheCluster(@TempDir Path home) throws Exception {
    // given
    Path admin = data.resolve("admin.properties");
    Path password = Files.writeString(home.resolve("password"), "a long password");
    assertThat(as(admin, "user create ann --password-file " + password).exitCode()).isZero();
    assertThat(asAnn("GET").statusCode()).isEqualTo(403);

    // when
    assertThat(as(admin, "acl add ann DESCRIBE_CONFIGS cluster:").exitCode()).isZero();

    // then
    assertThat(asAnn("GET").body()).contains("\"name\":\"max.connections\"", "\"scope\":\"node\"");
    assertThat(asAnn("PATCH").statusCode()).isEqualTo(403);
    assertThat(as(admin, "acl add ann ALTER_CONFIGS cluster:").exitCode()).isZero();
    assertThat(asAnn("PATCH").body())
        .isEqualTo("{\"changed\":1,\"deletesBytes\":\"0\",\"deletes\":[]}");
  }

  private static HttpResponse<String> asAnn(String method) throws Exception {
    String path = "/v1/cluster/brokers/7/settings?name=max.connections";
    String body =
        method.equals("GET") ? "" : "{\"settings\":{\"max.connections\":77},\"validateOnly\":true}";
    byte[] credentials = "ann:a long password".getBytes(StandardCharsets.UTF_8);
    return Http.at(broker.httpPort())
        .as("Basic " + Base64.getEncoder().encodeToString(credentials))
        .send(method, path, body);
  }
}
