package io.millrace.model.config;

import java.util.List;

/** The settings of the coordinator runtime: its topic, queues and loading. */
public final class CoordinatorSettings {
  public static final Setting<Integer> OFFSETS_TOPIC_NUM_PARTITIONS =
      Setting.integer("offsets.topic.num.partitions", 50, 1, 10_000)
          .doc(
              "Number of partitions of __consumer_offsets when it is created; each has one"
                  + " coordinator.");
  public static final Setting<Integer> OFFSETS_TOPIC_REPLICATION_FACTOR =
      Setting.integerOrAuto("offsets.topic.replication.factor", Short.MAX_VALUE)
          .doc(
              "Replication factor of __consumer_offsets when it is created; auto:"
                  + " default.replication.factor.");
  public static final Setting<Integer> OFFSETS_TOPIC_SEGMENT_BYTES =
      Setting.integer("offsets.topic.segment.bytes", 1_048_576, 1_024, Integer.MAX_VALUE)
          .doc(
              "Segment size of __consumer_offsets when it is created; a coordinator reads all"
                  + " records not compacted yet when it loads.");
  public static final Setting<Integer> OFFSETS_TOPIC_COMPRESSION_CODEC =
      Setting.integer("offsets.topic.compression.codec", 0, 0, 4)
          .doc(
              "Compression of the records that coordinators write: 0 none, 1 gzip, 2 snappy, 3 lz4,"
                  + " 4 zstd.");
  public static final Setting<Integer> OFFSETS_LOAD_BUFFER_SIZE =
      Setting.integer("offsets.load.buffer.size", 5_242_880, 16_384, 268_435_456)
          .doc("Size of one read while a coordinator is loading.");
  public static final Setting<Integer> GROUP_COORDINATOR_LOAD_THREADS =
      Setting.integer("group.coordinator.load.threads", 2, 1, 256)
          .doc("Number of coordinators loaded at the same time.");
  public static final Setting<Integer> GROUP_COORDINATOR_PENDING_REQUESTS =
      Setting.integer("group.coordinator.pending.requests", 100_000, 1, Integer.MAX_VALUE)
          .doc(
              "Maximum number of requests waiting for this node's coordinators; more fail with"
                  + " THROTTLED.");
  public static final Setting<Long> GROUP_COORDINATOR_PENDING_BYTES =
      Setting.longInteger("group.coordinator.pending.bytes", 134_217_728, 65_536, Long.MAX_VALUE)
          .doc(
              "Maximum size of requests waiting for this node's coordinators; more fail with"
                  + " THROTTLED.");
  public static final Setting<Integer> GROUP_COORDINATOR_BATCH_BYTES =
      Setting.integer("group.coordinator.batch.bytes", 262_144, 1_024, 16_777_216)
          .doc(
              "Maximum size of the batch in which a coordinator collects records while an append is"
                  + " in flight.");

  public static final Setting<Integer> GROUP_COORDINATOR_FIND_TIMEOUT_MS =
      Setting.integer("group.coordinator.find.timeout.ms", 5_000, 1, 3_600_000)
          .doc("How long a lookup of a group's coordinator waits for the coordinator to load.");

  static final List<Setting<?>> ALL = Setting.constantsOf(CoordinatorSettings.class);

  private CoordinatorSettings() {}
}
