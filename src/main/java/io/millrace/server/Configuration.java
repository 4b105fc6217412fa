package io.millrace.server;

import io.millrace.cluster.ClusterConfig;
import io.millrace.log.directory.DirectoryIdentity;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.access.User;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.ClusterSettings;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingValues;
import io.millrace.model.system.UserText;
import io.millrace.node.NodeDisk;
import io.millrace.server.GivenSettings.Given;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The broker's settings, merged from their sources, strongest first: flag ({@code --set k=v}),
 * environment ({@code MILLRACE_HTTP_PORT}), file, Kafka's variables if they are read, default. Each
 * source takes Kafka's names too.
 *
 * @param settings every value, checked, also against each other
 * @param origins for each setting that was given, where its value came from, as text for people
 * @param warnings sentences about settings that are valid but probably unintended
 * @param users the users whose passwords were given
 */
record Configuration(
    SettingValues settings, Map<String, String> origins, List<String> warnings, ListedUsers users) {
  private static final String ENVIRONMENT_PREFIX = "MILLRACE_";

  /**
   * Merges the settings and checks all of them before it fails, so that one attempt reports every
   * problem.
   *
   * @param file the YAML file, or empty to use none
   * @param environment the process's environment; an empty variable counts as absent
   * @param flags texts of the form {@code key=value}
   * @throws StreamException INVALID_CONFIG; the message has one line for each problem, says where
   *     it is, what was expected and what to do
   */
  static Configuration load(
      Optional<Path> file, Map<String, String> environment, List<String> flags) {
    return load(file, environment, flags, Path.of("/"));
  }

  /** The same, where the files and volumes of a container are below {@code root}. */
  static Configuration load(
      Optional<Path> file, Map<String, String> environment, List<String> flags, Path root) {
    Loading loading = new Loading();
    file.ifPresent(loading::file);
    loading.environment(environment);
    loading.flags(flags);
    Map<String, String> passwords = Map.of();
    if (loading.given.values().get(ServerSettings.KAFKA_VARIABLES_ENABLE)) {
      passwords = KafkaVariables.apply(environment, root, loading.given);
    } else {
      KafkaVariables.warnOfUnread(environment, loading.given);
    }
    new UpgradeCheck(loading.deliberate.values(), loading.given, root).apply(passwords.keySet());
    return loading.finished(passwords);
  }

  /** The same for settings of one source, which {@code origin} names. */
  static Configuration of(Map<String, String> given, String origin) {
    Map<String, Given> source = new LinkedHashMap<>();
    given.forEach((name, text) -> source.put(name, new Given(text, origin)));
    Loading loading = new Loading();
    loading.take(source);
    return loading.finished(Map.of());
  }

  /** The values of a file and of flags, each checked by itself; throws as {@link #load}. */
  static Map<String, String> given(Optional<Path> file, List<String> flags) {
    Loading loading = new Loading();
    file.ifPresent(loading::file);
    loading.flags(flags);
    loading.requireNoProblems();
    return loading.given.values().given();
  }

  private static final class Loading {
    private final GivenSettings given = new GivenSettings();
    private final List<String> problems = given.problems();

    /** The values that no release has ignored: all but those of variables with Kafka's names. */
    private final GivenSettings deliberate = new GivenSettings();

    void file(Path file) {
      Map<String, Given> source = new LinkedHashMap<>();
      SettingsFile.read(file, problems)
          .forEach(
              (name, entry) ->
                  source.put(
                      name, new Given(located(entry.text(), file), file + ":" + entry.line())));
      take(source);
    }

    /** The value with the directory of its file in place of a leading placeholder. */
    private static String located(String text, Path file) {
      return text.startsWith(BrokerSettings.CONFIG_DIR)
          ? file.toAbsolutePath().getParent() + text.substring(BrokerSettings.CONFIG_DIR.length())
          : text;
    }

    void environment(Map<String, String> environment) {
      Map<String, Given> source = new TreeMap<>();
      environment.forEach(
          (variable, text) -> {
            if (variable.startsWith(ENVIRONMENT_PREFIX)) {
              String name =
                  KafkaStartNames.ofVariable(variable.substring(ENVIRONMENT_PREFIX.length()));
              if (!KafkaStartNames.isKnown(name)) {
                unknownVariable(variable, name);
              } else if (!text.isEmpty()) {
                source.put(name, new Given(text, "environment " + variable));
              }
            }
          });
      take(source);
    }

    /**
     * Not an error: other programs set variables with this prefix, such as Kubernetes for a service
     * of this name. A variable that resembles a setting, here or in Kafka, gets a warning.
     */
    private void unknownVariable(String variable, String name) {
      List<String> similar =
          BrokerSettings.similarNames(variable.substring(ENVIRONMENT_PREFIX.length())).stream()
              .map(other -> BrokerSettings.named(other).map(Setting::environmentName).orElse(other))
              .toList();
      Optional<String> advice =
          similar.isEmpty()
              ? KafkaStartNames.instead(name)
              : Optional.of("did you mean " + String.join(", ", similar) + "?");
      advice.ifPresent(
          text ->
              given.warn(
                  "the environment variable %s is no setting and is ignored; %s"
                      .formatted(variable, text)));
    }

    void flags(List<String> flags) {
      Map<String, Given> source = new LinkedHashMap<>();
      for (String flag : flags) {
        int equals = flag.indexOf('=');
        if (equals <= 0) {
          problems.add("--set " + flag + ": expected key=value, such as --set http.port=8081");
          continue;
        }
        String name = flag.substring(0, equals).trim();
        Given earlier =
            source.putIfAbsent(name, new Given(flag.substring(equals + 1), "--set " + name));
        if (earlier != null) {
          problems.add(
              "--set " + flag + ": " + name + " is given twice, first as '" + earlier.text() + "'");
        }
      }
      take(source);
    }

    private void take(Map<String, Given> source) {
      String directory = ServerSettings.DATA_DIR.name();
      Map<String, Given> translated = KafkaStartNames.translate(source, given);
      Given logDirs = source.containsKey(directory) ? null : translated.get(directory);
      if (logDirs != null) { // It must not make a node start empty beside its data.
        given
            .find(directory)
            .filter(earlier -> !earlier.text().equals(logDirs.text()))
            .ifPresent(
                earlier ->
                    given.refuse(
                        logDirs, earlier.origin() + " names another directory; set only data.dir"));
      }
      translated.forEach(
          (name, value) -> {
            Optional<String> instead =
                KafkaStartNames.isKnown(name) || !BrokerSettings.similarNames(name).isEmpty()
                    ? Optional.empty()
                    : KafkaStartNames.instead(name);
            instead.ifPresentOrElse(
                advice -> given.refuse(value, "unknown setting '" + name + "'; " + advice),
                () -> given.give(name, value));
            if (value.equals(source.get(name)) || !value.origin().startsWith("environment ")) {
              deliberate.give(name, value);
            }
          });
    }

    /** Gives a node without {@code node.id} the stored one, which its certificate must name. */
    private void implyNodeId() {
      SettingValues settings = given.values();
      if (settings.get(ServerSettings.NODE_ID) >= 0
          || !ClusterConfig.isWanted(settings)
          || settings.get(ClusterSettings.CLUSTER_TLS_CERTIFICATE).isEmpty()) {
        return;
      }
      Path data = Path.of(settings.get(ServerSettings.DATA_DIR));
      String origin = data.resolve(DirectoryIdentity.FILE).toString();
      try {
        DirectoryIdentity.read(NodeDisk.local(data).disk(), data)
            .ifPresent(
                stored ->
                    given.give(
                        ServerSettings.NODE_ID.name(),
                        new Given(stored.nodeId().toString(), origin)));
      } catch (IOException e) {
        problems.add("node.id is not set, and " + origin + " cannot be read: " + e);
      }
    }

    void requireNoProblems() {
      if (!problems.isEmpty()) {
        throw new StreamException(ErrorCode.INVALID_CONFIG, String.join("\n", problems));
      }
    }

    Configuration finished(Map<String, String> passwords) {
      implyNodeId();
      SettingValues settings = given.values();
      if (problems.isEmpty()) {
        problems.addAll(SettingsCheck.problems(settings));
        if (ClusterConfig.isWanted(settings)) {
          problems.addAll(AdvertisedEndpoints.problems(settings));
        }
        SettingsCheck.warnings(settings).forEach(given::warn);
        KafkaVolumes.refusal(Path.of(settings.get(ServerSettings.DATA_DIR)))
            .ifPresent(problems::add);
        problems.addAll(new ImagePorts(given).remedies());
      }
      ListedUsers users = ListedUsers.of(passwords, settings, problems);
      users
          .administratorsPassword()
          .flatMap(password -> UserText.passwordWarning(password, "of " + User.ADMIN))
          .ifPresent(given::warn);
      requireNoProblems();
      return new Configuration(settings, given.origins(), given.warnings(), users);
    }
  }
}
