package io.millrace.model.config;

import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The settings that a single group can override, under Kafka's names; without a value of its own
 * the broker's of the same name with {@code group.} before it applies.
 */
public final class OwnGroupSettings {
  public static final Setting<Integer> CONSUMER_SESSION_TIMEOUT_MS =
      GroupSettings.GROUP_CONSUMER_SESSION_TIMEOUT_MS.renamed("consumer.session.timeout.ms");
  public static final Setting<Integer> CONSUMER_HEARTBEAT_INTERVAL_MS =
      GroupSettings.GROUP_CONSUMER_HEARTBEAT_INTERVAL_MS.renamed("consumer.heartbeat.interval.ms");
  public static final Setting<Integer> STREAMS_SESSION_TIMEOUT_MS =
      GroupSettings.GROUP_STREAMS_SESSION_TIMEOUT_MS.renamed("streams.session.timeout.ms");
  public static final Setting<Integer> STREAMS_HEARTBEAT_INTERVAL_MS =
      GroupSettings.GROUP_STREAMS_HEARTBEAT_INTERVAL_MS.renamed("streams.heartbeat.interval.ms");
  public static final Setting<Integer> STREAMS_NUM_STANDBY_REPLICAS =
      GroupSettings.GROUP_STREAMS_NUM_STANDBY_REPLICAS.renamed("streams.num.standby.replicas");
  public static final Setting<Integer> STREAMS_INITIAL_REBALANCE_DELAY_MS =
      GroupSettings.GROUP_STREAMS_INITIAL_REBALANCE_DELAY_MS.renamed(
          "streams.initial.rebalance.delay.ms");

  private static final List<Setting<?>> USED_BY_READERS =
      List.of(
          CONSUMER_SESSION_TIMEOUT_MS,
          CONSUMER_HEARTBEAT_INTERVAL_MS,
          STREAMS_SESSION_TIMEOUT_MS,
          STREAMS_HEARTBEAT_INTERVAL_MS,
          STREAMS_NUM_STANDBY_REPLICAS,
          STREAMS_INITIAL_REBALANCE_DELAY_MS);

  private static final Setting<Integer> CONSUMER_ASSIGNMENT_INTERVAL_MS =
      Setting.integer("consumer.assignment.interval.ms", 1_000, 0, 15_000)
          .doc("Minimum time between two assignments.");
  private static final Setting<Boolean> CONSUMER_ASSIGNOR_OFFLOAD_ENABLE =
      Setting.bool("consumer.assignor.offload.enable", true)
          .doc("Whether partitions are assigned in the background.");

  /**
   * Those without a public constant are of Kafka and have no effect here, but applications and
   * tools set them. Their limits are those that Kafka has by default.
   */
  private static final List<Setting<?>> OF_READERS =
      List.of(
          CONSUMER_SESSION_TIMEOUT_MS,
          CONSUMER_HEARTBEAT_INTERVAL_MS,
          CONSUMER_ASSIGNMENT_INTERVAL_MS,
          CONSUMER_ASSIGNOR_OFFLOAD_ENABLE,
          Setting.longInteger("streams.acceptable.recovery.lag", 10_000, 0, Long.MAX_VALUE)
              .doc("Maximum lag of a task's state at which a client may take over the task."),
          Setting.integer("streams.assignment.interval.ms", 1_000, 0, 15_000)
              .doc("Minimum time between two assignments."),
          Setting.text("streams.assignor.name", "sticky")
              .restricted("sticky", "sticky"::equals)
              .doc("Assigns tasks to members."),
          Setting.bool("streams.assignor.offload.enable", true)
              .doc("Whether tasks are assigned in the background."),
          STREAMS_HEARTBEAT_INTERVAL_MS,
          STREAMS_INITIAL_REBALANCE_DELAY_MS,
          STREAMS_NUM_STANDBY_REPLICAS,
          Setting.integer("streams.num.warmup.replicas", 2, 0, 20)
              .doc(
                  "Maximum number of warm-up replicas, which restore a task's state before it"
                      + " moves."),
          Setting.list("streams.rack.aware.assignment.tags", List.of())
              .restricted("comma-separated, each once", OwnGroupSettings::areDistinct)
              .doc("Client tags used to spread standby replicas."),
          STREAMS_SESSION_TIMEOUT_MS,
          Setting.integer("streams.task.offset.interval.ms", 60_000, 15_000, Integer.MAX_VALUE)
              .doc("Interval at which members report the progress of state restoration."));

  private static final SettingValues NONE =
      SettingValues.of(
          Stream.concat(OF_READERS.stream(), OwnShareSettings.ALL.stream()).toList(), Map.of());

  private OwnGroupSettings() {}

  private static boolean areDistinct(List<String> words) {
    return Set.copyOf(words).size() == words.size();
  }

  /** The settings of a group without any value of its own. */
  public static SettingValues none() {
    return NONE;
  }

  /** Tells whether a setting is one of Kafka's that is stored, but has no effect here. */
  public static boolean isOnlyStored(String name) {
    Stream<Setting<?>> ofReaders =
        OF_READERS.stream().filter(setting -> !USED_BY_READERS.contains(setting));
    return Stream.concat(ofReaders, OwnShareSettings.ONLY_STORED.stream())
        .anyMatch(setting -> setting.name().equals(name));
  }

  /** The name of the broker setting that applies to groups without a value of their own. */
  public static String brokerWide(Setting<?> setting) {
    return "group." + setting.name();
  }

  /** The defaults among a broker's settings, as the settings of a group. */
  public static SettingValues defaults(SettingValues broker) {
    Map<String, String> merged = new HashMap<>();
    for (Setting<?> setting : NONE.settings()) {
      String given = broker.given().get(brokerWide(setting));
      if (given != null) {
        merged.put(setting.name(), given);
      }
    }
    return NONE.onlyWith(merged);
  }

  /**
   * Checks values that depend on each other.
   *
   * @param effective the group's, with the broker's where it has none
   * @throws StreamException INVALID_CONFIG if members would time out between two heartbeats
   */
  public static void check(SettingValues effective) {
    checkLonger(effective, CONSUMER_SESSION_TIMEOUT_MS, CONSUMER_HEARTBEAT_INTERVAL_MS);
    checkLonger(effective, STREAMS_SESSION_TIMEOUT_MS, STREAMS_HEARTBEAT_INTERVAL_MS);
    checkLonger(
        effective, OwnShareSettings.SESSION_TIMEOUT_MS, OwnShareSettings.HEARTBEAT_INTERVAL_MS);
  }

  private static void checkLonger(
      SettingValues values, Setting<Integer> timeout, Setting<Integer> interval) {
    if (values.get(timeout) <= values.get(interval)) {
      throw new StreamException(
          ErrorCode.INVALID_CONFIG,
          "%s would be %s, expected more than %s, which is %s"
              .formatted(timeout, values.get(timeout), interval, values.get(interval)));
    }
  }
}
