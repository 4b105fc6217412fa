package io.millrace.client;

import io.millrace.model.TopicPartition;
import io.millrace.protocol.stream.message.CommitPosition;

/**
 * The committed offset of a consumer group in one partition.
 *
 * @param offset the next offset to read, -1 if there is none
 * @param leaderEpoch leader epoch of the record before it, -1 if unknown
 * @param metadata text that the client stores with the offset
 */
public record CommittedOffset(long offset, int leaderEpoch, String metadata) {
  static final CommittedOffset NONE = at(-1);

  /** The next offset to read, without a leader epoch or metadata. */
  public static CommittedOffset at(long offset) {
    return new CommittedOffset(offset, -1, "");
  }

  CommitPosition in(TopicPartition partition) {
    return new CommitPosition(
        partition.topic().value(), partition.partition(), offset, leaderEpoch, metadata);
  }
}
