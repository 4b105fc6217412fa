package io.millrace.model.config;

import java.util.List;

/** The settings of consumer groups, in both protocols, and of their committed offsets. */
public final class GroupSettings {
  public static final Setting<Integer> GROUP_MIN_SESSION_TIMEOUT_MS =
      Setting.integer("group.min.session.timeout.ms", 6_000, 1, Integer.MAX_VALUE)
          .doc("Minimum session timeout of a member of a classic group.");
  public static final Setting<Integer> GROUP_MAX_SESSION_TIMEOUT_MS =
      Setting.integer("group.max.session.timeout.ms", 1_800_000, 1, Integer.MAX_VALUE)
          .doc("Maximum session timeout of a member of a classic group.");
  public static final Setting<Integer> GROUP_INITIAL_REBALANCE_DELAY_MS =
      Setting.integer("group.initial.rebalance.delay.ms", 3_000, 0, Integer.MAX_VALUE)
          .doc(
              "How long an empty classic group waits for more members before its first"
                  + " assignment.");
  public static final Setting<Integer> GROUP_NEW_MEMBER_JOIN_TIMEOUT_MS =
      Setting.integer("group.new.member.join.timeout.ms", 300_000, 1, Integer.MAX_VALUE)
          .doc(
              "How long a new classic member that sends nothing is kept while it waits for a"
                  + " rebalance.");
  public static final Setting<Integer> GROUP_MAX_SIZE =
      Setting.integer("group.max.size", Integer.MAX_VALUE, 1, Integer.MAX_VALUE)
          .doc("Maximum number of members of a classic group.");
  public static final Setting<Integer> GROUP_CONSUMER_SESSION_TIMEOUT_MS =
      Setting.integer("group.consumer.session.timeout.ms", 45_000, 1, Integer.MAX_VALUE)
          .doc(
              "Session timeout of the consumer protocol: a member is removed after this long"
                  + " without a heartbeat.");
  public static final Setting<Integer> GROUP_CONSUMER_HEARTBEAT_INTERVAL_MS =
      Setting.integer("group.consumer.heartbeat.interval.ms", 5_000, 1, Integer.MAX_VALUE)
          .doc("Heartbeat interval of members of the consumer protocol.");
  public static final Setting<Integer> GROUP_CONSUMER_MAX_SIZE =
      Setting.integer("group.consumer.max.size", Integer.MAX_VALUE, 1, Integer.MAX_VALUE)
          .doc("Maximum number of members of a group of the consumer protocol.");
  public static final Setting<List<String>> GROUP_CONSUMER_ASSIGNORS =
      Setting.list("group.consumer.assignors", List.of("uniform", "range"))
          .doc("Assignors of the consumer protocol: uniform, range; the first is the default.");
  public static final Setting<Integer> GROUP_CONSUMER_PATTERN_MAX_SIZE =
      Setting.integer("group.consumer.pattern.max.size", 2_000, 1, 100_000)
          .doc(
              "Maximum number of instructions that a topic pattern compiles to; a repetition counts"
                  + " as often as it repeats.");
  public static final Setting<MigrationPolicy> GROUP_CONSUMER_MIGRATION_POLICY =
      Setting.choice("group.consumer.migration.policy", MigrationPolicy.BIDIRECTIONAL)
          .doc(
              "Whether groups with members can move from the classic to the consumer protocol and"
                  + " back.");
  public static final Setting<Integer> GROUP_STREAMS_SESSION_TIMEOUT_MS =
      Setting.integer("group.streams.session.timeout.ms", 45_000, 1, Integer.MAX_VALUE)
          .doc(
              "Session timeout of Streams groups: a client is removed after this long without a"
                  + " heartbeat.");
  public static final Setting<Integer> GROUP_STREAMS_HEARTBEAT_INTERVAL_MS =
      Setting.integer("group.streams.heartbeat.interval.ms", 5_000, 1, Integer.MAX_VALUE)
          .doc("Heartbeat interval of clients in Streams groups.");
  public static final Setting<Integer> GROUP_STREAMS_MAX_SIZE =
      Setting.integer("group.streams.max.size", Integer.MAX_VALUE, 1, Integer.MAX_VALUE)
          .doc("Maximum number of clients in a Streams group.");
  public static final Setting<Integer> GROUP_STREAMS_NUM_STANDBY_REPLICAS =
      Setting.integer("group.streams.num.standby.replicas", 0, 0, 2)
          .doc("Number of standby replicas of each task that has state.");
  public static final Setting<Integer> GROUP_STREAMS_INITIAL_REBALANCE_DELAY_MS =
      Setting.integer("group.streams.initial.rebalance.delay.ms", 3_000, 0, Integer.MAX_VALUE)
          .doc("How long an empty Streams group waits for more clients before it assigns tasks.");
  public static final Setting<Integer> GROUP_SETTINGS_MAX_GROUPS =
      Setting.integer("group.settings.max.groups", 20_000, 0, 100_000)
          .live(SettingScope.CLUSTER)
          .doc("Maximum number of groups with group-level settings. Most queues have some.");
  public static final Setting<Integer> OFFSET_METADATA_MAX_BYTES =
      Setting.integer("offset.metadata.max.bytes", 4_096, 0, Integer.MAX_VALUE)
          .doc(
              "Maximum length of the metadata committed with an offset, in characters as Kafka"
                  + " counts them.");
  public static final Setting<Integer> OFFSETS_RETENTION_MINUTES =
      Setting.integer("offsets.retention.minutes", 10_080, 1, Integer.MAX_VALUE)
          .doc(
              "How long an empty group's offsets are kept. If not set, they are kept longer, until"
                  + " state.memory.bytes runs short.");
  public static final Setting<Integer> OFFSETS_RETENTION_CHECK_INTERVAL_MS =
      Setting.integer("offsets.retention.check.interval.ms", 600_000, 1, Integer.MAX_VALUE)
          .doc("Interval at which expired offsets are removed.");
  static final List<Setting<?>> ALL = Setting.constantsOf(GroupSettings.class);

  private GroupSettings() {}

  /** The directions in which a group with members may move between the two protocols. */
  public enum MigrationPolicy {
    DISABLED,
    /** From the classic to the consumer protocol. */
    UPGRADE,
    /** From the consumer to the classic protocol. */
    DOWNGRADE,
    BIDIRECTIONAL;

    public boolean allowsUpgrade() {
      return this == UPGRADE || this == BIDIRECTIONAL;
    }

    public boolean allowsDowngrade() {
      return this == DOWNGRADE || this == BIDIRECTIONAL;
    }
  }
}
