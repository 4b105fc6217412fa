package io.millrace.cli.apply;

import io.millrace.client.Admin;
import io.millrace.client.TopicDetails;
import io.millrace.model.ClusterOutline;
import io.millrace.model.InternalTopics;
import io.millrace.model.TopicName;
import io.millrace.model.config.AutomaticSettings;
import io.millrace.model.config.OutputTopics;
import io.millrace.model.config.PresenceTopics;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.StateTopics;
import io.millrace.model.config.TopicSettings;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The topics of a file. Topics that it does not name are never changed or deleted. */
final class TopicsSection implements Section {
  static final String PARTITIONS = "partitions";
  static final String REPLICAS = "replication-factor";
  static final int NOT_GIVEN = -1;

  record Topic(
      YamlValue source,
      TopicName name,
      int partitions,
      int replicas,
      Map<String, String> settings) {}

  private final List<Topic> topics;
  private final SettingsSection settings;

  TopicsSection(YamlValue root, SettingsSection settings) {
    this.topics = root.entries("topics").stream().map(TopicsSection::read).toList();
    this.settings = settings;
  }

  private static Topic read(YamlValue entry) {
    entry.allow(List.of(PARTITIONS, REPLICAS, "settings"));
    TopicName name = entry.check(() -> new TopicName(entry.name()));
    if (name.isInternal()) {
      throw entry.invalid(name + " belongs to the server; leave it out");
    }
    SettingValues none = TopicSettings.of(Map.of());
    Map<String, String> given = SettingChanges.read(entry.entries("settings"), none);
    return new Topic(
        entry,
        name,
        entry.find(PARTITIONS).map(YamlValue::count).orElse(NOT_GIVEN),
        entry.find(REPLICAS).map(YamlValue::count).orElse(NOT_GIVEN),
        new TreeMap<>(
            entry.check(
                () -> OutputTopics.completed(none, PresenceTopics.completed(none, given)))));
  }

  static Map<String, Object> export(
      Admin admin, List<TopicDetails> topics, ClusterOutline outline, Consumer<String> warnings) {
    boolean hasDefault = SettingsSection.hasRetention(admin);
    Map<String, Object> all = new TreeMap<>();
    for (TopicDetails topic : topics) {
      if (holdsState(topic, outline)) {
        continue;
      }
      Map<String, Object> entry = new TreeMap<>(Map.of(PARTITIONS, topic.partitions().size()));
      if (!outline.automaticFactors().contains(topic.name())) {
        entry.put(REPLICAS, replicas(topic));
        if (replicas(topic) == 1) {
          warnings.accept(
              "topic %s has %s: 1, and so a single replica in any cluster"
                  .formatted(topic.name(), REPLICAS));
        }
      }
      Map<String, String> settings = toExport(topic.settings(), hasDefault);
      if (!settings.isEmpty()) {
        entry.put("settings", SettingChanges.exported(settings));
      }
      all.put(topic.name(), entry);
    }
    return all;
  }

  /**
   * A topic's settings, without the automatic ones that a new cluster would store again.
   *
   * @param hasDefault whether the nodes were given a default retention
   */
  private static Map<String, String> toExport(Map<String, String> given, boolean hasDefault) {
    Set<String> omitted = AutomaticSettings.OF_TOPICS.names(given);
    String retention = TopicSettings.RETENTION_MS.name();
    if (hasDefault || !"true".equals(given.get(TopicSettings.KEY_INDEX_ENABLE.name()))) {
      omitted.remove(retention);
    }
    if (hasDefault || given.containsKey(retention)) {
      omitted.remove(TopicSettings.QUEUE_RETENTION_MS.name());
    }
    Map<String, String> settings = new TreeMap<>(given);
    settings.keySet().removeAll(omitted);
    return settings;
  }

  private static boolean holdsState(TopicDetails topic, ClusterOutline outline) {
    return holdsState(topic)
        || (outline.hasRegistry() && topic.name().equals(InternalTopics.SCHEMAS.value()));
  }

  static boolean holdsState(TopicDetails topic) {
    TopicName name = new TopicName(topic.name());
    return name.isInternal() || StateTopics.holdsState(name, TopicSettings.of(topic.settings()));
  }

  /** The fewest replicas of any partition, since one that moves has more for a while. */
  static int replicas(TopicDetails topic) {
    return topic.partitions().stream().mapToInt(each -> each.replicas().size()).min().orElseThrow();
  }

  @Override
  public void plan(Cluster cluster, Plan plan) {
    Admin admin = cluster.admin();
    Map<String, TopicDetails> others = new TreeMap<>();
    admin.listTopics().await().forEach(topic -> others.put(topic.name(), topic));
    TopicPlanner planner = new TopicPlanner(admin, plan, settings.inForce(admin), others.values());
    ClusterOutline outline = Replies.outline(admin);
    for (Topic topic : topics) {
      TopicDetails present = others.remove(topic.name().value());
      if (outline.nodes() != 1 && planner.replicasAfter(topic, present) == 1) {
        plan.warn(
            "topic %s has a single replica, so one lost disk loses its records"
                .formatted(topic.name()));
      }
      if (outline.hiddenSettings().contains(topic.name().value())) {
        plan.warn(
            ("the settings of topic %s are not compared, because that requires the permission"
                    + " DESCRIBE_CONFIGS")
                .formatted(topic.name()));
      }
      topic
          .source()
          .run(
              present == null ? () -> planner.create(topic) : () -> planner.change(topic, present));
    }
    others.values().removeIf(topic -> holdsState(topic, outline));
    others.values().forEach(planner::followDefaults);
    if (!topics.isEmpty()) {
      plan.onUnnamed("topics", others.keySet(), List.of());
    }
  }
}
