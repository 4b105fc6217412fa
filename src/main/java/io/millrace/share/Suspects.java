package io.millrace.share;

import java.util.TreeSet;

/**
 * The records whose next attempt is their last, and whose worker was lost in the attempt before.
 * Any of them may have crashed that worker.
 *
 * <p>They are in memory only, and those beyond the limit are left out. A forgotten suspect has its
 * last attempt beside other records. If that worker is lost too, it gets one more attempt, alone.
 */
final class Suspects {
  private static final int MAX_RECORDS = 2_000;
  private static final int ENTRY_BYTES = 64;

  private final TreeSet<Long> offsets = new TreeSet<>();

  void add(long first, long last) {
    for (long offset = first; offset <= last && offsets.size() < MAX_RECORDS; offset++) {
      offsets.add(offset);
    }
  }

  boolean contains(long offset) {
    return offsets.contains(offset);
  }

  /** Removes the lowest offset; {@link Runs#NONE} if there is none. */
  long pollFirst() {
    return offsets.isEmpty() ? Runs.NONE : offsets.removeFirst();
  }

  void remove(long first, long last) {
    if (!offsets.isEmpty() && first <= last) {
      offsets.subSet(first, true, last, true).clear();
    }
  }

  /** An estimate of their heap. */
  long sizeBytes() {
    return (long) ENTRY_BYTES * offsets.size();
  }
}
