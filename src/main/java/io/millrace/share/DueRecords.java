package io.millrace.share;

import io.millrace.model.TimeSource;
import io.millrace.model.share.RecordState;
import io.millrace.model.share.Run;

/** The end of the wait of delayed and scheduled records, in steps that fit one write. */
final class DueRecords {
  private final Backlog backlog;
  private final Runs runs;
  private final TimeSource time;

  /** The highest offset of the last round; -1 if it had none. */
  private long lastOffset = -1;

  DueRecords(Backlog backlog, TimeSource time) {
    this.backlog = backlog;
    this.runs = backlog.runs();
    this.time = time;
  }

  /**
   * Offers records whose time has come, the earliest first, until so many wait. It waits until
   * those of its last round are taken: workers get the lowest offsets first, so records that fall
   * due later could overtake the others for ever.
   */
  void offer(int wanted) {
    if (runs.earliestDueMs() != Page.NEVER
        && runs.find(RecordState.AVAILABLE, lastOffset, lastOffset, 1).isEmpty()) {
      round(wanted - runs.count(RecordState.AVAILABLE));
    }
  }

  /** Offers all records whose time has come; false if some must wait for the next write. */
  boolean offerAll() {
    return round(Long.MAX_VALUE);
  }

  private boolean round(long wanted) {
    lastOffset = -1;
    long nowMs = time.wallClockMs();
    long left = wanted;
    while (left > 0
        && runs.earliestDueMs() <= nowMs
        && runs.changedPages() < StateWriter.MAX_CHANGED_PAGES) {
      for (Run run : runs.due(nowMs)) {
        backlog.offer(run);
        left -= run.length();
        lastOffset = Math.max(lastOffset, run.lastOffset());
      }
    }
    return runs.earliestDueMs() > nowMs;
  }
}
