package io.millrace.model.status;

/**
 * The records that a replica's log has lost with a folder or a segment.
 *
 * @param fromOffset the first offset that is gone
 * @param toOffset the offset after the last one that is gone
 * @param logEndOffset the end that the log had, as far as it is known
 * @param highWatermark as last checkpointed
 * @param isEndExact whether the node had stopped cleanly, so that it had nothing beyond that end
 */
public record RecordLoss(
    long fromOffset, long toOffset, long logEndOffset, long highWatermark, boolean isEndExact) {}
