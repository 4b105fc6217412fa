package io.millrace.model.restore;

import java.util.Optional;

/**
 * The outcome of the copy of one partition.
 *
 * @param lastEpoch the leader epoch of the last batch; -1 if there is none
 * @param aborted the number of transactions that were open at the end; each got a marker there
 * @param damaged the offsets from a damaged batch to the end of its segment; the copy ends before
 */
public record CopiedLog(int partition, int lastEpoch, int aborted, Optional<OffsetSpan> damaged) {}
