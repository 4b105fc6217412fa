package io.millrace.model.restore;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** The offsets from {@code start} up to, but without, {@code end}. */
public record OffsetSpan(long start, long end) {
  public OffsetSpan {
    if (start < 0 || end < start) {
      throw new IllegalArgumentException("offsets " + start + " to " + end + " are no range");
    }
  }

  /** The number of these offsets that are lower than the given one. */
  public long countBelow(long offset) {
    return Math.max(0, Math.min(end, offset) - start);
  }

  /** The same offsets in order, with the spans that touch or overlap made one. */
  public static List<OffsetSpan> joined(List<OffsetSpan> spans) {
    List<OffsetSpan> joined = new ArrayList<>();
    for (OffsetSpan next :
        spans.stream().sorted(Comparator.comparingLong(OffsetSpan::start)).toList()) {
      int last = joined.size() - 1;
      if (last >= 0 && next.start <= joined.get(last).end) {
        OffsetSpan before = joined.get(last);
        joined.set(last, new OffsetSpan(before.start, Math.max(before.end, next.end)));
      } else {
        joined.add(next);
      }
    }
    return joined;
  }

  /** The parts before and after a hole that are not empty. */
  public List<OffsetSpan> without(OffsetSpan hole) {
    List<OffsetSpan> parts = new ArrayList<>();
    if (start < Math.min(end, hole.start)) {
      parts.add(new OffsetSpan(start, Math.min(end, hole.start)));
    }
    if (Math.max(start, hole.end) < end) {
      parts.add(new OffsetSpan(Math.max(start, hole.end), end));
    }
    return parts;
  }

  /** The first and the last offset, for messages. */
  @Override
  public String toString() {
    return start + " to " + (end - 1);
  }
}
