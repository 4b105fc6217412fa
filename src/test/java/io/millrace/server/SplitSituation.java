package io.millrace.server;

/** The situations that the courses of a {@link SplitWorld} are meant to reach. */
enum SplitSituation {
  /** A split has finished while a reader still lacked records from before an earlier one. */
  READER_TWO_SPLITS_BEHIND,
  /** A batch was refused between the two steps of a split. */
  WRITER_FENCED,
  /** A batch was refused for a count that a finished split had outdated. */
  STALE_WRITER,
  /** The same, for a count that two splits had outdated. */
  WRITER_TWO_SPLITS_BEHIND,
  /** A batch whose answer was lost was repeated after the fence, and found to be stored. */
  STORED_BATCH_RETRIED,
  /** A batch whose answer was lost was repeated after the fence, and moved to the children. */
  UNSTORED_BATCH_RETRIED,
  /** A record with acks=0 was stored in a parent, though a split had moved its key. */
  ACKS_0_BEHIND_THE_FENCE,
  /** A key has skipped a generation, because that partition was empty at its own split. */
  EMPTY_ANCESTOR,
  /** A reader began after a parent's records were deleted. */
  EXPIRED_ANCESTOR,
  /** A reader has read a child whose parent had lost records, and ended before its boundary. */
  ANCESTOR_LOST_RECORDS,
  /** A parent got another leader between the two steps of a split. */
  LEADER_CHANGED,
  /** The controller changed between the two steps of a split. */
  CONTROLLER_CHANGED,
  /** A member of a group that commits was given a child and its unfinished parent. */
  FAMILY_REBALANCED,
  /** The same, in a group that never commits. */
  FAMILY_REBALANCED_WITHOUT_COMMITS,
  /** A member was given a child whose parent has records, and belongs to another member. */
  CHILD_FREED
}
