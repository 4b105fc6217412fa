package io.millrace.model.share;

/** Something that keeps a queue from giving out or finishing records of a partition. */
public enum ShareObstacle {
  /** Workers hold {@code share.partition.max.record.locks} records. */
  LOCK_LIMIT,
  /** Locks have ended without an acknowledgement in the last five minutes. */
  EXPIRED_LOCKS,
  /** The records that wait for their keys fill {@code share.key.window}. */
  KEY_WINDOW,
  /** The state is at {@code share.state.max.bytes} or {@code state.memory.bytes}. */
  STATE_LIMIT,
  /** Dead letters cannot be written to their topic. */
  DEAD_LETTER_TOPIC,
  /** The state cannot be written. */
  STATE_WRITE,
  /** Records cannot be read from the log. */
  UNREADABLE,
  /** A record had a {@code deliver-at} that is no time in the last five minutes. */
  INVALID_DUE_TIME,
  /** Dead letters are less than a day old, or have no dead-letter topic. */
  DEAD_LETTERS,
  /** The log has removed unfinished records in the last day. */
  REMOVED_RECORDS,
  /** The log has removed unfinished records before the last day. */
  EARLIER_REMOVALS,
  /** Retention is going to delete unfinished records. */
  RETENTION,
  /** Compaction may remove unfinished records. */
  COMPACTION,
  /** In answers about dead letters: some cannot be delivered again. */
  GONE_DEAD_LETTERS,
  /** In answers about dead letters: their keys may belong to other partitions now. */
  MOVED_KEYS,
  /**
   * A recent record has a {@code deliver-at}, but schedules are off. No node sends this to another.
   */
  IGNORED_DUE_TIME
}
