package io.millrace.model.config;

import java.util.List;

/**
 * The settings of the node as a whole: identity, threads, memory, metadata, defaults of new topics.
 */
public final class ServerSettings {
  public static final Setting<Integer> NODE_ID =
      Setting.integer("node.id", -1, -1, Integer.MAX_VALUE)
          .doc(
              "The id of this node; -1 reuses the id of a lost node with the same cluster.host"
                  + " and cluster.bus.port, or else picks a free one.");
  public static final Setting<String> DATA_DIR =
      Setting.text("data.dir", "millrace-data").doc("The directory of all data on this node.");
  public static final Setting<Integer> EVENT_LOOPS =
      Setting.integer("event.loops", 0, 0, 1_024)
          .doc(
              "Event loops (in a cluster, as many for HTTP); 0 for one per two processors, at most one per 64 MiB of heap and 32 MiB of direct memory.");
  public static final Setting<Integer> LOG_SHARDS =
      Setting.integer("log.shards", 0, 0, 1_024)
          .doc("Number of shards that the partitions are divided into; 0 for one per event loop.");
  public static final Setting<Integer> BACKGROUND_THREADS =
      Setting.integer("background.threads", 4, 1, 256)
          .doc(
              "Number of threads for background fsyncs, retention, deletes and other blocking work.");
  public static final Setting<Integer> RECOVERY_THREADS =
      Setting.integer("num.recovery.threads.per.data.dir", 2, 1, 256)
          .doc("Number of threads that open and recover partitions at start.");
  public static final Setting<Long> STATE_MEMORY_BYTES =
      Setting.longInteger("state.memory.bytes", 0, 0, Long.MAX_VALUE)
          .doc(
              "Memory for topics, groups, offsets, transactional ids and schemas; more is"
                  + " rejected. 0 for 1/2 of the heap.");
  public static final Setting<Long> KEY_INDEX_MEMORY_BYTES =
      Setting.longInteger("key.index.memory.bytes", 0, 0, Long.MAX_VALUE)
          .doc(
              "Memory for the recent and cached keys of all key indexes, within state.memory.bytes. 0 for 1/4 of the heap.");
  public static final Setting<Long> MESSAGE_ID_MEMORY_BYTES =
      Setting.longInteger("message.id.memory.bytes", 0, 0, Long.MAX_VALUE)
          .doc(
              "Memory for the message ids of the partitions that this node leads, 64 bytes each; beyond it new ids are throttled. 0 for 1/8 of the heap.");
  public static final Setting<Integer> MESSAGE_ID_MAX_PER_SUBJECT =
      Setting.integer("message.id.max.per.subject", 20_000, 1, Integer.MAX_VALUE)
          .doc(
              "Message ids that one ticket subject may send through this node at once, and then in each message.id.window.ms; more are throttled.");
  public static final Setting<Long> REQUEST_MEMORY_BYTES =
      Setting.longInteger("request.memory.bytes", 0, 0, Long.MAX_VALUE)
          .doc(
              "Memory for requests that are being received or processed; beyond it sockets pause. 0"
                  + " for 1/4 of direct memory, at least 32 MiB.");
  public static final Setting<Long> REQUEST_SPILL_BYTES =
      Setting.longInteger("request.spill.bytes", 4L << 30, 1_024, Long.MAX_VALUE)
          .doc(
              "Disk space for requests that disconnected producers have left unread, beyond half of"
                  + " request.memory.bytes.");
  public static final Setting<Long> RESPONSE_MEMORY_BYTES =
      Setting.longInteger("response.memory.bytes", 0, 0, Long.MAX_VALUE)
          .doc(
              "Memory for responses waiting to be sent, shared by all connections; 0 for 1/4 of"
                  + " direct memory, at least 32 MiB.");
  public static final Setting<Integer> SHARD_QUEUE_MESSAGES =
      Setting.integer("shard.queue.messages", 10_000, 1, Integer.MAX_VALUE)
          .doc("Maximum number of requests queued for one shard; more fail with THROTTLED.");
  public static final Setting<Long> SHARD_QUEUE_BYTES =
      Setting.longInteger("shard.queue.bytes", 134_217_728, 1_024, Long.MAX_VALUE)
          .doc("Maximum size of requests queued for one shard; more fail with THROTTLED.");
  public static final Setting<Integer> SHARD_WAITING_FETCHES =
      Setting.integer("shard.waiting.fetches", 100_000, 1, Integer.MAX_VALUE)
          .doc(
              "Maximum number of fetches waiting for records at one shard; more fail with"
                  + " THROTTLED.");
  public static final Setting<Integer> PARTITION_PENDING_ACKS =
      Setting.integer("partition.pending.acks", 10_000, 1, Integer.MAX_VALUE)
          .doc(
              "Maximum number of batches of one partition waiting for acknowledgement; more fail"
                  + " with THROTTLED.");
  public static final Setting<Integer> BUS_TICK_MS =
      Setting.integer("bus.tick.ms", 20, 1, 1_000)
          .doc(
              "Interval at which request deadlines are checked; a timeout can be late by this"
                  + " much.");
  public static final Setting<Integer> FETCH_GRACE_MS =
      Setting.integer("fetch.grace.ms", 2_000, 1, 60_000)
          .doc(
              "How long a fetch may take to read the available records after its wait time is"
                  + " over.");
  public static final Setting<Integer> REQUEST_TIMEOUT_MS =
      Setting.integer("request.timeout.ms", 30_000, 100, Integer.MAX_VALUE)
          .doc("Default timeout for requests that do not specify one.");
  public static final Setting<Integer> START_STALL_TIMEOUT_MS =
      Setting.integer("start.stall.timeout.ms", 300_000, 1_000, Integer.MAX_VALUE)
          .doc(
              "Startup fails after this long without progress. Waiting for other nodes never"
                  + " times out.");
  public static final Setting<Integer> SHUTDOWN_TIMEOUT_MS =
      Setting.integer("shutdown.timeout.ms", 10_000, 0, 3_600_000)
          .doc("Grace period for in-flight requests after SIGTERM.");
  public static final Setting<Integer> NUM_PARTITIONS =
      Setting.integer("num.partitions", 1, 1, 100_000)
          .live(SettingScope.CLUSTER)
          .doc("Default number of partitions of a new topic.");
  public static final Setting<Boolean> AUTO_CREATE_TOPICS_ENABLE =
      Setting.bool("auto.create.topics.enable", true)
          .live(SettingScope.CLUSTER)
          .doc(
              "Whether a topic is created automatically when a Kafka client requests one that"
                  + " does not exist.");
  public static final Setting<Boolean> DELETE_TOPIC_ENABLE =
      Setting.bool("delete.topic.enable", true)
          .live(SettingScope.CLUSTER)
          .doc("Whether topics can be deleted.");
  public static final Setting<Integer> MAX_PARTITIONS_PER_TOPIC =
      Setting.integer("max.partitions.per.topic", 10_000, 1, 100_000)
          .live(SettingScope.CLUSTER)
          .doc("Maximum number of partitions of a topic.");
  public static final Setting<Integer> MAX_PARTITIONS =
      Setting.integer("max.partitions", 100_000, 1, 1_000_000)
          .live(SettingScope.CLUSTER)
          .doc("Maximum total number of partitions across all topics.");
  public static final Setting<Integer> METADATA_PENDING_MAX =
      Setting.integer("metadata.pending.max", 1_000, 1, 1_000_000)
          .doc(
              "Maximum number of metadata changes waiting to be committed; more fail with"
                  + " THROTTLED.");
  public static final Setting<Integer> METADATA_SNAPSHOT_RECORDS =
      Setting.integer("metadata.snapshot.records", 2_000, 1, 10_000_000)
          .doc("Number of committed metadata records after which a snapshot replaces them.");
  public static final Setting<Integer> METRICS_MAX_TOPICS =
      Setting.integer("metrics.max.topics", 1_000, 0, 1_000_000)
          .doc("Maximum number of topics with per-topic metrics; the others share one set.");
  public static final Setting<Integer> METRICS_MAX_METERS =
      Setting.integer("metrics.max.meters", 50_000, 1_000, 10_000_000)
          .doc("Maximum number of counters, gauges and timers, excluding consumer lag.");
  public static final Setting<Integer> METRICS_MAX_GROUP_LAGS =
      Setting.integer("metrics.max.group.lags", 2_000, 0, 100_000)
          .doc(
              "Maximum number of consumer lag series (one per group and topic) on a node;"
                  + " groups with members come first. 0 to disable.");
  public static final Setting<Integer> METRICS_GROUP_INTERVAL_MS =
      Setting.integer("metrics.group.interval.ms", 15_000, 100, 300_000)
          .doc("Interval between updates of the consumer lag metrics.");

  public static final Setting<Boolean> STORED_SETTINGS_IGNORE =
      Setting.bool("stored.settings.ignore", false)
          .doc(
              "Ignores dynamic settings ('config set') that may differ between nodes, for"
                  + " operators locked out by max.connections.");
  public static final Setting<Boolean> KAFKA_VARIABLES_ENABLE =
      Setting.bool("kafka.variables.enable", false)
          .doc(
              "Reads KAFKA_* variables and uses volumes as Kafka's images do; enabled in the"
                  + " container image.");
  public static final Setting<Integer> PROBLEM_DELAY_MS =
      Setting.integer("problem.delay.ms", 30_000, 0, 3_600_000)
          .doc(
              "How long groups may lag and replicas be out of sync before that is reported as a"
                  + " problem; transactions may be open ten times as long.");

  static final List<Setting<?>> ALL = Setting.constantsOf(ServerSettings.class);

  private ServerSettings() {}
}
