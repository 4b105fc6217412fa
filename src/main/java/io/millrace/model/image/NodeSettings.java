package io.millrace.model.image;

import io.millrace.model.NodeId;
import io.millrace.model.TopicName;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.FlushModes;
import io.millrace.model.config.LiveSettings;
import io.millrace.model.config.LoggerSettings;
import io.millrace.model.config.LoggerSettings.LogLevel;
import io.millrace.model.config.OwnGroupSettings;
import io.millrace.model.config.RetentionChange;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingLevel;
import io.millrace.model.config.SettingScope;
import io.millrace.model.config.SettingSource;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.StateTopics;
import io.millrace.model.config.TableRetention;
import io.millrace.model.config.TieredTopics;
import io.millrace.model.config.TopicDefaults;
import io.millrace.model.config.TopicSettings;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The settings in force on a node: those of its start, combined with the newest image. This class
 * alone decides which value wins, in the order of {@link SettingSource}. Ask it where a value is
 * used, and do not keep the answer; the values are built again only when an image changes them.
 *
 * <p>Threading: safe from any thread from which the images can be read.
 */
public final class NodeSettings {
  private final SettingValues start;
  private final Supplier<Optional<NodeId>> self;
  private final Supplier<ClusterImage> images;
  private volatile Resolved resolved;

  /** The values for one image. */
  private record Resolved(ClusterImage image, Values values) {}

  /**
   * @param layers the given broker settings of each source, strongest first
   * @param stateTopics the defaults of topics whose coordinators must not be refused for their
   *     clocks
   */
  private record Values(
      Map<SettingSource, Map<String, String>> layers,
      SettingValues broker,
      SettingValues topics,
      SettingValues stateTopics,
      SettingValues groups,
      Map<String, LogLevel> loggers) {}

  /**
   * @param start the broker settings that the node was started with
   * @param self returns the node's id; called only once an image has settings of single nodes
   * @param images returns the newest image; not called before a value is asked for
   */
  public static NodeSettings of(
      SettingValues start, Supplier<NodeId> self, Supplier<ClusterImage> images) {
    return new NodeSettings(start, () -> Optional.of(self.get()), images);
  }

  /** For those who read no setting that can be set for one node, such as the controller. */
  public NodeSettings(SettingValues start, Supplier<ClusterImage> images) {
    this(start, Optional::empty, images);
  }

  private NodeSettings(
      SettingValues start, Supplier<Optional<NodeId>> self, Supplier<ClusterImage> images) {
    this.start = start;
    this.self = self;
    this.images = images;
    this.resolved = new Resolved(ClusterImage.empty(), build(layers(ClusterImage.empty())));
  }

  /** The settings that this node would have with another image. */
  public NodeSettings at(ClusterImage image) {
    return new NodeSettings(start, self, () -> image);
  }

  /** The value of a broker setting. */
  public <T> T get(Setting<T> setting) {
    return ofBroker().get(setting);
  }

  /** All broker settings; the same object for as long as none of them changes. */
  public SettingValues ofBroker() {
    return values().broker();
  }

  /** The settings of a topic that has none of its own. */
  public SettingValues topicDefaults() {
    return values().topics();
  }

  public SettingValues ofTopic(TopicImage topic) {
    return ofTopic(topic.name(), topic.settings());
  }

  /** The settings in force for a topic that has these of its own. */
  public SettingValues ofTopic(TopicName name, SettingValues own) {
    return TableRetention.completed(withDefaults(name, own));
  }

  /** Whether a topic with these settings of its own has yet to store its {@link TableRetention}. */
  public boolean lacksTableRetention(TopicName name, SettingValues own) {
    return own.get(TopicSettings.KEY_INDEX_ENABLE) && TableRetention.isDue(withDefaults(name, own));
  }

  private SettingValues withDefaults(TopicName name, SettingValues own) {
    return TieredTopics.inForce(
        name, own, StateTopics.holdsState(name, own) ? values().stateTopics() : topicDefaults());
  }

  /**
   * Compares what a topic keeps with what it would keep if other settings were in force.
   *
   * @throws StreamException POLICY_VIOLATION if a protected topic would keep less; a mirror follows
   *     its source regardless
   */
  public RetentionChange checkRetention(TopicImage topic, SettingValues next) {
    RetentionChange change = RetentionChange.between(ofTopic(topic), next);
    if (change.keepsLess() && topic.readOnlyMirror().isEmpty()) {
      topic.requireUnprotected();
    }
    return change;
  }

  public SettingValues ofGroup(GroupImage group) {
    return group.settings().orElse(values().groups());
  }

  /** The levels that are set, by the names of their loggers. */
  public Map<String, LogLevel> logLevels() {
    return values().loggers();
  }

  /** The values that a broker setting has at each source; the first is in force. */
  public List<SettingLevel> levels(Setting<?> setting) {
    return setting.name().equals(TopicDefaults.brokerWide(TopicSettings.FLUSH_MODE))
        ? levelsOfTopicDefault(TopicSettings.FLUSH_MODE)
        : levels(setting.name(), setting.defaultText());
  }

  /** As {@link #levels(Setting)}, for the default of a topic setting. */
  public List<SettingLevel> levelsOfTopicDefault(Setting<?> setting) {
    return levelsOfTopicDefault(setting, topicDefaults());
  }

  /** The defaults of flush.mode and retention.ms depend on the other settings in force. */
  private List<SettingLevel> levelsOfTopicDefault(Setting<?> setting, SettingValues inForce) {
    String defaultText =
        setting == TopicSettings.FLUSH_MODE
            ? TopicSettings.FLUSH_MODE.format(FlushModes.defaultOf(inForce))
            : setting == TopicSettings.RETENTION_MS && TableRetention.isDue(inForce)
                ? "-1"
                : setting.defaultText();
    return levels(TopicDefaults.brokerWide(setting), defaultText);
  }

  /** As {@link #levels(Setting)}, for a setting of this topic. */
  public List<SettingLevel> levels(TopicImage topic, Setting<?> setting) {
    List<SettingLevel> ofBroker =
        TieredTopics.ignoresDefault(setting, topic.name(), topic.settings(), topicDefaults())
            ? List.of(new SettingLevel(SettingSource.DEFAULT, setting.defaultText()))
            : levelsOfTopicDefault(setting, withDefaults(topic.name(), topic.settings()));
    return withOwn(SettingSource.TOPIC, topic.settings(), setting, ofBroker);
  }

  /** As {@link #levels(Setting)}, for a setting of this group. */
  public List<SettingLevel> levels(GroupImage group, Setting<?> setting) {
    List<SettingLevel> ofBroker =
        levels(OwnGroupSettings.brokerWide(setting), setting.defaultText());
    return withOwn(SettingSource.GROUP, group.settings(), setting, ofBroker);
  }

  private static List<SettingLevel> withOwn(
      SettingSource source, SettingValues own, Setting<?> setting, List<SettingLevel> ofBroker) {
    String text = own.given().get(setting.name());
    return text == null
        ? ofBroker
        : Stream.concat(Stream.of(new SettingLevel(source, text)), ofBroker.stream()).toList();
  }

  private List<SettingLevel> levels(String brokerName, String defaultText) {
    List<SettingLevel> levels = new ArrayList<>();
    values()
        .layers()
        .forEach(
            (source, given) -> {
              String text = given.get(brokerName);
              if (text != null) {
                levels.add(new SettingLevel(source, text));
              }
            });
    levels.add(new SettingLevel(SettingSource.DEFAULT, defaultText));
    return List.copyOf(levels);
  }

  private Values values() {
    Resolved known = resolved;
    ClusterImage image = images.get();
    if (known.image() == image) {
      return known.values();
    }
    Map<SettingSource, Map<String, String>> layers = layers(image);
    Values values = layers.equals(known.values().layers()) ? known.values() : build(layers);
    resolved = new Resolved(image, values);
    return values;
  }

  private Map<SettingSource, Map<String, String>> layers(ClusterImage image) {
    Map<SettingSource, Map<String, String>> layers = new EnumMap<>(SettingSource.class);
    StoredSettings stored = image.storedSettings();
    if (!stored.ofNodes().isEmpty()) {
      self.get()
          .ifPresent(node -> layers.put(SettingSource.NODE, live(stored.of(Optional.of(node)))));
    }
    if (!stored.ofCluster().isEmpty()) {
      layers.put(SettingSource.CLUSTER, live(stored.ofCluster()));
    }
    layers.put(SettingSource.OTHER_NODE, new ClusterRetention(image).longerThan(start));
    layers.put(SettingSource.START, start.given());
    return layers;
  }

  /** The stored values that this node follows. */
  private Map<String, String> live(Map<String, String> stored) {
    Set<SettingScope> scopes =
        start.get(ServerSettings.STORED_SETTINGS_IGNORE)
            ? Set.of(SettingScope.CLUSTER)
            : Set.of(SettingScope.CLUSTER, SettingScope.NODE);
    Map<String, String> live = new HashMap<>(stored);
    live.keySet()
        .removeIf(
            name ->
                LiveSettings.named(name).map(Setting::scope).filter(scopes::contains).isEmpty());
    return live;
  }

  private static Values build(Map<SettingSource, Map<String, String>> layers) {
    Map<String, String> given = new HashMap<>();
    layers.values().forEach(layer -> layer.forEach(given::putIfAbsent));
    removeBuiltInRetention(given, layers);
    Map<String, LogLevel> loggers = new HashMap<>();
    given.forEach(
        (name, text) ->
            LoggerSettings.loggerOf(name)
                .ifPresent(logger -> loggers.put(logger, LoggerSettings.of(logger).parse(text))));
    loggers.keySet().forEach(logger -> given.remove(LoggerSettings.nameOf(logger)));
    SettingValues broker = BrokerSettings.of(given);
    SettingValues topics = TopicDefaults.of(broker);
    return new Values(
        layers,
        broker,
        topics,
        topics.with(Map.of(TopicSettings.MESSAGE_TIMESTAMP_BEFORE_MAX_MS.name(), "")),
        OwnGroupSettings.defaults(broker),
        Map.copyOf(loggers));
  }

  /** Nodes declare the built-in retention like any other, but nobody has given it. */
  private static void removeBuiltInRetention(
      Map<String, String> given, Map<SettingSource, Map<String, String>> layers) {
    String name = TopicDefaults.brokerWide(TopicSettings.RETENTION_MS);
    if (layers.getOrDefault(SettingSource.OTHER_NODE, Map.of()).containsKey(name)
        && !layers.getOrDefault(SettingSource.CLUSTER, Map.of()).containsKey(name)) {
      given.remove(name, TopicSettings.RETENTION_MS.defaultText());
    }
  }
}
