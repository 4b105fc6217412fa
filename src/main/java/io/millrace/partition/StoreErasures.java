package io.millrace.partition;

import io.millrace.log.LogErasures;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.image.TierPointer;
import io.millrace.tier.RoundDraft;

/**
 * The erasures that a leader's rounds carry into the object store. The store follows the local log:
 * a marker is applied to the objects once this replica has applied it, and has uploaded it.
 *
 * <p>Invariant: the objects of a pointer have no record that a marker below {@link
 * TierPointer#erasedBelow} names.
 *
 * <p>Threading: the partition's owner thread.
 */
record StoreErasures(Partition partition, TierPointer pointer) {
  private LogErasures local() {
    return partition.log().erasures();
  }

  private boolean isInUse() {
    return partition.settings().get(TopicSettings.ERASURE_ENABLE)
        || local().lastMarkerOffset() >= 0
        || pointer.erasedBelow() > 0;
  }

  private long erasedLocallyBelow() {
    return local().erasedBelow(partition.highWatermark());
  }

  /** The end of the offsets that may have an applied marker. A log knows none before its start. */
  private long searchEnd() {
    long unknownEnd = Math.max(local().lastMarkerOffset() + 1, partition.log().startOffset());
    return Math.min(erasedLocallyBelow(), unknownEnd);
  }

  /** Whether the objects may have records that the local log has erased. */
  boolean isRoundDue() {
    return isInUse() && searchEnd() > pointer.erasedBelow();
  }

  /**
   * The part of the next round in the erasures.
   *
   * @param endOffset the offset below which all records are uploaded or deleted after the round
   * @param replacesAll whether all its objects come from the local log
   * @param isMending whether some old objects do, which may bring records back
   */
  RoundDraft.Erasing plan(long endOffset, boolean replacesAll, boolean isMending) {
    if (!isInUse()) {
      return RoundDraft.Erasing.NONE;
    }
    long before = pointer.erasedBelow();
    long reached = Math.min(erasedLocallyBelow(), endOffset);
    if (replacesAll || pointer.manifest().isEmpty()) {
      return new RoundDraft.Erasing(0, reached);
    }
    // After a backlog, one pass over the objects serves all its markers.
    boolean hasAllMarkers = searchEnd() <= endOffset;
    long after = hasAllMarkers ? reached : Math.min(before, reached);
    return new RoundDraft.Erasing(
        hasAllMarkers ? searchEnd() : 0, isMending ? after : Math.max(before, after));
  }
}
