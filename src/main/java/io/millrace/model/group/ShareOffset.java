package io.millrace.model.group;

import io.millrace.model.PartitionId;

/** A partition of a queue with its stored progress. */
public record ShareOffset(PartitionId partition, ShareProgress progress) {}
