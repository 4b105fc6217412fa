package io.millrace.model.image;

import io.millrace.model.NodeId;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicDefaults;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The broker settings that were set while the cluster ran, as users write them. Names that this
 * release does not know are kept and have no effect, so that a later release can add some.
 */
public final class StoredSettings {
  static final StoredSettings NONE = new StoredSettings(Map.of(), Map.of());

  private final Map<String, String> cluster;
  private final Map<NodeId, Map<String, String>> nodes;
  private final SettingValues topicDefaults;

  private StoredSettings(Map<String, String> cluster, Map<NodeId, Map<String, String>> nodes) {
    this.cluster = cluster;
    this.nodes = nodes;
    Map<String, String> known = new HashMap<>(cluster);
    known.keySet().removeIf(name -> BrokerSettings.named(name).isEmpty());
    this.topicDefaults = TopicDefaults.of(BrokerSettings.of(known));
  }

  /**
   * The values of one node, or of the cluster, ordered by name.
   *
   * @param node empty for the cluster
   */
  public Map<String, String> of(Optional<NodeId> node) {
    return node.map(id -> nodes.getOrDefault(id, Map.of())).orElse(cluster);
  }

  public Map<String, String> ofCluster() {
    return cluster;
  }

  /** The nodes that have values of their own, ordered by id. */
  public Map<NodeId, Map<String, String>> ofNodes() {
    return nodes;
  }

  /** The settings of a topic on which all nodes agree, whatever they were started with. */
  public SettingValues agreedOn(TopicImage topic) {
    return topic.settings().orElse(topicDefaults);
  }

  /**
   * A copy with these changes; an empty text removes a value.
   *
   * @param node empty for the cluster
   */
  public StoredSettings with(Optional<NodeId> node, Map<String, String> changes) {
    Map<String, String> values = new TreeMap<>(of(node));
    values.putAll(changes);
    values.values().removeIf(String::isEmpty);
    return node.isEmpty()
        ? new StoredSettings(Collections.unmodifiableMap(values), nodes)
        : withNode(node.get(), values);
  }

  StoredSettings without(NodeId node) {
    return withNode(node, Map.of());
  }

  private StoredSettings withNode(NodeId node, Map<String, String> values) {
    Map<NodeId, Map<String, String>> next = new TreeMap<>(Comparator.comparingInt(NodeId::value));
    next.putAll(nodes);
    next.put(node, Collections.unmodifiableMap(values));
    next.values().removeIf(Map::isEmpty);
    return new StoredSettings(cluster, Collections.unmodifiableMap(next));
  }
}
