package io.millrace.model.config;

import java.util.List;

/** The settings of transactions, and of the topic that holds their state. */
public final class TransactionSettings {
  public static final Setting<Integer> TRANSACTION_MAX_TIMEOUT_MS =
      Setting.integer("transaction.max.timeout.ms", 900_000, 1, Integer.MAX_VALUE)
          .doc("Maximum transaction timeout of a producer; its open transaction delays consumers.");
  public static final Setting<Integer> TRANSACTION_MAX_PARTITIONS =
      Setting.integer("transaction.max.partitions", 10_000, 1, 100_000)
          .doc("Maximum number of partitions in one transaction.");
  public static final Setting<Integer> TRANSACTIONAL_ID_EXPIRATION_MS =
      Setting.integer("transactional.id.expiration.ms", 604_800_000, 1, Integer.MAX_VALUE)
          .live(SettingScope.CLUSTER)
          .doc("Time without a transaction after which a transactional id expires.");
  public static final Setting<Integer> TRANSACTIONAL_ID_CLEANUP_INTERVAL_MS =
      Setting.integer(
              "transaction.remove.expired.transaction.cleanup.interval.ms",
              3_600_000,
              1,
              Integer.MAX_VALUE)
          .doc("Interval at which expired transactional ids are removed.");
  public static final Setting<Integer> TRANSACTION_COORDINATOR_MAX_IDS =
      Setting.integer("transaction.coordinator.max.ids", 100_000, 1, Integer.MAX_VALUE)
          .doc("Maximum number of transactional ids of one coordinator.");
  public static final Setting<Integer> TRANSACTION_STATE_LOG_NUM_PARTITIONS =
      Setting.integer("transaction.state.log.num.partitions", 50, 1, 10_000)
          .doc(
              "Number of partitions of __transaction_state when it is created; each has one"
                  + " coordinator.");
  public static final Setting<Integer> TRANSACTION_STATE_LOG_REPLICATION_FACTOR =
      Setting.integerOrAuto("transaction.state.log.replication.factor", Short.MAX_VALUE)
          .doc(
              "Replication factor of __transaction_state when it is created; auto:"
                  + " default.replication.factor.");
  public static final Setting<Integer> TRANSACTION_STATE_LOG_MIN_ISR =
      Setting.integerOrAuto("transaction.state.log.min.isr", Short.MAX_VALUE)
          .doc(
              "min.insync.replicas of __transaction_state when it is created; auto: as for other"
                  + " topics.");
  public static final Setting<Integer> TRANSACTION_STATE_LOG_SEGMENT_BYTES =
      Setting.integer("transaction.state.log.segment.bytes", 1_048_576, 1_024, Integer.MAX_VALUE)
          .doc(
              "Segment size of __transaction_state when it is created; a coordinator reads all"
                  + " records not compacted yet when it loads.");
  public static final Setting<Integer> TRANSACTION_STATE_LOG_LOAD_BUFFER_SIZE =
      Setting.integer("transaction.state.log.load.buffer.size", 5_242_880, 16_384, 268_435_456)
          .doc("Size of one read while a transaction coordinator is loading.");

  static final List<Setting<?>> ALL = Setting.constantsOf(TransactionSettings.class);

  private TransactionSettings() {}
}
