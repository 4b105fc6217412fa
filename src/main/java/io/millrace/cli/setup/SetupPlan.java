package io.millrace.cli.setup;

import static io.millrace.model.config.ClusterSettings.CLUSTER_BUS_PORT;
import static io.millrace.model.config.ClusterSettings.CLUSTER_PORT;
import static io.millrace.model.config.ListenerSettings.HTTP_PORT;
import static io.millrace.model.config.ListenerSettings.KAFKA_PORT;
import static io.millrace.model.config.ListenerSettings.TCP_PORT;
import static io.millrace.model.config.SchemaSettings.SCHEMA_REGISTRY_PORT;
import static io.millrace.model.config.ServerSettings.DATA_DIR;

import io.millrace.cli.setup.SetupRequest.Adopted;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingValues;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The nodes of a setup and their common settings, which are kept between runs as JSON. Naming hosts
 * only adds nodes, so that the same command can be repeated.
 *
 * @param removed the ids of former nodes, which a new node gets only on request
 */
record SetupPlan(List<PlannedNode> nodes, Map<String, String> settings, List<Integer> removed) {
  static final SetupPlan EMPTY = new SetupPlan(List.of(), Map.of(), List.of());

  /** The distance between the ports of nodes that share a machine. */
  private static final int PORT_STEP = 10;

  private static final int MAX_PORT = 65_535;
  private static final List<Setting<Integer>> PORTS =
      List.of(
          TCP_PORT, HTTP_PORT, KAFKA_PORT, SCHEMA_REGISTRY_PORT, CLUSTER_PORT, CLUSTER_BUS_PORT);
  private static final Pattern WITH_ID = Pattern.compile("(\\d{1,9})=(.*)");

  /** A host on the command line. */
  private record Named(Optional<Integer> id, Host host) {
    static Named parse(String word) {
      Matcher parts = WITH_ID.matcher(word);
      return parts.matches()
          ? new Named(Optional.of(Integer.parseInt(parts.group(1))), Host.parse(parts.group(2)))
          : new Named(Optional.empty(), Host.parse(word));
    }

    boolean means(PlannedNode node) {
      return node.host().equals(host) && id.orElse(node.id()) == node.id();
    }
  }

  SetupPlan {
    nodes = List.copyOf(nodes);
    settings = Map.copyOf(settings);
    removed = List.copyOf(removed);
  }

  /**
   * Returns this plan with the request's new nodes and settings. A host that is named three times
   * has at least three nodes.
   *
   * @throws StreamException INVALID_CONFIG if these nodes could not form a cluster
   */
  SetupPlan with(SetupRequest request) {
    Map<String, String> common = new HashMap<>(settings);
    common.putAll(request.settings());
    common.keySet().removeIf(NodeSettings::isDecided);
    List<Named> named = new ArrayList<>(request.hosts().stream().map(Named::parse).toList());
    request.adopted().ifPresent(old -> named.set(0, adopt(named.get(0), old)));
    List<PlannedNode> all = new ArrayList<>(nodes);
    List<PlannedNode> unnamed = new ArrayList<>(nodes);
    for (Named each : named) {
      Optional<PlannedNode> known = unnamed.stream().filter(each::means).findFirst();
      if (known.isPresent()) {
        unnamed.remove(known.get());
        continue;
      }
      int id = each.id().orElseGet(() -> nextId(all, named));
      Map<String, String> own = ownSettings(id, each.host(), all, common);
      if (all.isEmpty()) {
        request.adopted().ifPresent(old -> own.put(DATA_DIR.name(), old.data().toString()));
      }
      all.add(checked(new PlannedNode(id, each.host(), nodes.isEmpty(), own), all));
    }
    return new SetupPlan(all, common, removed);
  }

  /**
   * Returns this plan with the change.
   *
   * @throws StreamException INVALID_CONFIG if it names an unknown node, all nodes, or a setting in
   *     which nodes differ
   */
  SetupPlan with(SetupChange change) {
    for (String name : change.names()) {
      if (isOwn(name)) {
        throw invalid(
            "each node has its own %s; edit it in that node's %s and in setup.json"
                .formatted(name, NodeSettings.FILE));
      }
    }
    List<Integer> ids = nodes.stream().map(PlannedNode::id).toList();
    for (int id : change.removed()) {
      if (!ids.contains(id) && !removed.contains(id)) {
        throw invalid("the setup has no node %s; its nodes are %s".formatted(id, ids));
      }
    }
    if (change.removed().containsAll(ids)) {
      throw invalid("no node would remain; add the new nodes first");
    }
    Map<String, String> common = new HashMap<>(settings);
    common.putAll(change.settings());
    common.keySet().removeIf(name -> NodeSettings.isDecided(name) || change.unset().contains(name));
    return new SetupPlan(
        remaining(change.removed()),
        common,
        Stream.concat(removed.stream(), change.removed().stream()).distinct().toList());
  }

  /**
   * The nodes without these. A founder that loses all other founders would be its own only seed,
   * and could create a second cluster after the loss of its disk. All nodes then become founders.
   */
  private List<PlannedNode> remaining(List<Integer> gone) {
    List<PlannedNode> left = nodes.stream().filter(node -> !gone.contains(node.id())).toList();
    return founders(left) == 1 && founders(nodes) > 1
        ? left.stream()
            .map(node -> new PlannedNode(node.id(), node.host(), true, node.own()))
            .toList()
        : left;
  }

  private static long founders(List<PlannedNode> nodes) {
    return nodes.stream().filter(PlannedNode::isFounder).count();
  }

  /**
   * Returns the change without the ports and the data directory that this plan was given already. A
   * repeated command or a file of settings still has those.
   */
  SetupChange withoutRepeated(SetupChange change) {
    Map<String, String> given = new HashMap<>(change.settings());
    given.entrySet().removeIf(each -> isOwn(each.getKey()) && settings.entrySet().contains(each));
    return new SetupChange(given, change.unset(), change.removed());
  }

  private boolean isOwn(String name) {
    return nodes.stream().anyMatch(node -> node.own().containsKey(name));
  }

  private Named adopt(Named first, Adopted old) {
    Named adopted = new Named(Optional.of(old.id()), first.host());
    if (first.id().orElse(old.id()) != old.id()) {
      throw invalid(
          "%s belongs to node %s; leave out the id before the first host"
              .formatted(old.data(), old.id()));
    }
    if (!nodes.isEmpty()
        && nodes.stream()
            .filter(adopted::means)
            .noneMatch(node -> old.data().toString().equals(node.own().get(DATA_DIR.name())))) {
      throw invalid(
          "--adopt is for the first run, and this setup has its nodes; leave it out, or name a new directory");
    }
    return adopted;
  }

  private int nextId(List<PlannedNode> all, List<Named> named) {
    int planned = all.stream().mapToInt(PlannedNode::id).max().orElse(0);
    int given = named.stream().mapToInt(each -> each.id().orElse(0)).max().orElse(0);
    return Math.max(Math.max(planned, given), removed.stream().reduce(0, Math::max)) + 1;
  }

  private static PlannedNode checked(PlannedNode node, List<PlannedNode> others) {
    for (PlannedNode other : others) {
      if (other.id() == node.id()) {
        throw invalid(
            "node %s is on %s already; give the new node another id, or none"
                .formatted(other.id(), other.host().name()));
      }
      if (other.host().isLoopback() != node.host().isLoopback()) {
        throw invalid(
            "%s and %s cannot be in one cluster, because other machines cannot reach a loopback address; name each host as the others reach it"
                .formatted(other.host().name(), node.host().name()));
      }
    }
    return node;
  }

  /** The first ports that no node on the same machine has, and a data directory of its own. */
  private static Map<String, String> ownSettings(
      int id, Host host, List<PlannedNode> others, Map<String, String> common) {
    List<PlannedNode> neighbors =
        others.stream().filter(other -> other.host().sharesMachineWith(host)).toList();
    List<Integer> taken =
        neighbors.stream().flatMap(other -> PORTS.stream().map(other::port)).toList();
    Map<String, Integer> ports = firstPorts(BrokerSettings.of(common));
    while (ports.values().stream().anyMatch(port -> port > 0 && taken.contains(port))) {
      ports.replaceAll((name, port) -> port > 0 ? port + PORT_STEP : port);
    }
    Map<String, String> own = new HashMap<>();
    ports.forEach(
        (name, port) -> {
          if (port > MAX_PORT) {
            throw invalid(
                "%s would be %s for node %s; choose a lower one with --set"
                    .formatted(name, port, id));
          }
          own.put(name, port.toString());
        });
    String data = common.get(DATA_DIR.name());
    own.put(
        DATA_DIR.name(),
        data == null
            ? NodeSettings.inFolder("data")
            : neighbors.isEmpty() ? data : data.replaceFirst("[/\\\\]+$", "") + "-" + id);
    return own;
  }

  private static Map<String, Integer> firstPorts(SettingValues values) {
    Map<String, Integer> ports = new HashMap<>();
    for (Setting<Integer> setting : PORTS) {
      int port = values.get(setting);
      if (port == 0 || (port > 0 && ports.containsValue(port))) {
        throw invalid(
            "%s is %s, expected a fixed port that no other setting has".formatted(setting, port));
      }
      ports.put(setting.name(), port);
    }
    return ports;
  }

  /**
   * The nodes through which this one finds the cluster. A later node is not its own seed, so it
   * never creates a second cluster beside that of the founders.
   */
  List<PlannedNode> seedsOf(PlannedNode node) {
    List<PlannedNode> seeds =
        nodes.stream()
            .filter(other -> node.isFounder() ? other.isFounder() : !other.equals(node))
            .toList();
    return seeds.isEmpty() ? List.of(node) : seeds;
  }

  /** The addresses of all nodes that have this listener. */
  List<String> addresses(Setting<Integer> port) {
    return nodes.stream()
        .filter(node -> node.port(port) > 0)
        .map(node -> node.address(port))
        .toList();
  }

  String toJson() {
    JsonArray list = new JsonArray();
    for (PlannedNode node : nodes) {
      list.add(
          new JsonObject()
              .put("id", node.id())
              .put("host", node.host().name())
              .put("founder", node.isFounder())
              .put("settings", sorted(node.own())));
    }
    JsonObject json = new JsonObject().put("settings", sorted(settings)).put("nodes", list);
    if (!removed.isEmpty()) {
      json.put("removed", new JsonArray(removed));
    }
    return json.encodePrettily() + "\n";
  }

  private static JsonObject sorted(Map<String, String> values) {
    return new JsonObject(new TreeMap<String, Object>(values));
  }

  /** Reads what {@link #toJson} has written; throws a RuntimeException for any other text. */
  static SetupPlan fromJson(String text) {
    JsonObject json = new JsonObject(text);
    List<PlannedNode> nodes = new ArrayList<>();
    JsonArray list = required(json.getJsonArray("nodes"), "nodes");
    for (int i = 0; i < list.size(); i++) {
      JsonObject node = list.getJsonObject(i);
      nodes.add(
          checked(
              new PlannedNode(
                  required(node.getInteger("id"), "id"),
                  Host.parse(required(node.getString("host"), "host")),
                  required(node.getBoolean("founder"), "founder"),
                  settingsIn(node)),
              nodes));
    }
    List<Integer> removed =
        json.getJsonArray("removed", new JsonArray()).stream().map(Integer.class::cast).toList();
    return new SetupPlan(nodes, settingsIn(json), removed);
  }

  private static Map<String, String> settingsIn(JsonObject json) {
    Map<String, String> values = new HashMap<>();
    required(json.getJsonObject("settings"), "settings")
        .forEach(entry -> values.put(entry.getKey(), String.valueOf(entry.getValue())));
    var _ = BrokerSettings.of(values);
    return values;
  }

  private static <T> T required(T value, String field) {
    return Objects.requireNonNull(value, () -> "the field '" + field + "' is missing");
  }

  private static StreamException invalid(String message) {
    return new StreamException(ErrorCode.INVALID_CONFIG, message);
  }
}
