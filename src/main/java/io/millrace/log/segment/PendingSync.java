package io.millrace.log.segment;

import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import io.millrace.log.Flush;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The files to sync before the log's end is durable, in this order: closed segments, the aborted
 * index, producer snapshots, the epoch table, the directory, and last the active segment. A flush
 * syncs all of them, and only then does the durable end move. Invariant: {@code recoveryPoint <=
 * durableEnd <= the log's end}.
 *
 * <p>The flush of a small tail may leave out epochs that have begun, since recovery reads them from
 * the batches. It does so only above the recovery point, which therefore waits for the table.
 *
 * <p>Threading: the log's owner thread; the flush itself runs once on a pool thread, at most one at
 * a time. Flush, truncation and close exclude each other by this object's monitor, which the owner
 * thread never acquires.
 */
final class PendingSync {
  private static final long NONE = PendingSnapshot.NONE;

  /** The size of a tail whose beginning is not known, so that its segment is synced. */
  private static final long UNKNOWN_BYTES = Integer.MAX_VALUE;

  private final Disk disk;
  private final Path directory;
  private final AbortedIndex abortedIndex;
  private final List<Segment> closedSegments = new ArrayList<>();
  private final List<PendingSnapshot> snapshots = new ArrayList<>();
  private @Nullable EpochTable epochs;
  private boolean areEpochsDue;

  /** The first offset whose epoch is missing in the table on disk. */
  private long unstoredEpochStart = Long.MAX_VALUE;

  private boolean namesChanged;
  private boolean appended;
  private long tailBytes;
  private long durableEnd;
  private long replaceableSnapshot = NONE;
  private @Nullable Begun running;
  private boolean failed;

  PendingSync(Disk disk, Path directory, AbortedIndex abortedIndex, long durableEnd) {
    this.disk = disk;
    this.directory = directory;
    this.abortedIndex = abortedIndex;
    this.durableEnd = durableEnd;
  }

  long durableEnd() {
    return durableEnd;
  }

  long recoveryPoint() {
    long unstored = running == null ? Long.MAX_VALUE : running.unstoredEpochStart;
    return Math.min(durableEnd, Math.min(unstoredEpochStart, unstored));
  }

  /**
   * The offset up to which whole segments may be deleted: they are durable, and a snapshot on disk
   * has the state of their producers.
   */
  long deletableEnd() {
    long end = durableEnd;
    for (PendingSnapshot snapshot : snapshots) {
      end = Math.min(end, snapshot.offset() - 1);
    }
    if (running != null) {
      for (PendingSnapshot snapshot : running.snapshots) {
        end = Math.min(end, snapshot.offset() - 1);
      }
    }
    return end;
  }

  /** Whether there is anything to sync that the flush in progress does not cover. */
  boolean isNeeded() {
    return !failed
        && (appended
            || namesChanged
            || areEpochsDue
            || !closedSegments.isEmpty()
            || !snapshots.isEmpty());
  }

  /** Whether everything is synced and no flush is in progress. */
  boolean isIdle() {
    return running == null && !isNeeded();
  }

  /** The size of a small tail of the active segment, if nothing else needs a flush; otherwise 0. */
  int smallTailBytes() {
    boolean isAll = !namesChanged && !areEpochsDue && !abortedIndex.isUnsynced();
    return isAll && tailBytes <= Flush.MAX_TAIL_BYTES ? (int) tailBytes : 0;
  }

  void appended(int sizeBytes) {
    tailBytes += sizeBytes;
    appended = true;
  }

  boolean areEpochsStored() {
    return !failed && epochs == null && (running == null || running.epochs == null);
  }

  void epochsChanged(EpochTable next) {
    epochs = next;
    areEpochsDue = true;
  }

  /** An appended batch has begun an epoch at this offset. */
  void epochBegan(EpochTable next, long offset) {
    epochs = next;
    unstoredEpochStart = Math.min(unstoredEpochStart, offset);
  }

  boolean hasUnstoredEpochs() {
    return !failed && epochs != null;
  }

  /** Lets the next flush store the epochs that have begun. */
  void requireEpochs() {
    areEpochsDue = epochs != null;
  }

  private void forgetEpochs() {
    epochs = null;
    areEpochsDue = false;
    unstoredEpochStart = Long.MAX_VALUE;
  }

  /** A segment was closed and a new one created. */
  void rolled(Segment closed) {
    closedSegments.add(closed);
    namesChanged = true;
  }

  /**
   * Adds a producer snapshot at the beginning of a segment, which is kept as long as the segment.
   */
  void snapshotAtRoll(long offset, ByteBuffer file) {
    addSnapshot(offset, file);
  }

  /**
   * Adds a producer snapshot in the middle of a segment, which is kept until there is a newer one.
   */
  void snapshot(long offset, ByteBuffer file) {
    addSnapshot(offset, file);
    replaceableSnapshot = offset;
  }

  private void addSnapshot(long offset, ByteBuffer file) {
    long replaces = replaceableSnapshot == offset ? NONE : replaceableSnapshot;
    snapshots.add(new PendingSnapshot(offset, file, replaces));
    replaceableSnapshot = NONE;
    namesChanged = true;
  }

  /**
   * Creates the flush of everything that is unsynced now; later changes belong to the next flush.
   */
  Begun begin(Segment active, LogTail.@Nullable Copies copies) {
    if (running != null) {
      throw new IllegalStateException("a flush of this log is already in progress");
    }
    Begun flush = new Begun(active, copies);
    tailBytes = 0;
    closedSegments.clear();
    snapshots.clear();
    if (flush.epochs != null) {
      forgetEpochs();
    }
    namesChanged = false;
    appended = false;
    running = flush;
    return flush;
  }

  /**
   * Completes the flush in progress. It proves nothing if the log has failed meanwhile.
   *
   * @throws IllegalStateException if none is in progress
   */
  void done(long flushedEnd) {
    Begun flush = running;
    if (failed) {
      return;
    } else if (flush == null || flushedEnd != flush.end) {
      throw new IllegalStateException("no flush to offset " + flushedEnd + " is in progress");
    }
    running = null;
    durableEnd = Math.max(durableEnd, Math.min(flushedEnd, flush.ceiling));
    for (Segment closed : flush.closedSegments) {
      try {
        closed.closeWriter();
      } catch (IOException e) {
        SegmentLogger.LOG.warn("closing {} failed: {}", closed, e.getMessage());
      }
    }
  }

  /** Syncs everything at once, regardless of a flush in progress; hold this object's monitor. */
  void syncNow(Segment active) throws IOException {
    if (running != null) {
      retryAll();
    }
    appended = true;
    requireEpochs();
    Begun flush = begin(active, null);
    flush.sync();
    done(flush.end);
  }

  /** A flush or write failed permanently: the state of all data since the last flush is unknown. */
  void failed() {
    unstoredEpochStart = recoveryPoint();
    running = null;
    failed = true;
  }

  boolean isFailed() {
    return failed;
  }

  /**
   * The flush failed temporarily, for lack of space for a small file: everything must be synced
   * again.
   */
  void retryAll() {
    Begun flush = running;
    running = null;
    if (flush == null) {
      return;
    }
    closedSegments.addAll(0, flush.closedSegments);
    snapshots.addAll(0, flush.snapshots);
    if (flush.aborted != null) {
      flush.aborted.retry();
    }
    retryEpochs(flush);
    namesChanged |= flush.namesChanged;
    tailBytes = UNKNOWN_BYTES;
    appended = true;
  }

  private void retryEpochs(Begun flush) {
    epochs = epochs == null ? flush.epochs : epochs;
    unstoredEpochStart = Math.min(unstoredEpochStart, flush.unstoredEpochStart);
    requireEpochs();
  }

  /** Keeps the tail of a flush in progress from the write-ahead log, before the log is cut. */
  void beforeTruncation() {
    Begun flush = running;
    if (flush != null) {
      flush.withdrawTail();
    }
  }

  /**
   * The log was truncated here; a flush in progress does not cover records that are appended
   * afterwards.
   */
  void truncated(long offset) {
    tailBytes = UNKNOWN_BYTES;
    durableEnd = Math.min(durableEnd, offset);
    snapshots.removeIf(snapshot -> snapshot.offset() > offset);
    replaceableSnapshot = replaceableSnapshot > offset ? NONE : replaceableSnapshot;
    if (running != null) {
      running.ceiling = Math.min(running.ceiling, offset);
      if (running.aborted != null) {
        running.aborted.retry(); // The flush may not run any more.
      }
    }
  }

  /** A truncation or reset has failed, and may have closed the files of a flush in progress. */
  void truncationFailed() {
    if (running != null) {
      running.ceiling = Math.min(running.ceiling, durableEnd);
      retryEpochs(running);
    }
  }

  /** A truncation has synced everything up to this offset itself. */
  void truncationSynced(long endOffset) {
    closedSegments.clear();
    forgetEpochs();
    appended = false;
    durableEnd = endOffset;
  }

  /**
   * The log was reset: all records were deleted durably, and the next flush syncs the name of the
   * new segment. Without that segment the directory is empty, which is equivalent as long as
   * nothing was appended.
   */
  void wasReset(long offset) {
    closedSegments.clear();
    snapshots.clear();
    replaceableSnapshot = NONE;
    forgetEpochs();
    namesChanged = true;
    appended = false;
    durableEnd = offset;
    if (running != null) {
      running.ceiling = Math.min(running.ceiling, offset);
    }
  }

  final class Begun implements Flush {
    private final int smallTailBytes = smallTailBytes();
    private final List<Segment> closedSegments = List.copyOf(PendingSync.this.closedSegments);
    private final List<PendingSnapshot> snapshots = List.copyOf(PendingSync.this.snapshots);
    private final AbortedIndex.@Nullable Unsynced aborted = abortedIndex.takeUnsynced();
    private final @Nullable EpochTable epochs = smallTailBytes > 0 ? null : PendingSync.this.epochs;
    private final long unstoredEpochStart = PendingSync.this.unstoredEpochStart;
    private final boolean namesChanged = PendingSync.this.namesChanged;
    private final @Nullable DiskFile active;
    private final long end;
    private @Nullable Tail tail;
    private @Nullable IOException tailFailure;
    private long ceiling = Long.MAX_VALUE;

    private Begun(Segment activeSegment, LogTail.@Nullable Copies copies) {
      this.active = appended ? activeSegment.openWriter().orElse(null) : null;
      this.tail =
          active != null && smallTailBytes > 0
              ? activeSegment.tail(active, smallTailBytes, copies)
              : null;
      this.end = activeSegment.nextOffset();
    }

    @Override
    public synchronized void offerTail(Receiver receiver) {
      try {
        if (tail != null) {
          receiver.take(tail);
        }
      } catch (IOException e) {
        tailFailure = e;
      }
    }

    private synchronized void withdrawTail() {
      tail = null;
    }

    @Override
    public Long run() throws IOException {
      synchronized (PendingSync.this) {
        // A truncation that ran before has synced the remaining data, and closed files of this
        // flush.
        if (ceiling == Long.MAX_VALUE) {
          sync();
        }
      }
      return end;
    }

    private void sync() throws IOException {
      for (Segment closed : closedSegments) {
        if (closed.openWriter().isPresent()) {
          closed.openWriter().get().sync();
        }
        closed.syncIndexes();
      }
      if (aborted != null) {
        aborted.sync();
      }
      for (PendingSnapshot snapshot : snapshots) {
        snapshot.write(disk, directory);
      }
      if (epochs != null) {
        CheckedFile.replace(disk, directory.resolve(EpochTable.FILE_NAME), epochs.toFile());
      }
      if (namesChanged || epochs != null || aborted != null) {
        disk.syncDirectory(directory);
      }
      for (PendingSnapshot snapshot : snapshots) {
        snapshot.deleteReplaced(disk, directory);
      }
      if (tailFailure != null) {
        throw tailFailure;
      } else if (active != null) {
        active.sync();
      }
    }
  }
}
