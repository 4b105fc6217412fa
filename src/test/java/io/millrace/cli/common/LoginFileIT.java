package io.millrace.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.CommandResult;
import io.millrace.cli.TerminalRun;
import io.millrace.endpoint.Listener;
import io.millrace.endpoint.TestTls;
import io.millrace.model.config.BrokerSettings;
import io.millrace.server.Server;
import io.millrace.testing.Http;
import io.millrace.testing.SettingPairs;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Commands for a broker whose clients must log in. */
@Timeout(120)
class LoginFileIT {
  @TempDir private Path data;

  @Test
  void shouldLogInWithTheFileThatANewBrokerWrites() {
    // given
    Map<String, String> settings =
        Map.of(
            "data.dir",
            data.toString(),
            "tcp.port",
            "0",
            "http.port",
            "0",
            "kafka.port",
            "0",
            "security.mode",
            "enforce");
    try (Server server = Server.open(BrokerSettings.of(settings))) {
      String address = "127.0.0.1:" + server.port(Listener.TCP);
      String login = data.resolve("admin.properties").toString();

      // when
      CommandResult create =
          TerminalRun.result("topic", "create", "payments", "-b", address, "--login", login);
      CommandResult list =
          TerminalRun.result("topic", "list", "-b", address, "--command-config", login);
      CommandResult stranger = TerminalRun.result("topic", "list", "-b", address);

      // then
      assertThat(create.exitCode()).as(create.err()).isZero();
      assertThat(list.out()).contains("payments");
      assertThat(stranger.exitCode()).isNotZero();
      assertThat(stranger.err())
          .contains("clients must log in", "--login", "AUTHENTICATION_FAILED")
          .doesNotContain("payments");
      assertThat(
              TerminalRun.result(
                      "acl",
                      "add",
                      "Group:guests",
                      "read",
                      "payments",
                      "--deny",
                      "-b",
                      address,
                      "--login",
                      login)
                  .err())
          .contains("would stop no client", "sasl.oauthbearer.groups.claim.names");
      assertThat(statuses(server)).containsExactly(401, 401, 200, 200);
    }
  }

  private static List<Integer> statuses(Server server) {
    return Stream.of("/v1/topics", "/metrics", "/health/ready", "/")
        .map(path -> URI.create("http://127.0.0.1:" + server.port(Listener.HTTP) + path))
        .map(
            uri ->
                Http.CLIENT
                    .sendAsync(
                        HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.discarding())
                    .join()
                    .statusCode())
        .toList();
  }

  private Server open(String... settings) {
    return Server.open(BrokerSettings.of(SettingPairs.ofBroker(data, settings)));
  }

  private void createUserWhileOpen(String name) throws IOException {
    String password = Files.writeString(data.resolve("password"), "secret").toString();
    try (Server server = open()) {
      String address = "127.0.0.1:" + server.port(Listener.TCP);
      TerminalRun.run("user", "create", name, "--password-file", password, "-b", address);
    }
  }

  @Test
  void shouldMakeAnAdminBesideOtherUsersWhoseFileFitsBothPorts() throws IOException {
    // given
    createUserWhileOpen("ann");

    // when
    try (Server server =
        open(
            "security.mode",
            "report",
            "kafka.port",
            "0",
            "kafka.tls.enable",
            "true",
            "tls.certificate.file",
            TestTls.pem("server", "cert"),
            "tls.key.file",
            TestTls.pem("server", "sec1"))) {
      Path login = data.resolve("admin.properties");
      String address = "127.0.0.1:" + server.port(Listener.TCP);

      // then
      assertThat(login).content().contains("security.protocol=SASL_SSL");
      assertThat(TerminalRun.run("user", "list", "-b", address, "--login", login.toString()))
          .containsPattern("admin +yes");
    }
  }

  @Test
  void shouldNameTheTlsSettingThatACommandLacks() {
    // given
    try (Server server =
        open(
            "security.mode",
            "enforce",
            "tcp.tls.enable",
            "true",
            "tls.certificate.file",
            TestTls.pem("server", "cert"),
            "tls.key.file",
            TestTls.pem("server", "key"))) {
      String whoami =
          "whoami -b 127.0.0.1:%s --login %s"
              .formatted(server.port(Listener.TCP), data.resolve("admin.properties"));

      // when
      String withoutCa = TerminalRun.result(whoami.split(" ", -1)).err();

      // then
      assertThat(withoutCa)
          .contains("is not trusted", "tls.trust.pem", "--property")
          .doesNotContain("millrace serve");
    }
  }
}
