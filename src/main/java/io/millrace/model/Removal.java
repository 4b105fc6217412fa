package io.millrace.model;

import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The reason why records leave a node's log. Only compaction and erasure remove records without
 * one. The labels are stored and shown, so a constant is never renamed.
 */
public sealed interface Removal {
  String name();

  /** The reason as files and users have it, such as {@code delete-records}. */
  default String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Whether the records belong to the partition's own history; others can only be exported. */
  default boolean isRestorable() {
    return this instanceof Trim || this == Folder.TOPIC_DELETED;
  }

  static Optional<Removal> ofLabel(String label) {
    return Stream.<Removal[]>of(Trim.values(), Cut.values(), Folder.values())
        .flatMap(Stream::of)
        .filter(reason -> reason.label().equals(label))
        .findFirst();
  }

  /** The reason why a log's start rises. */
  enum Trim implements Removal {
    RETENTION,
    DELETE_RECORDS,
    /** The leader's log starts later; a follower never learns why. */
    LEADER_START,
    /** The source of a mirror starts later. */
    SOURCE_START,
    /** The history in the object store starts later. */
    STORE_START,
    /** The start had passed the segments before the log was opened. */
    BELOW_START
  }

  /** The reason why a log loses its end, or starts over. */
  enum Cut implements Removal {
    /** The leader lacks the records, and this replica has not seen them committed. */
    DIVERGED,
    /** The leader lacks the records, and a restart hides whether they were committed. */
    UNCONFIRMED,
    /** The leader was elected uncleanly, so the records may have been committed. */
    UNCLEAN,
    /** The records were committed, and the leader has lost them without knowing. */
    LOST_BY_LEADER,
    /** The log is damaged, and the records are fetched again. */
    DAMAGED,
    /** The log starts over above its end, where the leader or the object store continues. */
    LEFT_BEHIND,
    /** The same, but the object store lacks records that the log has. */
    LOST_BY_STORE,
    /** The records lie behind a write that a power loss has torn. */
    TORN,
    /** The records are lost or damaged, and the log goes on without them. */
    ACCEPTED_LOSS
  }

  /** The reason why a replica's whole directory goes. */
  enum Folder implements Removal {
    TOPIC_DELETED,
    REPLICA_MOVED,
    /** The metadata does not name the partition for this node, and does not say why. */
    UNASSIGNED,
    /** Another copy of the replica takes the place of these files. */
    REPLACED
  }
}
