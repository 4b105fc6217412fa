package io.millrace.model.keys;

import io.millrace.model.PartitionId;
import java.util.List;

/**
 * The rows to read from one partition.
 *
 * @param offsets as its key index has listed them, in the order of their keys
 */
public record RowOffsets(PartitionId partition, List<Long> offsets) {}
