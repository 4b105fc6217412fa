package io.millrace.share;

import io.millrace.model.TimeSource;
import io.millrace.model.share.RecordState;
import io.millrace.model.share.Run;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;

/**
 * The records beyond their delivery limit, which must run alone, while workers are busy. They are
 * delayed, so that other records pass them, and each idle worker calls one back. If none has come
 * for {@link #MAX_WAIT_MS}, one of them holds up the partition: else it might never run.
 *
 * <p>A new leader knows only their delays, at whose end it decides again.
 */
final class Postponements {
  static final long MAX_WAIT_MS = 60_000;

  private final Backlog backlog;
  private final TimeSource time;
  private final Suspects delayed = new Suspects();

  /** The first postponement since one of them has last run. */
  private OptionalLong sinceNanos = OptionalLong.empty();

  Postponements(Backlog backlog, TimeSource time) {
    this.backlog = backlog;
    this.time = time;
  }

  /**
   * Delays those that a busy worker has met, unless they have waited too long.
   *
   * @param available with the attempts that count against the limit
   * @return the others
   */
  List<Run> pass(List<Run> available, int limit) {
    List<Run> others = new ArrayList<>(available.size());
    for (Run run : available) {
      long leftMs = run.deliveryCount() < limit ? 0 : leftMs();
      if (leftMs <= 0) {
        others.add(run);
        continue;
      }
      delayed.add(run.firstOffset(), run.lastOffset());
      for (Run stored : find(RecordState.AVAILABLE, run.firstOffset(), run.lastOffset())) {
        backlog
            .runs()
            .put(
                new Run(
                    stored.firstOffset(),
                    stored.lastOffset(),
                    RecordState.DELAYED,
                    stored.deliveryCount(),
                    time.wallClockMs() + leftMs));
      }
    }
    return others;
  }

  private long leftMs() {
    long nowNanos = time.monotonicNanos();
    sinceNanos = OptionalLong.of(sinceNanos.orElse(nowNanos));
    return MAX_WAIT_MS - TimeUnit.NANOSECONDS.toMillis(nowNanos - sinceNanos.getAsLong());
  }

  /** Makes the oldest of them available, for a worker that holds nothing. */
  void recall() {
    for (long offset = delayed.pollFirst(); offset != Runs.NONE; offset = delayed.pollFirst()) {
      List<Run> found = find(RecordState.DELAYED, offset, offset);
      if (!found.isEmpty()) {
        backlog.offer(found.getFirst());
        return;
      }
    }
  }

  /** Called when a record is given to a worker alone. */
  void onIsolated(long offset) {
    delayed.remove(offset, offset);
    sinceNanos = OptionalLong.empty();
  }

  private List<Run> find(RecordState state, long first, long last) {
    return backlog.runs().find(state, first, last, Long.MAX_VALUE);
  }

  long sizeBytes() {
    return delayed.sizeBytes();
  }
}
