package io.millrace.diagnosis;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Something that is wrong, with its cause and what to do about it.
 *
 * @param subjects what it answers "why" for, its own subject first: {@code group G}, {@code
 *     partition T 3}, {@code topic T}, {@code node 2}, {@code client C}
 * @param sinceMs when it began, wall-clock time; {@link #SINCE_SEEN} for when it was first seen
 * @param text what is the case, one sentence
 * @param cause one sentence
 * @param todo what to do, in sentences
 * @param command a command that shows more or helps; empty if there is none
 * @param resources what it names
 */
public record Problem(
    Kind kind,
    List<String> subjects,
    long sinceMs,
    String text,
    String cause,
    List<Evidence> evidence,
    String todo,
    String command,
    List<Resource> resources) {
  public static final long SINCE_SEEN = 0;

  /** Of several problems that are told as one. */
  private static final int MAX_PARTS = 10;

  private static final String ALSO = "also";

  public Problem {
    subjects = List.copyOf(subjects);
    evidence = List.copyOf(evidence);
    resources = List.copyOf(resources);
  }

  /**
   * An observation that shows the cause.
   *
   * @param record the record that it is about, for links to it
   */
  public record Evidence(String name, String value, Optional<RecordOffset> record) {
    public Evidence(String name, String value) {
      this(name, value, Optional.empty());
    }
  }

  /** The kinds of problems, the most severe first. */
  public enum Kind {
    NO_CONTROLLER("a node has no controller", "nodes have no controller"),
    DECISION_FAILED("the controller cannot commit a change", "controllers cannot commit a change"),
    FAILOVER_UNFINISHED(
        "a stopped node still leads partitions", "stopped nodes still lead partitions"),
    SPLIT_WAITS("a split is stuck", "splits are stuck"),
    NO_LEADER("a partition is offline", "partitions are offline"),
    NO_LEASE(
        "a leader has no lease and is unavailable", "leaders have no lease and are unavailable"),
    RECORDS_LOST("a replica has lost records", "replicas have lost records"),
    TOO_FEW_REPLICAS(
        "a partition has too few replicas for acks=all",
        "partitions have too few replicas for acks=all"),
    CERTIFICATE_INVALID("a node's certificate is not valid", "nodes' certificates are not valid"),
    CANNOT_JOIN(
        "a certificate keeps a node from joining", "nodes cannot join because of certificates"),
    DUPLICATE_NODE("two nodes have the same id", "ids are used by several nodes"),
    DISK_HUNG("a disk hangs", "disks hang"),
    NODE_AWAY("a node is down", "nodes are down"),
    SINGLE_LOG_ELECTION(
        "a leader was elected from a single log", "leaders were elected from a single log"),
    DISK_FAILED("a node has offline replicas", "nodes have offline replicas"),
    DISK_FULL("a disk is filling up", "disks are filling up"),
    NO_DISK_SPACE("replicas cannot move for lack of disk space", "nodes lack disk space for moves"),
    RESTORE_UNFINISHED("a restore is unfinished", "nodes report an unfinished restore"),
    STORE_NOT_OWNED(
        "this cluster does not own the object store",
        "nodes report another cluster's object store"),
    STORE_FAILS("a node cannot use the object store", "nodes cannot use the object store"),
    OBJECT_NEEDED("a partition needs a lost object", "partitions need lost objects"),
    OBJECTS_DAMAGED("a node reports corrupt remote data", "nodes report corrupt remote data"),
    UPLOADS_LATE("a node's uploads are lagging", "nodes' uploads are lagging"),
    BACKUP_OLD("the backup is out of date", "nodes report an out-of-date backup"),
    STATE_NEAR_BUDGET("state is near its memory limit", "nodes' state is near its memory limit"),
    SOCKETS_NEAR_BUDGET(
        "sockets are near their memory limit", "nodes' sockets are near their memory limit"),
    MEMORY_BUDGET_FULL("a memory budget is full", "memory budgets are full"),
    SUBSCRIPTIONS_WAIT("subscriptions wait for a busy node", "nodes keep subscriptions waiting"),
    ERASURE_BLOCKED("an erasure cannot read a batch", "erasures cannot read batches"),
    KEY_INDEX_FULL("a key index is out of memory", "key indexes are out of memory"),
    KEY_INDEX_INCOMPLETE("a key index cannot read a batch", "key indexes cannot read batches"),
    SPLIT_KEYS("a topic has keys in several partitions", "topics have keys in several partitions"),
    KEY_INDEX_UNSAVED(
        "a key index cannot be written to disk", "key indexes cannot be written to disk"),
    KEY_INDEX_BUILDING("a key index is being built", "key indexes are being built"),
    MESSAGE_IDS_NEAR_LIMIT(
        "message ids are near their memory limit",
        "nodes' message ids are near their memory limit"),
    MISSING_REPLICAS("a topic has too few replicas", "topics have too few replicas"),
    SLOW_NETWORK("a node lags behind a slow network link", "nodes lag behind slow network links"),
    OUT_OF_SYNC("a partition is under-replicated", "partitions are under-replicated"),
    SOURCE_STILL_WRITTEN(
        "an old cluster still receives writes", "old clusters still receive writes"),
    MIRROR_STOPPED("a mirror has stopped", "mirrors have stopped"),
    LINK_INCOMPLETE("a link is not copying everything", "links are not copying everything"),
    MIRROR_BEHIND("a mirror is lagging", "mirrors are lagging"),
    MIRROR_MISSED_RECORDS("a mirror missed records", "mirrors missed records"),
    CERTIFICATE_UNUSABLE("a node cannot use its TLS files", "nodes cannot use their TLS files"),
    CERTIFICATE_EXPIRING("a node's certificate expires soon", "nodes' certificates expire soon"),
    CLOCK_AHEAD("a node's clock is ahead or unconfirmed", "nodes' clocks are ahead or unconfirmed"),
    RETENTION_UNCONFIRMED(
        "a shorter default retention is not confirmed",
        "shorter default retentions are not confirmed"),
    RETENTION_DIFFERS(
        "a retention default differs between nodes", "retention defaults differ between nodes"),
    DATA_IN_MEMORY("a node keeps its data in memory", "nodes keep their data in memory"),
    STRAY_FOLDERS("a node has stray records", "nodes have stray records"),
    SWEEP_FAILS("object store cleanup is failing", "nodes cannot clean up the object store"),
    UNCONFIRMED_RECORDS(
        "a node keeps records that no leader has confirmed",
        "nodes keep records that no leader has confirmed"),
    UNNAMED_FOLDERS("the object store has orphaned folders", "nodes report orphaned folders"),
    NO_BACKUP("there is no backup", "nodes report no backup"),
    UNRESTORED_BACKUP(
        "the object store has a backup to restore", "nodes report a backup to restore"),
    NODE_UNKNOWN("a node was not examined", "nodes were not examined"),
    OPEN_TRANSACTION("a transaction is hanging", "transactions are hanging"),
    MIXED_CONDITIONS(
        "a group's members have different conditions", "groups' members have different conditions"),
    REBALANCES_OFTEN("a group rebalances repeatedly", "groups rebalance repeatedly"),
    REBALANCE("a group is stuck rebalancing", "groups are stuck rebalancing"),
    NOT_COMMITTING("a group is not committing offsets", "groups are not committing offsets"),
    GROUP_BEHIND("a group is lagging", "groups are lagging"),
    QUEUE_STATE_UNWRITTEN("a queue cannot store its state", "queues cannot store their state"),
    QUEUE_UNREADABLE("a queue cannot read its records", "queues cannot read their records"),
    QUEUE_RECORDS_REMOVED(
        "a queue has lost unfinished records", "queues have lost unfinished records"),
    QUEUE_RETENTION(
        "retention is going to delete a queue's records",
        "retention is going to delete queues' records"),
    QUEUE_STATE_LIMIT("a queue's state is at its limit", "queues' state is at its limit"),
    QUEUE_DEAD_LETTERS_REFUSED(
        "a queue cannot write dead letters", "queues cannot write dead letters"),
    QUEUE_KEY_WINDOW("a queue is blocked by key order", "queues are blocked by key order"),
    QUEUE_LOCKS_EXPIRE("a queue's locks are expiring", "queues' locks are expiring"),
    QUEUE_LOCK_LIMIT("a queue is at its lock limit", "queues are at their lock limit"),
    QUEUE_INVALID_DUE_TIME("a queue gets invalid due times", "queues get invalid due times"),
    QUEUE_DEAD_LETTERS("a queue has dead letters", "queues have dead letters"),
    QUEUE_COMPACTED("a queue reads a compacted topic", "queues read compacted topics"),
    QUEUE_BEHIND("a queue is lagging", "queues are lagging"),
    RECORDS_MISSED("a consumer missed records", "consumers missed records"),
    RECORDS_EXPIRED("a topic got expired records", "topics got expired records"),
    CLIENT_REFUSED("a client is rejected", "clients are rejected"),
    CLIENT_SLOWED("a client is throttled", "clients are throttled"),
    RECORDS_REFUSED("records are rejected", "producers' records are rejected"),
    GROUP_MISSED_RECORDS("a group missed records", "groups missed records"),
    NO_MEMBERS("a group has no members", "groups have no members"),
    NO_WORKERS("a queue has no workers", "queues have no workers"),
    DISK_SLOW("a disk is slow", "disks are slow"),
    SETTINGS_DIFFER("a node's settings differ", "nodes' settings differ"),
    ADVERTISED_ADDRESS("an advertised address may be wrong", "advertised addresses may be wrong"),
    FEW_PARTITIONS("a busy topic has too few partitions", "busy topics have too few partitions"),
    TICKETS_EVADABLE("a node does not enforce its tickets", "nodes do not enforce their tickets"),
    KEY_SCANS("reads by key scan a topic", "topics are scanned by reads by key"),
    MESSAGE_IDS_UNCHECKED(
        "a topic does not check Idempotency-Key", "topics do not check Idempotency-Key"),
    LOCAL_RETENTION_UNUSED(
        "a topic ignores its local retention", "topics ignore their local retention"),
    ROWS_EXPIRE(
        "the default retention deletes a table's rows",
        "tables lose rows to the default retention"),
    JOBS_EXPIRE(
        "the default retention does not wait for a queue",
        "queues can lose jobs to the default retention"),
    TABLE_RETENTION_UNCONFIRMED(
        "a table does not follow the default retention",
        "tables do not follow the default retention"),
    LOG_DOWNLOAD("a replica is downloading its log", "replicas are downloading their logs"),
    DRAINING("a node is being drained", "nodes are being drained"),
    MOVING("a topic's replicas are moving", "topics' replicas are moving"),
    UNEVEN_DISKS("a disk is much fuller than the others", "disks are much fuller than the others"),
    BUSY_NODE(
        "a node has much more traffic than the others",
        "nodes have much more traffic than the others"),
    DISK_UNREPORTED("balancing skips a node", "nodes are skipped by balancing"),
    SHARED_RACK("a topic is not spread over the racks", "topics are not spread over the racks"),
    LEARNER("a node is not a voter yet", "nodes are not voters yet"),
    UPGRADE_PENDING("an upgrade is not finished", "upgrades are not finished"),
    NOT_EXAMINED("not everything was examined", "nodes did not examine everything");

    private final String one;
    private final String many;

    Kind(String one, String many) {
      this.one = one;
      this.many = many;
    }

    /** The beginning of the id of each problem of the kind. */
    public String idPrefix() {
      return name().toLowerCase(Locale.ROOT).replace('_', '-') + ":";
    }

    /** A phrase for so many problems of the kind. */
    public String phrase(int count) {
      return count == 1 ? one : count + " " + many;
    }

    /** {@code warn}, or {@code note} for what may be as it should. */
    public String level() {
      return this == NO_MEMBERS
              || this == NO_WORKERS
              || this == GROUP_MISSED_RECORDS
              || this == UNNAMED_FOLDERS
              || this == UNCONFIRMED_RECORDS
              || this == NO_BACKUP
              || this == UNRESTORED_BACKUP
              || this == DATA_IN_MEMORY
              || this == DISK_SLOW
              || this == SETTINGS_DIFFER
              || this == ADVERTISED_ADDRESS
              || this == FEW_PARTITIONS
              || this == TICKETS_EVADABLE
              || this == KEY_SCANS
              || this == LOCAL_RETENTION_UNUSED
              || this == ROWS_EXPIRE
              || this == JOBS_EXPIRE
              || this == TABLE_RETENTION_UNCONFIRMED
              || this == MESSAGE_IDS_UNCHECKED
              || this == LOG_DOWNLOAD
              || this == DRAINING
              || this == MOVING
              || this == SHARED_RACK
              || this == UNEVEN_DISKS
              || this == BUSY_NODE
              || this == DISK_UNREPORTED
              || this == LEARNER
              || this == UPGRADE_PENDING
              || this == NOT_EXAMINED
          ? "note"
          : "warn";
    }
  }

  /** The same on every node that finds it. */
  public String id() {
    return kind.idPrefix() + subjects.get(0);
  }

  /** Whether it answers why something is as it is. */
  public boolean isAbout(String subject) {
    return subjects.contains(subject) || id().equals(subject);
  }

  /** This problem, and another one of the same subject in its evidence. */
  Problem with(Problem other) {
    return new Problem(
        kind,
        union(subjects, other.subjects),
        Math.min(sinceMs, other.sinceMs),
        text,
        cause,
        withAlso(other),
        todo,
        command,
        union(resources, other.resources));
  }

  private List<Evidence> withAlso(Problem other) {
    List<String> also = new ArrayList<>();
    also.add(other.text);
    other.evidence.stream()
        .filter(each -> each.name().equals(ALSO))
        .forEach(each -> also.add(each.value()));
    List<Evidence> all = new ArrayList<>(evidence);
    all.add(new Evidence(ALSO, String.join(" ", also.subList(0, Math.min(2, also.size())))));
    return all;
  }

  private static <T> List<T> union(List<T> some, List<T> more) {
    return Stream.concat(some.stream(), more.stream()).distinct().limit(MAX_PARTS).toList();
  }

  /** The same problem with this beginning. */
  public Problem since(long ms) {
    return new Problem(kind, subjects, ms, text, cause, evidence, todo, command, resources);
  }

  Problem withTodo(String advice) {
    return new Problem(kind, subjects, sinceMs, text, cause, evidence, advice, command, resources);
  }

  Problem withCommand(String next) {
    return new Problem(kind, subjects, sinceMs, text, cause, evidence, todo, next, resources);
  }
}
