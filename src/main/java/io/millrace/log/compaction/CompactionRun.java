package io.millrace.log.compaction;

import io.millrace.log.LogTask;
import io.millrace.log.segment.ClosedSegment;
import io.millrace.log.segment.CompactableLog;
import io.millrace.log.segment.CompactedSegment;
import io.millrace.log.segment.CompactionCheckpoint;
import io.millrace.log.segment.SegmentReplacement.InterruptedSwapException;
import io.millrace.log.segment.SegmentReplacement.Replaced;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One compaction of one log, in steps of some ten milliseconds each, so that other maintenance of
 * the log can run between them:
 *
 * <pre>
 *   read the dirty segments' keys .. -> for each group of segments, oldest first:
 *     write the remaining records .. -> replace the old segments -> release the old files
 *   -> remove aborted transactions without records from their index -> save the progress
 * </pre>
 *
 * <p>Groups go oldest first: a tombstone's batch gets its delete horizon only after the records
 * that it deletes are removed.
 *
 * <p>Threading: {@link #next} and the results of steps on the log's owner thread; the steps on a
 * pool, one after the other.
 */
final class CompactionRun {
  private final CompactableLog log;
  private final CompactionCandidate candidate;
  private final DirtyKeyReader keys;
  private final int stepBytes;
  private final int truncations;
  private final long nowMs;
  private final long[] rememberedBatches;
  private final long decompressionBytes;
  private final List<CompactedSegment> written = new ArrayList<>();
  private @Nullable ArrayDeque<List<ClosedSegment>> groups;
  private @Nullable BatchCleaner cleaner;
  private @Nullable SegmentGroupCleaner cleaning;
  private @Nullable LogTask<?> releaseTask;
  private boolean cleanedIndex;
  private boolean saved;
  private long bytes;
  private long lastStepBytes;

  CompactionRun(CompactableLog log, CompactionCandidate candidate, OffsetMap map, int stepBytes) {
    this.log = log;
    this.candidate = candidate;
    this.stepBytes = stepBytes;
    this.truncations = log.truncations();
    this.nowMs = log.nowMs();
    this.rememberedBatches = log.rememberedBatches();
    this.decompressionBytes = log.decompressionBytes();
    this.keys =
        new DirtyKeyReader(
            candidate.dirtySegments(), candidate.firstDirtyOffset(), map, decompressionBytes);
  }

  /**
   * The next step; null if the run is complete. Run the result of a step on the owner thread before
   * any other change of the log.
   *
   * @throws AbandonedException if the log has changed so that the run cannot continue
   */
  @Nullable LogTask<Runnable> next() {
    if (log.truncations() != truncations) {
      throw new AbandonedException(); // What has superseded other records may be gone.
    }
    if (releaseTask != null) {
      return release(releaseTask);
    }
    if (!keys.isComplete()) {
      require(candidate.segments());
      return counted(() -> keys.advance(stepBytes));
    }
    ArrayDeque<List<ClosedSegment>> waiting = groups;
    if (waiting == null) {
      require(candidate.segments());
      try {
        waiting = new ArrayDeque<>(grouped());
      } catch (IOException e) {
        return () -> {
          throw e;
        };
      }
      groups = waiting;
    }
    SegmentGroupCleaner current = cleaning;
    if (current == null && !waiting.isEmpty()) {
      current = begin(waiting.remove());
      cleaning = current;
    }
    return current == null ? saving() : clean(current);
  }

  private List<List<ClosedSegment>> grouped() throws IOException {
    return SegmentGroups.of(
        candidate.segments().stream()
            .filter(segment -> segment.baseOffset() < keys.endOffset())
            .toList(),
        log);
  }

  private SegmentGroupCleaner begin(List<ClosedSegment> group) {
    BatchCleaner shared = cleaner;
    if (shared == null) {
      shared =
          new BatchCleaner(
              keys.map(),
              keys.endOffset(),
              candidate.replicatedEnd(),
              nowMs,
              log.settings().deleteRetentionMs(),
              rememberedBatches,
              decompressionBytes);
      cleaner = shared;
    }
    long base = group.get(0).baseOffset();
    shared.transactions().beginSegment(log.openTransactionsAt(base));
    return new SegmentGroupCleaner(group, log.writer(base), shared);
  }

  private LogTask<Runnable> clean(SegmentGroupCleaner current) {
    require(current.group());
    if (!current.isComplete()) {
      return counted(() -> current.advance(stepBytes));
    }
    cleaning = null;
    written.add(current.describe());
    if (!current.isChanged()) {
      return () -> {
        current.discard();
        return () -> {};
      };
    }
    LogTask<Replaced> replacing = log.replace(current.group(), current.writer());
    return () -> {
      Replaced done = replace(replacing, current);
      return () -> releaseTask = log.install(done);
    };
  }

  static Replaced replace(LogTask<Replaced> replacing, SegmentGroupCleaner current)
      throws IOException {
    try {
      return replacing.run();
    } catch (InterruptedSwapException e) {
      throw e; // The next opening repairs the files.
    } catch (IOException e) {
      try {
        current.discard();
      } catch (IOException alsoFailed) {
        e.addSuppressed(alsoFailed); // The next opening deletes what is left.
      }
      throw e;
    }
  }

  private LogTask<Runnable> release(LogTask<?> old) {
    releaseTask = null;
    return () -> {
      old.run();
      return () -> {};
    };
  }

  private @Nullable LogTask<Runnable> saving() {
    BatchCleaner done = cleaner;
    if (!cleanedIndex && done != null && !done.transactions().abortedAndEmpty().isEmpty()) {
      cleanedIndex = true;
      return log.removeAborted(done.transactions().abortedAndEmpty());
    }
    if (saved) {
      return null;
    }
    saved = true;
    long horizon = cleaner == null ? CompactionCheckpoint.NEVER : cleaner.nextHorizonMs();
    LogTask<?> save = log.saveProgress(log.progress().after(keys.endOffset(), horizon, written));
    return () -> {
      save.run();
      return () -> {};
    };
  }

  private LogTask<Runnable> counted(LogTask<Long> step) {
    return () -> {
      long moved = step.run();
      return () -> {
        bytes += moved;
        lastStepBytes = moved;
      };
    };
  }

  private void require(List<ClosedSegment> segments) {
    if (!log.has(segments)) {
      throw new AbandonedException();
    }
  }

  /** Cancels the run: the log stays as it is now. Blocking. */
  LogTask<?> abandon() {
    SegmentGroupCleaner current = cleaning;
    LogTask<?> old = releaseTask;
    cleaning = null;
    releaseTask = null;
    return () -> {
      keys.close();
      if (current != null) {
        current.discard();
      }
      if (old != null) {
        old.run();
      }
      return true;
    };
  }

  /** The number of bytes read and written so far. */
  long bytes() {
    return bytes;
  }

  /** The number of bytes that the last step read and wrote; resets it to 0. */
  long takeLastStepBytes() {
    long last = lastStepBytes;
    lastStepBytes = 0;
    return last;
  }

  long removedRecords() {
    return cleaner == null ? 0 : cleaner.removedRecords();
  }

  double mapUtilization() {
    return keys.map().utilization();
  }

  /** Thrown when segments were deleted or the log was closed; not an error. */
  static final class AbandonedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    AbandonedException() {
      super("the log was closed or lost segments that were being compacted", null, false, false);
    }
  }
}
