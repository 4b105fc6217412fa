package io.millrace.cli.apply;

import io.millrace.client.Admin;
import io.millrace.client.TopicDetails;
import io.millrace.model.ErrorCode;
import io.millrace.model.TopicName;
import io.millrace.model.config.AutomaticSettings;
import io.millrace.model.config.OwnGroupSettings;
import io.millrace.model.config.OwnShareSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.share.QueueDescription;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The settings and the topics of queues, which may be stored before the first worker starts. */
final class QueuesSection implements Section {
  private record Queue(YamlValue source, Map<String, String> settings, List<String> topics) {}

  private final List<Queue> queues = new ArrayList<>();
  private final SettingsSection settings;

  QueuesSection(YamlValue section, SettingsSection settings) {
    this.settings = settings;
    for (YamlValue entry : section.entries()) {
      entry.allow(List.of("settings", "topics"));
      queues.add(
          new Queue(
              entry,
              SettingChanges.read(entry.entries("settings"), OwnGroupSettings.none()),
              topics(entry)));
    }
  }

  private static List<String> topics(YamlValue queue) {
    return queue.find("topics").stream()
        .flatMap(topics -> topics.oneOrMore().stream())
        .map(each -> each.check(() -> new TopicName(each.text())).value())
        .distinct()
        .toList();
  }

  static Map<String, Object> export(
      Admin admin, List<TopicDetails> topics, Consumer<String> warnings) {
    // These come first, so that a queue that starts meanwhile is in one of the lists.
    List<String> names = new ArrayList<>();
    admin
        .listGroups(List.of(QueueDescription.NOT_STARTED), List.of("share"))
        .await()
        .forEach(each -> names.add(each.group()));
    names.addAll(admin.queues().list().await());
    Map<String, Object> all = new TreeMap<>();
    for (String name : names) {
      Map<String, String> own = new TreeMap<>(stored(admin, name));
      if (!own.isEmpty()) {
        // A new queue stores these again.
        own.keySet().removeAll(AutomaticSettings.OF_QUEUES.names(own));
        all.put(name, own.isEmpty() ? Map.of() : Map.of("settings", SettingChanges.exported(own)));
      }
      String deadLetters = own.getOrDefault(OwnShareSettings.DEAD_LETTER_TOPIC.name(), "");
      topics.stream()
          .filter(topic -> topic.name().equals(deadLetters))
          .findAny()
          .flatMap(topic -> whyNoDeadLetters(deadLetters, TopicSettings.of(topic.settings())))
          .ifPresent(
              reason -> warnings.accept("a new cluster refuses queue " + name + ": " + reason));
    }
    return all;
  }

  private static Map<String, String> stored(Admin admin, String name) {
    return describe(admin, name).map(QueueDescription::settings).orElse(Map.of());
  }

  private static Optional<QueueDescription> describe(Admin admin, String name) {
    return Replies.unless(
        ErrorCode.GROUP_ID_NOT_FOUND, () -> admin.queues().describe(name).await());
  }

  @Override
  public void plan(Cluster cluster, Plan plan) {
    Admin admin = cluster.admin();
    Optional<SettingValues> defaults =
        settings
            .inForce(admin)
            .map(
                all ->
                    SettingsSection.defaults(
                        OwnGroupSettings.none(), OwnGroupSettings::brokerWide, all.after()));
    plan.onUnnamed(
        "queues",
        admin.queues().list().await(),
        queues.stream().map(each -> each.source.name()).toList());
    for (Queue queue : queues) {
      Optional<QueueDescription> present =
          queue.source.check(() -> describe(admin, queue.source.name()));
      planSettings(admin, plan, queue, present, defaults);
      planTopics(cluster, plan, queue, present.map(QueueDescription::topics).orElse(List.of()));
    }
  }

  private static void planSettings(
      Admin admin,
      Plan plan,
      Queue queue,
      Optional<QueueDescription> present,
      Optional<SettingValues> defaults) {
    String name = queue.source.name();
    SettingChanges own =
        plan.settings(
            "queue " + name,
            present.map(QueueDescription::settings).orElse(Map.of()),
            queue.settings);
    boolean lacksDefaults =
        present.isEmpty()
            && queue.topics.isEmpty()
            && defaults
                .map(all -> !OwnShareSettings.missingOfNewQueues(all).isEmpty())
                .orElse(true);
    if (own.isEmpty() && !lacksDefaults) {
      return;
    }
    queue.source.run(
        () -> defaults.map(all -> all.with(own.after())).ifPresent(OwnGroupSettings::check));
    List<String> lines = new ArrayList<>(own.lines());
    String topic = own.changes().getOrDefault(OwnShareSettings.DEAD_LETTER_TOPIC.name(), "");
    if (!topic.isEmpty()) {
      plan.topic(topic)
          .ifPresentOrElse(
              values -> requireTakesDeadLetters(queue.source, topic, values),
              () ->
                  lines.add(
                      "(topic %s was not found; dead letters wait until it exists)"
                          .formatted(topic)));
    }
    plan.add(
        Plan.Stage.QUEUES,
        queue.source,
        (own.isEmpty() ? "+ queue " : "~ queue ") + name,
        lines,
        () -> admin.queues().alter(name, own.changes()).await());
  }

  /** Topics are only added, since workers may read others, whose progress a removal would lose. */
  private static void planTopics(Cluster cluster, Plan plan, Queue queue, List<String> read) {
    String name = queue.source.name();
    List<String> added = queue.topics.stream().filter(topic -> !read.contains(topic)).toList();
    if (added.isEmpty()) {
      return;
    }
    YamlValue at = queue.source.require("topics");
    for (String topic : added) {
      if (plan.topic(topic).isEmpty()) {
        throw at.invalid("topic %s was not found; add it under topics".formatted(topic));
      }
    }
    plan.add(
        Plan.Stage.QUEUE_TOPICS,
        at,
        "~ queue " + name,
        added.stream().map(topic -> "+ topic " + topic).toList(),
        () -> cluster.startQueue(name, added));
  }

  /** The broker stores any topic's name, and objects only at the first dead letter. */
  private static void requireTakesDeadLetters(YamlValue queue, String topic, SettingValues values) {
    Optional<String> reason = whyNoDeadLetters(topic, values);
    if (reason.isPresent()) {
      throw queue.invalid(reason.get());
    }
  }

  private static Optional<String> whyNoDeadLetters(String topic, SettingValues values) {
    if (values.get(TopicSettings.CLEANUP_POLICY).contains(TopicSettings.CleanupPolicy.COMPACT)) {
      return Optional.of(
          "topic %s is compacted, and so takes no dead letters; choose another".formatted(topic));
    } else if (!values.get(TopicSettings.DEAD_LETTERS)) {
      return Optional.of(
          "topic %s takes no dead letters; give it the setting %s: true"
              .formatted(topic, TopicSettings.DEAD_LETTERS));
    }
    return Optional.empty();
  }
}
