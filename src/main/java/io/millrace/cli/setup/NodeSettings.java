package io.millrace.cli.setup;

import static io.millrace.model.config.ClusterSettings.CLUSTER_PORT;
import static io.millrace.model.config.ListenerSettings.HTTP_ALLOWED_HOSTS;
import static io.millrace.model.config.ListenerSettings.KAFKA_PORT;
import static java.util.stream.Collectors.joining;

import io.millrace.model.config.BrokerSettings;
import io.vertx.core.json.Json;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The settings file of a node's folder. */
public final class NodeSettings {
  static final String FILE = "server.yaml";
  static final String PASSWORD = "admin.password";
  static final String NODES_AUTHORITY = "nodes-ca.pem";

  private static final String PASSWORD_APPLY = "security.admin.password.apply";
  private static final String IF_CHANGED = "changed";

  /** The settings that the setup writes, and those that would undo them. */
  private static final Pattern DECIDED =
      Pattern.compile(
          "node\\.id|cluster\\.(host|seeds|bootstrap|private\\.network|tls\\..*)"
              + "|(tcp|http|kafka)\\.(host|tls\\.enable)|tls\\.(certificate|key)\\.file"
              + "|(advertised\\.)?listeners|listener\\.security\\.protocol\\.map"
              + "|insecure\\.allow|security\\.(mode|admin\\..*)");

  private static final Pattern PATH_SETTING =
      Pattern.compile("data\\.dir|link\\.config\\.dir|remote\\.storage\\.url|.*\\.file");

  /** No path, an absolute one of any system, a URL, or a path in the node's folder. */
  private static final Pattern NOT_RELATIVE =
      Pattern.compile("|([/\\\\]|\\w+:|" + Pattern.quote(BrokerSettings.CONFIG_DIR) + ").*");

  private NodeSettings() {}

  /** The names of the settings that the setup takes, and whose values are relative paths. */
  public static List<String> relativePaths(Map<String, String> given) {
    return given.entrySet().stream()
        .filter(setting -> !NOT_RELATIVE.matcher(setting.getValue()).matches())
        .map(Map.Entry::getKey)
        .filter(name -> PATH_SETTING.matcher(name).matches() && !isDecided(name))
        .sorted()
        .toList();
  }

  /** True if the setup takes no value for this setting from its user. */
  public static boolean isDecided(String name) {
    return DECIDED.matcher(name).matches();
  }

  /**
   * True if the setup does not take this value from its user. It takes its own rule for the
   * password of admin, which folders of release 0.9.0 lack.
   */
  public static boolean isDecided(String name, @Nullable String value) {
    return isDecided(name) && !(name.equals(PASSWORD_APPLY) && IF_CHANGED.equals(value));
  }

  /** The path of a file beside the settings, wherever the folder is copied. */
  static String inFolder(String file) {
    return BrokerSettings.CONFIG_DIR + "/" + file;
  }

  /** The settings that the plan gives to a node, in the order of its file. */
  static Map<String, String> values(SetupPlan plan, PlannedNode node) {
    Map<String, String> settings = identity(plan, node);
    Map<String, String> given = new TreeMap<>(plan.settings());
    given.putAll(node.own());
    given.forEach(settings::putIfAbsent);
    return settings;
  }

  static String yaml(SetupPlan plan, PlannedNode node) {
    StringBuilder text =
        new StringBuilder("# Start this node with: millrace serve --config " + FILE + "\n");
    values(plan, node).forEach((name, value) -> text.append(line(name, value)).append('\n'));
    return text.toString();
  }

  static String line(String name, String value) {
    // A JSON string is a YAML string too.
    return name + ": " + (value.matches("-?\\d+|true|false") ? value : Json.encode(value));
  }

  private static Map<String, String> identity(SetupPlan plan, PlannedNode node) {
    Host host = node.host();
    Map<String, String> settings = new LinkedHashMap<>();
    settings.put("node.id", Integer.toString(node.id()));
    settings.put("cluster.host", host.name());
    settings.put(
        "cluster.seeds",
        plan.seedsOf(node).stream().map(seed -> seed.address(CLUSTER_PORT)).collect(joining(",")));
    if (!host.isLoopback()) {
      settings.put("cluster.private.network", "true");
    }
    settings.put("cluster.tls.certificate", inFolder(Authority.Kind.NODES.certificateFile));
    settings.put("cluster.tls.key", inFolder(Authority.Kind.NODES.keyFile));
    settings.put("cluster.tls.ca", inFolder(NODES_AUTHORITY));
    settings.put("security.mode", "enforce");
    settings.put("security.admin.password.file", inFolder(PASSWORD));
    settings.put(PASSWORD_APPLY, IF_CHANGED);
    settings.put("tls.certificate.file", inFolder(Authority.Kind.LISTENERS.certificateFile));
    settings.put("tls.key.file", inFolder(Authority.Kind.LISTENERS.keyFile));
    for (String listener : List.of("tcp", "http", "kafka")) {
      settings.put(listener + ".host", host.bindAddress());
      settings.put(listener + ".tls.enable", "true");
    }
    // Otherwise Kafka's clients are sent to an IP address, which the certificate may lack.
    if (node.port(KAFKA_PORT) > 0) {
      settings.put("advertised.listeners", "SASL_SSL://" + node.address(KAFKA_PORT));
    }
    Set<String> hosts = new LinkedHashSet<>(List.of(host.inUrl()));
    hosts.addAll(BrokerSettings.of(plan.settings()).get(HTTP_ALLOWED_HOSTS));
    settings.put(HTTP_ALLOWED_HOSTS.name(), String.join(",", hosts));
    return settings;
  }
}
