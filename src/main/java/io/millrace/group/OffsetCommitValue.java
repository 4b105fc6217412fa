package io.millrace.group;

import io.millrace.model.TopicName;

/**
 * The committed offset of a group in one partition, with its metadata.
 *
 * @param topic the name of the partition's topic
 * @param offset of the next record to read
 * @param leaderEpoch of the last record read, -1 if unknown
 * @param metadata free text of the client
 * @param commitTimestampMs when it was committed, in milliseconds of wall-clock time
 * @param imageVersion of the image in which the committing coordinator saw the topic: in any image
 *     as new as that one, a topic that is not there has been deleted
 * @param initialPartitionCount the topic's partition count at the group's first commit in this
 *     partition, 0 if unknown
 */
public record OffsetCommitValue(
    TopicName topic,
    long offset,
    int leaderEpoch,
    String metadata,
    long commitTimestampMs,
    long imageVersion,
    int initialPartitionCount) {
  OffsetCommitValue withInitialPartitionCount(int count) {
    return new OffsetCommitValue(
        topic, offset, leaderEpoch, metadata, commitTimestampMs, imageVersion, count);
  }
}
