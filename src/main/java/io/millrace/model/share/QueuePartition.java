package io.millrace.model.share;

import io.millrace.model.ErrorCode;
import io.millrace.model.TopicPartition;

/**
 * A partition that a queue reads.
 *
 * @param behindMs the age of the first record that waits for a worker; 0 if none waits, {@link
 *     #UNKNOWN} if it was not found
 */
public record QueuePartition(TopicPartition partition, ShareStatus status, long behindMs) {
  public static final long UNKNOWN = -1;

  /** Whether the leader has answered. If not, the figures mean nothing. */
  public boolean isKnown() {
    return status.error() == ErrorCode.NONE;
  }

  /** Why the figures are not known. */
  public String failure() {
    return status.reason().isEmpty() ? status.error().sentence() : status.reason();
  }
}
