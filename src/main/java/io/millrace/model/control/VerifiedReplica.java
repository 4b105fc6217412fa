package io.millrace.model.control;

import io.millrace.model.PartitionId;

/**
 * A replica that has read its whole log from disk and found no damage.
 *
 * @param partitionEpoch the epoch in which the reading ended; the result counts in no other
 */
public record VerifiedReplica(PartitionId partition, int partitionEpoch) {}
