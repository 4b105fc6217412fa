package io.millrace.diagnosis;

import io.millrace.diagnosis.Problem.Kind;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** The section of the manual for each kind of problem, as a path on any node's HTTP port. */
public final class ProblemSections {
  /** The beginning of the id of the note on a deleted topic, which no node reports as a problem. */
  public static final String TOPIC_DELETED = "topic-deleted:";

  private static final List<Section> SECTIONS =
      List.of(
          at("build/deduplication.html#sizing", Kind.MESSAGE_IDS_NEAR_LIMIT),
          at("build/deduplication.html#troubleshooting", Kind.MESSAGE_IDS_UNCHECKED),
          at(
              "build/filters-and-tables.html#troubleshooting",
              Kind.SPLIT_KEYS,
              Kind.KEY_INDEX_INCOMPLETE),
          at("build/key-history-and-rows.html#the-index", Kind.KEY_SCANS),
          at("build/queues.html#inspect-and-redeliver-dead-letters", Kind.QUEUE_DEAD_LETTERS),
          at("build/queues.html#delayed-and-scheduled-jobs", Kind.QUEUE_INVALID_DUE_TIME),
          at(
              "build/queues.html#keep-copies-in-a-dead-letter-topic",
              Kind.QUEUE_DEAD_LETTERS_REFUSED),
          at(
              "build/queues.html#keep-jobs-until-they-are-done",
              Kind.QUEUE_RECORDS_REMOVED,
              Kind.QUEUE_RETENTION,
              Kind.QUEUE_COMPACTED),
          at("build/queues.html#key-order", Kind.QUEUE_KEY_WINDOW),
          at("build/queues.html#long-jobs", Kind.QUEUE_LOCKS_EXPIRE),
          at("build/queues.html#monitor-a-queue", Kind.QUEUE_BEHIND, Kind.NO_WORKERS),
          at("build/tickets.html#on-a-laptop", Kind.TICKETS_EVADABLE),
          at("operate/authentication-and-acls.html#quotas", Kind.CLIENT_SLOWED),
          at("operate/cluster-links.html#4-cut-over", Kind.SOURCE_STILL_WRITTEN),
          at(
              "operate/cluster-links.html#monitor-and-throttle-a-link",
              Kind.MIRROR_STOPPED,
              Kind.LINK_INCOMPLETE,
              Kind.MIRROR_BEHIND,
              Kind.MIRROR_MISSED_RECORDS),
          at(
              "operate/configuration.html#topic-defaults",
              Kind.RETENTION_DIFFERS,
              Kind.RETENTION_UNCONFIRMED,
              Kind.ROWS_EXPIRE,
              Kind.JOBS_EXPIRE,
              Kind.TABLE_RETENTION_UNCONFIRMED),
          new Section("operate/deleting-data.html#a-deleted-topic", List.of(TOPIC_DELETED)),
          at("operate/durability.html#known-limits", Kind.DATA_IN_MEMORY),
          at("operate/erasing-records.html#when-the-bytes-are-gone", Kind.ERASURE_BLOCKED),
          at("operate/listeners.html#troubleshooting", Kind.ADVERTISED_ADDRESS),
          at("operate/monitoring.html#consumer-lag", Kind.GROUP_BEHIND, Kind.NO_MEMBERS),
          at(
              "operate/monitoring.html#diagnosing-problems-with-why",
              Kind.NODE_UNKNOWN,
              Kind.NOT_EXAMINED),
          at(
              "operate/monitoring.html#where-did-my-records-go",
              Kind.RECORDS_MISSED,
              Kind.GROUP_MISSED_RECORDS),
          at("operate/recovery.html#a-full-disk", Kind.DISK_FULL),
          at("operate/recovery.html#a-hung-or-slow-disk", Kind.DISK_HUNG, Kind.DISK_SLOW),
          at("operate/recovery.html#a-node-is-down", Kind.NODE_AWAY),
          at("operate/recovery.html#corrupt-partitions", Kind.RECORDS_LOST),
          at("operate/recovery.html#loss-of-quorum", Kind.NO_CONTROLLER),
          at("operate/running-a-cluster.html#failover", Kind.FAILOVER_UNFINISHED, Kind.NO_LEASE),
          at("operate/running-a-cluster.html#rack-awareness", Kind.SHARED_RACK),
          at("operate/running-a-cluster.html#replication-factor", Kind.MISSING_REPLICAS),
          at(
              "operate/running-a-cluster.html#voters-and-the-controller",
              Kind.DECISION_FAILED,
              Kind.LEARNER),
          at("operate/scaling.html#balancing-disk-usage", Kind.UNEVEN_DISKS, Kind.DISK_UNREPORTED),
          at("operate/scaling.html#balancing-traffic", Kind.BUSY_NODE),
          at("operate/scaling.html#draining-a-node", Kind.DRAINING),
          at("operate/scaling.html#growing-each-kind-of-load", Kind.FEW_PARTITIONS),
          at("operate/scaling.html#partition-reassignment", Kind.MOVING),
          at("operate/scaling.html#troubleshooting", Kind.NO_DISK_SPACE),
          at(
              "operate/sizing.html#keys-and-key-indexes",
              Kind.KEY_INDEX_FULL,
              Kind.KEY_INDEX_UNSAVED,
              Kind.KEY_INDEX_BUILDING),
          at("operate/sizing.html#many-websockets", Kind.SOCKETS_NEAR_BUDGET),
          at("operate/sizing.html#memory-for-state", Kind.STATE_NEAR_BUDGET),
          at("operate/troubleshooting.html#a-broker-does-not-start", Kind.DUPLICATE_NODE),
          at("operate/sizing.html#the-network", Kind.SLOW_NETWORK),
          at("operate/splitting-topics.html#a-split-is-stuck", Kind.SPLIT_WAITS),
          at("operate/tiered-storage.html#backups", Kind.BACKUP_OLD, Kind.NO_BACKUP),
          at(
              "operate/tiered-storage.html#object-store-outages",
              Kind.STORE_FAILS,
              Kind.UPLOADS_LATE),
          at(
              "operate/tiered-storage.html#restoring-a-cluster",
              Kind.RESTORE_UNFINISHED,
              Kind.UNRESTORED_BACKUP),
          at("operate/tiered-storage.html#setting-it-up", Kind.LOCAL_RETENTION_UNUSED),
          at("operate/tiered-storage.html#topics-that-stay-on-the-nodes", Kind.LOG_DOWNLOAD),
          at(
              "operate/tls.html#renewing-certificates",
              Kind.CERTIFICATE_INVALID,
              Kind.CANNOT_JOIN,
              Kind.CERTIFICATE_UNUSABLE,
              Kind.CERTIFICATE_EXPIRING),
          at("operate/troubleshooting.html#clients-cannot-connect", Kind.CLIENT_REFUSED),
          at(
              "operate/troubleshooting.html#consumers-lag-or-miss-records",
              Kind.MIXED_CONDITIONS,
              Kind.REBALANCES_OFTEN,
              Kind.REBALANCE,
              Kind.NOT_COMMITTING,
              Kind.RECORDS_EXPIRED),
          at("operate/troubleshooting.html#hanging-transactions", Kind.OPEN_TRANSACTION),
          at(
              "operate/troubleshooting.html#producers-get-errors",
              Kind.TOO_FEW_REPLICAS,
              Kind.RECORDS_REFUSED),
          at(
              "operate/troubleshooting.html#the-cluster-is-unhealthy",
              Kind.NO_LEADER,
              Kind.OUT_OF_SYNC,
              Kind.SETTINGS_DIFFER),
          at("operate/upgrading.html#rolling-upgrade", Kind.UPGRADE_PENDING),
          at("reference/memory.html#budgets", Kind.MEMORY_BUDGET_FULL),
          at("reference/queues.html#memory", Kind.QUEUE_STATE_LIMIT),
          at(
              "reference/queues.html#rare-failures",
              Kind.QUEUE_STATE_UNWRITTEN,
              Kind.QUEUE_UNREADABLE),
          at("reference/queues.html#settings", Kind.QUEUE_LOCK_LIMIT),
          at("reference/recovery.html#after-a-power-loss", Kind.SINGLE_LOG_ELECTION),
          at("reference/recovery.html#clocks", Kind.CLOCK_AHEAD),
          at("reference/recovery.html#disks", Kind.DISK_FAILED),
          at("reference/recovery.html#object-store-mismatch", Kind.STORE_NOT_OWNED),
          at("reference/recovery.html#records-in-stray", Kind.STRAY_FOLDERS),
          at("reference/recovery.html#retention-of-unconfirmed-records", Kind.UNCONFIRMED_RECORDS),
          at("reference/sizing.html#crowds-of-readers", Kind.SUBSCRIPTIONS_WAIT),
          at(
              "reference/tiered-storage.html#missing-or-corrupt-objects",
              Kind.OBJECT_NEEDED,
              Kind.OBJECTS_DAMAGED),
          at(
              "reference/tiered-storage.html#unused-objects-and-orphaned-folders",
              Kind.SWEEP_FAILS,
              Kind.UNNAMED_FOLDERS));

  private record Section(String address, List<String> idPrefixes) {}

  private ProblemSections() {}

  private static Section at(String address, Kind... kinds) {
    return new Section(address, Arrays.stream(kinds).map(Kind::idPrefix).toList());
  }

  /**
   * The section for a problem's {@linkplain Problem#id id}; empty if the id names no kind, or a
   * kind of a later release.
   */
  public static Optional<String> ofId(String problemId) {
    return SECTIONS.stream()
        .filter(each -> each.idPrefixes().stream().anyMatch(problemId::startsWith))
        .map(each -> "/docs/" + each.address())
        .findFirst();
  }
}
