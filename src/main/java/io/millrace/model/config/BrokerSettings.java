package io.millrace.model.config;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The settings of a broker: those of each area, and for every topic setting the default for the
 * topics of this broker ({@link TopicDefaults}).
 */
public final class BrokerSettings {
  /** The placeholder for a settings file's own directory, at the start of a value in that file. */
  public static final String CONFIG_DIR = "${config.dir}";

  private static final Map<String, List<Setting<?>>> AREAS = areasInOrder();
  private static final List<Setting<?>> ALL =
      AREAS.values().stream().flatMap(List::stream).toList();

  private static final SettingValues DEFAULTS = SettingValues.of(ALL, Map.of());

  private BrokerSettings() {}

  /** Every setting, area by area. */
  public static List<Setting<?>> all() {
    return ALL;
  }

  /**
   * The settings by area, in the order of {@code conf/server.yaml}; the key is the area's heading.
   */
  public static Map<String, List<Setting<?>>> areas() {
    return AREAS;
  }

  /** Parses and checks the given values; settings that are not given have their defaults. */
  public static SettingValues of(Map<String, String> given) {
    return DEFAULTS.onlyWith(given);
  }

  /** The setting of this name. */
  public static Optional<Setting<?>> named(String name) {
    return DEFAULTS.named(name);
  }

  /** Whether a setting of this name holds a secret, whose value is never shown. */
  public static boolean isSecret(String name) {
    return (name.contains("password") || name.contains("secret"))
        && !name.equals(SecuritySettings.SECURITY_ADMIN_PASSWORD_FILE.name())
        && !name.equals(SecuritySettings.SECURITY_ADMIN_PASSWORD_APPLY.name());
  }

  /** A value as clients may see it: without the user, password and query of a URL. */
  public static String withoutCredentials(String text) {
    return text.contains("://")
        ? text.replaceAll("://[^/]*@", "://***@").replaceAll("\\?.+", "?***")
        : text;
  }

  /** At most five setting names similar to a wrong one, best match first. */
  public static List<String> similarNames(String wrong) {
    return SimilarNames.to(wrong, ALL.stream().map(Setting::name).toList());
  }

  private static Map<String, List<Setting<?>>> areasInOrder() {
    Map<String, List<Setting<?>>> areas = new LinkedHashMap<>();
    areas.put("The node", ServerSettings.ALL);
    areas.put("The metadata log of a cluster", RaftSettings.ALL);
    areas.put("Listeners and connections", ListenerSettings.ALL);
    areas.put("Access control", SecuritySettings.ALL);
    areas.put("The cluster", ClusterSettings.ALL);
    areas.put("The Kafka protocol", KafkaSettings.ALL);
    areas.put("Brokers and controller", ControllerSettings.ALL);
    areas.put("The log", LogSettings.ALL);
    areas.put("Tiered storage and backups", RemoteSettings.ALL);
    areas.put("Replication", ReplicationSettings.ALL);
    areas.put("Streams", StreamSettings.ALL);
    areas.put("Consumer groups", GroupSettings.ALL);
    areas.put("Queues", ShareSettings.ALL);
    areas.put("Group coordinators", CoordinatorSettings.ALL);
    areas.put("Transactions", TransactionSettings.ALL);
    areas.put("The schema registry", SchemaSettings.ALL);
    areas.put("Defaults of topic settings", TopicDefaults.ALL);
    return Collections.unmodifiableMap(areas);
  }
}
