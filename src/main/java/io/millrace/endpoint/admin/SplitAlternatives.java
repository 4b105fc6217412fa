package io.millrace.endpoint.admin;

import io.millrace.model.TopicName;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TieredTopics;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.SplitObstacle;
import io.millrace.model.image.TopicImage;
import io.millrace.model.system.ShellCommand;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The other ways to more partitions, for a topic whose split is refused. Each text ends with one
 * command line in quotes.
 *
 * @param values the topic's settings in force
 * @param showsSettings whether the user may see them; otherwise the commands have placeholders
 */
record SplitAlternatives(TopicImage topic, SettingValues values, boolean showsSettings) {
  /** The length of a topic's name, less the room for a suffix. */
  private static final int MAX_STEM_CHARS = 240;

  /** The settings that a copy gets after its records, which are old and name another subject. */
  private static final Set<String> CHECKS_OF_NEW_RECORDS =
      Set.of(
          TopicSettings.KEY_SCHEMA_VALIDATION.name(),
          TopicSettings.VALUE_SCHEMA_VALIDATION.name(),
          TopicSettings.MESSAGE_TIMESTAMP_BEFORE_MAX_MS.name());

  String around(SplitObstacle obstacle) {
    return switch (obstacle) {
      case STATE -> "Its partition count cannot change";
      case MIRROR ->
          "Split the topic in the source cluster. The mirror follows, but its readers can get a key's new records before its old ones. Or end the mirroring first: '%s'"
              .formatted(
                  ShellCommand.of(
                      "millrace link promote --topic=" + topic.name(),
                      topic.readOnlyMirror().orElseThrow().link()));
      case PRESENCE ->
          "Move its clients to a topic with more partitions: '%s'".formatted(create(name -> true));
      case KEY_INDEX ->
          "You can add partitions for new keys, if no Kafka producer writes to it. Existing keys stay in their partitions, so this cannot help a fixed set of keys. Lookups and new tables are refused while the index is off. Stop its writers, and run: '%s && %s; %s'"
              .formatted(
                  alter("--config key.index.enable=false"),
                  addPartitions(),
                  alter("--config key.index.enable=true"));
      case COMPACTION ->
          "Copy it, and move its clients to the copy. The copy has no group offsets, ACLs or schemas of its own, and librdkafka must write to it with partitioner=murmur2_random. Stop the writers, and run: '%s'"
              .formatted(copy());
      case MESSAGE_IDS -> {
        String window = "--config " + TopicSettings.MESSAGE_ID_WINDOW_MS.name() + "=";
        Object present = showsSettings ? values.get(TopicSettings.MESSAGE_ID_WINDOW_MS) : "MS";
        yield "Stop the writers that use ids, and run: '%s && %s; %s'"
            .formatted(alter(window + 0), split(""), alter(window + present));
      }
    };
  }

  String aroundOrderedQueue() {
    return "Stop the producers, wait until 'millrace queue list' shows no backlog, and run: '%s'"
        .formatted(addPartitions());
  }

  String byForce() {
    return "If that is acceptable, force the split: '%s'".formatted(split(" --force"));
  }

  private String split(String options) {
    return command("topic split --from " + topic.partitions().size() + options);
  }

  private String addPartitions() {
    return alter(
        "--partitions " + doubled() + (TieredTopics.isCompacted(values) ? " --force" : ""));
  }

  private String alter(String options) {
    return command("topic alter " + options);
  }

  private String command(String words) {
    return ShellCommand.of("millrace " + words, topic.name().value());
  }

  private String copy() {
    String line =
        "%s && %s | %s"
            .formatted(
                create(name -> !CHECKS_OF_NEW_RECORDS.contains(name)),
                command("consume --format json"),
                ShellCommand.of("millrace produce --input records", successor()));
    String checks = showsSettings ? configOptions(CHECKS_OF_NEW_RECORDS::contains) : "";
    return checks.isEmpty()
        ? line
        : line + " && " + ShellCommand.of("millrace topic alter" + checks, successor());
  }

  private String create(Predicate<String> takesSetting) {
    StringBuilder line = new StringBuilder("millrace topic create --partitions " + doubled());
    if (!topic.replicationGrows()) {
      line.append(" --replication-factor ")
          .append(topic.partitions().get(0).targetReplicas().size());
    }
    line.append(showsSettings ? configOptions(takesSetting) : " --config NAME=VALUE");
    return ShellCommand.of(line.toString(), successor());
  }

  private String configOptions(Predicate<String> takesSetting) {
    return new TreeMap<>(topic.settings().given())
        .entrySet().stream()
            .filter(each -> takesSetting.test(each.getKey()))
            .filter(each -> !each.getKey().equals(TopicSettings.AUTOMATIC.name()))
            .map(each -> " --config " + ShellCommand.quoted(each.getKey() + "=" + each.getValue()))
            .collect(Collectors.joining());
  }

  private String successor() {
    TopicName name = topic.name();
    return name.value().substring(0, Math.min(name.value().length(), MAX_STEM_CHARS))
        + "-"
        + doubled();
  }

  private int doubled() {
    return 2 * topic.partitions().size();
  }
}
