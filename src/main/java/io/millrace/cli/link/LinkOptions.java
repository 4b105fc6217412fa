package io.millrace.cli.link;

import io.millrace.model.config.LinkSettings;
import io.millrace.model.config.Setting;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that set a link's settings; an empty value goes back to the default. */
final class LinkOptions {
  @Option(
      names = "--from",
      paramLabel = "HOST:PORT",
      description = "The source cluster's bootstrap servers, comma-separated.")
  private @Nullable String from;

  @Option(
      names = "--topics",
      paramLabel = "PATTERN",
      description = "The topics to copy, such as 'orders.*|payments' (default: all).")
  private @Nullable String topics;

  @Option(
      names = "--groups",
      paramLabel = "PATTERN",
      description = "The groups and queues whose offsets are copied (default: all).")
  private @Nullable String groups;

  @Option(
      names = "--topics-exclude",
      paramLabel = "PATTERN",
      description = "The topics to exclude, such as 'tmp.*,scratch'.")
  private @Nullable String excludedTopics;

  @Option(
      names = "--groups-exclude",
      paramLabel = "PATTERN",
      description = "The groups and queues to exclude, such as 'console-consumer-.*'.")
  private @Nullable String excludedGroups;

  @Option(
      names = "--prefix",
      paramLabel = "TEXT",
      description = "A prefix for the names of mirror topics, such as 'east.'.")
  private @Nullable String prefix;

  @Option(
      names = "--client-config",
      paramLabel = "NAME",
      description =
          "A Kafka client properties file with TLS and SASL settings, in link.config.dir on"
              + " every node.")
  private @Nullable String clientConfig;

  @Option(
      names = "--insecure-allow",
      negatable = true,
      description = "Allow authentication without TLS, or TLS without hostname verification.")
  private @Nullable Boolean insecure;

  @Option(
      names = "--rate",
      paramLabel = "BYTES",
      description = "Throttle mirroring to this many bytes per second on each node.")
  private @Nullable String rate;

  @Option(
      names = "--reuse",
      negatable = true,
      description =
          "Fail back: turn this cluster's original topics into mirrors of the source's promoted"
              + " topics.")
  private @Nullable Boolean reuse;

  @Option(
      names = "--set",
      paramLabel = "NAME=VALUE",
      description = "Another setting of the link, such as schemas=false; may be repeated.")
  private Map<String, String> others = new LinkedHashMap<>();

  @Option(
      names = {"-c", "--config"},
      paramLabel = "NAME=VALUE",
      description =
          "A topic setting that overrides the source's value on the mirrors; may be repeated.")
  private Map<String, String> overrides = new LinkedHashMap<>();

  Map<String, String> settings() {
    Map<String, String> settings = new LinkedHashMap<>(others);
    put(settings, LinkSettings.BOOTSTRAP_SERVERS, from);
    put(settings, LinkSettings.TOPICS, topics);
    put(settings, LinkSettings.GROUPS, groups);
    put(settings, LinkSettings.TOPICS_EXCLUDE, excludedTopics);
    put(settings, LinkSettings.GROUPS_EXCLUDE, excludedGroups);
    put(settings, LinkSettings.PREFIX, prefix);
    put(settings, LinkSettings.CLIENT_CONFIG, clientConfig);
    put(settings, LinkSettings.INSECURE_ALLOW, insecure);
    put(settings, LinkSettings.RATE_BYTES_PER_SECOND, rate);
    put(settings, LinkSettings.REUSE, reuse);
    return settings;
  }

  private static void put(
      Map<String, String> settings, Setting<?> setting, @Nullable Object value) {
    if (value != null) {
      settings.put(setting.name(), value.toString());
    }
  }

  Map<String, String> overrides() {
    return overrides;
  }
}
