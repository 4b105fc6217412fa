package io.millrace.cli.setup;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.RetentionSettings;
import io.millrace.model.config.Setting;
import io.millrace.testing.Await;
import io.millrace.testing.Http;
import io.millrace.testing.TestNodes;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that starts from a file of this project keeps what a node without settings keeps. */
class ShippedSettingsIT {
  /** A line of YAML or of a script that sets a name, or a variable of a Kubernetes container. */
  private static final Pattern LINE =
      Pattern.compile("(?m)^\\s*(?:ENV |Environment=|- \\{?)?([\\w.]+)(?:: |=)\"?([^\"\\s}]+)");

  /** The settings that need the addresses, certificates or other nodes of an installation. */
  private static final Pattern OF_THE_PLACE =
      Pattern.compile(
          "port$|host|listener|tls|^security|^cluster|^node|^data|^remote.storage|rack|origins|dir$");

  @TempDir Path folder;

  @Test
  void shouldKeepRowsJobsAndOffsetsAsWithoutSettings() throws IOException {
    // given
    Map<Map<String, String>, String> sources = new HashMap<>();
    texts().forEach((source, text) -> sources.put(settingsIn(text), source));
    sources.remove(Map.of());
    JsonObject builtIn = kept(Map.of(), "no settings");

    // when, then
    assertThat(sources).as("the example and Compose set something").hasSizeGreaterThan(1);
    for (Map.Entry<Map<String, String>, String> each : sources.entrySet()) {
      assertThat(RetentionSettings.of(Map.of()))
          .as(each.getValue())
          .doesNotContainKeys(each.getKey().keySet().toArray(String[]::new));
      assertThat(kept(each.getKey(), each.getValue())).as(each.getValue()).isEqualTo(builtIn);
    }
  }

  private static Map<String, String> texts() throws IOException {
    Map<String, String> texts = new TreeMap<>();
    for (String root : List.of("conf", "docs/examples", "packaging")) {
      try (Stream<Path> files = Files.walk(Path.of(root))) {
        for (Path file : files.filter(ShippedSettingsIT::hasSettings).toList()) {
          texts.put(file.toString(), Files.readString(file));
        }
      }
    }
    String example = Files.readString(Path.of("conf/server.example.yaml"));
    texts.put("the example with all its lines", example.replaceAll("(?m)^#(?=[a-z])", ""));
    SetupPlan plan =
        SetupPlan.EMPTY.with(
            new SetupRequest(List.of("a", "b", "c"), Map.of(), Optional.empty(), false));
    texts.put("cluster setup", NodeSettings.yaml(plan, plan.nodes().getFirst()));
    return texts;
  }

  /** Of the chart, these are its values and the manifest that it renders. */
  private static boolean hasSettings(Path file) {
    return file.getFileName().toString().matches(".*\\.(yaml|service)|Containerfile|postinst")
        && !file.getParent().endsWith("templates");
  }

  private static Map<String, String> settingsIn(String text) {
    Map<String, String> settings = new TreeMap<>();
    LINE.matcher(text.replaceAll("name: (MILLRACE_\\w+),?\\s+value:", "$1:"))
        .results()
        .forEach(
            line ->
                BrokerSettings.named(nameOf(line.group(1)))
                    .map(Setting::name)
                    .filter(OF_THE_PLACE.asPredicate().negate())
                    .ifPresent(name -> settings.put(name, line.group(2))));
    return settings;
  }

  private static String nameOf(String key) {
    return key.replaceFirst("^MILLRACE_", "").toLowerCase(Locale.ROOT).replace('_', '.');
  }

  /** The settings in force for a table, a queue and its topic. */
  private JsonObject kept(Map<String, String> settings, String source) throws IOException {
    Map<String, String> all = new HashMap<>(settings);
    all.putAll(Map.of("event.loops", "1", "log.retention.check.interval.ms", "50"));
    try (TestNodes node = TestNodes.start(Files.createTempDirectory(folder, "node"), 1, all)) {
      Http http = node.http(node.ids().getFirst());
      http.post("/v1/topics/names", "{\"settings\":{\"key.index.enable\":\"true\"}}");
      http.post("/v1/topics/mails", "{}");
      http.post("/v1/queues/senders/take", "{\"topics\":[\"mails\"],\"waitMs\":0}");
      Await.until(
          "retention waits for the queue with " + source,
          () -> settings(http, "topics/mails").containsKey("automatic.settings"));
      return JsonObject.of(
          "table", settings(http, "topics/names"),
          "jobs", settings(http, "topics/mails"),
          "queue", settings(http, "queues/senders"));
    }
  }

  private static JsonObject settings(Http http, String resource) throws IOException {
    return http.get("/v1/" + resource).getJsonObject("settings");
  }
}
