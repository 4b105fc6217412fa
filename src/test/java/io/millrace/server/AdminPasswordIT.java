package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.client.BlockingAdmin;
import io.millrace.endpoint.Listener;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.testing.Http;
import io.millrace.testing.LogLines;
import io.millrace.testing.SettingPairs;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The starts of a node whose password file for admin is outdated by a change of the password. */
@Timeout(120)
class AdminPasswordIT {
  @TempDir private Path folder;
  private Path file;
  private Path data;

  @BeforeEach
  void changeTheLeakedPassword() throws Exception {
    file = Files.writeString(folder.resolve("admin.password"), "leaked\n");
    data = folder.resolve("data");
    try (Server server = start();
        BlockingAdmin admin =
            BlockingAdmin.open(
                Map.of(
                    "bootstrap.servers", "127.0.0.1:" + server.port(Listener.TCP),
                    "sasl.username", "admin",
                    "sasl.password", "leaked"))) {
      admin.storeUser("admin", "second", false);
    }
  }

  private Server start(String... more) {
    Map<String, String> usual =
        SettingPairs.ofBroker(
            data,
            "kafka.port",
            "-1",
            "security.mode",
            "enforce",
            "security.admin.password.file",
            file.toString());
    SettingValues settings = BrokerSettings.of(SettingPairs.over(usual, more));
    return Server.open(settings, Map.of(), ListedUsers.of(Map.of(), settings, new ArrayList<>()));
  }

  /** Starts the node, and checks the password that admin has then. */
  private void assertStartGives(String password, String... settings) throws Exception {
    try (Server server = start(settings)) {
      byte[] login = ("admin:" + password).getBytes(StandardCharsets.UTF_8);
      Http admin =
          Http.at("127.0.0.1:" + server.port(Listener.HTTP))
              .as("Basic " + Base64.getEncoder().encodeToString(login));
      assertThat(admin.send("GET", "/v1/topics").statusCode()).as(password).isEqualTo(200);
    }
  }

  @Test
  void shouldApplyTheFileOnlyAfterAnEdit() throws Exception {
    // given
    Path login = Files.writeString(data.resolve("admin.properties"), "edited");

    try (LogLines lines = new LogLines(AccessStep.class)) {
      // when, then
      assertStartGives("second");
      assertThat(login).hasContent("edited");
      Files.write(data.resolve(LastAdminPassword.NAME), new byte[52]);
      assertStartGives("second");
      assertThat(lines.all()).noneMatch(line -> line.contains("replaced"));

      Files.writeString(file, "third\n");
      assertStartGives("third");
      assertThat(login).content().contains("third");
      assertThat(lines.all())
          .anyMatch(line -> line.contains("password of the user admin with the one in " + file));
    }
  }

  @Test
  void shouldApplyTheFirstFileOfANodeButNotAfterALostHash() throws Exception {
    // given
    Files.delete(data.resolve(LastAdminPassword.NAME));

    // when, then
    assertStartGives("second");

    data = folder.resolve("adopted");
    start("security.admin.password.file", "").close();
    assertStartGives("leaked");
  }

  @ParameterizedTest
  @CsvSource({"security.admin.password.apply, always", "security.admin.reset, true"})
  void shouldApplyAnUnchangedFileOnRequest(String setting, String value) throws Exception {
    assertStartGives("leaked", setting, value);
  }
}
