package beside;

import static org.apache.kafka.common.protocol.ApiKeys.*;

import java.util.List;

/** Requests that read and change settings. No valid value makes a broker delete or compact records during a sequence. */
final class SettingRequests {

  private static final int TOPIC = 2;
  private static final int BROKER = 4;
  private static final int GROUP = 32;

  /** Settings that change what a produce request does. */
  private static final List<String> OF_RECORDS = List.of("cleanup.policy=compact", "cleanup.policy=compact,delete", "max.message.bytes=90",
      "message.timestamp.type=LogAppendTime", "message.timestamp.before.max.ms=60000", "message.timestamp.after.max.ms=9223372036854775807",
      "compression.type=gzip", "compression.type=uncompressed", "compression.type=zstd", "min.insync.replicas=2");
  private static final List<String> OF_TOPICS = List.of("retention.ms=-1", "retention.ms= 999999999 ", "retention.bytes=1000000",
      "cleanup.policy=delete", "cleanup.policy=", "cleanup.policy=delete, compact", "segment.bytes=1048576", "segment.ms=999999999",
      "segment.jitter.ms=5", "segment.index.bytes=4096", "index.interval.bytes=0", "flush.messages=1", "flush.ms=0", "delete.retention.ms=0",
      "min.compaction.lag.ms=5", "max.compaction.lag.ms=999999999", "min.cleanable.dirty.ratio=0.25", "min.cleanable.dirty.ratio=1",
      "unclean.leader.election.enable=TRUE", "preallocate=false", "file.delete.delay.ms=5", "compression.gzip.level=9",
      "compression.zstd.level=-5", "local.retention.ms=-2", "remote.storage.enable=false", "max.message.bytes=0");
  private static final List<String> WRONG_OF_TOPICS = List.of("no.such=1", "retention.ms=soon", "retention.ms=-2", "retention.ms=",
      "retention.ms=1.5", "cleanup.policy=never", "cleanup.policy=DELETE", "cleanup.policy=delete,delete", "segment.bytes=1000",
      "segment.bytes=3000000000", "segment.ms=0", "segment.index.bytes=3", "flush.messages=0", "min.insync.replicas=0",
      "min.cleanable.dirty.ratio=1.5", "min.cleanable.dirty.ratio=NaN", "max.compaction.lag.ms=0", "compression.type=GZIP",
      "compression.type=none", "message.timestamp.type=createtime", "max.message.bytes=-1", "preallocate=yes", "compression.gzip.level=0",
      "compression.lz4.level=18", "remote.storage.enable=true", "delete.retention.ms=-1", "retention.bytes=-5");
  private static final List<String> OF_GROUPS = List.of("consumer.session.timeout.ms=50000", "consumer.heartbeat.interval.ms=6000",
      "streams.num.standby.replicas=1", "streams.session.timeout.ms=50000");
  private static final List<String> WRONG_OF_GROUPS = List.of("no.such=1", "consumer.session.timeout.ms=0", "consumer.session.timeout.ms=x",
      "consumer.session.timeout.ms=10000", "consumer.heartbeat.interval.ms=70000", "streams.num.standby.replicas=-1");

  private final Sequence s;
  private final TopicRequests topics;

  SettingRequests(Sequence sequence, TopicRequests topics) {
    s = sequence;
    this.topics = topics;
  }

  static Fields ofRecords(Sequence s) {
    return setting(s.anyOf(OF_RECORDS));
  }

  static Fields ofTopic(Sequence s) {
    return setting(s, s.oneIn(3) ? OF_RECORDS : OF_TOPICS, WRONG_OF_TOPICS);
  }

  private static Fields setting(Sequence s, List<String> right, List<String> wrong) {
    String mistaken = s.anyOf(wrong);
    Fields setting = setting(s.errs(mistaken, 4) ? mistaken : s.anyOf(right));
    return s.or("null value", setting, setting.with("value", null));
  }

  private static Fields setting(String text) {
    String[] parts = text.split("=", 2);
    return Fields.of("name", parts[0], "value", parts[1], "config_operation", 0);
  }

  void draw() {
    s.<Runnable>any(this::ofTopic, this::ofTopic, this::ofTopic, this::ofGroup, this::ofOthers).run();
  }

  void ofTopic() {
    change(Fields.of("resource_type", TOPIC, "resource_name", topics.name()), ofTopic(s));
  }

  private void ofGroup() {
    change(Fields.of("resource_type", GROUP, "resource_name", s.or("no name", s.name("c"), "")), setting(s, OF_GROUPS, WRONG_OF_GROUPS));
  }

  private void change(Fields resource, Fields setting) {
    boolean replaces = s.oneIn(4);
    Fields change = replaces ? setting : setting.with("config_operation", s.or("operation", s.any(0, 0, 0, 0, 1, 2, 3), 9));
    Fields changed = resource.with("configs", s.errs("setting twice") ? List.of(change, change) : List.of(change));
    // Kafka never answers an AlterConfigs that has a resource twice.
    s.send(replaces ? ALTER_CONFIGS : INCREMENTAL_ALTER_CONFIGS, "validate_only", s.oneIn(6),
        "resources", replaces ? List.of(changed) : topics.twice(changed));
    describe(resource, s.oneIn(4) ? s.any(null, List.of()) : List.of(setting.get("name")));
  }

  private void describe(Fields resource, List<Object> names) {
    s.send(DESCRIBE_CONFIGS, "resources", List.of(resource.with("configuration_keys", names)), "include_synonyms", s.oneIn(2),
        "include_documentation", false);
  }

  private void ofOthers() {
    Fields resource = Fields.of("resource_type", s.or("type", BROKER, 0, 99), "resource_name", s.or("broker", "1", "7", "x"));
    switch (s.below(3)) {
      case 0 -> describe(resource, List.of(s.any("num.partitions", "log.segment.bytes", "message.max.bytes", "log.cleanup.policy", "no.such")));
      case 1 -> s.send(INCREMENTAL_ALTER_CONFIGS, "validate_only", true, "resources", List.of(resource.with("resource_name",
          s.or("broker", "", "7", "x"), "configs", List.of(setting(s, List.of("log.retention.ms=999999999"), List.of("log.retention.ms=x"))))));
      default -> s.send(LIST_CONFIG_RESOURCES, "resource_types", s.or("type", s.some(List.of(TOPIC, BROKER, 8, 16)), List.of(99)));
    }
  }
}
