package io.millrace.cli.topic;

import static io.millrace.model.config.TopicSettings.FLUSH_MODE;
import static io.millrace.model.config.TopicSettings.MESSAGE_ID_WINDOW_MS;
import static io.millrace.model.config.TopicSettings.TICKET_SUBJECT_HEADER;

import io.millrace.cli.common.AdminSession;
import io.millrace.client.Admin;
import io.millrace.client.SettingsAdmin;
import io.millrace.client.TopicDetails;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import io.millrace.model.TopicName;
import io.millrace.model.config.BrokerSettings;
import io.millrace.model.config.RetentionChange;
import io.millrace.model.config.Setting;
import io.millrace.model.config.SettingSource;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.SettingsReport;
import io.millrace.model.config.TableRetention;
import io.millrace.model.config.TopicDefaults;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.config.TopicSettings.FlushMode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The check of {@code topic create --if-not-exists} that a topic has at least what was asked for. A
 * client's first request may have created it, with the defaults.
 */
final class ExistingTopic {
  /**
   * The features and protections that an application relies on. Tuning is the operator's matter.
   */
  private static final List<Setting<Boolean>> SWITCHES =
      List.of(
          TopicSettings.DELETION_PROTECTION,
          TopicSettings.KEY_INDEX_ENABLE,
          TopicSettings.KEY_HISTORY_ENABLE,
          TopicSettings.ERASURE_ENABLE,
          TopicSettings.PRESENCE_ENABLE,
          TopicSettings.OUTPUT_ENABLE,
          TopicSettings.REMOTE_STORAGE_ENABLE,
          TopicSettings.DEAD_LETTERS,
          TopicSettings.VALIDATE_RECORDS,
          TopicSettings.KEY_SCHEMA_VALIDATION,
          TopicSettings.VALUE_SCHEMA_VALIDATION);

  private ExistingTopic() {}

  /**
   * @param partitions -1 if none were asked for
   * @return a warning if the caller may not see enough to compare
   * @throws StreamException TOPIC_ALREADY_EXISTS if it has fewer partitions, retains less, or lacks
   *     a feature or a protection
   */
  static Optional<String> check(
      Admin admin, TopicName name, int partitions, Map<String, String> asked)
      throws InterruptedException {
    if (partitions < 0 && asked.isEmpty()) {
      return Optional.empty();
    }
    TopicDetails topic;
    try {
      topic = AdminSession.await(admin.describeTopics(List.of(name))).get(0);
    } catch (StreamException e) {
      // The second: it was created a moment ago, through another node.
      if (e.code() != ErrorCode.TOPIC_AUTHORIZATION_FAILED
          && e.code() != ErrorCode.UNKNOWN_TOPIC_OR_PARTITION) {
        throw e;
      }
      return Optional.of("warning: the existing topic was not compared: " + e.getMessage());
    }
    List<String> lacks = new ArrayList<>();
    if (topic.partitions().size() < partitions) {
      lacks.add("it has %s of the %s partitions".formatted(topic.partitions().size(), partitions));
    }
    SettingValues own = TopicSettings.of(known(topic.settings()));
    SettingValues wanted = own.with(known(asked));
    Optional<String> warning = Optional.empty();
    if (!wanted.equals(own)) {
      Optional<SettingValues> defaults = defaults(admin);
      if (defaults.isPresent() || own.given().keySet().containsAll(wanted.given().keySet())) {
        SettingValues common = defaults.orElse(TopicSettings.of(Map.of()));
        int replicas = topic.partitions().getFirst().replicas().size();
        lacks.addAll(losses(wanted, own, common));
        lacks.addAll(weaker(wanted.orElse(common), own.orElse(common), replicas));
      } else {
        warning =
            Optional.of(
                "warning: the settings of '%s' were not compared, since you may not describe the cluster's settings"
                    .formatted(name));
      }
    }
    if (!lacks.isEmpty()) {
      throw new StreamException(
          ErrorCode.TOPIC_ALREADY_EXISTS,
          "topic '%s' exists, but %s; change it with 'millrace topic alter %s'"
              .formatted(name, String.join(", and ", lacks), name));
    }
    return warning;
  }

  /** The brokers may be of a later release. */
  private static Map<String, String> known(Map<String, String> settings) {
    Map<String, String> known = new HashMap<>(settings);
    known.keySet().retainAll(TopicSettings.all().stream().map(each -> each.name()).toList());
    return known;
  }

  /** The given defaults of topics; empty for a caller who may not see them. */
  private static Optional<SettingValues> defaults(Admin admin) throws InterruptedException {
    return AdminSession.unless(
            ErrorCode.CLUSTER_AUTHORIZATION_FAILED,
            admin.settings().describe(SettingsAdmin.CLUSTER, List.of()))
        .map(
            report -> {
              Map<String, String> given = new HashMap<>();
              for (SettingsReport.Entry entry : report.settings()) {
                entry.values().stream()
                    .filter(value -> value.source() != SettingSource.DEFAULT)
                    .forEach(value -> given.putIfAbsent(entry.name(), value.text()));
              }
              given
                  .keySet()
                  .removeIf(
                      each ->
                          !each.startsWith("topic.defaults.")
                              || BrokerSettings.named(each).isEmpty());
              return TopicDefaults.of(BrokerSettings.of(given));
            });
  }

  private static List<String> weaker(SettingValues wanted, SettingValues own, int replicas) {
    List<Setting<?>> weaker = new ArrayList<>();
    SWITCHES.stream().filter(each -> wanted.get(each) && !own.get(each)).forEach(weaker::add);
    if (wanted.get(MESSAGE_ID_WINDOW_MS) > own.get(MESSAGE_ID_WINDOW_MS)) {
      weaker.add(MESSAGE_ID_WINDOW_MS);
    }
    long jobsKeptMs = TopicSettings.queueRetentionMs(own);
    if (jobsKeptMs >= 0 && wanted.get(TopicSettings.QUEUE_RETENTION_MS) > jobsKeptMs) {
      weaker.add(TopicSettings.QUEUE_RETENTION_MS);
    }
    if (TopicSettings.minInSyncReplicas(wanted, replicas)
        > TopicSettings.minInSyncReplicas(own, replicas)) {
      weaker.add(TopicSettings.MIN_INSYNC_REPLICAS);
    }
    if (wanted.get(FLUSH_MODE) == FlushMode.ACK && own.get(FLUSH_MODE) != FlushMode.ACK) {
      weaker.add(FLUSH_MODE);
    }
    String header = wanted.get(TICKET_SUBJECT_HEADER);
    if (!header.isEmpty() && !header.equals(own.get(TICKET_SUBJECT_HEADER))) {
      weaker.add(TICKET_SUBJECT_HEADER);
    }
    return weaker.stream()
        .map(each -> "it lacks %s=%s".formatted(each.name(), wanted.given().get(each.name())))
        .toList();
  }

  private static List<String> losses(
      SettingValues wanted, SettingValues own, SettingValues defaults) {
    RetentionChange change =
        RetentionChange.between(
            TableRetention.completed(wanted.orElse(defaults)),
            TableRetention.completed(own.orElse(defaults)));
    List<String> losses = new ArrayList<>();
    if (change.maxAgeMs() >= 0) {
      losses.add("it retains records for only %s ms".formatted(change.maxAgeMs()));
    }
    if (change.maxBytes() >= 0) {
      losses.add("it retains only %s bytes in a partition".formatted(change.maxBytes()));
    }
    if (change.compacts()) {
      losses.add("compaction removes its records sooner");
    }
    return losses;
  }
}
