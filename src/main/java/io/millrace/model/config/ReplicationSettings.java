package io.millrace.model.config;

import java.util.List;

/**
 * The settings of replication: how followers fetch, and when leaders remove them from the in-sync
 * replicas.
 */
public final class ReplicationSettings {
  public static final Setting<Integer> REPLICA_LAG_TIME_MAX_MS =
      Setting.integer("replica.lag.time.max.ms", 30_000, 100, 3_600_000)
          .doc(
              "A follower that lags for this long is removed from the in-sync replicas (ISR); up to 25 % earlier or later if it has no records to fetch.");
  public static final Setting<Integer> REPLICA_FETCH_WAIT_MAX_MS =
      Setting.integer("replica.fetch.wait.max.ms", 500, 1, 60_000)
          .doc(
              "How long a leader holds a follower's fetch when there are no new records. Unless it is set, idle partitions wait up to 10 s.");
  public static final Setting<Integer> REPLICA_FETCH_TIMEOUT_MS =
      Setting.integer("replica.fetch.timeout.ms", 2_000, 10, 60_000)
          .doc(
              "A follower abandons a fetch whose reply takes this much longer than the wait time,"
                  + " unless records are still arriving.");
  public static final Setting<Integer> REPLICA_FETCH_RESPONSE_MAX_BYTES =
      Setting.integer("replica.fetch.response.max.bytes", 8_388_608, 16_384, 16_777_216)
          .doc(
              "Maximum size of batches in one reply to a follower, but always one whole batch;"
                  + " less on slow or short links.");
  public static final Setting<Long> REPLICA_FETCH_MEMORY_BYTES =
      Setting.longInteger("replica.fetch.memory.bytes", 33_554_432, 1_048_576, 1L << 40)
          .doc(
              "Memory for records in flight between replicas, half for each direction; small"
                  + " fetches and single batches always pass.");
  public static final Setting<Integer> REPLICA_FETCH_BACKOFF_MS =
      Setting.integer("replica.fetch.backoff.ms", 50, 1, 60_000)
          .doc(
              "Delay before a follower retries a failed fetch; it doubles with each further"
                  + " failure.");
  public static final Setting<Integer> REPLICA_FETCH_BACKOFF_MAX_MS =
      Setting.integer("replica.fetch.backoff.max.ms", 1_000, 1, 60_000)
          .doc("Maximum delay before a follower retries a failed fetch.");
  public static final Setting<Integer> NUM_REPLICA_FETCHERS =
      Setting.integer("num.replica.fetchers", 4, 1, 64)
          .doc(
              "Number of concurrent fetches from a log shard to one leader, each for other partitions. Unless it is set, idle partitions get more.");
  public static final Setting<Integer> REPLICA_FETCH_PARTITIONS_MAX =
      Setting.integer("replica.fetch.partitions.max", 1_000, 1, 100_000)
          .doc("Maximum number of partitions in one fetch.");
  public static final Setting<Long> REPLICATION_THROTTLE_BYTES_PER_SEC =
      Setting.longInteger("replication.throttle.bytes.per.sec", 52_428_800, 1_024, Long.MAX_VALUE)
          .live(SettingScope.NODE)
          .doc("Throttle for replicas that are being added to this node, as in a reassignment.");
  public static final Setting<String> LINK_CONFIG_DIR =
      Setting.text("link.config.dir", "conf/links")
          .doc(
              "Directory of the client properties files that links use to authenticate to other"
                  + " clusters.");
  public static final Setting<Integer> LINK_MEMORY_BYTES =
      Setting.integer("link.memory.bytes", 32 << 20, 8 << 20, 1 << 30)
          .doc("Memory for the fetches of all links; one reply may have half of it.");
  public static final Setting<Integer> LINKS_MAX =
      Setting.integer("links.max", 20, 0, 1_000)
          .doc("Maximum number of links; each has a thread on every node.");

  static final List<Setting<?>> ALL = Setting.constantsOf(ReplicationSettings.class);

  private ReplicationSettings() {}
}
