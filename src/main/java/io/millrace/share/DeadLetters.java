package io.millrace.share;

import io.millrace.model.TimeSource;
import io.millrace.model.group.ShareProgress;
import io.millrace.model.share.RecordState;
import io.millrace.model.share.Run;
import io.millrace.model.share.ShareInspection;
import io.millrace.model.share.SharePage;
import io.millrace.share.Ledger.Figure;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The dead letters that a queue remembers in one partition, each with the delivery count at which
 * it died, and the queue's {@link Ledger}. They are stored in the same writes as the unfinished
 * records, so a record is never both DEAD and unfinished.
 *
 * <pre>
 * DEAD --redeliver, purge--> SETTLED --dies again, is removed unfinished--> DEAD
 * DEAD --claim--> REQUEUED --unclaim--> DEAD
 * </pre>
 *
 * <p>A record that is delivered again goes on counting, so that a late answer to an earlier
 * delivery is refused. Its attempts are the deliveries since it died.
 */
final class DeadLetters {
  private static final long MAX_REASON_BYTES = 128 << 10;

  private final FailureReasons reasons = new FailureReasons();
  private final Runs runs = new Runs();
  private final Ledger ledger;
  private final TimeSource time;
  private long logStartOffset;

  DeadLetters(List<SharePage> pages, ShareProgress stored, TimeSource time) {
    this.time = time;
    this.ledger = new Ledger(stored);
    for (SharePage page : pages) {
      if (page.number() == SharePage.LEDGER) {
        ledger.load(page.runs());
      } else if (!page.isOfUnfinished() && !page.isOfLocks()) {
        runs.load(new SharePage(page.number() - SharePage.FIRST_OF_DEAD, page.runs()));
      }
    }
  }

  Ledger ledger() {
    return ledger;
  }

  /** Forgets the offsets from this one on, which the queue reads again or the log has lost. */
  void truncateTo(long offset) {
    // To read a dead letter again is to redeliver it.
    find(null, offset, ShareInspection.ALL)
        .forEach(run -> ledger.raise(Figure.SETTLED_END_OFFSET, run.lastOffset() + 1));
    if (offset < ledger.get(Figure.UNSETTLED_END_OFFSET)) {
      ledger.raise(Figure.SETTLED_END_OFFSET, ledger.get(Figure.UNSETTLED_END_OFFSET));
      ledger.set(Figure.UNSETTLED_END_OFFSET, offset);
    }
    runs.remove(offset, ShareInspection.ALL);
    noteFirstDead();
  }

  void onLogStart(long offset) {
    if (offset > logStartOffset) {
      logStartOffset = offset;
      noteFirstDead();
    }
  }

  private void noteFirstDead() {
    ledger.set(Figure.FIRST_DEAD_OFFSET, runs.first(RecordState.DEAD, logStartOffset));
  }

  /** The workers' texts for the newest dead letters, which are not stored. */
  FailureReasons reasons() {
    return reasons;
  }

  void onDead(Run run, Map<Long, String> texts) {
    reasons.remove(run);
    texts.forEach((offset, text) -> reasons.put(run.of(offset, offset), text));
    reasons.shrinkTo(MAX_REASON_BYTES);

    runs.put(run.in(RecordState.DEAD));

    ledger.set(Figure.LAST_DEATH_MS, time.wallClockMs());
  }

  /** Counts unfinished offsets that the log has removed. */
  void onRemoved(long count) {
    if (count > 0) {
      ledger.add(Figure.REMOVED, count);
      ledger.set(Figure.LAST_REMOVAL_MS, time.wallClockMs());
    }
  }

  /** Notes the number of the topic's partitions, by which producers place keys. */
  void onPartitionCount(int count, long logEndOffset) {
    long before = ledger.get(Figure.PARTITION_COUNT);
    if (before > 0 && count > before) {
      ledger.raise(Figure.MOVED_KEYS_END_OFFSET, logEndOffset);
    }
    ledger.raise(Figure.PARTITION_COUNT, count);
  }

  /**
   * @param state null for any
   */
  List<Run> find(@Nullable RecordState state, long first, long last) {
    return runs.find(state, first, last, Long.MAX_VALUE);
  }

  /**
   * The offsets of a range, as UNREAD, of which the queue cannot tell whether a dead letter there
   * was settled.
   */
  List<Run> unknown(long first, long last) {
    List<Run> known = new ArrayList<>(find(null, first, last));
    long firstUnsettled = Math.max(first, ledger.get(Figure.FORGOTTEN_END_OFFSET));
    long lastUnsettled = Math.min(last, ledger.get(Figure.UNSETTLED_END_OFFSET) - 1);
    if (firstUnsettled <= lastUnsettled) {
      known.add(new Run(firstUnsettled, lastUnsettled, RecordState.DEAD, 0));
      known.sort(Comparator.comparingLong(Run::firstOffset));
    }
    List<Run> gaps = new ArrayList<>();
    long next = first;
    for (Run run : known) {
      if (next < run.firstOffset()) {
        gaps.add(new Run(next, run.firstOffset() - 1, RecordState.UNREAD, 0));
      }
      next = Math.max(next, run.lastOffset() + 1);
    }
    if (next <= last) {
      gaps.add(new Run(next, last, RecordState.UNREAD, 0));
    }
    return gaps;
  }

  /** The first dead letters of a range that the log still has. */
  List<Run> redeliverable(long first, long last, long maxRecords) {
    return runs.find(RecordState.DEAD, Math.max(first, logStartOffset), last, maxRecords);
  }

  long redeliverableCount() {
    return runs.count(RecordState.DEAD) - deletedCount();
  }

  /** The number of dead letters that are forgotten, or whose records the log has deleted. */
  long goneCount() {
    return ledger.get(Figure.FORGOTTEN) + deletedCount();
  }

  /** The number of dead letters whose records the log has deleted. */
  long deletedCount() {
    return runs.countBelow(RecordState.DEAD, logStartOffset);
  }

  void put(Run run) {
    runs.put(run);
    if (run.state() == RecordState.SETTLED) {
      ledger.raise(Figure.SETTLED_END_OFFSET, run.lastOffset() + 1);
    }
  }

  boolean wasRedelivered(long offset) {
    return !find(RecordState.SETTLED, offset, offset).isEmpty();
  }

  /** The deliveries that an unfinished record had before it was last delivered again. */
  int earlierDeliveries(long offset) {
    List<Run> found = find(RecordState.SETTLED, offset, offset);
    return found.isEmpty() ? 0 : found.get(0).deliveryCount();
  }

  /** Unfinished records with their attempts in place of their delivery counts. */
  List<Run> withAttempts(List<Run> unfinished) {
    if (runs.count(RecordState.SETTLED) == 0) {
      return unfinished;
    }
    List<Run> parts = new ArrayList<>();
    for (Run run : unfinished) {
      long next = run.firstOffset();
      for (Run settled : find(RecordState.SETTLED, next, run.lastOffset())) {
        if (next < settled.firstOffset()) {
          parts.add(run.of(next, settled.firstOffset() - 1));
        }
        parts.add(
            new Run(
                settled.firstOffset(),
                settled.lastOffset(),
                run.state(),
                run.deliveryCount() - settled.deliveryCount()));
        next = settled.lastOffset() + 1;
      }
      if (next <= run.lastOffset()) {
        parts.add(run.of(next, run.lastOffset()));
      }
    }
    return parts;
  }

  /** Forgets the oldest pages beyond this size, as many as one write takes. */
  void shrinkTo(long maxBytes) {
    while (runs.sizeBytes() > maxBytes && runs.changedPages() < StateWriter.MAX_CHANGED_PAGES) {
      long end = (runs.first(null, 0) / SharePage.OFFSETS + 1) * SharePage.OFFSETS;
      ledger.add(Figure.FORGOTTEN, runs.countBelow(RecordState.DEAD, end));
      ledger.raise(
          Figure.FORGOTTEN_END_OFFSET, Math.min(end, ledger.get(Figure.SETTLED_END_OFFSET)));
      if (ledger.get(Figure.UNSETTLED_END_OFFSET) == 0) {
        // Any earlier dead letter is from before this state.
        ledger.raise(Figure.FORGOTTEN_END_OFFSET, runs.first(null, 0));
      }
      ledger.raise(Figure.UNSETTLED_END_OFFSET, end);
      runs.remove(0, end - 1);
    }
  }

  int changedPages() {
    return runs.changedPages();
  }

  boolean isChanged() {
    return runs.changedPages() > 0 || ledger.isChanged();
  }

  /** Adds the pages that have changed since the last call to those of a write, and returns them. */
  List<SharePage> addChangesTo(List<SharePage> pages) {
    if (isChanged()) {
      noteFirstDead();
      runs.takeChanges()
          .forEach(
              page ->
                  pages.add(new SharePage(page.number() + SharePage.FIRST_OF_DEAD, page.runs())));
      pages.add(ledger.take());
    }
    return pages;
  }

  /** An estimate of their heap. */
  long sizeBytes() {
    return runs.sizeBytes();
  }
}
