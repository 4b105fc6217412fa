package io.millrace.cli.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.cli.TerminalRun;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class LoginOptionsTest {
  private static final String TOKEN = "eyJhbGciOiJFUzI1NiJ9.secret.secret";

  private static LoginOptions options(String... words) {
    return CommandLine.populateCommand(new LoginOptions(), words);
  }

  @Test
  void shouldTakeAnOptionBeforeTheEnvironmentAndThatBeforeSavedSettings() {
    // given
    Map<String, String> environment = Map.of("MILLRACE_TOKEN", "a\n");
    Map<String, String> saved = new HashMap<>(Map.of("sasl.jaas.config", "...", "client.id", "c"));

    // when
    LoginOptions.override(saved, options().settings(environment));

    // then
    assertThat(saved).isEqualTo(Map.of("sasl.oauthbearer.token", "a", "client.id", "c"));
    assertThat(options("--token-file", "f").settings(environment))
        .isEqualTo(Map.of("sasl.oauthbearer.token.file", "f"));
    assertThat(options().settings(Map.of("MILLRACE_TOKEN_FILE", "f")))
        .isEqualTo(Map.of("sasl.oauthbearer.token.file", "f"));
    assertThatThrownBy(() -> options("--token", "a", "--login", "f").settings(environment))
        .hasMessageContaining("only one");
  }

  @Test
  void shouldLogInWithTheSettingsFileOfAJavaClient(@TempDir Path folder) throws IOException {
    // given
    String file =
        Files.writeString(
                folder.resolve("app.properties"),
                "sasl.username=ann\nsasl.password=a\"b\ntls.enabled=true\ntls.trust.pem=/ca.pem\n")
            .toString();
    Map<String, String> saved = new HashMap<>(Map.of("sasl.jaas.config", "..."));

    // when
    LoginOptions.override(saved, options("--login", file).settings(Map.of()));
    LoginOptions.override(saved, Map.of("sasl.password", "new"));

    // then
    assertThat(saved)
        .isEqualTo(
            Map.of(
                "sasl.username", "ann",
                "sasl.password", "new",
                "tls.enabled", "true",
                "tls.trust.pem", "/ca.pem"));
    assertThat(options("--login", file).authorization(Map.of(), URI.create("https://a.test/")))
        .contains("Basic YW5uOmEiYg==");
  }

  @Test
  void shouldSendATokenOnlyWhereOthersCannotReadIt() {
    // given
    Map<String, String> settings = Map.of("sasl.oauthbearer.token", "a");

    // when // then
    for (String url : List.of("https://registry.test/", "http://127.0.0.1:1", "http://[::1]:1/x")) {
      assertThat(options().authorization(settings, URI.create(url))).contains("Bearer a");
    }
    for (String url :
        List.of(
            "http://registry.test/",
            "http://localhost.test/",
            "http://localhost:1@registry.test/")) {
      assertThatThrownBy(() -> options().authorization(settings, URI.create(url)))
          .hasMessageContaining("only over TLS");
    }
  }

  @Test
  void shouldShowNoTokenAndNoPassword() {
    // given
    ClientOptions client =
        CommandLine.populateCommand(
            new ClientOptions(),
            "--token",
            TOKEN,
            "--property",
            "sasl.oauthbearer.token=" + TOKEN,
            "--property",
            "sasl.jaas.config=secret",
            "--property",
            "sasl.password=secret");

    // when
    List<String> shown =
        List.of(
            client.forCopying("millrace topic list"),
            TerminalRun.result("version", "--tokn", TOKEN).err(),
            TerminalRun.result("whoami", "-b", "127.0.0.1:0", "--token-file", TOKEN).err());

    // then
    assertThat(shown)
        .allMatch(text -> text.contains("tok"))
        .noneMatch(text -> text.contains("secret"));
  }

  @Test
  void shouldGiveNoBrokerToACommandThatReadsFiles() {
    // given
    ClientOptions client = CommandLine.populateCommand(new ClientOptions(), "-b", "broker:1");

    // when // then
    assertThat(client.forCopying("millrace log export /a")).isEqualTo("millrace log export /a");
  }
}
