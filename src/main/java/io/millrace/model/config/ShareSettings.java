package io.millrace.model.config;

import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** The settings of queues (share groups); groups can override those of {@link OwnShareSettings}. */
public final class ShareSettings {
  private static final int MAX_LOCK_MS = 43_200_000;
  private static final long MAX_BACKOFF_MS = 31_536_000_000L;
  private static final String BY_DURATION = "by_duration:";

  public static final Setting<Integer> GROUP_SHARE_SESSION_TIMEOUT_MS =
      Setting.integer("group.share.session.timeout.ms", 45_000, 1, Integer.MAX_VALUE)
          .doc(
              "Session timeout of share groups: a worker is removed after this long without a"
                  + " heartbeat.");
  public static final Setting<Integer> GROUP_SHARE_HEARTBEAT_INTERVAL_MS =
      Setting.integer("group.share.heartbeat.interval.ms", 5_000, 1, Integer.MAX_VALUE)
          .doc("Heartbeat interval of the workers in share groups.");
  public static final Setting<Integer> GROUP_SHARE_RECORD_LOCK_DURATION_MS =
      Setting.integer("group.share.record.lock.duration.ms", 30_000, 100, MAX_LOCK_MS)
          .doc("How long a worker has to acknowledge a record, or to renew its lock.");
  public static final Setting<Integer> GROUP_SHARE_DELIVERY_COUNT_LIMIT =
      Setting.integer("group.share.delivery.count.limit", 5, 1, 1_000)
          .doc("Maximum number of delivery attempts before a record becomes a dead letter.");
  public static final Setting<Integer> GROUP_SHARE_PARTITION_MAX_RECORD_LOCKS =
      Setting.integer("group.share.partition.max.record.locks", 2_000, 1, 10_000)
          .doc("Maximum number of record locks per partition for each share group.");
  public static final Setting<Boolean> GROUP_SHARE_RENEW_ACKNOWLEDGE_ENABLE =
      Setting.bool("group.share.renew.acknowledge.enable", true)
          .doc("Whether workers may renew their locks.");
  public static final Setting<String> GROUP_SHARE_AUTO_OFFSET_RESET =
      Setting.text("group.share.auto.offset.reset", "latest")
          .restricted(
              "latest, earliest, or a duration such as by_duration:PT1H", ShareSettings::isStart)
          .doc(
              "Where a queue starts in a topic. Unless this is set, queues that Millrace's own clients and commands create store earliest.");
  public static final Setting<IsolationLevel> GROUP_SHARE_ISOLATION_LEVEL =
      Setting.choice("group.share.isolation.level", IsolationLevel.READ_UNCOMMITTED)
          .inAnyCase()
          .doc(
              "Whether workers get the records of open and aborted transactions. Unless this is set, Millrace's own queues store read_committed.");
  public static final Setting<Order> GROUP_SHARE_ORDER =
      Setting.choice("group.share.order", Order.NONE)
          .inAnyCase()
          .doc(
              "With key, the records of a key go to one worker at a time, in the order of their partition.");
  public static final Setting<Integer> GROUP_SHARE_KEY_WINDOW =
      Setting.integer("group.share.key.window", 100_000, 1, 10_000_000)
          .doc(
              "Number of unfinished records per partition that key ordering scans for unblocked"
                  + " keys.");
  public static final Setting<Long> GROUP_SHARE_RETRY_BACKOFF_MS =
      Setting.longInteger("group.share.retry.backoff.ms", 0, 0, MAX_BACKOFF_MS)
          .doc("Backoff before a released record is redelivered; it doubles with each attempt.");
  public static final Setting<Long> GROUP_SHARE_RETRY_BACKOFF_MAX_MS =
      Setting.longInteger("group.share.retry.backoff.max.ms", 3_600_000, 0, MAX_BACKOFF_MS)
          .doc("Upper limit of the exponential backoff that starts at share.retry.backoff.ms.");
  public static final Setting<Boolean> GROUP_SHARE_SCHEDULE_ENABLE =
      Setting.bool("group.share.schedule.enable", false)
          .doc(
              "Whether a record with the header deliver-at waits until that time. Unless this is set, Millrace's own queues store true.");
  public static final Setting<Integer> GROUP_SHARE_MAX_SIZE =
      Setting.integer("group.share.max.size", 1_000, 1, 100_000)
          .doc("Maximum number of members of a share group.");
  public static final Setting<Integer> GROUP_SHARE_MAX_SHARE_SESSIONS =
      Setting.integer("group.share.max.share.sessions", 2_000, 1, 1_000_000)
          .doc("Maximum number of Kafka share consumers that fetch from this node.");
  public static final Setting<Long> SHARE_STATE_MAX_BYTES =
      Setting.longInteger("share.state.max.bytes", 67_108_864, 1_024, Long.MAX_VALUE)
          .doc(
              "Heap for queue state, within state.memory.bytes; at the limit, queues with large"
                  + " state stop reading new records.");
  public static final Setting<Long> SHARE_READ_CACHE_BYTES =
      Setting.longInteger("share.read.cache.bytes", 16_777_216, 1_024, Long.MAX_VALUE)
          .doc(
              "Heap for old batches whose records workers take a few at a time; at the limit, each"
                  + " fetch reads its batch again.");
  public static final Setting<Long> SHARE_DEAD_LETTERS_MAX_BYTES =
      Setting.longInteger("share.dead.letters.max.bytes", 2_097_152, 1_024, Long.MAX_VALUE)
          .doc(
              "Heap for tracking a queue's dead letters in one partition; beyond it, the oldest"
                  + " cannot be redelivered.");
  public static final Setting<Integer> SHARE_COORDINATOR_STATE_TOPIC_NUM_PARTITIONS =
      Setting.integer("share.coordinator.state.topic.num.partitions", 50, 1, 10_000)
          .doc(
              "Number of partitions of __share_group_state when it is created; each has one coordinator.");
  public static final Setting<Integer> SHARE_COORDINATOR_STATE_TOPIC_REPLICATION_FACTOR =
      Setting.integerOrAuto("share.coordinator.state.topic.replication.factor", Short.MAX_VALUE)
          .doc(
              "Replication factor of __share_group_state when it is created; auto: as for other"
                  + " topics.");
  public static final Setting<Integer> SHARE_COORDINATOR_STATE_TOPIC_MIN_ISR =
      Setting.integerOrAuto("share.coordinator.state.topic.min.isr", Short.MAX_VALUE)
          .doc(
              "The min.insync.replicas of __share_group_state when it is created; auto for that of other topics.");
  public static final Setting<Integer> SHARE_COORDINATOR_STATE_TOPIC_SEGMENT_BYTES =
      Setting.integer(
              "share.coordinator.state.topic.segment.bytes", 8_388_608, 1_024, Integer.MAX_VALUE)
          .doc("Segment size of __share_group_state when it is created.");
  public static final Setting<Boolean> ERRORS_DEADLETTERQUEUE_AUTO_CREATE_TOPICS_ENABLE =
      Setting.bool("errors.deadletterqueue.auto.create.topics.enable", false)
          .doc("Whether a group's dead-letter topic is created with its first dead letter.");
  public static final Setting<String> ERRORS_DEADLETTERQUEUE_TOPIC_NAME_PREFIX =
      Setting.text("errors.deadletterqueue.topic.name.prefix", "dlq.")
          .doc("Required name prefix of automatically created dead-letter topics.");

  static final List<Setting<?>> ALL = Setting.constantsOf(ShareSettings.class);

  private ShareSettings() {}

  /** The records of transactions that a queue delivers. */
  public enum IsolationLevel {
    READ_UNCOMMITTED,
    READ_COMMITTED;

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** The order in which a queue delivers records. */
  public enum Order {
    NONE,
    KEY
  }

  private static boolean isStart(String text) {
    try {
      return age(text)
          .map(age -> !age.isNegative() && age.toDays() < Integer.MAX_VALUE)
          .orElseGet(() -> text.equals("latest") || text.equals("earliest"));
    } catch (DateTimeParseException e) {
      return false;
    }
  }

  /**
   * The age of the first record by a value of {@code share.auto.offset.reset}; empty for latest and
   * earliest.
   */
  public static Optional<Duration> age(String start) {
    return start.startsWith(BY_DURATION)
        ? Optional.of(Duration.parse(start.substring(BY_DURATION.length())))
        : Optional.empty();
  }
}
