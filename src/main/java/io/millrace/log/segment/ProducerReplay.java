package io.millrace.log.segment;

import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import io.millrace.log.TransientDiskException;
import io.millrace.log.segment.BatchScanner.Step;
import io.millrace.record.BatchHeader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.NavigableSet;

/**
 * The rebuild of the producer state at an offset: from the newest valid snapshot at or below it,
 * and the batches after that. Blocking.
 */
final class ProducerReplay {
  /** A producer state and the offset up to which it is complete. */
  record Base(ProducerState state, long offset) {}

  private final Disk disk;
  private final Path directory;
  private final LogLimits limits;
  private final long nowNanos;
  private final AbortedIndex aborted;

  ProducerReplay(OpenRequest request, AbortedIndex aborted) {
    this.aborted = aborted;
    this.disk = request.disk();
    this.directory = request.directory();
    this.limits = request.limits();
    this.nowNanos = request.time().monotonicNanos();
  }

  /** The newest valid snapshot at or below the offset, or an empty state at the log's beginning. */
  Base newestSnapshot(NavigableSet<Long> snapshots, long offset, long logBeginning)
      throws TransientDiskException {
    for (long candidate : snapshots.headSet(offset, true).descendingSet()) {
      Path path = SegmentFiles.producers(directory, candidate);
      try {
        ProducerState state = ProducerSnapshot.read(disk, path, candidate, limits, nowNanos);
        if (candidate >= logBeginning) {
          return new Base(state, candidate);
        }
        return new Base(state, logBeginning);
      } catch (TransientDiskException e) {
        throw e;
      } catch (IOException e) {
        SegmentLogger.LOG.warn("ignoring {}: {}", path, e.getMessage());
      }
    }
    return new Base(new ProducerState(limits), logBeginning);
  }

  /** The state at the end of a log that was recovered before. */
  ProducerState stateAtEnd(NavigableSet<Long> snapshots, SegmentList segments, EpochTable epochs)
      throws IOException {
    long end = segments.active().nextOffset();
    Base base = newestSnapshot(snapshots, end, segments.first().baseOffset());
    if (base.offset() < end) {
      for (int i = segments.indexOf(base.offset()); i < segments.size(); i++) {
        replay(SegmentView.of(segments.get(i), epochs), base);
      }
    }
    return base.state();
  }

  /**
   * Reads the timestamps of open transactions that come from a snapshot, by which tools tell a
   * hanging transaction from a young one.
   */
  static void readTimestamps(ProducerState state, SegmentList segments, EpochTable epochs)
      throws TransientDiskException {
    if (state.openTransactions() == 0) {
      return;
    }
    for (Map.Entry<Long, ProducerEntry> producer : state.entries()) {
      ProducerEntry entry = producer.getValue();
      long offset =
          entry.count() == 0
              ? entry.transactionStart()
              : entry.batch(entry.count() - 1).baseOffset();
      if (entry.isInTransaction()
          && entry.lastTimestampMs() < 0
          && offset >= segments.first().baseOffset()
          && offset < segments.active().nextOffset()) {
        SegmentView view = SegmentView.of(segments.get(segments.indexOf(offset)), epochs);
        try {
          entry.setLastTimestamp(timestampAt(view, offset));
        } catch (TransientDiskException e) {
          throw e;
        } catch (IOException e) {
          SegmentLogger.LOG.warn(
              "{}: cannot read the batch at offset {}: {}",
              view.log().path(),
              offset,
              e.getMessage());
        }
      }
    }
  }

  /** The newest timestamp of the batch at an offset; -1 if it is damaged. */
  private static long timestampAt(SegmentView view, long offset) throws IOException {
    DiskFile file = view.log().acquire();
    try {
      BatchPosition place = BatchFinder.find(view, file, offset).place().orElse(null);
      if (place == null) {
        return -1;
      }
      BatchScanner scanner =
          BatchScanner.checking(file, place.position(), view.sizeBytes(), place.offset());
      return scanner.next() == Step.BATCH ? BatchHeader.maxTimestampMs(scanner.header(), 0) : -1;
    } finally {
      view.log().release();
    }
  }

  private void replay(SegmentView view, Base base) throws IOException {
    long from = Math.max(base.offset(), view.baseOffset());
    if (from >= view.nextOffset()) {
      return;
    }
    DiskFile file = view.log().acquire();
    try {
      BatchFinder.Found found = BatchFinder.find(view, file, from);
      if (found.place().isEmpty()) {
        throw new DamagedSegmentException(view, found.damage());
      }
      BatchPosition place = found.place().get();
      BatchScanner scanner =
          BatchScanner.checking(file, place.position(), view.sizeBytes(), place.offset());
      Step step = scanner.next();
      for (; step == Step.BATCH; step = scanner.next()) {
        aborted.replay(scanner.header(), view.baseOffset(), base.state(), nowNanos);
      }
      if (step == Step.DAMAGE) {
        throw new DamagedSegmentException(view, scanner.damage());
      }
    } finally {
      view.log().release();
    }
  }
}
