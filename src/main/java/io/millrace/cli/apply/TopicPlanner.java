package io.millrace.cli.apply;

import static io.millrace.cli.apply.TopicsSection.NOT_GIVEN;
import static io.millrace.cli.apply.TopicsSection.PARTITIONS;
import static io.millrace.cli.apply.TopicsSection.REPLICAS;

import io.millrace.cli.apply.TopicsSection.Topic;
import io.millrace.client.Admin;
import io.millrace.client.TopicDetails;
import io.millrace.model.ChildPartition;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.config.ControllerSettings;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TableRetention;
import io.millrace.model.config.TieredTopics;
import io.millrace.model.config.TopicDefaults;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.SplitObstacle;
import io.millrace.model.link.LinkImage;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The planner of changes to topics: it checks each, and finds those that delete records. */
final class TopicPlanner {
  private final Admin admin;
  private final Plan plan;
  private final boolean knowsDefaults;
  private final boolean hasMarks;
  private final Map<String, String> ofBrokers;
  private final SettingValues oldDefaults;
  private final SettingValues newDefaults;
  private long allPartitions;

  TopicPlanner(
      Admin admin,
      Plan plan,
      Optional<SettingsSection.InForce> inForce,
      Collection<TopicDetails> present) {
    this.admin = admin;
    this.plan = plan;
    this.knowsDefaults = inForce.isPresent();
    this.hasMarks = admin.settings().marksAutomaticSettings().await();
    this.ofBrokers = inForce.map(SettingsSection.InForce::after).orElse(Map.of());
    this.oldDefaults = defaults(inForce.map(SettingsSection.InForce::before).orElse(Map.of()));
    this.newDefaults = defaults(ofBrokers);
    this.allPartitions = present.stream().mapToLong(topic -> topic.partitions().size()).sum();
  }

  private static SettingValues defaults(Map<String, String> ofBrokers) {
    return SettingsSection.defaults(
        TopicSettings.of(Map.of()), TopicDefaults::brokerWide, ofBrokers);
  }

  /** The number of a topic's replicas after the plan; below 1 if the cluster chooses it. */
  int replicasAfter(Topic topic, @Nullable TopicDetails present) {
    if (topic.replicas() != NOT_GIVEN) {
      return topic.replicas();
    }
    return present == null
        ? ofBrokers(ControllerSettings.DEFAULT_REPLICATION_FACTOR).orElse(NOT_GIVEN)
        : TopicsSection.replicas(present);
  }

  void create(Topic topic) {
    SettingChanges own = SettingChanges.between(Map.of(), topic.settings(), false);
    int partitions =
        topic.partitions() == NOT_GIVEN
            ? ofBrokers(ServerSettings.NUM_PARTITIONS).orElse(NOT_GIVEN)
            : topic.partitions();
    count(0, partitions);
    plan.check(
        () ->
            admin
                .createTopic(
                    topic.name(),
                    knowsDefaults ? 1 : partitions,
                    topic.replicas(),
                    withNewDefaults(own),
                    true)
                .await());
    plan.noteTopic(
        topic.name().value(),
        new RetentionSteps(topic.name(), own, oldDefaults, newDefaults).after());
    List<String> lines = new ArrayList<>();
    lines.add(PARTITIONS + ": " + (partitions == NOT_GIVEN ? "(default)" : partitions));
    lines.add(REPLICAS + ": " + (topic.replicas() == NOT_GIVEN ? "(default)" : topic.replicas()));
    own.changes().forEach((name, value) -> lines.add(name + ": " + value));
    plan.add(
        Plan.Stage.TOPICS,
        topic.source(),
        "+ topic " + topic.name(),
        lines,
        () ->
            admin
                .createTopic(topic.name(), partitions, topic.replicas(), own.changes(), false)
                .await());
  }

  void change(Topic topic, TopicDetails present) {
    if (TopicsSection.holdsState(present)) {
      throw topic.source().invalid(topic.name() + " belongs to the server; leave it out");
    }
    SettingChanges own =
        plan.settings("topic " + topic.name(), present.settings(), withPinned(topic, present));
    if (topic.partitions() != NOT_GIVEN && topic.partitions() != present.partitions().size()) {
      addPartitions(topic, present, own);
    }
    if (topic.replicas() != NOT_GIVEN && topic.replicas() != TopicsSection.replicas(present)) {
      changeReplicas(topic, TopicsSection.replicas(present));
    }
    if (!own.isEmpty()) {
      changeSettings(topic, own);
    }
    noteOutcome(present.name(), own);
  }

  /** A topic's wanted settings, with those that the server stores by itself. */
  private Map<String, String> withPinned(Topic topic, TopicDetails present) {
    String tiered = TopicSettings.REMOTE_STORAGE_ENABLE.name();
    String policy = TopicSettings.CLEANUP_POLICY.name();
    Map<String, String> wanted = new HashMap<>(topic.settings());
    if ("true".equals(present.settings().get(tiered))
        && "true".equals(wanted.computeIfAbsent(tiered, absent -> "true"))) {
      wanted.computeIfAbsent(policy, present.settings()::get);
      wanted.computeIfAbsent(TopicSettings.REMOTE_BACKUP_ONLY.name(), present.settings()::get);
    }
    if (hasMarks) {
      return wanted;
    }
    // Until the upgrade to metadata version 16 is finished, the server would store these again.
    wanted.computeIfAbsent(TopicSettings.QUEUE_RETENTION_MS.name(), present.settings()::get);
    String index = TopicSettings.KEY_INDEX_ENABLE.name();
    if ("true"
            .equals(wanted.getOrDefault(index, plan.prunes() ? "" : present.settings().get(index)))
        && present.settings().entrySet().containsAll(TableRetention.UNLIMITED.entrySet())) {
      TableRetention.UNLIMITED.forEach(wanted::putIfAbsent);
    }
    return wanted;
  }

  /** Notes what new defaults delete from a topic that the file does not name. */
  void followDefaults(TopicDetails topic) {
    noteOutcome(topic.name(), new SettingChanges(topic.settings(), Map.of()));
  }

  private void noteOutcome(String topic, SettingChanges own) {
    RetentionSteps steps = new RetentionSteps(new TopicName(topic), own, oldDefaults, newDefaults);
    plan.noteTopic(topic, steps.after());
    if (knowsDefaults) {
      steps.losses().forEach(loss -> onDeletion(topic, "deletes " + loss));
    } else if (!own.ofRetention().stream().allMatch(own::keepsMore)) {
      onDeletion(topic, "may delete records; that depends on defaults that you may not describe");
    }
  }

  /** Notes a deletion of records, with a warning if the trash would not keep them. */
  private void onDeletion(String topic, String effect) {
    plan.addDeletion("topic " + topic + " " + effect);
    admin.previews().undoWarnings(new TopicName(topic)).await().forEach(plan::warn);
  }

  private void addPartitions(Topic topic, TopicDetails present, SettingChanges own) {
    YamlValue at = topic.source().require(PARTITIONS);
    int now = present.partitions().size();
    if (topic.partitions() < now) {
      throw at.invalid(
          "topic %s has %s partitions, and their number can only grow".formatted(topic.name(), now)
              + (now % (2L * Math.max(1, topic.partitions())) == 0
                  ? "; after a split, write %s here, or leave it out".formatted(now)
                  : ""));
    } else if (TopicSettings.of(present.settings()).get(TopicSettings.KEY_INDEX_ENABLE)) {
      throw at.invalid(
          "topic %s keeps its %s partitions while it has a key index; stop its writers, turn the index off, add the partitions, and turn it on again"
              .formatted(topic.name(), now));
    }
    requireNoMirror(topic);
    at.run(() -> count(now, topic.partitions()));
    RetentionSteps steps = new RetentionSteps(topic.name(), own, oldDefaults, newDefaults);
    boolean movesKeys =
        Stream.of(steps.before(), steps.after()).anyMatch(TieredTopics::isCompacted);
    if (movesKeys) {
      plan.onMovedKeys(topic.name());
    }
    // A key index that the same file turns on fixes the number, so this comes before any settings.
    Plan.Stage stage =
        topic.settings().containsKey(TopicSettings.KEY_INDEX_ENABLE.name())
            ? Plan.Stage.TOPICS_BEFORE_DEFAULTS
            : Plan.Stage.TOPICS;
    plan.add(
        stage,
        at,
        "~ topic " + topic.name(),
        List.of(
            SettingChanges.line(PARTITIONS, now, topic.partitions())
                + " (new records of a key may go to another partition)"),
        () -> admin.createPartitions(topic.name(), topic.partitions(), movesKeys).await());
  }

  private void changeReplicas(Topic topic, int now) {
    YamlValue at = topic.source().require(REPLICAS);
    at.run(() -> validate(admin, topic.name().value(), topic.replicas(), Map.of()));
    if (topic.replicas() < now) {
      plan.addDeletion(
          "topic %s deletes %s of the %s copies of each record"
              .formatted(topic.name(), now - topic.replicas(), now));
    }
    plan.add(
        Plan.Stage.TOPICS,
        at,
        "~ topic " + topic.name(),
        List.of(SettingChanges.line(REPLICAS, now, topic.replicas())),
        () -> admin.cluster().alterReplicationFactor(topic.name(), topic.replicas()).await());
  }

  private void changeSettings(Topic topic, SettingChanges own) {
    if (!Collections.disjoint(own.changes().keySet(), LinkImage.FOLLOWED_SETTINGS)) {
      requireNoMirror(topic);
    }
    validate(admin, topic.name().value(), 1, withNewDefaults(own));
    requireConfirmedEndOfTiering(topic, own);
    List<ChildPartition> children = admin.childPartitions(topic.name()).await();
    SplitObstacle.warningsAfterSplit(topic.name(), children, own.changes()).forEach(plan::warn);
    // The preview checks the caller's right, and the topic's protection against deletion.
    boolean deletesNow =
        !plan.check(() -> admin.previews().ofTopicSettings(topic.name(), own.changes()).await())
            .orElse(List.of())
            .isEmpty();
    // The broker also knows the settings that an ACL hides from the caller.
    if (deletesNow
        && knowsDefaults
        && new RetentionSteps(topic.name(), own, oldDefaults, oldDefaults).losses().isEmpty()) {
      onDeletion(topic.name().value(), "deletes records");
    }
    Plan.Stage stage =
        new RetentionSteps(topic.name(), own, oldDefaults, newDefaults)
            .safeStage()
            .orElseThrow(
                () ->
                    topic
                        .source()
                        .invalid(
                            "topic %s would lose records between the change of its settings and that of the defaults; first apply the values that keep more"
                                .formatted(topic.name())));
    plan.add(
        stage,
        topic.source(),
        "~ topic " + topic.name(),
        own.lines(),
        () -> admin.alterTopic(topic.name(), own.changes()).await());
  }

  private void requireConfirmedEndOfTiering(Topic topic, SettingChanges own) {
    SettingValues now = TopicSettings.of(own.before());
    SettingValues next = TieredTopics.afterChanges(topic.name(), now, own.changes(), newDefaults);
    if (knowsDefaults
        && now.get(TopicSettings.REMOTE_STORAGE_ENABLE)
        && !next.get(TopicSettings.REMOTE_STORAGE_ENABLE)
        && !next.get(TopicSettings.REMOTE_LOG_DELETE_ON_DISABLE)) {
      throw topic
          .source()
          .invalid(
              ("disabling tiered storage deletes the records of %s that only the object store"
                      + " has; confirm that with %s: true")
                  .formatted(topic.name(), TopicSettings.REMOTE_LOG_DELETE_ON_DISABLE));
    }
  }

  private void requireNoMirror(Topic topic) {
    if (admin.links().originOf(topic.name()).await().isPresent()) {
      throw topic
          .source()
          .invalid(
              "topic %s is a mirror, and follows its source; change the overrides of its link"
                  .formatted(topic.name()));
    }
  }

  /**
   * Has the broker check values. It does that only for a new topic, so the request names one that
   * does not exist. A caller who may not create it goes without this check.
   */
  static void validate(Admin admin, String prefix, int replicas, Map<String, String> settings) {
    TopicName unused = new TopicName("%.200s.checked-by-apply".formatted(prefix));
    try {
      admin.createTopic(unused, 1, replicas, settings, true).await();
    } catch (StreamException e) {
      if (!List.of(
              ErrorCode.TOPIC_AUTHORIZATION_FAILED,
              ErrorCode.TOPIC_ALREADY_EXISTS,
              ErrorCode.POLICY_VIOLATION)
          .contains(e.code())) {
        throw new StreamException(
            e.code(), String.valueOf(e.getMessage()).replace(unused.value(), prefix), e);
      }
    }
  }

  /** A topic's settings for a check by a broker that still has the old defaults. */
  private Map<String, String> withNewDefaults(SettingChanges own) {
    Map<String, String> all =
        new HashMap<>(
            SettingChanges.between(oldDefaults.given(), newDefaults.given(), false).changes());
    // As a default, it passes over the topics that cannot be tiered.
    all.remove(TopicSettings.REMOTE_STORAGE_ENABLE.name());
    all.putAll(own.after());
    return all;
  }

  private void count(int before, int after) {
    allPartitions += after - before;
    requireWithin(ServerSettings.MAX_PARTITIONS_PER_TOPIC, "topic", after);
    requireWithin(ServerSettings.MAX_PARTITIONS, "cluster", allPartitions);
  }

  private void requireWithin(Setting<Integer> limit, String holder, long partitions) {
    int most = ofBrokers(limit).orElse(Integer.MAX_VALUE);
    if (partitions > most) {
      throw new StreamException(
          ErrorCode.INVALID_PARTITIONS,
          "the %s would have %s partitions, expected at most %s (%s)"
              .formatted(holder, partitions, most, limit));
    }
  }

  private Optional<Integer> ofBrokers(Setting<Integer> setting) {
    return Optional.ofNullable(ofBrokers.get(setting.name())).map(setting::parse);
  }
}
