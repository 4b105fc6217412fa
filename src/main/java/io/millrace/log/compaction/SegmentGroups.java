package io.millrace.log.compaction;

import io.millrace.log.segment.ClosedSegment;
import io.millrace.log.segment.CompactableLog;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The grouping of neighbouring segments that compaction merges into one: as many as fit and expire
 * together, so that small ones do not pile up.
 */
final class SegmentGroups {
  private SegmentGroups() {}

  /**
   * A segment with aborted transactions begins a group, which so keeps the file with its index.
   *
   * @param segments oldest first
   */
  static List<List<ClosedSegment>> of(List<ClosedSegment> segments, CompactableLog log)
      throws IOException {
    List<List<ClosedSegment>> groups = new ArrayList<>();
    List<ClosedSegment> group = new ArrayList<>();
    long bytes = 0;
    long groupPeriod = 0;
    for (ClosedSegment segment : segments) {
      long period = log.expiryPeriod(segment);
      bytes += segment.sizeBytes();
      boolean fits =
          group.isEmpty()
              || (!segment.hasAborted()
                  && period == groupPeriod
                  && bytes <= log.segmentBytes()
                  && segment.nextOffset() - group.get(0).baseOffset() <= Integer.MAX_VALUE);
      if (!fits) {
        groups.add(group);
        group = new ArrayList<>();
        bytes = segment.sizeBytes();
      }
      group.add(segment);
      groupPeriod = period;
    }
    if (!group.isEmpty()) {
      groups.add(group);
    }
    return groups;
  }
}
