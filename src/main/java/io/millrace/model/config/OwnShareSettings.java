package io.millrace.model.config;

import io.millrace.model.TopicName;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The settings of a single queue, which are a part of {@link OwnGroupSettings}. */
public final class OwnShareSettings {
  public static final Setting<Integer> SESSION_TIMEOUT_MS =
      own(ShareSettings.GROUP_SHARE_SESSION_TIMEOUT_MS);
  public static final Setting<Integer> HEARTBEAT_INTERVAL_MS =
      own(ShareSettings.GROUP_SHARE_HEARTBEAT_INTERVAL_MS);
  public static final Setting<Integer> RECORD_LOCK_DURATION_MS =
      own(ShareSettings.GROUP_SHARE_RECORD_LOCK_DURATION_MS);
  public static final Setting<Integer> DELIVERY_COUNT_LIMIT =
      own(ShareSettings.GROUP_SHARE_DELIVERY_COUNT_LIMIT);
  public static final Setting<Integer> PARTITION_MAX_RECORD_LOCKS =
      own(ShareSettings.GROUP_SHARE_PARTITION_MAX_RECORD_LOCKS);
  public static final Setting<Boolean> RENEW_ACKNOWLEDGE_ENABLE =
      own(ShareSettings.GROUP_SHARE_RENEW_ACKNOWLEDGE_ENABLE);
  public static final Setting<String> AUTO_OFFSET_RESET =
      own(ShareSettings.GROUP_SHARE_AUTO_OFFSET_RESET);
  public static final Setting<ShareSettings.IsolationLevel> ISOLATION_LEVEL =
      own(ShareSettings.GROUP_SHARE_ISOLATION_LEVEL);
  public static final Setting<ShareSettings.Order> ORDER = own(ShareSettings.GROUP_SHARE_ORDER);
  public static final Setting<Integer> KEY_WINDOW = own(ShareSettings.GROUP_SHARE_KEY_WINDOW);
  public static final Setting<Long> RETRY_BACKOFF_MS =
      own(ShareSettings.GROUP_SHARE_RETRY_BACKOFF_MS);
  public static final Setting<Long> RETRY_BACKOFF_MAX_MS =
      own(ShareSettings.GROUP_SHARE_RETRY_BACKOFF_MAX_MS);
  public static final Setting<Boolean> SCHEDULE_ENABLE =
      own(ShareSettings.GROUP_SHARE_SCHEDULE_ENABLE);

  public static final Setting<String> DEAD_LETTER_TOPIC =
      Setting.text("errors.deadletterqueue.topic.name", "")
          .restricted(
              "the name of a topic that does not begin with __",
              name -> name.isEmpty() || (TopicName.isValid(name) && !name.startsWith("__")))
          .doc(
              "Topic to which dead letters are copied; without one they stay only in their own topic.");
  public static final Setting<Boolean> DEAD_LETTER_COPY =
      Setting.bool("errors.deadletterqueue.copy.record.enable", true)
          .doc(
              "Whether a dead letter includes the original record's key, value and headers, or"
                  + " only refers to it.");

  public static final Setting<List<String>> AUTOMATIC =
      Setting.list("share.automatic.settings", List.of())
          .doc("The defaults that the queue has stored itself, and that nobody has set since.");

  /** A setting of Kafka that has no effect here. */
  public static final Setting<Integer> ASSIGNMENT_INTERVAL_MS =
      Setting.integer("share.assignment.interval.ms", 1_000, 0, 15_000)
          .doc("Minimum time between two assignments.");

  /** A setting of Kafka that has no effect here. */
  public static final Setting<Boolean> ASSIGNOR_OFFLOAD_ENABLE =
      Setting.bool("share.assignor.offload.enable", true)
          .doc("Whether partitions are assigned in the background.");

  /** The end of the group and of the transactional id that requeue a queue's dead letters. */
  public static final String REQUEUE_SUFFIX = ".requeue";

  /**
   * The settings with which a queue runs every job, and only those that are due and committed. The
   * defaults of the settings themselves are Kafka's.
   */
  public static final Map<String, String> OF_NEW_QUEUES =
      Map.of(
          AUTO_OFFSET_RESET.name(), "earliest",
          ISOLATION_LEVEL.name(), "read_committed",
          SCHEDULE_ENABLE.name(), "true");

  static final List<Setting<?>> ALL = Setting.constantsOf(OwnShareSettings.class);
  static final List<Setting<?>> ONLY_STORED =
      List.of(ASSIGNMENT_INTERVAL_MS, ASSIGNOR_OFFLOAD_ENABLE);

  private OwnShareSettings() {}

  /** Those of {@link #OF_NEW_QUEUES} that neither the group nor the broker has been given. */
  public static Map<String, String> missingOfNewQueues(SettingValues inForce) {
    Map<String, String> missing = new HashMap<>(OF_NEW_QUEUES);
    missing.keySet().removeAll(inForce.given().keySet());
    return missing;
  }

  private static <T> Setting<T> own(Setting<T> ofBroker) {
    return ofBroker.renamed(ofBroker.name().substring("group.".length()));
  }
}
