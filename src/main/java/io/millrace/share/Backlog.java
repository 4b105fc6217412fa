package io.millrace.share;

import io.millrace.model.share.RecordState;
import io.millrace.model.share.Run;
import io.millrace.model.share.SharePage;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The unfinished records of a queue in one partition, with the order of their keys.
 *
 * <p>Invariants: {@code start <= every unfinished offset < end}; the start goes back only for a
 * dead letter that is delivered again; in key order, a record with a key is AVAILABLE only while it
 * holds that key.
 */
final class Backlog {
  /** The states in which a record has its key, although a new leader does not know which. */
  private static final List<RecordState> HOLDING =
      List.of(RecordState.GIVEN, RecordState.DELAYED, RecordState.MOVING);

  private final Runs runs = new Runs();
  private long end;
  private @Nullable KeyOrder keys;

  /** The offset from which the keys of records in a holding state are not known yet. */
  private long unkeyedFrom = Runs.NONE;

  Backlog(long end, List<SharePage> pages) {
    this.end = end;
    pages.forEach(runs::load);
  }

  Runs runs() {
    return runs;
  }

  long start() {
    return Math.min(end, runs.first(null, 0));
  }

  long end() {
    return end;
  }

  /** Moves the end up to this offset; those on the way are finished unless a run has them. */
  void extendTo(long offset) {
    end = Math.max(end, offset);
  }

  /** Forgets the offsets from this one on, since the log has lost their records. */
  void truncateTo(long offset) {
    if (offset < end) {
      finish(offset, end - 1);
      end = offset;
    }
  }

  /** Null without key order. */
  @Nullable KeyOrder keys() {
    return keys;
  }

  /** Begins key order, without knowing any key, or ends it. */
  void order(boolean byKey) {
    keys = byKey ? new KeyOrder() : null;
    unkeyedFrom = byKey ? 0 : Runs.NONE;
    move(RecordState.WITHHELD, byKey ? RecordState.UNREAD : RecordState.AVAILABLE);
    if (byKey) {
      move(RecordState.AVAILABLE, RecordState.UNREAD);
    }
  }

  /** Has the records that wait for a worker or a key looked at again. */
  void lookAgain() {
    if (keys == null) {
      move(RecordState.AVAILABLE, RecordState.UNREAD);
    } else {
      order(true);
    }
  }

  /**
   * Makes a record wait for its key again, unless a worker has had it; returns whether it waits.
   */
  boolean withhold(long offset) {
    Run run = runs.at(offset);
    if (run == null || run.state() != RecordState.AVAILABLE || run.deliveryCount() > 0) {
      return false;
    }
    runs.put(run.in(RecordState.WITHHELD));
    return true;
  }

  private void move(RecordState from, RecordState to) {
    runs.find(from, 0, end, Long.MAX_VALUE).forEach(run -> runs.put(run.in(to)));
  }

  /** The first record that holds a key which is not known; nothing is given out before all are. */
  long firstUnkeyed() {
    if (unkeyedFrom != Runs.NONE) {
      long from = unkeyedFrom;
      unkeyedFrom =
          HOLDING.stream().mapToLong(state -> runs.first(state, from)).min().orElseThrow();
    }
    return unkeyedFrom;
  }

  /** Notes the key of a record, if that holds it. */
  void onKey(long offset, long hash) {
    Run run = runs.at(offset);
    if (keys != null && run != null && HOLDING.contains(run.state())) {
      keys.take(offset, hash);
    }
  }

  /** Notes that {@link #onKey} was called for all records below this offset. */
  void onKeysKnown(long offset) {
    unkeyedFrom = Math.max(unkeyedFrom, offset);
  }

  /** The first offset that has to be looked at. */
  long firstUnread() {
    return Math.min(end, runs.first(RecordState.UNREAD, 0));
  }

  /** Makes records wait for a worker that had waited for something else. */
  void offer(Run run) {
    KeyOrder order = keys;
    if (order == null) {
      runs.put(run.in(RecordState.AVAILABLE));
      return;
    }
    for (long offset = run.firstOffset(); offset <= run.lastOffset(); offset++) {
      runs.put(
          new Run(
              offset,
              offset,
              order.holds(offset) ? RecordState.AVAILABLE : RecordState.UNREAD,
              run.deliveryCount()));
    }
  }

  /** Finishes records, and passes their keys on. */
  void finish(long first, long last) {
    runs.remove(first, last);
    if (keys != null) {
      keys.free(first, last, this::passKeyTo);
    }
  }

  /** Finishes those of these records that are in none of the kept states; returns their number. */
  long finishExcept(long first, long last, Set<RecordState> kept) {
    long count = 0;
    // In steps, so that the runs of a million delayed records are never in memory together.
    List<Run> step = runs.find(null, first, last, SharePage.OFFSETS);
    while (!step.isEmpty()) {
      for (Run run : step) {
        if (!kept.contains(run.state())) {
          finish(run.firstOffset(), run.lastOffset());
          count += run.length();
        }
      }
      step = runs.find(null, step.get(step.size() - 1).lastOffset() + 1, last, SharePage.OFFSETS);
    }
    return count;
  }

  /** A record that waited for a key may have been purged or deleted meanwhile. */
  private boolean passKeyTo(long offset) {
    Run run = runs.at(offset);
    boolean waits = run != null && run.state() == RecordState.WITHHELD;
    if (run != null && waits) {
      runs.put(run.in(RecordState.AVAILABLE));
    }
    return waits;
  }

  /** An estimate of its heap. */
  long sizeBytes() {
    return runs.sizeBytes() + (keys == null ? 0 : keys.sizeBytes());
  }
}
