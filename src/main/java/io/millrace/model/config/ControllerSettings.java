package io.millrace.model.config;

import io.millrace.model.Feature;
import java.util.List;
import java.util.Optional;

/** The settings of the controller, and of each broker's connection to it. */
public final class ControllerSettings {
  public static final Setting<String> BROKER_RACK =
      Setting.text("broker.rack", "")
          .doc(
              "The rack of this broker, for rack awareness: a partition's replicas are placed in"
                  + " different racks; empty for none.");
  public static final Setting<Integer> BROKER_SESSION_TIMEOUT_MS =
      Setting.integer("broker.session.timeout.ms", 3_000, 500, 600_000)
          .doc(
              "A broker without a heartbeat for this long is fenced: other brokers take over its"
                  + " partitions.");
  public static final Setting<Integer> BROKER_HEARTBEAT_INTERVAL_MS =
      Setting.integer("broker.heartbeat.interval.ms", 500, 50, 60_000)
          .doc("Interval of a broker's heartbeats to the controller.");
  public static final Setting<Integer> DEFAULT_REPLICATION_FACTOR =
      Setting.integerOrAuto("default.replication.factor", Short.MAX_VALUE)
          .live(SettingScope.CLUSTER)
          .doc(
              "Default replication factor of new topics; auto: 3, or one replica per broker while"
                  + " there are fewer, and more as brokers join.");
  public static final Setting<Boolean> AUTO_LEADER_REBALANCE_ENABLE =
      Setting.bool("auto.leader.rebalance.enable", true)
          .live(SettingScope.CLUSTER)
          .doc("Whether the preferred replica becomes leader again once it is in sync.");
  public static final Setting<Integer> AUTO_LEADER_REBALANCE_DELAY_MS =
      Setting.integer("auto.leader.rebalance.delay.ms", 10_000, 0, 3_600_000)
          .doc(
              "Time since a broker last joined or left before preferred leaders are elected,"
                  + " which lets a restarted broker warm up.");
  public static final Setting<Boolean> CLUSTER_BALANCE_ENABLE =
      Setting.bool("cluster.balance.enable", true)
          .live(SettingScope.CLUSTER)
          .doc(
              "Whether partitions are automatically reassigned to brokers that have fewer, such"
                  + " as new ones.");
  public static final Setting<Boolean> CLUSTER_BALANCE_CLIENTS_ENABLE =
      Setting.bool("cluster.balance.clients.enable", true)
          .live(SettingScope.CLUSTER)
          .doc(
              "Whether nodes with more than their share of Java and JavaScript clients ask some to move.");
  public static final Setting<Integer> CLUSTER_BALANCE_INTERVAL_MS =
      Setting.integer("cluster.balance.interval.ms", 1_000, 100, 3_600_000)
          .doc(
              "Interval at which the controller looks for replicas to add or move and leaders to"
                  + " restore.");
  public static final Setting<Integer> CLUSTER_BALANCE_MOVES_MAX =
      Setting.integer("cluster.balance.moves.max", 20, 1, 100_000)
          .live(SettingScope.CLUSTER)
          .doc("Maximum number of partitions that the controller reassigns concurrently.");
  public static final Setting<Boolean> CONTROLLED_SHUTDOWN_ENABLE =
      Setting.bool("controlled.shutdown.enable", true)
          .doc("Whether a broker transfers partition leadership before it shuts down.");

  public static final Setting<Integer> METADATA_VERSION_MAX =
      Setting.integerOrAuto("metadata.version.max", Short.MAX_VALUE)
          .doc(
              "Highest metadata version that this node accepts. Pin it to allow a rollback"
                  + " during a rolling upgrade; auto: the newest.");
  public static final Setting<Integer> USERS_MAX =
      Setting.integer("users.max", 10_000, 1, 100_000)
          .live(SettingScope.CLUSTER)
          .doc("Maximum number of users.");
  public static final Setting<Integer> ACLS_MAX =
      Setting.integer("acls.max", 10_000, 0, 100_000)
          .live(SettingScope.CLUSTER)
          .doc("Maximum number of ACLs.");
  public static final Setting<Integer> QUOTAS_MAX =
      Setting.integer("quotas.max", 10_000, 0, 100_000)
          .live(SettingScope.CLUSTER)
          .doc(
              "Maximum number of quota entities: users, client ids, pairs of them and IP"
                  + " addresses.");

  static final List<Setting<?>> ALL = Setting.constantsOf(ControllerSettings.class);

  private ControllerSettings() {}

  /** The refusal of a {@code metadata.version.max} below every version at which a node serves. */
  public static Optional<String> impossiblePin(SettingValues settings) {
    return highestMetadataVersion(settings) >= Feature.OLDEST_VERSION
        ? Optional.empty()
        : Optional.of(
            ("metadata.version.max is %s, expected at least %s, since this release cannot roll back"
                    + " to one before %s; raise or remove it")
                .formatted(
                    settings.get(METADATA_VERSION_MAX),
                    Feature.OLDEST_VERSION,
                    Feature.OLDEST_RELEASE));
  }

  /** The warning for a {@code metadata.version.max} above every version that this release has. */
  public static Optional<String> uselessPin(SettingValues settings) {
    int most = settings.get(METADATA_VERSION_MAX);
    return most <= Feature.latestVersion()
        ? Optional.empty()
        : Optional.of(
            ("metadata.version.max=%s pins nothing, because the latest version is %s; use the"
                    + " \"metadata version for upgrades\" that cluster status shows")
                .formatted(most, Feature.latestVersion()));
  }

  /** The metadata version that a node with these settings registers as its highest. */
  public static int highestMetadataVersion(SettingValues settings) {
    int most = settings.get(METADATA_VERSION_MAX);
    return most == 0 ? Feature.latestVersion() : Math.min(most, Feature.latestVersion());
  }
}
