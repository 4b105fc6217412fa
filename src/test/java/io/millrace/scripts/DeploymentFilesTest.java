package io.millrace.scripts;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.Setting;
import io.millrace.testing.Released;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/** The files for containers and monitoring name only settings and metrics that a broker has. */
class DeploymentFilesTest {
  private static final Path FOLDER = Path.of("packaging");
  private static final Pattern SETTING =
      Pattern.compile("\\bMILLRACE_(?!IMAGE|BOOTSTRAP_SERVER)[A-Z0-9_]+");
  private static final Pattern METRIC =
      Pattern.compile("\\b(?:millrace|connections|process|jvm|stream|vertx)_[a-z0-9_]+");

  private static final Pattern DECLARED_METRIC = Pattern.compile("(?<=\")millrace\\.[a-z.]+(?=\")");

  @ParameterizedTest
  @ValueSource(
      strings = {
        "Containerfile",
        "kubernetes.yaml",
        "helm/millrace/templates/nodes.yaml",
        "compose/one-node.yaml",
        "compose/three-nodes.yaml"
      })
  void shouldSetSettingsThatExist(String file) throws IOException {
    // given
    Set<String> known =
        BrokerSettings.areas().values().stream()
            .flatMap(List::stream)
            .map(Setting::environmentName)
            .collect(Collectors.toSet());

    // when
    Set<String> named = all(SETTING, Files.readString(FOLDER.resolve(file)));

    // then
    assertThat(named).isNotEmpty().isSubsetOf(known);
  }

  @ParameterizedTest
  @ValueSource(strings = {"alerts.yaml", "grafana.json"})
  void shouldAskForMetricsThatExist(String file) throws IOException {
    // given: whatever was released stays, and newer metrics are named in the sources
    Set<String> known =
        Stream.of("metrics.txt", "cluster-metrics.txt")
            .flatMap(list -> Released.lines(list).stream())
            .map(line -> line.substring(0, line.indexOf(' ')))
            .collect(Collectors.toCollection(HashSet::new));
    try (Stream<Path> sources = Files.walk(Path.of("src/main/java"))) {
      for (Path source : sources.filter(Files::isRegularFile).toList()) {
        all(DECLARED_METRIC, Files.readString(source))
            .forEach(
                name ->
                    known.addAll(
                        List.of(name.replace('.', '_'), name.replace('.', '_') + "_total")));
      }
    }

    // when
    Set<String> named = new TreeSet<>();
    Files.readString(FOLDER.resolve("monitoring").resolve(file))
        .lines()
        .filter(line -> line.strip().replace("\"", "").startsWith("expr:"))
        .forEach(line -> named.addAll(all(METRIC, line)));

    // then
    assertThat(named.stream().map(name -> name.replaceFirst("_(bucket|count)$", "")))
        .hasSizeGreaterThan(5)
        .isSubsetOf(known);
  }

  @Test
  void shouldRunAsTheImagesUserAndGateRolloutsOnReplicas() throws IOException {
    // given
    String user =
        String.join(
            "",
            all(
                Pattern.compile("(?m)(?<=^USER )\\d+"),
                Files.readString(FOLDER.resolve("Containerfile"))));

    // when
    String manifest = Files.readString(FOLDER.resolve("kubernetes.yaml"));

    // then
    assertThat(manifest)
        .contains("runAsUser: " + user + ",", "enableServiceLinks: false")
        .containsPattern(
            "readinessProbe:\\s+httpGet: \\{path: \"/health/caught-up\\?current=true\",");
  }

  @Test
  void shouldRunThisVersionUnderTheRestrictedStandard() throws IOException {
    // given
    Set<String> version =
        all(Pattern.compile("(?m)(?<=^  <version>)[^<]+"), Files.readString(Path.of("pom.xml")));

    // when
    String manifest = Files.readString(FOLDER.resolve("kubernetes.yaml"));

    // then
    assertThat(manifest)
        .as("the manifest, which packaging/helm/render.sh makes from the chart")
        .contains(
            "image: \"millrace:" + String.join("", version) + "\"",
            "seccompProfile: {type: RuntimeDefault}",
            "allowPrivilegeEscalation: false",
            "capabilities: {drop: [ALL]}",
            "readOnlyRootFilesystem: true");
  }

  @Test
  void shouldBeWellFormed() throws IOException {
    Load yaml = new Load(LoadSettings.builder().build());
    Path monitoring = FOLDER.resolve("monitoring");
    assertThat(yaml.loadAllFromString(Files.readString(FOLDER.resolve("kubernetes.yaml"))))
        .hasSize(5);
    assertThat(yaml.loadFromString(Files.readString(monitoring.resolve("alerts.yaml"))))
        .isNotNull();
    assertThat(
            new JsonObject(Files.readString(monitoring.resolve("grafana.json"))).getString("uid"))
        .isEqualTo("millrace");
  }

  private static Set<String> all(Pattern pattern, String text) {
    return pattern
        .matcher(text)
        .results()
        .map(MatchResult::group)
        .collect(Collectors.toCollection(TreeSet::new));
  }
}
