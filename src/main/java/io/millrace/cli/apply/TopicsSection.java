package io.millrace.cli.apply;

import io.millrace.client.Admin;
import io.millrace.client.TopicDetails;
import io.millrace.model.TopicName;
import io.millrace.model.config.StateTopics;
import io.millrace.model.config.TopicSettings;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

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
    return new Topic(
        entry,
        name,
        entry.find(PARTITIONS).map(YamlValue::count).orElse(NOT_GIVEN),
        entry.find(REPLICAS).map(YamlValue::count).orElse(NOT_GIVEN),
        SettingChanges.read(entry.entries("settings"), TopicSettings.of(Map.of())));
  }

  static Map<String, Object> export(List<TopicDetails> topics) {
    Map<String, Object> all = new TreeMap<>();
    for (TopicDetails topic : topics) {
      Map<String, Object> entry =
          new TreeMap<>(Map.of(PARTITIONS, topic.partitions().size(), REPLICAS, replicas(topic)));
      if (!topic.settings().isEmpty()) {
        entry.put("settings", SettingChanges.exported(topic.settings()));
      }
      if (!holdsState(topic)) {
        all.put(topic.name(), entry);
      }
    }
    return all;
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
    for (Topic topic : topics) {
      TopicDetails present = others.remove(topic.name().value());
      topic
          .source()
          .run(
              present == null ? () -> planner.create(topic) : () -> planner.change(topic, present));
    }
    others.values().stream().filter(topic -> !holdsState(topic)).forEach(planner::followDefaults);
  }
}
