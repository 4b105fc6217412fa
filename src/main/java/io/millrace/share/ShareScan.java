package io.millrace.share;

import io.millrace.model.TimeSource;
import io.millrace.model.share.DeadLetterCause;
import io.millrace.model.share.RecordState;
import io.millrace.model.share.Run;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The way of a queue through the log: chooses what to read next, and turns the batches that were
 * read into records that wait for a worker, a time or a key. Only batches that were read finish
 * offsets: markers, aborted batches and the gaps of compaction.
 *
 * <p>Records are looked at in the order of the log, so none takes a key before an earlier one.
 */
final class ShareScan {
  /** The keys that are read even without memory: else a new leader could give out nothing. */
  private static final int MIN_KEY_WINDOW = 1_024;

  /** Available records further apart than this are read separately. */
  private static final int MAX_GAP = 256;

  private final SharePartition partition;
  private final Backlog backlog;
  private final Runs runs;
  private final DueRecords due;
  private final TimeSource time;
  private final BooleanSupplier mayGrow;
  private final ShareLog log;

  /**
   * A range of offsets to read.
   *
   * @param lastOffset inclusive; it may be beyond the log's end
   * @param isOfKeys whether it only reads the keys that records hold. It sees aborted records too,
   *     which may have been given out before the group skipped them
   */
  record Plan(long firstOffset, long lastOffset, boolean isOfKeys) {
    Plan(long firstOffset, long lastOffset) {
      this(firstOffset, lastOffset, false);
    }
  }

  /**
   * @param mayGrow tells whether there is memory for the state of more records
   */
  ShareScan(SharePartition partition, TimeSource time, BooleanSupplier mayGrow, ShareLog log) {
    this.partition = partition;
    this.backlog = partition.backlog();
    this.runs = backlog.runs();
    this.due = new DueRecords(backlog, time);
    this.time = time;
    this.mayGrow = mayGrow;
    this.log = log;
  }

  /**
   * The next read that may lead to so many records; null if there is none.
   *
   * @param from the lowest offset that the worker can be given
   * @param logEndOffset the end of what the queue can read
   */
  @Nullable Plan plan(long from, int wanted, long logEndOffset) {
    if (partition.freeLocks() <= 0) {
      return null;
    }
    long lastToGive = Math.min(lastToGive(), logEndOffset - 1);
    if (lastToGive < from - 1) {
      return null;
    } else if (isWindowFull() && holdsUpAvailable()) {
      backlog.lookAgain(); // Later records fill the window, and may not go first.
    }
    long unkeyed = backlog.firstUnkeyed();
    if (unkeyed != Runs.NONE) {
      return unkeyed < from ? null : new Plan(unkeyed, unkeyed + MAX_GAP, true);
    }
    int most = (int) Math.min(wanted, partition.freeLocks());
    if (!ordersDueRecords()) {
      due.offer(most);
    }
    long unread = backlog.firstUnread();
    boolean scans = unread >= from && unread < logEndOffset && mayLookAt(unread);
    List<Run> available = runs.find(RecordState.AVAILABLE, from, scans ? unread : lastToGive, most);
    if (available.isEmpty()) {
      return scans ? new Plan(unread, unread + span(most) - 1) : null;
    }
    long last = available.get(0).lastOffset();
    int count = 0;
    for (Run run : available) {
      if (run.firstOffset() - last > MAX_GAP) {
        break;
      }
      last = run.lastOffset();
      count += (int) run.length();
    }
    boolean goesOn = scans && count < most && unread - last <= MAX_GAP;
    return new Plan(
        available.get(0).firstOffset(), goesOn ? unread + span(most - count) - 1 : last);
  }

  /**
   * The highest offset that may be given out now. The key of a redelivered or scheduled record is
   * not known, so in key order all that are due are looked at before any later record leaves.
   */
  long lastToGive() {
    if (!partition.config().isByKey()) {
      return Runs.NONE;
    }
    return !ordersDueRecords() || due.offerAll() ? backlog.firstUnread() - 1 : Long.MIN_VALUE;
  }

  private boolean ordersDueRecords() {
    return partition.config().isByKey() && partition.config().schedules();
  }

  /** Whether available records wait until an earlier one is looked at. */
  private boolean holdsUpAvailable() {
    return partition.config().isByKey()
        && runs.first(RecordState.AVAILABLE, backlog.firstUnread()) != Runs.NONE;
  }

  /** Records that are parsed may turn out to wait, so more are read. */
  private int span(int wanted) {
    return partition.config().parses() ? Math.max(wanted, 4 * MAX_GAP) : wanted;
  }

  private boolean mayLookAt(long offset) {
    return !isWindowFull() && (offset < backlog.end() || mayGrow.getAsBoolean());
  }

  /** Records that fall due may fill a second window, so that the first is seldom read again. */
  boolean isWindowFull() {
    KeyOrder keys = backlog.keys();
    return keys != null
        && fillsWindow(keys.size())
        && (fillsWindow(keys.size() / 2) || !holdsUpAvailable());
  }

  private boolean fillsWindow(long records) {
    return records >= partition.config().keyWindow()
        || (records >= MIN_KEY_WINDOW && !mayGrow.getAsBoolean());
  }

  /** Whether the records of a batch have to be parsed before {@link #apply}. */
  boolean needsRecords(Batch batch) {
    if (batch.isHidden() || batch.isSparse()) {
      return !batch.isHidden();
    }
    return partition.config().parses()
        && (batch.lastOffset() >= backlog.end()
            || backlog.firstUnkeyed() != Runs.NONE
            || hasUnread(batch));
  }

  private boolean hasUnread(Batch batch) {
    return !runs.find(RecordState.UNREAD, batch.firstOffset(), batch.lastOffset(), 1).isEmpty();
  }

  /**
   * Applies the batches that a read from this offset has returned; the state may have changed since
   * it began.
   */
  void apply(long from, List<Batch> batches) {
    if (backlog.firstUnkeyed() != Runs.NONE) {
      return; // Key order has begun meanwhile.
    }
    boolean scans = backlog.firstUnread() >= from;
    long next = from;
    for (Batch batch : batches) {
      List<ScannedRecord> records = batch.records();
      scans = scans && (records != null || !needsRecords(batch)) && mayLookAt(next);
      if (records != null && !areAlike(batch, records)) {
        for (ScannedRecord record : records) {
          if (record.offset() >= next) {
            scans = scans && !isWindowFull();
            skipRemoved(next, record.offset() - 1, scans);
            next = record.offset() + 1;
            if (scans) {
              lookAt(record);
            }
          }
        }
      } else if (!batch.isHidden()) {
        skipRemoved(next, batch.firstOffset() - 1, scans);
        if (scans) {
          lookAt(Math.max(next, batch.firstOffset()), batch.lastOffset());
        }
        next = batch.lastOffset() + 1;
      }
      if (batch.isHidden() && batch.recordCount() > 0) {
        skipRemoved(next, batch.firstOffset() - 1, scans);
        skip(next, batch.lastOffset(), scans);
      } else {
        skipRemoved(next, batch.lastOffset(), scans);
      }
      next = batch.lastOffset() + 1;
    }
  }

  /** Whether all records of a batch can become available at once, as if it were not parsed. */
  private boolean areAlike(Batch batch, List<ScannedRecord> records) {
    return !partition.config().isByKey()
        && !batch.isSparse()
        && records.stream().allMatch(record -> record.dueMs() == 0);
  }

  /** Applies the batches of a plan that is of keys. */
  void readKeys(long from, List<Batch> batches) {
    if (backlog.firstUnkeyed() < from) {
      return;
    }
    for (Batch batch : batches) {
      List<ScannedRecord> records = batch.isHidden() ? List.of() : batch.records();
      if (records == null) {
        return;
      }
      for (ScannedRecord record : records) {
        if (record.keyHash() != ScannedRecord.NO_KEY) {
          backlog.onKey(record.offset(), record.keyHash());
        }
      }
      backlog.onKeysKnown(batch.lastOffset() + 1);
    }
  }

  /** Finishes offsets whose records are gone, and counts those that compaction has removed. */
  private void skipRemoved(long first, long last, boolean scans) {
    if (first <= last) {
      long unread = scans ? Math.max(0, last + 1 - Math.max(first, backlog.end())) : 0;
      long unfinished = runs.count();
      partition.restoreLetters(first, last, SharePartition.IN_HAND);
      skip(first, last, scans);
      if (!log.isErasedGap(last)) {
        partition.onRemoved(unread + unfinished - runs.count());
      }
    }
  }

  /** Finishes offsets that have no record for the queue. */
  private void skip(long first, long last, boolean scans) {
    if (first <= last) {
      backlog.finishExcept(first, last, SharePartition.IN_HAND);
      if (scans) {
        backlog.extendTo(last + 1);
      }
    }
  }

  /** Makes those of these records available that were not looked at before. */
  private void lookAt(long first, long last) {
    runs.find(RecordState.UNREAD, first, last, Long.MAX_VALUE)
        .forEach(run -> runs.put(run.in(RecordState.AVAILABLE)));
    if (last >= backlog.end()) {
      runs.put(new Run(Math.max(first, backlog.end()), last, RecordState.AVAILABLE, 0));
      backlog.extendTo(last + 1);
    }
  }

  private void lookAt(ScannedRecord record) {
    long offset = record.offset();
    Run run =
        offset < backlog.end() ? runs.at(offset) : new Run(offset, offset, RecordState.UNREAD, 0);
    if (run == null || run.state() != RecordState.UNREAD) {
      return;
    }
    backlog.extendTo(offset + 1);
    ShareConfig config = partition.config();
    long dueMs = config.schedules() && run.deliveryCount() == 0 ? record.dueMs() : 0;
    KeyOrder keys = backlog.keys();
    if (dueMs == ScannedRecord.INVALID_DUE && !partition.letters().wasRedelivered(offset)) {
      partition.onInvalidDueTime(offset);
      partition.giveUp(run, DeadLetterCause.INVALID_DUE_TIME);
    } else if (dueMs > 0 && dueMs > time.wallClockMs()) {
      if (record.expiresBeforeDue(log.retentionMs(), time.wallClockMs())) {
        partition.giveUp(run, DeadLetterCause.INVALID_DUE_TIME, DeadLetterCause.DUE_TOO_LATE);
      } else {
        runs.put(new Run(offset, offset, RecordState.SCHEDULED, 0, dueMs));
      }
    } else if (keys == null
        || record.keyHash() == ScannedRecord.NO_KEY
        || keys.takeOrWait(offset, record.keyHash(), backlog::withhold)) {
      runs.put(run.in(RecordState.AVAILABLE));
    } else {
      runs.put(run.in(RecordState.WITHHELD));
    }
  }
}
