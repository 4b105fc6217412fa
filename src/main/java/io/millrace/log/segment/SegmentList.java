package io.millrace.log.segment;

import java.util.ArrayList;
import java.util.List;

/**
 * The segments of a log in order. Invariants, checked: there is at least one; each begins where the
 * previous one ends. The last one is the active segment, to which alone records are appended.
 *
 * <p>Threading: the log's owner thread.
 */
final class SegmentList {
  private final List<Segment> segments;
  private long sizeOfInactiveBytes;

  SegmentList(List<Segment> found) {
    if (found.isEmpty()) {
      throw new IllegalArgumentException("a log has at least one segment");
    }
    segments = new ArrayList<>(found.subList(0, 1));
    for (Segment next : found.subList(1, found.size())) {
      add(next);
    }
  }

  Segment active() {
    return segments.get(segments.size() - 1);
  }

  Segment first() {
    return segments.get(0);
  }

  int size() {
    return segments.size();
  }

  Segment get(int index) {
    return segments.get(index);
  }

  List<Segment> all() {
    return List.copyOf(segments);
  }

  /** Adds a segment, which becomes the active one. */
  void add(Segment next) {
    Segment last = active();
    if (next.baseOffset() != last.nextOffset()) {
      throw new IllegalStateException(
          "a segment at offset %s after one that ends at %s"
              .formatted(next.baseOffset(), last.nextOffset()));
    }
    sizeOfInactiveBytes += last.sizeBytes();
    segments.add(next);
  }

  /** Adds a closed segment before the first. */
  void addFirst(Segment earlier) {
    if (earlier.nextOffset() != first().baseOffset()) {
      throw new IllegalStateException(earlier + " does not end at " + first());
    }
    sizeOfInactiveBytes += earlier.sizeBytes();
    segments.add(0, earlier);
  }

  /** The index of the segment that holds this offset, or will hold it if it is the log's end. */
  int indexOf(long offset) {
    int low = 0;
    int high = segments.size() - 1;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      if (segments.get(middle).baseOffset() <= offset) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    return low;
  }

  long sizeBytes() {
    return sizeOfInactiveBytes + active().sizeBytes();
  }

  /** Removes the oldest segments; never the active one. */
  List<Segment> removeOldest(int count) {
    if (count >= segments.size()) {
      throw new IllegalArgumentException(
          count + " of " + segments.size() + " segments cannot be removed: one is active");
    }
    List<Segment> oldest = segments.subList(0, count);
    List<Segment> removed = List.copyOf(oldest);
    oldest.clear();
    for (Segment segment : removed) {
      sizeOfInactiveBytes -= segment.sizeBytes();
    }
    return removed;
  }

  /** Replaces consecutive closed segments by one. */
  void replace(List<Segment> replaced, Segment by) {
    int from = segments.indexOf(replaced.get(0));
    List<Segment> range =
        from < 0 || from + replaced.size() >= segments.size()
            ? List.of()
            : segments.subList(from, from + replaced.size());
    Segment last = replaced.get(replaced.size() - 1);
    if (!range.equals(replaced)
        || by.baseOffset() != replaced.get(0).baseOffset()
        || by.nextOffset() != last.nextOffset()) {
      throw new IllegalStateException(by + " cannot replace " + replaced);
    }
    for (Segment gone : replaced) {
      sizeOfInactiveBytes -= gone.sizeBytes();
    }
    sizeOfInactiveBytes += by.sizeBytes();
    range.clear();
    segments.add(from, by);
  }

  /** Whether these are consecutive closed segments of the list. */
  boolean hasClosed(List<Segment> wanted) {
    int from = segments.indexOf(wanted.get(0));
    return from >= 0
        && from + wanted.size() < segments.size()
        && segments.subList(from, from + wanted.size()).equals(wanted);
  }

  /** Removes all segments after this index, so that the one at the index becomes active again. */
  List<Segment> removeAfter(int index) {
    List<Segment> newest = segments.subList(index + 1, segments.size());
    List<Segment> removed = List.copyOf(newest);
    newest.clear();
    sizeOfInactiveBytes = 0;
    for (Segment segment : segments.subList(0, index)) {
      sizeOfInactiveBytes += segment.sizeBytes();
    }
    return removed;
  }

  /** Replaces all segments by this one, which becomes the active one. */
  void reset(Segment first) {
    segments.clear();
    segments.add(first);
    sizeOfInactiveBytes = 0;
  }
}
