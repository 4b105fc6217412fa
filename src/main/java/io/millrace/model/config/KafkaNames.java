package io.millrace.model.config;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Kafka's names for the broker settings that have another name here. */
public final class KafkaNames {
  /** The broker settings that hold the defaults of topic settings, by the topic's name for them. */
  private static final Map<String, String> OF_TOPIC_DEFAULTS =
      Map.ofEntries(
          Map.entry("cleanup.policy", "log.cleanup.policy"),
          Map.entry("compression.gzip.level", "compression.gzip.level"),
          Map.entry("compression.lz4.level", "compression.lz4.level"),
          Map.entry("compression.type", "compression.type"),
          Map.entry("compression.zstd.level", "compression.zstd.level"),
          Map.entry("delete.retention.ms", "log.cleaner.delete.retention.ms"),
          Map.entry("file.delete.delay.ms", "log.segment.delete.delay.ms"),
          Map.entry("flush.messages", "log.flush.interval.messages"),
          Map.entry("flush.ms", "log.flush.interval.ms"),
          Map.entry("index.interval.bytes", "log.index.interval.bytes"),
          Map.entry("local.retention.bytes", "log.local.retention.bytes"),
          Map.entry("local.retention.ms", "log.local.retention.ms"),
          Map.entry("max.compaction.lag.ms", "log.cleaner.max.compaction.lag.ms"),
          Map.entry("max.decompressed.message.bytes", "max.decompressed.message.bytes"),
          Map.entry("max.message.bytes", "message.max.bytes"),
          Map.entry("message.timestamp.after.max.ms", "log.message.timestamp.after.max.ms"),
          Map.entry("message.timestamp.before.max.ms", "log.message.timestamp.before.max.ms"),
          Map.entry("message.timestamp.type", "log.message.timestamp.type"),
          Map.entry("min.cleanable.dirty.ratio", "log.cleaner.min.cleanable.ratio"),
          Map.entry("min.compaction.lag.ms", "log.cleaner.min.compaction.lag.ms"),
          Map.entry("min.insync.replicas", "min.insync.replicas"),
          Map.entry("preallocate", "log.preallocate"),
          Map.entry("remote.copy.lag.bytes", "log.remote.copy.lag.bytes"),
          Map.entry("remote.copy.lag.ms", "log.remote.copy.lag.ms"),
          Map.entry("retention.bytes", "log.retention.bytes"),
          Map.entry("retention.ms", "log.retention.ms"),
          Map.entry("segment.bytes", "log.segment.bytes"),
          Map.entry("segment.index.bytes", "log.index.size.max.bytes"),
          Map.entry("segment.jitter.ms", "log.roll.jitter.ms"),
          Map.entry("segment.ms", "log.roll.ms"),
          Map.entry("unclean.leader.election.enable", "unclean.leader.election.enable"));

  /** Followers throttle the replicas that are being added to them. */
  public static final String FOLLOWER_RATE = "follower.replication.throttled.rate";

  private static final Map<String, String> NAMES_HERE = namesHere();

  /** Kafka cannot change these at run time either. */
  private static final Map<String, String> IN_OTHER_UNITS =
      Map.of(
          "log.retention.hours", "log.retention.ms",
          "log.retention.minutes", "log.retention.ms",
          "log.roll.hours", "log.roll.ms",
          "log.roll.jitter.hours", "log.roll.jitter.ms");

  private KafkaNames() {}

  private static Map<String, String> namesHere() {
    Map<String, String> names = new HashMap<>();
    for (Setting<?> setting : TopicSettings.CHANGEABLE) {
      ofTopicDefault(setting).ifPresent(name -> names.put(name, TopicDefaults.brokerWide(setting)));
    }
    names.put(FOLLOWER_RATE, ReplicationSettings.REPLICATION_THROTTLE_BYTES_PER_SEC.name());
    return Map.copyOf(names);
  }

  /** Kafka's broker setting for the default of a topic setting, if it has one. */
  public static Optional<String> ofTopicDefault(Setting<?> topicSetting) {
    return Optional.ofNullable(OF_TOPIC_DEFAULTS.get(topicSetting.name()));
  }

  /** The name here of one of Kafka's broker settings; any other name as it is. */
  public static String here(String name) {
    return NAMES_HERE.getOrDefault(name, name);
  }

  /** Kafka's name of a broker setting; its name here if Kafka has no other. */
  public static String inKafka(String name) {
    return NAMES_HERE.entrySet().stream()
        .filter(entry -> entry.getValue().equals(name))
        .map(Map.Entry::getKey)
        .findFirst()
        .orElse(name);
  }

  /** The setting in milliseconds for one of Kafka's in hours or minutes. */
  public static Optional<String> inOtherUnit(String name) {
    return Optional.ofNullable(IN_OTHER_UNITS.get(name));
  }
}
