package io.millrace.model.config;

import io.millrace.model.Feature;
import io.millrace.model.TopicName;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The settings of a topic, under Kafka's names and with Kafka's defaults. All but {@link
 * #PRESENCE_ENABLE} and {@link #OUTPUT_ENABLE} can be changed while the topic is in use.
 */
public final class TopicSettings {
  /** The value of a local limit that stands for the limit of retention. */
  public static final long AS_RETENTION = -2;

  private static final long DAY_MS = 24L * 60 * 60 * 1000;
  private static final int REPLICAS_FOR_TWO = 3;

  private static final String KEEPING = "Keeping";
  private static final String SAFETY = "Safety";
  private static final String RECORDS = "Records";
  private static final String FILES = "Files";
  private static final String TIERS = "Object store";

  public static final Setting<Integer> MAX_MESSAGE_BYTES =
      Setting.integer("max.message.bytes", 1_048_588, 0, Integer.MAX_VALUE)
          .in(RECORDS)
          .doc("Maximum size of a record batch, after compression.");
  public static final Setting<TimestampType> MESSAGE_TIMESTAMP_TYPE =
      Setting.choice("message.timestamp.type", TimestampType.CREATE_TIME)
          .in(RECORDS)
          .doc(
              "Whether a record keeps the producer's timestamp or gets the broker's time of the"
                  + " append.");
  public static final Setting<Long> MESSAGE_TIMESTAMP_BEFORE_MAX_MS =
      Setting.longInteger("message.timestamp.before.max.ms", Long.MAX_VALUE, 0, Long.MAX_VALUE)
          .in(RECORDS)
          .doc("How far a producer's timestamp may be before the broker's clock.");
  public static final Setting<Long> MESSAGE_TIMESTAMP_AFTER_MAX_MS =
      Setting.longInteger("message.timestamp.after.max.ms", 3_600_000, 0, Long.MAX_VALUE)
          .in(RECORDS)
          .doc("How far a producer's timestamp may be ahead of the broker's clock.");
  public static final Setting<Long> RETENTION_MS =
      Setting.longInteger("retention.ms", 7 * DAY_MS, -1, Long.MAX_VALUE)
          .in(KEEPING)
          .doc(
              "Segments whose newest record is older than this are deleted; -1 for never. If not"
                  + " set: from the append, and -1 with a key index.");
  public static final Setting<Long> QUEUE_RETENTION_MS =
      Setting.longInteger("queue.retention.ms", 0, 0, Long.MAX_VALUE)
          .in(KEEPING)
          .notInKafka()
          .withoutBrokerDefault()
          .doc(
              "Maximum age up to which unfinished records and dead letters of queues are kept"
                  + " beyond retention.ms; 0 to disable.");
  public static final Setting<Long> RETENTION_BYTES =
      Setting.longInteger("retention.bytes", -1, -1, Long.MAX_VALUE)
          .in(KEEPING)
          .doc(
              "The oldest segments are deleted while a partition is larger than this; -1 for no"
                  + " limit.");
  public static final Setting<Integer> SEGMENT_BYTES =
      Setting.integer("segment.bytes", 1_073_741_824, 1_024, Integer.MAX_VALUE)
          .in(FILES)
          .doc("Maximum size of a segment; the log rolls before it is exceeded.");
  public static final Setting<Integer> INTERNAL_SEGMENT_BYTES =
      Setting.integer("internal.segment.bytes", 0, 0, Integer.MAX_VALUE)
          .withoutBrokerDefault()
          .doc("Overrides segment.bytes unless it is 0. Kafka has it for tests.");
  public static final Setting<Long> SEGMENT_MS =
      Setting.longInteger("segment.ms", 7 * DAY_MS, 1, Long.MAX_VALUE)
          .in(FILES)
          .doc("The log rolls when the first record of the active segment is older than this.");
  public static final Setting<Long> SEGMENT_JITTER_MS =
      Setting.longInteger("segment.jitter.ms", 0, 0, Long.MAX_VALUE)
          .in(FILES)
          .doc("Maximum random time by which a segment is rolled before segment.ms.");
  public static final Setting<Integer> INDEX_INTERVAL_BYTES =
      Setting.integer("index.interval.bytes", 4_096, 0, Integer.MAX_VALUE)
          .in(FILES)
          .doc("Bytes of log between two entries of the offset index.");
  public static final Setting<Integer> SEGMENT_INDEX_BYTES =
      Setting.integer("segment.index.bytes", 10_485_760, 4_096, Integer.MAX_VALUE)
          .in(FILES)
          .doc("The log rolls when an index of the active segment reaches this size.");
  public static final Setting<BrokerCompression> COMPRESSION_TYPE =
      Setting.choice("compression.type", BrokerCompression.PRODUCER)
          .in(RECORDS)
          .doc("Compression of stored batches; producer keeps them as sent.");
  public static final Setting<Long> FLUSH_MS =
      Setting.longInteger("flush.ms", 1_000, 0, Long.MAX_VALUE)
          .in(SAFETY)
          .doc("Maximum time between an append and its fsync with flush.mode=async.");
  public static final Setting<Long> FLUSH_MESSAGES =
      Setting.longInteger("flush.messages", Long.MAX_VALUE, 1, Long.MAX_VALUE)
          .in(SAFETY)
          .doc(
              "Number of records after which a partition is fsynced before flush.ms; 1 means"
                  + " flush.mode=ack.");
  public static final Setting<FlushMode> FLUSH_MODE =
      Setting.choice("flush.mode", FlushMode.ACK)
          .in(SAFETY)
          .notInKafka()
          .doc(
              "ack: fsync before acknowledging; async: fsync later. The default is async if"
                  + " flush.ms is set to 1000 or more, or flush.messages above 1.");
  public static final Setting<Integer> MIN_INSYNC_REPLICAS =
      Setting.integerOrAuto("min.insync.replicas", Short.MAX_VALUE)
          .in(SAFETY)
          .notMirrored()
          .doc(
              "Minimum in-sync replicas for acks=all, capped at the replica count; auto: 2 with"
                  + " three or more replicas, otherwise 1.");
  public static final Setting<Boolean> UNCLEAN_LEADER_ELECTION_ENABLE =
      Setting.bool("unclean.leader.election.enable", false)
          .in(SAFETY)
          .notMirrored()
          .doc(
              "Whether an out-of-sync replica may become leader as a last resort, which can lose"
                  + " acknowledged records.");
  public static final Setting<Boolean> VALIDATE_RECORDS =
      Setting.bool("validate.records", false)
          .in(RECORDS)
          .notInKafka()
          .doc("Whether every record of a batch is checked before it is appended.");
  public static final Setting<List<CleanupPolicy>> CLEANUP_POLICY =
      Setting.choices("cleanup.policy", List.of(CleanupPolicy.DELETE))
          .in(KEEPING)
          .doc(
              "How old records are removed: delete by retention.*; compact keeps the last record of"
                  + " each key; none keeps all.");
  public static final Setting<Long> DELETE_RETENTION_MS =
      Setting.longInteger("delete.retention.ms", 86_400_000, 0, Long.MAX_VALUE)
          .in(KEEPING)
          .doc(
              "How long compaction keeps a tombstone (a record without value) after it removed the"
                  + " older records of its key.");
  public static final Setting<Long> MIN_COMPACTION_LAG_MS =
      Setting.longInteger("min.compaction.lag.ms", 0, 0, Long.MAX_VALUE)
          .in(KEEPING)
          .doc("Segments whose newest record is younger than this are not compacted.");
  public static final Setting<Long> MAX_COMPACTION_LAG_MS =
      Setting.longInteger("max.compaction.lag.ms", Long.MAX_VALUE, 1, Long.MAX_VALUE)
          .in(KEEPING)
          .doc(
              "Records older than this are compacted even if min.cleanable.dirty.ratio is not"
                  + " reached.");
  public static final Setting<Double> MIN_CLEANABLE_DIRTY_RATIO =
      Setting.decimal("min.cleanable.dirty.ratio", 0.5, 0, 1)
          .in(KEEPING)
          .doc(
              "Compaction starts when this fraction of the closed segments has not been compacted"
                  + " yet.");

  public static final Setting<Boolean> REMOTE_STORAGE_ENABLE =
      Setting.bool("remote.storage.enable", false)
          .in(TIERS)
          .notMirrored()
          .doc(
              "Enables tiered storage: records are uploaded to the object store, for long"
                  + " retention and as a backup.");
  public static final Setting<Long> LOCAL_RETENTION_MS =
      Setting.longInteger("local.retention.ms", AS_RETENTION, AS_RETENTION, Long.MAX_VALUE)
          .in(TIERS)
          .notMirrored()
          .doc(
              "How long uploaded segments are also kept on local disk; -1 for no limit, -2 for"
                  + " retention.ms.");
  public static final Setting<Long> LOCAL_RETENTION_BYTES =
      Setting.longInteger("local.retention.bytes", AS_RETENTION, AS_RETENTION, Long.MAX_VALUE)
          .in(TIERS)
          .notMirrored()
          .doc(
              "Local size of a partition above which uploaded segments are deleted from disk; -1"
                  + " for no limit, -2 for retention.bytes.");
  public static final Setting<Boolean> REMOTE_BACKUP_ONLY =
      Setting.bool("remote.backup.only", false)
          .in(TIERS)
          .notInKafka()
          .notMirrored()
          .withoutBrokerDefault()
          .doc(
              "Keeps all records of a tiered topic on its nodes, as a key index does. The object"
                  + " store is then only a backup.");
  public static final Setting<Boolean> REMOTE_LOG_COPY_DISABLE =
      Setting.bool("remote.log.copy.disable", false)
          .in(TIERS)
          .notMirrored()
          .doc("Stops uploads to tiered storage; existing remote data stays readable.");
  public static final Setting<Boolean> REMOTE_LOG_DELETE_ON_DISABLE =
      Setting.bool("remote.log.delete.on.disable", false)
          .in(TIERS)
          .notMirrored()
          .doc(
              "Allows disabling remote.storage.enable, which deletes the records that exist only"
                  + " in the object store.");

  public static final Setting<Boolean> SCHEMA_REGISTRY =
      Setting.bool("schema.registry", false)
          .in(RECORDS)
          .notInKafka()
          .notMirrored()
          .withoutBrokerDefault()
          .doc(
              "Whether only this server's schema registry may write to the topic; for _schemas, set"
                  + " by schema adopt.");

  public static final Setting<Boolean> DEAD_LETTERS =
      Setting.bool("errors.deadletterqueue.group.enable", false)
          .in(RECORDS)
          .withoutBrokerDefault()
          .doc("Whether queues may write their dead letters to the topic.");

  public static final Setting<Boolean> KEY_INDEX_ENABLE =
      Setting.bool("key.index.enable", false)
          .in(RECORDS)
          .notInKafka()
          .notMirrored()
          .withoutBrokerDefault()
          .doc(
              "Whether the latest offset of each key is indexed, for lookups, tables and"
                  + " conditional appends.");

  public static final Setting<Boolean> KEY_HISTORY_ENABLE =
      Setting.bool("key.history.enable", false)
          .in(RECORDS)
          .notInKafka()
          .notMirrored()
          .withoutBrokerDefault()
          .doc("Whether an index on disk lets reads by key or key prefix skip the other records.");

  public static final Setting<Boolean> ERASURE_ENABLE =
      Setting.bool("erasure.enable", false)
          .in(KEEPING)
          .notInKafka()
          .notMirrored()
          .withoutBrokerDefault()
          .doc("Whether the records of a key, or single records, can be erased.");

  public static final Setting<Boolean> ERASURE_HIDE_KEYLESS_MARKERS =
      Setting.bool("erasure.hide.keyless.markers", false)
          .in(KEEPING)
          .notInKafka()
          .notMirrored()
          .withoutBrokerDefault()
          .doc(
              "Whether Kafka's consumers skip the marker of an erased record, as sinks that need keys must.");

  public static final Setting<Long> MESSAGE_ID_WINDOW_MS =
      Setting.longInteger("message.id.window.ms", 0, 0, 7 * 24 * 3_600_000L)
          .in(RECORDS)
          .notInKafka()
          .withoutBrokerDefault()
          .doc(
              "How long a retry with the same message id or Idempotency-Key is not stored again; 0 for no check. If not set, the first id sets 5 minutes.");
  public static final Setting<Boolean> MESSAGE_ID_WINDOW_AUTOMATIC =
      Setting.bool("message.id.window.automatic", false)
          .in(RECORDS)
          .notInKafka()
          .notMirrored()
          .withoutBrokerDefault()
          .doc(
              "Whether the first write with an id has set message.id.window.ms. Such a window does not block a split.");

  public static final Setting<List<String>> AUTOMATIC =
      Setting.list("automatic.settings", List.of())
          .in(KEEPING)
          .since(Feature.AUTOMATIC_SETTINGS)
          .notInKafka()
          .notMirrored()
          .withoutBrokerDefault()
          .doc("The settings that the server has stored by itself, and that nobody has set since.");

  public static final Setting<Boolean> PRESENCE_ENABLE =
      Setting.bool("presence.enable", false)
          .in(RECORDS)
          .notInKafka()
          .notMirrored()
          .withoutBrokerDefault()
          .doc(
              "Whether the topic is a table of who is online, whose rows end with their"
                  + " connections. It can only be set when the topic is created.");
  public static final Setting<Boolean> OUTPUT_ENABLE =
      Setting.bool("output.enable", false)
          .in(RECORDS)
          .since(Feature.OUTPUTS)
          .notInKafka()
          .withoutBrokerDefault()
          .doc(
              "Whether each key is an output, with one writer at a time and an end. It can only be"
                  + " set when the topic is created.");
  public static final Setting<String> OUTPUT_QUEUE =
      Setting.text("output.queue", "")
          .in(RECORDS)
          .since(Feature.OUTPUTS)
          .notInKafka()
          .withoutBrokerDefault()
          .doc("Queue whose dead letters end the outputs of their keys as failed; empty for none.");
  public static final Setting<String> TICKET_SUBJECT_HEADER =
      Setting.text("ticket.subject.header", "")
          .in(RECORDS)
          .notInKafka()
          .withoutBrokerDefault()
          .doc(
              "Header into which the broker writes the subject of the writer's ticket; empty for none.");

  public static final Setting<Boolean> DELETION_PROTECTION =
      Setting.bool("deletion.protection", false)
          .in(SAFETY)
          .notInKafka()
          .notMirrored()
          .withoutBrokerDefault()
          .doc(
              "Protects against deleting the topic or its records, and against settings that"
                  + " reduce its retention.");

  public static final Setting<Boolean> KEY_SCHEMA_VALIDATION =
      Setting.bool("confluent.key.schema.validation", false)
          .in(RECORDS)
          .notInKafka()
          .withoutBrokerDefault()
          .doc(
              "Whether the broker validates that each key refers to a schema registered for its"
                  + " subject.");
  public static final Setting<SubjectNameStrategy> KEY_SUBJECT_NAME_STRATEGY =
      Setting.choice("confluent.key.subject.name.strategy", SubjectNameStrategy.TOPIC)
          .in(RECORDS)
          .notInKafka()
          .withoutBrokerDefault()
          .doc("Naming strategy for the subject that key schemas must be registered under.");
  public static final Setting<Boolean> VALUE_SCHEMA_VALIDATION =
      Setting.bool("confluent.value.schema.validation", false)
          .in(RECORDS)
          .notInKafka()
          .withoutBrokerDefault()
          .doc(
              "Whether the broker validates that each value refers to a schema registered for"
                  + " its subject.");
  public static final Setting<SubjectNameStrategy> VALUE_SUBJECT_NAME_STRATEGY =
      Setting.choice("confluent.value.subject.name.strategy", SubjectNameStrategy.TOPIC)
          .in(RECORDS)
          .notInKafka()
          .withoutBrokerDefault()
          .doc("Naming strategy for the subject that value schemas must be registered under.");

  private static final List<Setting<?>> DECLARED = Setting.constantsOf(TopicSettings.class);

  /** The settings for which a broker may have other defaults. */
  static final List<Setting<?>> CHANGEABLE =
      DECLARED.stream()
          .filter(setting -> !setting.is(TopicTraits.Flag.WITHOUT_BROKER_DEFAULT))
          .toList();

  private static final List<Setting<?>> ALL =
      Stream.of(DECLARED, TopicHints.ALL, FixedTopicSettings.ALL)
          .<Setting<?>>flatMap(List::stream)
          .toList();

  private static final SettingValues DEFAULTS = SettingValues.of(ALL, Map.of());

  private TopicSettings() {}

  /**
   * The number of in-sync replicas that a write with acks=all needs: never more than the partition
   * has, or nothing could be committed.
   *
   * @param replicas the number of the partition's replicas, without those being added
   */
  public static int minInSyncReplicas(SettingValues settings, int replicas) {
    int given = settings.get(MIN_INSYNC_REPLICAS);
    return given > 0 ? Math.min(given, replicas) : replicas >= REPLICAS_FOR_TWO ? 2 : 1;
  }

  /** The age from which retention deletes records that a queue still needs; -1 for never. */
  public static long queueRetentionMs(SettingValues settings) {
    long retentionMs = settings.get(RETENTION_MS);
    return retentionMs >= 0 && settings.get(CLEANUP_POLICY).contains(CleanupPolicy.DELETE)
        ? Math.max(retentionMs, settings.get(QUEUE_RETENTION_MS))
        : -1;
  }

  /**
   * Whether a record's age counts from its append if that is later than its timestamp. That holds
   * for the retention that nobody has set, so that it does not delete an import of old records.
   */
  public static boolean agesFromAppend(SettingValues settings) {
    return !settings.isGiven(RETENTION_MS);
  }

  /** Whether retention by time waits for queues. */
  public static boolean waitsForQueues(SettingValues settings) {
    return queueRetentionMs(settings) > settings.get(RETENTION_MS);
  }

  /** The size at which a segment is rolled. */
  public static int segmentBytes(SettingValues settings) {
    int internal = settings.get(INTERNAL_SEGMENT_BYTES);
    return internal > 0 ? internal : settings.get(SEGMENT_BYTES);
  }

  /** The sentence for a request that needs the key index of a topic that has none. */
  public static String withoutKeyIndex(TopicName topic) {
    return "topic '%s' has no key index; turn it on with 'millrace topic alter %s --config %s=true'"
        .formatted(topic, topic, KEY_INDEX_ENABLE);
  }

  /** The sentence for a write with a message id to a topic that checks none. */
  public static String withoutMessageIds(TopicName topic) {
    return "topic '%s' does not check message ids; turn that on with 'millrace topic alter %s --config %s=5m'"
        .formatted(topic, topic, MESSAGE_ID_WINDOW_MS);
  }

  /** The sentence for a request that would delete from a protected topic. */
  public static String protectedFromDeletion(TopicName topic) {
    return "topic '%s' is protected against deletion; to allow it, first run 'millrace topic alter %s --config %s=false'"
        .formatted(topic, topic, DELETION_PROTECTION);
  }

  /** All topic settings: Kafka's, and some that only this server has. */
  public static List<Setting<?>> all() {
    return ALL;
  }

  /** Whether the setting accepts only its default. */
  public static boolean isFixed(Setting<?> setting) {
    return FixedTopicSettings.ALL.contains(setting);
  }

  /** True if the setting is kept, but has no effect. */
  public static boolean isHint(Setting<?> setting) {
    return TopicHints.ALL.contains(setting);
  }

  /** True for the hints and the settings of tiers that earlier releases of Kafka do not know. */
  public static boolean isRecent(Setting<?> setting) {
    return (isHint(setting) && !TopicHints.OLD.contains(setting)) || isOfTiers(setting);
  }

  /** True for the settings of tiered storage, of which earlier releases take only the defaults. */
  public static boolean isOfTiers(Setting<?> setting) {
    return setting.area().equals(TIERS);
  }

  /** Whether the setting is shown only where it is set. */
  public static boolean isHidden(Setting<?> setting) {
    return setting == INTERNAL_SEGMENT_BYTES || setting == AUTOMATIC;
  }

  /** Whether Kafka does not have the setting. */
  public static boolean isOnlyHere(Setting<?> setting) {
    return setting.is(TopicTraits.Flag.NOT_IN_KAFKA);
  }

  /** Whether a mirror follows its source in this setting. */
  public static boolean isMirrored(Setting<?> setting) {
    return !setting.is(TopicTraits.Flag.NOT_MIRRORED);
  }

  /** Whether nodes of a metadata version can read a setting, whose name must be valid. */
  public static boolean isReadableIn(int metadataVersion, String name) {
    return DEFAULTS.named(name).orElseThrow().isReadableIn(metadataVersion);
  }

  /** Parses and checks the given values; settings that are not given have their defaults. */
  public static SettingValues of(Map<String, String> given) {
    // Thousands of topics share one table of known settings.
    return given.isEmpty() ? DEFAULTS : DEFAULTS.onlyWith(given);
  }

  /**
   * The rule by which clients name the subject of a schema; spelled as Confluent's classes, which
   * clients have in their settings.
   */
  public enum SubjectNameStrategy {
    /** The topic's name with {@code -key} or {@code -value}. */
    TOPIC("TopicNameStrategy"),
    /** The name in the schema. */
    RECORD("RecordNameStrategy"),
    /** The topic's name, {@code -}, and the name in the schema. */
    TOPIC_RECORD("TopicRecordNameStrategy");

    private final String className;

    SubjectNameStrategy(String className) {
      this.className = "io.confluent.kafka.serializers.subject." + className;
    }

    @Override
    public String toString() {
      return className;
    }
  }

  /** The clock that timestamps a record; spelled as in Kafka. */
  public enum TimestampType {
    CREATE_TIME("CreateTime"),
    LOG_APPEND_TIME("LogAppendTime");

    private final String spelling;

    TimestampType(String spelling) {
      this.spelling = spelling;
    }

    @Override
    public String toString() {
      return spelling;
    }
  }

  /** The compression of stored batches. */
  public enum BrokerCompression {
    PRODUCER,
    UNCOMPRESSED,
    GZIP,
    SNAPPY,
    LZ4,
    ZSTD
  }

  /** When a write is acknowledged: after its fsync, or before. */
  public enum FlushMode {
    ASYNC,
    ACK
  }

  /** The ways of removing old records. */
  public enum CleanupPolicy {
    DELETE,
    COMPACT
  }
}
