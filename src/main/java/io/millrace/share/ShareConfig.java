package io.millrace.share;

import io.millrace.model.Isolation;
import io.millrace.model.TopicName;
import io.millrace.model.config.OwnShareSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.ShareSettings;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * The settings of a queue at one time.
 *
 * @param start the value of {@code share.auto.offset.reset}; empty unless it is set
 */
public record ShareConfig(
    int lockMs,
    int deliveryLimit,
    int maxLocks,
    boolean renews,
    Optional<String> start,
    Isolation isolation,
    boolean isByKey,
    int keyWindow,
    long backoffMs,
    long maxBackoffMs,
    boolean schedules,
    Optional<TopicName> deadLetterTopic,
    boolean copiesDeadLetters) {

  /**
   * @param group the group's settings, with the broker's where it has none
   */
  public static ShareConfig of(SettingValues group) {
    return new ShareConfig(
        group.get(OwnShareSettings.RECORD_LOCK_DURATION_MS),
        group.get(OwnShareSettings.DELIVERY_COUNT_LIMIT),
        group.get(OwnShareSettings.PARTITION_MAX_RECORD_LOCKS),
        group.get(OwnShareSettings.RENEW_ACKNOWLEDGE_ENABLE),
        Optional.of(group.get(OwnShareSettings.AUTO_OFFSET_RESET))
            .filter(value -> group.isGiven(OwnShareSettings.AUTO_OFFSET_RESET)),
        group.get(OwnShareSettings.ISOLATION_LEVEL) == ShareSettings.IsolationLevel.READ_COMMITTED
            ? Isolation.COMMITTED
            : Isolation.UNCOMMITTED,
        group.get(OwnShareSettings.ORDER) == ShareSettings.Order.KEY,
        group.get(OwnShareSettings.KEY_WINDOW),
        group.get(OwnShareSettings.RETRY_BACKOFF_MS),
        group.get(OwnShareSettings.RETRY_BACKOFF_MAX_MS),
        group.get(OwnShareSettings.SCHEDULE_ENABLE),
        Optional.of(group.get(OwnShareSettings.DEAD_LETTER_TOPIC))
            .filter(name -> !name.isEmpty())
            .map(TopicName::new),
        group.get(OwnShareSettings.DEAD_LETTER_COPY));
  }

  /** Whether records are parsed before they are given out. */
  boolean parses() {
    return isByKey || schedules;
  }

  /** The delay after the delivery with this count was released. */
  long retryDelayMs(int deliveryCount) {
    long mostMs = Math.max(backoffMs, maxBackoffMs);
    return (long) Math.min((double) mostMs, Math.scalb((double) backoffMs, deliveryCount - 1));
  }

  /**
   * The number of records that a worker gets together if they were delivered so often. It shrinks
   * from half of the limit on, so that one record that kills its workers does not use up the
   * attempts of its neighbours.
   *
   * @return empty for any number
   */
  OptionalInt portion(int deliveryCount, int maxRecords) {
    int half = (deliveryLimit + 1) / 2;
    if (deliveryCount < half) {
      return OptionalInt.empty();
    }
    boolean isLast = deliveryCount + 1 >= deliveryLimit;
    int halvings = Math.min(Integer.SIZE - 1, deliveryCount - half + 1);
    return OptionalInt.of(isLast ? 1 : Math.max(1, maxRecords >> halvings));
  }
}
