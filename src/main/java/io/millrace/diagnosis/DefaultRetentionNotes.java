package io.millrace.diagnosis;

import static io.millrace.diagnosis.Quantities.duration;
import static io.millrace.model.config.TopicSettings.QUEUE_RETENTION_MS;
import static io.millrace.model.config.TopicSettings.RETENTION_MS;

import io.millrace.diagnosis.Problem.Kind;
import io.millrace.model.Feature;
import io.millrace.model.config.LogSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TableRetention;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.ClusterImage;
import io.millrace.model.image.NodeSettings;
import io.millrace.model.image.TopicImage;
import io.millrace.model.system.ShellCommand;
import java.util.List;
import java.util.Optional;

/**
 * The notes on tables and queues of nodes that were given a default of retention.ms. Without one,
 * they would keep their rows and their jobs.
 */
public final class DefaultRetentionNotes {
  private static final String CAUSE =
      "Topic %s has no retention.ms of its own, and the nodes were given topic.defaults.retention.ms.";
  private static final String OR_REMOVE =
      " Alternatively, remove that default from the nodes' files and with 'millrace config unset'.";

  private DefaultRetentionNotes() {}

  /** The tables whose rows the default deletes, and those that await a confirmation of it. */
  public static List<Problem> ofTables(ClusterImage image, NodeSettings settings) {
    return !settings.topicDefaults().isGiven(RETENTION_MS)
        ? List.of()
        : image.topics().stream()
            .filter(topic -> topic.readOnlyMirror().isEmpty())
            .flatMap(topic -> ofTable(topic, settings).stream())
            .toList();
  }

  private static Optional<Problem> ofTable(TopicImage topic, NodeSettings settings) {
    SettingValues own = topic.settings();
    if (TableRetention.isAutomatic(own.given())) {
      SettingValues following = settings.ofTopic(topic.name(), own.with(TableRetention.DEFAULT));
      return TopicSettings.queueRetentionMs(following) < 0
          ? Optional.empty()
          : Optional.of(unconfirmed(topic, following.get(RETENTION_MS)));
    }
    return own.get(TopicSettings.KEY_INDEX_ENABLE) && expiresByDefault(topic, settings)
        ? Optional.of(rowsExpire(topic, settings.ofTopic(topic).get(RETENTION_MS)))
        : Optional.empty();
  }

  /**
   * The note on a queue that would have more time without the default. None is made during an
   * upgrade, since earlier releases would take it for a warning.
   */
  public static Optional<Problem> ofQueue(
      GroupStatus group, ClusterImage image, NodeSettings settings) {
    long waitMs = settings.get(LogSettings.QUEUE_AUTO_RETENTION_MS);
    if (!image.supports(Feature.AUTOMATIC_SETTINGS)) {
      return Optional.empty();
    }
    return group.queue().stream()
        .flatMap(each -> image.topic(each.partition().topic()).stream())
        .filter(topic -> topic.readOnlyMirror().isEmpty() && expiresByDefault(topic, settings))
        .filter(topic -> !topic.settings().isGiven(QUEUE_RETENTION_MS))
        .filter(topic -> settings.ofTopic(topic).get(RETENTION_MS) < waitMs)
        .findFirst()
        .map(
            topic ->
                jobsExpire(
                    group.groupId(), topic, settings.ofTopic(topic).get(RETENTION_MS), waitMs));
  }

  private static boolean expiresByDefault(TopicImage topic, NodeSettings settings) {
    return settings.topicDefaults().isGiven(RETENTION_MS)
        && !topic.settings().isGiven(RETENTION_MS)
        && TopicSettings.queueRetentionMs(settings.ofTopic(topic)) >= 0;
  }

  private static Problem rowsExpire(TopicImage topic, long retentionMs) {
    return new Problem(
        Kind.ROWS_EXPIRE,
        List.of("topic " + topic.name()),
        Problem.SINCE_SEEN,
        "Table %s loses each row that is not written for %s."
            .formatted(topic.name(), duration(retentionMs)),
        CAUSE.formatted(topic.name()),
        List.of(),
        "Set the table's retention.ms: -1 keeps its rows, and any value ends this note."
            + OR_REMOVE,
        alter(topic, "retention.ms=-1"),
        List.of(Resource.topic(topic.name().value())));
  }

  private static Problem jobsExpire(String queue, TopicImage topic, long retentionMs, long waitMs) {
    return new Problem(
        Kind.JOBS_EXPIRE,
        List.of("group " + queue),
        Problem.SINCE_SEEN,
        "Queue %s loses each job of topic %s that is not finished within %s."
            .formatted(queue, topic.name(), duration(retentionMs)),
        CAUSE.formatted(topic.name()),
        List.of(),
        "Set the topic's queue.retention.ms, up to which retention waits for queues; any value ends this note."
            + OR_REMOVE,
        alter(topic, QUEUE_RETENTION_MS.name() + "=" + waitMs),
        List.of(Resource.group(queue), Resource.topic(topic.name().value())));
  }

  private static Problem unconfirmed(TopicImage topic, long defaultMs) {
    return new Problem(
        Kind.TABLE_RETENTION_UNCONFIRMED,
        List.of("topic " + topic.name()),
        Problem.SINCE_SEEN,
        "Table %s keeps its rows for ever, although the default retention is %s."
            .formatted(topic.name(), duration(defaultMs)),
        "It got retention.ms=-1 automatically, while the nodes had no topic.defaults.retention.ms.",
        List.of(),
        "To keep its rows, set its retention.ms=-1 yourself. Otherwise confirm the default with"
            + " this command, which deletes records; --dry-run shows how many.",
        alter(topic, "retention.ms="),
        List.of(Resource.topic(topic.name().value())));
  }

  private static String alter(TopicImage topic, String setting) {
    return ShellCommand.of("millrace topic alter --config " + setting, topic.name().value());
  }
}
