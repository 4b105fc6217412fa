package io.millrace.model.control;

import io.millrace.model.PartitionId;
import io.millrace.model.image.TierPointer;

/** The pointer that the leader of a partition in this epoch asks for. */
public record TierCommit(PartitionId partition, int leaderEpoch, TierPointer next) {}
