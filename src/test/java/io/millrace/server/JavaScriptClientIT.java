package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.access.login.TestIssuer;
import io.millrace.endpoint.Listener;
import io.millrace.model.config.BrokerSettings;
import io.millrace.testing.FreePorts;
import io.millrace.testing.SettingPairs;
import io.millrace.testing.Tools;
import java.io.BufferedReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The JavaScript client in Node, as a user who logs in, while the broker is restarted. */
class JavaScriptClientIT {
  private static final String SCRIPT = "src/test/resources/javascript/client.mjs";
  private static final Pattern PASSWORD = Pattern.compile("password=\\\\?\"(.*?)\\\\?\"");
  private static final long TIMEOUT_SECONDS = 60;

  @TempDir private Path data;

  private final TestIssuer issuer = new TestIssuer("key");
  @TempDir private Path keys;

  private Server start(int httpPort) {
    Map<String, String> settings =
        SettingPairs.ofBroker(
            data, "super.users", "Group:ops", "http.port", Integer.toString(httpPort));
    settings.putAll(SettingPairs.of(issuer.settingsWithGroups(keys)));
    return Server.open(BrokerSettings.of(settings));
  }

  static Process node(String... arguments) throws Exception {
    List<String> command = new ArrayList<>(List.of("node"));
    command.addAll(List.of(arguments));
    return new ProcessBuilder(command).redirectErrorStream(true).start();
  }

  /** Runs a script that must succeed. */
  static void run(String... arguments) throws Exception {
    Process node = node(arguments);
    node.onExit()
        .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
        .exceptionally(
            late -> {
              node.toHandle().destroyForcibly();
              return node;
            });
    String output = new String(node.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(node.waitFor()).as(output).isZero();
  }

  @Test
  void shouldReadEachRecordOnceWhileTheBrokerIsRestarted() throws Exception {
    Tools.requireNode();
    // given
    Server server = start(FreePorts.next());
    try {
      int port = server.port(Listener.HTTP);
      Matcher password = PASSWORD.matcher(Files.readString(data.resolve("admin.properties")));
      assertThat(password.find()).isTrue();

      // when
      Process node =
          node(
              SCRIPT,
              "http://127.0.0.1:" + port,
              "admin",
              password.group(1),
              issuer.token("ann", -1_000),
              issuer.token("ann", 3_600_000, "{\"groups\":[\"ops\"]}"));
      node.onExit()
          .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
          .exceptionally(late -> node.destroyForcibly());
      List<String> said = new ArrayList<>();
      try (BufferedReader lines = node.inputReader(StandardCharsets.UTF_8)) {
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
          said.add(line);
          if (line.equals("restart")) {
            server.close();
            server = start(port);
          }
        }
      }

      // then
      assertThat(node.waitFor()).as(String.join("\n", said)).isZero();
    } finally {
      server.close();
    }
  }

  @Test
  void shouldWarnOfGapsAndOfALoopThatTheBrokerEnds() throws Exception {
    Tools.requireNode();
    try (Server server = Server.open(BrokerSettings.of(SettingPairs.ofBroker(data)))) {
      run(
          "src/test/resources/javascript/gaps.mjs",
          "http://127.0.0.1:" + server.port(Listener.HTTP));
    }
  }

  @Test
  void shouldMissNothingAfterTheStart() throws Exception {
    Tools.requireNode();
    try (Server server = Server.open(BrokerSettings.of(SettingPairs.ofBroker(data)))) {
      run(
          "src/test/resources/javascript/starts.mjs",
          "http://127.0.0.1:" + server.port(Listener.HTTP));
    }
  }

  @Test
  void shouldCommitManuallyAndFlush() throws Exception {
    Tools.requireNode();
    try (Server server = Server.open(BrokerSettings.of(SettingPairs.ofBroker(data)))) {
      run(
          "src/test/resources/javascript/commits.mjs",
          "http://127.0.0.1:" + server.port(Listener.HTTP));
    }
  }
}
