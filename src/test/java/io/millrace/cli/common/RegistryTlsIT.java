package io.millrace.cli.common;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.CommandResult;
import io.millrace.cli.TerminalRun;
import io.millrace.endpoint.Listener;
import io.millrace.endpoint.TestTls;
import io.millrace.model.config.BrokerSettings;
import io.millrace.server.Server;
import io.millrace.testing.SettingPairs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Commands for a registry with a private authority, beside a TCP port without TLS. */
@Timeout(120)
class RegistryTlsIT {
  private static final String CA = TestTls.pem("ca", "cert");
  private static final String TRUST = " --property tls.trust.pem=" + CA;

  @TempDir private Path folder;

  private Server open(String... more) {
    Map<String, String> settings =
        SettingPairs.ofBroker(
            folder.resolve("data"),
            "http.tls.enable",
            "true",
            "tls.certificate.file",
            TestTls.pem("server", "cert"),
            "tls.key.file",
            TestTls.pem("server", "key"));
    return Server.open(BrokerSettings.of(SettingPairs.over(settings, more)));
  }

  private static String registry(Server server) {
    return " --registry https://localhost:" + server.port(Listener.HTTP) + "/registry";
  }

  private static String run(String line) {
    CommandResult result = TerminalRun.result(line.split(" ", -1));
    return result.exitCode() + " " + result.out() + result.err();
  }

  private Path file(String name, String content) throws IOException {
    return Files.writeString(folder.resolve(name), content);
  }

  @Test
  void shouldTrustTheAuthorityOfAPropertyOrALogin() throws IOException {
    try (Server server = open("security.mode", "enforce")) {
      // given
      Path admin = folder.resolve("data/admin.properties");
      String trusting = "\nssl.truststore.type=PEM\nssl.truststore.location=" + CA;
      String byLogin = " --login " + file("login", Files.readString(admin) + trusting);
      String byProperty = " --login " + admin + TRUST;
      String broker = " -b 127.0.0.1:" + server.port(Listener.TCP);
      String both = broker + registry(server);
      Path schema = file("id.avsc", "\"long\"");
      assertThat(run("topic create ids" + broker + byLogin)).startsWith("0 ");

      // when
      String registered = run("schema register ids-value " + schema + registry(server) + byLogin);
      String produced = run("produce ids --encode " + file("in", "4711\n") + both + byLogin);

      // then
      assertThat(registered).startsWith("0 ");
      assertThat(produced).startsWith("0 ");
      assertThat(run("schema list" + registry(server) + byProperty)).contains("ids-value");
      assertThat(run("consume ids --decode --from earliest --max 1" + both + byProperty))
          .startsWith("0 ")
          .contains("4711");
      assertThat(run("schema list" + registry(server) + " --login " + admin))
          .contains(
              "the certificate of the registry at https:", "is not accepted", "tls.trust.pem");
      assertThat(run("schema list" + registry(server) + " --property tls.trust.pem=" + schema))
          .contains("id.avsc' cannot be read");
      assertThat(run("topic list" + broker + byProperty)).contains("tls.enabled is false");
      assertThat(run("topic list" + broker + byProperty + " --property tls.enabled=false"))
          .startsWith("0 ");
    }
  }

  @Test
  void shouldShowTheClientsCertificate() {
    try (Server server = open("tls.client.auth", "required", "tls.client.ca.file", CA)) {
      // given
      String list = "schema list" + registry(server) + TRUST;
      String certificate = " --property tls.certificate.pem=" + TestTls.pem("client", "cert");
      String key = " --property tls.key.pem=" + TestTls.pem("client", "key");

      // then
      assertThat(run(list + certificate + key)).startsWith("0 ");
      assertThat(run(list + certificate)).contains("belong together");
      assertThat(run(list)).doesNotStartWith("0 ");
    }
  }
}
