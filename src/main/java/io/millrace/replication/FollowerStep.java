package io.millrace.replication;

/** The next step of a follower after a reply of its leader. */
public sealed interface FollowerStep {
  /** Append the batches, if there are any, and adopt the leader's offsets. */
  record Append() implements FollowerStep {}

  /** Remove every record at or past this offset; then fetch again. */
  record TruncateTo(long offset) implements FollowerStep {}

  /**
   * The leader's log starts after the end of this one: delete everything and start again at that
   * offset.
   */
  record StartOverAt(long offset) implements FollowerStep {}

  /** Fetch again after a short delay, or at the next metadata image. */
  record Retry(String reason) implements FollowerStep {}

  /** The reply belongs to an outdated fetch. */
  record Ignore() implements FollowerStep {}

  /**
   * The leader lacks committed records from this offset on, although it was elected cleanly: set
   * them aside, then fetch again.
   */
  record SetAsideFrom(long offset) implements FollowerStep {}

  /** This log has deleted offsets that the leader may have given to other records. */
  record CopyAnew(String reason) implements FollowerStep {}

  /** The logs have diverged at an offset beyond the end of this one. */
  record Broken(String reason) implements FollowerStep {}
}
