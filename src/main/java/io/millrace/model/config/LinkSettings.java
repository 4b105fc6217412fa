package io.millrace.model.config;

import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The settings of one link to another cluster. They hold no secret, since every node stores them.
 */
public final class LinkSettings {
  /** The beginning of a link's client id in every release, by which its source recognizes it. */
  public static final String CLIENT_ID_PREFIX = "millrace-link-";

  private static final Pattern ADDRESS =
      Pattern.compile("([A-Za-z0-9._-]{1,253}|\\[[0-9A-Fa-f:.]{2,45}]):(\\d{1,5})");
  private static final int MAX_ADDRESSES = 20;
  private static final int MAX_PATTERN_LENGTH = 4_000;

  /** A comma outside a repetition. */
  private static final Pattern LIST_COMMA = Pattern.compile("(?<!\\\\),(?!\\d*}) *");

  public static final Setting<List<String>> BOOTSTRAP_SERVERS =
      Setting.list("bootstrap.servers", List.of())
          .restricted(
              "up to " + MAX_ADDRESSES + " of HOST:PORT, comma-separated",
              all -> all.size() <= MAX_ADDRESSES && all.stream().allMatch(LinkSettings::isAddress))
          .doc("Addresses of the source's Kafka listeners.");
  public static final Setting<String> TOPICS =
      pattern("topics", ".*").doc("The topics to copy: an RE2 pattern for whole names.");
  public static final Setting<String> GROUPS =
      pattern("groups", ".*")
          .doc("The groups whose offsets are copied: an RE2 pattern for whole names.");
  public static final Setting<String> TOPICS_EXCLUDE =
      pattern("topics.exclude", "").doc("The topics to exclude: RE2 patterns, comma-separated.");
  public static final Setting<String> GROUPS_EXCLUDE =
      pattern("groups.exclude", "")
          .doc("The groups and queues to exclude: RE2 patterns, comma-separated.");
  public static final Setting<String> PREFIX =
      Setting.text("prefix", "")
          .restricted("up to 64 of A-Z a-z 0-9 . _ -", text -> text.matches("[A-Za-z0-9._-]{0,64}"))
          .doc("Prefix for the names of mirror topics; it cannot be changed.");
  public static final Setting<Boolean> SCHEMAS =
      Setting.bool("schemas", true).doc("Whether _schemas is copied too, under its own name.");
  public static final Setting<Boolean> REUSE =
      Setting.bool("reuse", false)
          .doc(
              "Whether this cluster's original topics become mirrors of the source's promoted"
                  + " topics (failback).");
  public static final Setting<String> CLIENT_CONFIG =
      Setting.text("client.config", "")
          .restricted(
              "the name of a file in link.config.dir, without a directory",
              text -> text.matches("([A-Za-z0-9_][A-Za-z0-9._-]{0,99})?"))
          .doc("File with the TLS and SASL settings of a Kafka client, on every node.");
  public static final Setting<Boolean> INSECURE_ALLOW =
      Setting.bool("insecure.allow", false)
          .doc(
              "Whether to allow authentication without TLS, or TLS without hostname"
                  + " verification.");
  public static final Setting<Long> RATE_BYTES_PER_SECOND =
      Setting.longInteger("rate.bytes.per.second", Long.MAX_VALUE, 1_024, Long.MAX_VALUE)
          .doc("Maximum mirroring throughput per node.");
  public static final Setting<Integer> REPLICATION_FACTOR =
      Setting.integerOrAuto("replication.factor", Short.MAX_VALUE)
          .doc("Replication factor of each new mirror; auto for this cluster's default.");
  public static final Setting<Integer> SYNC_INTERVAL_MS =
      Setting.integer("sync.interval.ms", 5_000, 100, 3_600_000)
          .doc("Interval at which topics, settings and committed offsets are synchronized.");
  public static final Setting<Integer> PROMOTION_QUIET_MS =
      Setting.integer("promotion.quiet.ms", 5_000, 0, 3_600_000)
          .doc("How long the source must receive no writes before a promotion.");

  private static final SettingValues DEFAULTS =
      SettingValues.of(Setting.constantsOf(LinkSettings.class), Map.of());

  private LinkSettings() {}

  /** Parses and checks the given values; settings that are not given have their defaults. */
  public static SettingValues of(Map<String, String> given) {
    return DEFAULTS.onlyWith(given);
  }

  /** The one pattern that stands for a comma-separated list of them. */
  public static String anyOf(String patterns) {
    return LIST_COMMA.matcher(patterns).replaceAll("|");
  }

  private static Setting<String> pattern(String name, String defaultValue) {
    return Setting.text(name, defaultValue)
        .restricted(
            "at most " + MAX_PATTERN_LENGTH + " characters",
            text -> text.length() <= MAX_PATTERN_LENGTH);
  }

  private static boolean isAddress(String text) {
    Matcher address = ADDRESS.matcher(text);
    return address.matches() && Integer.parseInt(address.group(2)) <= 65_535;
  }
}
