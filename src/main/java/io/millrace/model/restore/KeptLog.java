package io.millrace.model.restore;

import java.util.List;

/**
 * The records of a partition that one node has, in its trash and its log together.
 *
 * @param lastEpoch the leader epoch of the last batch; -1 if there is none
 * @param logStartOffset the offset below which records had been deleted from the log
 * @param highWatermark as last checkpointed
 * @param isCompacted whether compaction has run in the log
 * @param spans the ranges without a gap, in order; an empty log has an empty one
 */
public record KeptLog(
    int partition,
    int lastEpoch,
    long logStartOffset,
    long highWatermark,
    boolean isCompacted,
    List<OffsetSpan> spans) {
  public KeptLog {
    spans = List.copyOf(spans);
  }
}
