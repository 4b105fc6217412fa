package io.millrace.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The ports that are open with the variables of the Containerfile. */
class ImagePortsTest {
  private static final String PLAINTEXT = "KAFKA_LISTENERS=PLAINTEXT://:9092";
  private static final String CERTIFICATE =
      " MILLRACE_TLS_KEY_FILE=k MILLRACE_TLS_CERTIFICATE_FILE=c";

  @TempDir private Path root;

  /** The settings of the image with the variables and the --set options in a text. */
  private Configuration load(String text) throws IOException {
    String image = Files.readString(Path.of("packaging/Containerfile")).replaceAll("(?m)^#.*", "");
    Map<String, String> environment = new HashMap<>();
    Pattern.compile("\\b((?:MILLRACE|KAFKA|ALLOW)_\\w+)(?:=|: )\"?([^\\s\"]+)")
        .matcher(image + " " + text)
        .results()
        .forEach(variable -> environment.put(variable.group(1), variable.group(2)));
    List<String> flags =
        Pattern.compile("--set (\\S+)").matcher(text).results().map(flag -> flag.group(1)).toList();
    return Configuration.load(Optional.empty(), environment, flags, root);
  }

  private void assertOtherPortsAt(String host, String text) throws IOException {
    assertThat(load(text).settings().given())
        .containsEntry("tcp.host", host)
        .containsEntry("http.host", host);
  }

  @Test
  void shouldRefuseToStartOpenAndPrintTwoCommandsThatStart() throws IOException {
    // when
    Throwable refusal = catchThrowable(() -> load(""));

    // then
    List<String> commands =
        refusal.getMessage().lines().filter(line -> line.contains("docker run")).toList();
    assertThat(commands).hasSize(2);
    assertThat(load(commands.get(0)).settings().given())
        .containsEntry("security.mode", "enforce")
        .doesNotContainKey("insecure.allow");
    assertOtherPortsAt("0.0.0.0", commands.get(0));
    assertOtherPortsAt("0.0.0.0", commands.get(1));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "KAFKA_NODE_ID=1",
        "ALLOW_PLAINTEXT_LISTENER=no",
        "MILLRACE_SECURITY_MODE=enforce",
        "MILLRACE_LISTENERS=PLAINTEXT://:9092",
        "MILLRACE_LISTENERS=PLAINTEXT://:9092 KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://a.test:9092",
        PLAINTEXT + " MILLRACE_INSECURE_ALLOW=false",
        PLAINTEXT + " MILLRACE_KAFKA_VARIABLES_ENABLE=false"
      })
  void shouldOpenNothingUnasked(String variables) {
    assertThatThrownBy(() -> load(variables)).hasMessageContaining("insecure.allow=true");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        PLAINTEXT,
        "KAFKA_LISTENERS=PLAINTEXT://kafka:9092",
        "KAFKA_LISTENERS=PLAINTEXT://localhost:9092",
        "KAFKA_LISTENERS=SASL_PLAINTEXT://:9092",
        "KAFKA_LISTENERS=SSL://:9092" + CERTIFICATE,
        "KAFKA_ADVERTISED_LISTENERS=PLAINTEXT://localhost:9092",
        "KAFKA_CFG_ADVERTISED_LISTENERS=PLAINTEXT://localhost:9092",
        "KAFKA_ADVERTISED_HOST_NAME=localhost",
        "ALLOW_PLAINTEXT_LISTENER=yes",
        PLAINTEXT
            + " KAFKA_NODE_ID=1 KAFKA_CONTROLLER_QUORUM_VOTERS=1@127.0.0.1:9093,2@127.0.0.2:9093"
      })
  void shouldOpenOnlyTheListenersOfKafkasVariables(String variables) throws IOException {
    assertOtherPortsAt("127.0.0.1", variables);
  }

  @ParameterizedTest
  @ValueSource(strings = {"apache", "bitnami", "confluent", "init-container"})
  void shouldStartWithAComposeFileForKafka(String name) throws IOException {
    assertOtherPortsAt(
        "127.0.0.1",
        Files.readString(Path.of("scripts/full.d/programs/containers", name + ".yaml")));
  }

  @Test
  void shouldOpenAllPortsOnRequest() throws IOException {
    assertOtherPortsAt("0.0.0.0", PLAINTEXT + " MILLRACE_INSECURE_ALLOW=true");
    assertOtherPortsAt("0.0.0.0", Files.readString(Path.of("packaging/compose/one-node.yaml")));
    assertThat(load(PLAINTEXT + " --set http.host=0.0.0.0").settings().given())
        .containsEntry("http.host", "0.0.0.0")
        .containsEntry("tcp.host", "127.0.0.1");
  }

  @Test
  void shouldKeepProtectedPortsAndAllowNothingInsecure() throws IOException {
    // given
    String variables = "KAFKA_LISTENERS=SASL_SSL://:9092" + CERTIFICATE;

    // when // then
    assertOtherPortsAt("0.0.0.0", variables);
    assertThat(load(variables).settings().given()).doesNotContainKey("insecure.allow");
  }
}
