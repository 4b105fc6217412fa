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
    NO_LEADER("a partition is not served", "partitions are not served"),
    NO_LEASE("a leader has no lease and does not serve", "leaders have no lease and do not serve"),
    RECORDS_LOST("a replica has lost records", "replicas have lost records"),
    TOO_FEW_REPLICAS(
        "a partition has too few replicas for acks=all",
        "partitions have too few replicas for acks=all"),
    NODE_AWAY("a node is away", "nodes are away"),
    DISK_FAILED("a node has offline replicas", "nodes have offline replicas"),
    DISK_FULL("a disk fills up", "disks fill up"),
    RESTORE_UNFINISHED("a restore is unfinished", "nodes find a restore unfinished"),
    STORE_NOT_OWNED("the object store is not this cluster's", "nodes find another cluster's store"),
    STORE_FAILS("a node cannot use the object store", "nodes cannot use the object store"),
    OBJECT_NEEDED("a partition needs a lost object", "partitions need lost objects"),
    OBJECTS_DAMAGED("a node finds history damaged", "nodes find history damaged"),
    UPLOADS_LATE("a node's uploads are late", "nodes' uploads are late"),
    BACKUP_OLD("the backup is behind", "nodes find the backup behind"),
    STATE_NEAR_BUDGET("state is near its memory limit", "nodes' state is near its memory limit"),
    KEY_INDEX_FULL("a key index is out of memory", "key indexes are out of memory"),
    KEY_INDEX_INCOMPLETE("a key index cannot read a batch", "key indexes cannot read batches"),
    KEY_INDEX_BUILDING("a key index is being built", "key indexes are being built"),
    MISSING_REPLICAS("a topic has too few replicas", "topics have too few replicas"),
    SLOW_NETWORK("a node lags behind a slow network link", "nodes lag behind slow network links"),
    OUT_OF_SYNC("a partition lacks a replica", "partitions lack replicas"),
    SOURCE_STILL_WRITTEN("an old cluster is still written to", "old clusters are still written to"),
    MIRROR_STOPPED("a mirror has stopped", "mirrors have stopped"),
    LINK_INCOMPLETE("a link does not copy everything", "links do not copy everything"),
    MIRROR_BEHIND("a mirror is behind", "mirrors are behind"),
    MIRROR_MISSED_RECORDS("a mirror missed records", "mirrors missed records"),
    CLOCK_AHEAD("a node's clock is ahead or unconfirmed", "nodes' clocks are ahead or unconfirmed"),
    RETENTION_DIFFERS(
        "a retention default differs between nodes", "retention defaults differ between nodes"),
    STRAY_FOLDERS("a node has set records aside", "nodes have set records aside"),
    SWEEP_FAILS("the object store is not swept", "nodes cannot sweep the object store"),
    UNCONFIRMED_RECORDS(
        "a node keeps records that no leader has confirmed",
        "nodes keep records that no leader has confirmed"),
    UNNAMED_FOLDERS("the object store has unnamed folders", "nodes find unnamed folders"),
    NO_BACKUP("there is no backup", "nodes find no backup"),
    UNRESTORED_BACKUP("the object store has a backup to restore", "nodes find a backup to restore"),
    NODE_UNKNOWN("a node was not examined", "nodes were not examined"),
    OPEN_TRANSACTION("a transaction hangs", "transactions hang"),
    REBALANCES_OFTEN("a group rebalances again and again", "groups rebalance again and again"),
    REBALANCE("a group does not end its rebalance", "groups do not end their rebalance"),
    NOT_COMMITTING("a group reads and does not commit", "groups read and do not commit"),
    GROUP_BEHIND("a group falls behind", "groups fall behind"),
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
    QUEUE_KEY_WINDOW("a queue waits for its keys", "queues wait for their keys"),
    QUEUE_LOCKS_EXPIRE("a queue's locks end unacknowledged", "queues' locks end unacknowledged"),
    QUEUE_LOCK_LIMIT("a queue is at its limit of locks", "queues are at their limit of locks"),
    QUEUE_INVALID_DUE_TIME("a queue gets invalid due times", "queues get invalid due times"),
    QUEUE_DEAD_LETTERS("a queue has dead letters", "queues have dead letters"),
    QUEUE_COMPACTED("a queue reads a compacted topic", "queues read compacted topics"),
    QUEUE_BEHIND("a queue falls behind", "queues fall behind"),
    RECORDS_MISSED("a consumer missed records", "consumers missed records"),
    CLIENT_REFUSED("a client is refused", "clients are refused"),
    CLIENT_SLOWED("a quota slows down a client", "quotas slow down clients"),
    RECORDS_REFUSED("records are refused", "producers' records are refused"),
    GROUP_MISSED_RECORDS("a group missed records", "groups missed records"),
    NO_MEMBERS("a group has no members", "groups have no members"),
    NO_WORKERS("a queue has no workers", "queues have no workers"),
    ADVERTISED_ADDRESS("an advertised address may be wrong", "advertised addresses may be wrong"),
    KEY_SCANS("reads by key scan a topic", "topics are scanned by reads by key"),
    DRAINING("a node is being drained", "nodes are being drained"),
    MOVING("a topic's replicas are moving", "topics' replicas are moving"),
    SHARED_RACK("a topic is not spread over the racks", "topics are not spread over the racks"),
    LEARNER("a node does not vote yet", "nodes do not vote yet"),
    UPGRADE_PENDING("an upgrade is not finished", "upgrades are not finished"),
    NOT_EXAMINED("not everything was examined", "nodes did not examine everything");

    private final String one;
    private final String many;

    Kind(String one, String many) {
      this.one = one;
      this.many = many;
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
              || this == ADVERTISED_ADDRESS
              || this == KEY_SCANS
              || this == DRAINING
              || this == MOVING
              || this == SHARED_RACK
              || this == LEARNER
              || this == UPGRADE_PENDING
              || this == NOT_EXAMINED
          ? "note"
          : "warn";
    }
  }

  /** The same on every node that finds it. */
  public String id() {
    return kind.name().toLowerCase(Locale.ROOT).replace('_', '-') + ":" + subjects.get(0);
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
}
