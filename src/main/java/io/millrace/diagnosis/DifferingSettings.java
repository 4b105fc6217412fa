package io.millrace.diagnosis;

import io.millrace.diagnosis.Problem.Evidence;
import io.millrace.diagnosis.Problem.Kind;
import io.millrace.model.NodeId;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.ClusterSettings;
import io.millrace.model.config.ListenerSettings;
import io.millrace.model.config.RemoteSettings;
import io.millrace.model.config.RetentionSettings;
import io.millrace.model.config.SecuritySettings;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingScope;
import io.millrace.model.config.SettingValues;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeSettings;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The rule that finds nodes that differ in a setting on which all should agree. They are notes,
 * since nodes differ during a rolling restart. They show no values, which need another permission.
 */
public final class DifferingSettings {
  private static final List<Setting<?>> OF_START =
      List.of(
          SecuritySettings.SECURITY_MODE,
          SecuritySettings.SUPER_USERS,
          SecuritySettings.ALLOW_EVERYONE_IF_NO_ACL_FOUND,
          SecuritySettings.SSL_PRINCIPAL_MAPPING_RULES,
          SecuritySettings.OAUTH_ISSUER,
          SecuritySettings.OAUTH_AUDIENCE,
          SecuritySettings.OAUTH_SUBJECT_CLAIM,
          SecuritySettings.OAUTH_USER_PREFIX,
          SecuritySettings.OAUTH_GROUPS_CLAIMS,
          SecuritySettings.OAUTH_GROUPS_PREFIX,
          SecuritySettings.AUDIT_ENABLE,
          ListenerSettings.TLS_CLIENT_AUTH,
          RemoteSettings.STORAGE_URL,
          ClusterSettings.CLUSTER_NAME);

  /** Those of the start, and all that can be set only for the whole cluster. */
  private static final List<Setting<?>> OF_ALL =
      Stream.concat(
              OF_START.stream(),
              BrokerSettings.all().stream().filter(DifferingSettings::isOfCluster))
          .distinct()
          .toList();

  /** The settings that only nodes with an HTTP listener use, besides the allowed hosts. */
  private static final List<Setting<?>> OF_HTTP =
      List.of(ListenerSettings.HTTP_ALLOWED_ORIGINS, ListenerSettings.HTTP_TRUSTED_PROXIES);

  private static final Setting<List<String>> HOSTS = ListenerSettings.HTTP_ALLOWED_HOSTS;

  private static final Set<String> READ =
      Stream.of(
              OF_ALL,
              OF_HTTP,
              List.<Setting<?>>of(
                  HOSTS, ListenerSettings.HTTP_PORT, ServerSettings.STORED_SETTINGS_IGNORE))
          .flatMap(List::stream)
          .map(Setting::name)
          .collect(Collectors.toSet());

  private final ClusterImage image;
  private final Map<NodeId, SettingValues> inForce = byNode();
  private final Map<NodeId, List<Evidence>> differences = byNode();

  private DifferingSettings(ClusterImage image) {
    this.image = image;
  }

  /** Leaves out retention: its longest value applies, and {@link RetentionProblems} tells so. */
  private static boolean isOfCluster(Setting<?> setting) {
    return setting.scope() == SettingScope.CLUSTER && !RetentionSettings.includes(setting);
  }

  private static <T> Map<NodeId, T> byNode() {
    return new TreeMap<>(Comparator.comparingInt(NodeId::value));
  }

  /**
   * A note for each node that differs from most others.
   *
   * @param given the settings that each node was started with, by their names
   */
  public static List<Problem> of(ClusterImage image, Map<NodeId, Map<String, String>> given) {
    DifferingSettings rule = new DifferingSettings(image);
    given.forEach(rule::add);
    List<NodeId> all = List.copyOf(rule.inForce.keySet());
    List<NodeId> withHttp =
        all.stream().filter(node -> rule.get(node, ListenerSettings.HTTP_PORT) >= 0).toList();
    OF_ALL.forEach(setting -> rule.compare(setting, all));
    OF_HTTP.forEach(setting -> rule.compare(setting, withHttp));
    rule.compareHosts(withHttp);
    return rule.differences.entrySet().stream()
        .map(each -> note(each.getKey(), each.getValue()))
        .toList();
  }

  private void add(NodeId node, Map<String, String> given) {
    Map<String, String> read = new HashMap<>(given);
    read.keySet().retainAll(READ);
    inForce.put(node, NodeSettings.of(BrokerSettings.of(read), () -> node, () -> image).ofBroker());
  }

  private <T> T get(NodeId node, Setting<T> setting) {
    return Objects.requireNonNull(inForce.get(node)).get(setting);
  }

  private void compare(Setting<?> setting, List<NodeId> nodes) {
    Map<Object, List<NodeId>> byValue = new LinkedHashMap<>();
    for (NodeId node : nodes) {
      byValue.computeIfAbsent(comparable(node, setting), first -> new ArrayList<>()).add(node);
    }
    List<NodeId> most =
        byValue.values().stream().max(Comparator.comparingInt(List::size)).orElse(List.of());
    nodes.stream()
        .filter(node -> !most.contains(node))
        .forEach(node -> onDifference(node, setting, "differs from " + named(most)));
  }

  /** A value without the order of its parts. */
  private Object comparable(NodeId node, Setting<?> setting) {
    Object value = get(node, setting);
    if (setting.equals(SecuritySettings.SUPER_USERS)) {
      return Stream.of(value.toString().split(";")).map(String::strip).collect(Collectors.toSet());
    }
    return value instanceof List<?> parts ? Set.copyOf(parts) : value;
  }

  /**
   * Finds nodes that lack a name. Each may have names of its own, so a name counts if several nodes
   * have it, or one that also has all names of the lacking node.
   */
  private void compareHosts(List<NodeId> nodes) {
    Map<NodeId, Set<String>> names = byNode();
    nodes.forEach(node -> names.put(node, foreignHosts(node)));
    names.forEach(
        (node, own) -> {
          List<NodeId> others = new ArrayList<>();
          names.forEach(
              (other, its) -> {
                if (its.stream()
                    .filter(name -> !own.contains(name))
                    .anyMatch(name -> its.containsAll(own) || isShared(name, names.values()))) {
                  others.add(other);
                }
              });
          if (!others.isEmpty()) {
            onDifference(node, HOSTS, "lacks a name of " + named(others));
          }
        });
  }

  private static boolean isShared(String name, Collection<Set<String>> names) {
    return names.stream().filter(each -> each.contains(name)).count() > 1;
  }

  /** The allowed hosts of a node, without the hosts of the cluster's nodes. */
  private Set<String> foreignHosts(NodeId node) {
    Set<String> ofNodes = new HashSet<>();
    image.brokers().stream()
        .flatMap(broker -> broker.endpoints().stream())
        .forEach(endpoint -> ofNodes.add(withoutPort(endpoint.address())));
    return get(node, HOSTS).stream()
        .filter(name -> !ofNodes.contains(withoutPort(name)))
        .map(name -> name.toLowerCase(Locale.ROOT))
        .collect(Collectors.toSet());
  }

  private static String withoutPort(String address) {
    return Refusals.host(address).toLowerCase(Locale.ROOT);
  }

  private void onDifference(NodeId node, Setting<?> setting, String how) {
    differences
        .computeIfAbsent(node, first -> new ArrayList<>())
        .add(new Evidence(setting.name(), how));
  }

  private static String named(List<NodeId> nodes) {
    return (nodes.size() == 1 ? "node " : "nodes ")
        + nodes.stream().map(NodeId::toString).collect(Collectors.joining(", "));
  }

  private static Problem note(NodeId node, List<Evidence> settings) {
    return new Problem(
        Kind.SETTINGS_DIFFER,
        List.of("node " + node),
        Problem.SINCE_SEEN,
        "Node %s differs from other nodes in %s."
            .formatted(
                node, settings.stream().map(Evidence::name).collect(Collectors.joining(", "))),
        "Each node applies its own value, so the result of a request depends on the node that"
            + " handles it.",
        settings,
        "No action is needed during a rolling restart. Otherwise give all nodes the same value, and"
            + " restart those that you change.",
        "millrace config get " + settings.get(0).name(),
        List.of(Resource.CLUSTER));
  }
}
