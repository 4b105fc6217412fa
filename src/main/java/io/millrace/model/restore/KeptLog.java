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
 * @param purgedOffset the offset below which nothing may be restored, from any node
 */
public record KeptLog(
    int partition,
    int lastEpoch,
    long logStartOffset,
    long highWatermark,
    boolean isCompacted,
    List<OffsetSpan> spans,
    long purgedOffset) {
  public KeptLog {
    spans = List.copyOf(spans);
  }

  /** A log of which nothing was purged. */
  public KeptLog(
      int partition,
      int lastEpoch,
      long logStartOffset,
      long highWatermark,
      boolean isCompacted,
      List<OffsetSpan> spans) {
    this(partition, lastEpoch, logStartOffset, highWatermark, isCompacted, spans, 0);
  }

  public KeptLog purgedBelow(long offset) {
    return new KeptLog(
        partition,
        lastEpoch,
        Math.max(logStartOffset, offset),
        highWatermark,
        isCompacted,
        spans,
        offset);
  }

  /** The same log without the records below its start. */
  public KeptLog withoutDeleted() {
    List<OffsetSpan> left =
        spans.stream()
            .filter(span -> span.end() >= logStartOffset)
            .map(span -> new OffsetSpan(Math.max(span.start(), logStartOffset), span.end()))
            .toList();
    return new KeptLog(
        partition, lastEpoch, logStartOffset, highWatermark, isCompacted, left, purgedOffset);
  }
}
