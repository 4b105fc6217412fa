package io.millrace.log.segment;

import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import io.millrace.log.segment.BatchScanner.Step;
import io.millrace.log.segment.Departure.Piece;
import io.millrace.log.segment.LogOpening.Opened;
import io.millrace.model.Removal.Cut;
import io.millrace.record.BatchHeader;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The recovery of a log that was not closed cleanly. It starts at the newest producer snapshot at
 * or below the recovery point, or below the first damage in the index of aborted transactions; from
 * there on all batches are verified, replayed and indexed again, and earlier ones are trusted. If a
 * batch is damaged or incomplete:
 *
 * <ul>
 *   <li>below the recovery point it had been durable: this is damage, which is reported and never
 *       truncated;
 *   <li>above it, after a power loss, it was never acknowledged: the log is truncated there;
 *   <li>above it, if only the process died, the page cache has kept every completed write: an
 *       incomplete batch at the very end is the write that was in progress, and is truncated;
 *       anything else is damage.
 * </ul>
 *
 * <p>When recovery returns, the remaining log is durable. Blocking.
 */
final class LogRecovery {
  private final OpenRequest request;
  private final Disk disk;
  private final Path directory;
  private final PartitionFiles files;
  private final List<Segment> segments;
  private final AbortedIndex aborted;
  private final int indexIntervalBytes;
  private final long recoveryPoint;
  private final long nowNanos;
  private EpochTable written = EpochTable.EMPTY;
  private EpochTable epochs = EpochTable.EMPTY;
  private ProducerState producers;
  private long replayFrom;
  private int firstScanned;
  private @Nullable LogDamage damage;
  private long checkedBytes;
  private long cutBytes;
  private int cutSegments;

  LogRecovery(
      OpenRequest request, PartitionFiles files, List<Segment> found, AbortedIndex aborted) {
    this.request = request;
    this.disk = request.disk();
    this.directory = request.directory();
    this.files = files;
    this.segments = new ArrayList<>(found);
    this.aborted = aborted;
    this.indexIntervalBytes = LogConfig.of(request.topicSettings()).indexIntervalBytes();
    this.recoveryPoint = Math.max(request.recoveryPoint(), found.get(0).baseOffset());
    this.nowNanos = request.time().monotonicNanos();
    this.producers = new ProducerState(request.limits());
  }

  /**
   * @param found the epoch table that was found; empty to rebuild it from all batches
   */
  Opened recover(Optional<EpochTable> found) throws IOException {
    long beginning = segments.get(0).baseOffset();
    replayFrom = beginning;
    if (found.isPresent()) {
      written = found.get();
      epochs = written.truncatedTo(recoveryPoint);
      ProducerReplay.Base base =
          new ProducerReplay(request, aborted)
              .newestSnapshot(
                  files.snapshots(),
                  Math.min(recoveryPoint, aborted.damagedFrom().orElse(Long.MAX_VALUE)),
                  beginning);
      producers = base.state();
      replayFrom = base.offset();
    }
    SegmentLogger.LOG.debug(
        "{}: recovering from offset {}, recovery point {}", directory, replayFrom, recoveryPoint);
    aborted.truncateTo(replayFrom);
    firstScanned = firstToScan();
    int index = firstScanned;
    while (index < segments.size() && scan(index)) {
      index++;
    }
    long end = segments.get(segments.size() - 1).nextOffset();
    if (end < recoveryPoint && damage == null) {
      damage =
          new LogDamage(
              "the log ends at offset " + end + ", records up to " + recoveryPoint + " are missing",
              end);
    }
    makeDurable(found, end);
    return new Opened(
        new SegmentList(segments),
        epochs,
        producers,
        aborted,
        Optional.ofNullable(damage),
        Optional.of(new LogRecovered(checkedBytes, cutBytes, cutSegments)));
  }

  /**
   * The index of the first segment to scan: the one in which replay begins, or an earlier one whose
   * indexes may not be synced. Indexes are synced by the first flush after their segment was
   * closed, which also moves the recovery point past it.
   */
  private int firstToScan() {
    boolean indexesMayBeNoise = request.lastStop() == LastStop.MACHINE_DIED;
    int index = segments.size() - 1;
    while (index > 0
        && (segments.get(index).baseOffset() > replayFrom
            || (indexesMayBeNoise && segments.get(index).baseOffset() >= recoveryPoint))) {
      index--;
    }
    return index;
  }

  /** Scans one segment; returns false if the log was truncated in it. */
  private boolean scan(int index) throws IOException {
    Segment segment = segments.get(index);
    long base = segment.baseOffset();
    if (base > replayFrom) {
      // When the earlier segments are deleted, this snapshot is the only source of their producers'
      // state.
      CheckedFile.replace(
          disk, SegmentFiles.producers(directory, base), ProducerSnapshot.encode(producers, base));
    }
    int fileSize = segment.sizeBytes();
    long knownNext = segment.nextOffset();
    BatchPosition start = startIn(segment);
    checkedBytes += fileSize - start.position();
    segment.rewindTo(start.position(), start.offset());
    DiskFile file = segment.log().acquire();
    try {
      BatchScanner scanner =
          BatchScanner.checking(file, start.position(), fileSize, start.offset());
      Step step = scanner.next();
      String wrong = "";
      while (step == Step.BATCH && wrong.isEmpty()) {
        wrong = take(segment, scanner);
        step = wrong.isEmpty() ? scanner.next() : Step.DAMAGE;
      }
      boolean isLast = index == segments.size() - 1;
      if (step == Step.END && (isLast || segment.nextOffset() == knownNext)) {
        return true;
      }
      if (step == Step.END) {
        wrong = "the next segment begins at offset " + knownNext;
      }
      String what = wrong.isEmpty() ? scanner.damage() : wrong;
      if (mayCut(segment, file, fileSize, isLast, scanner.isIncomplete())) {
        truncateAfter(index, what, fileSize);
        return false;
      }
      String found = segment.log().path().getFileName() + " is corrupt: " + what;
      SegmentLogger.LOG.error("{}: {}", directory, found);
      damage = damage == null ? new LogDamage(found, base) : damage;
      if (!isLast) {
        segment.endsAt(fileSize, knownNext);
      }
      return true;
    } finally {
      segment.log().release();
    }
  }

  /** The position at which to start in a segment: its beginning, or a later one from its index. */
  private BatchPosition startIn(Segment segment) throws IOException {
    BatchPosition beginning = new BatchPosition(segment.baseOffset(), 0);
    boolean isLast = segment == segments.get(segments.size() - 1);
    boolean indexesSynced = !isLast && segment.nextOffset() < recoveryPoint;
    if (segment.baseOffset() >= replayFrom
        || (request.lastStop() == LastStop.MACHINE_DIED && !indexesSynced)
        || !files.hasIndexes(segment)
        || !segment.offsets().isOrdered(segment.sizeBytes())
        || !segment.times().isOrdered()) {
      return beginning;
    }
    Optional<BatchPosition> entry = segment.offsets().floorOffset(replayFrom);
    if (entry.isEmpty()) {
      return beginning;
    }
    DiskFile file = segment.log().acquire();
    try {
      BatchPosition place = entry.get();
      boolean agrees =
          BatchScanner.checking(file, place.position(), segment.sizeBytes(), place.offset()).next()
              == Step.BATCH;
      return agrees ? place : beginning;
    } finally {
      segment.log().release();
    }
  }

  /** Adds one valid batch; returns what is wrong with its epoch, or an empty text. */
  private String take(Segment segment, BatchScanner scanner) throws IOException {
    long base = BatchHeader.baseOffset(scanner.header(), 0);
    int epoch = BatchHeader.leaderEpoch(scanner.header(), 0);
    int expected = written.at(base);
    // Above the recovery point an epoch may have begun that is not in the epoch file yet.
    boolean isNew = base >= recoveryPoint && epoch > written.latest();
    boolean wasNeverWritten = expected == EpochTable.NO_EPOCH && epoch >= 0;
    if (epoch != expected && !isNew && !wasNeverWritten) {
      return "batch at offset " + base + " has " + written.mismatch(epoch, base);
    }
    boolean isKnown = base < recoveryPoint && epoch == expected;
    if (!isKnown && epoch < epochs.latest()) {
      // One of the two is damaged, but it is unknown which one, so neither may be served.
      int later = epochs.latest();
      epochs = epochs.upToEpoch(epoch).truncatedTo(base);
      return "batch at offset " + base + " has leader epoch " + epoch + " after " + later;
    }
    epochs = isKnown ? epochs : epochs.with(epoch, base);
    if (base >= replayFrom) {
      aborted.replay(scanner.header(), segment.baseOffset(), producers, nowNanos);
    }
    segment.recovered(scanner.header(), scanner.sizeBytes(), indexIntervalBytes);
    return "";
  }

  private boolean mayCut(
      Segment segment, DiskFile file, int fileSize, boolean isLast, boolean isIncomplete)
      throws IOException {
    if (segment.nextOffset() < recoveryPoint) {
      return false;
    }
    if (request.lastStop() == LastStop.MACHINE_DIED) {
      return true;
    }
    BatchPosition place = new BatchPosition(segment.nextOffset(), segment.sizeBytes());
    return isLast && isIncomplete && !DamageSearch.hasBatchAfter(file, place, fileSize);
  }

  private void truncateAfter(int index, String what, int fileSize) throws IOException {
    Segment last = segments.get(index);
    cutBytes = (long) fileSize - last.sizeBytes();
    cutSegments = segments.size() - 1 - index;
    SegmentLogger.LOG.debug(
        "{}: truncating the log: removing {} bytes and {} segments after offset {}: {}",
        directory,
        cutBytes,
        cutSegments,
        last.nextOffset(),
        what);
    if (request.lastStop() == LastStop.MACHINE_DIED) {
      disposeAfter(index);
    }
    last.cutTail();
    List<Segment> behind = segments.subList(index + 1, segments.size());
    // Deletes from the newest segment on, so that a crash leaves no gap.
    for (int i = behind.size() - 1; i >= 0; i--) {
      SegmentDeletion.delete(disk, directory, behind.get(i));
    }
    behind.clear();
  }

  /** Whole batches may lie behind a torn one. A process that dies leaves only a part of one. */
  private void disposeAfter(int index) throws IOException {
    Segment last = segments.get(index);
    long from = last.nextOffset();
    long end = Math.max(from + 1, LogSurvey.of(disk, directory).endOffset());
    List<Piece> pieces =
        new ArrayList<>(Piece.ofWhole(disk, segments.subList(index + 1, segments.size())));
    Collections.reverse(pieces);
    if (pieces.stream().noneMatch(piece -> piece.baseOffset() == from)) {
      pieces.add(Piece.ofTail(disk, last, new BatchPosition(from, last.sizeBytes())));
    }
    long remainingBytes = segments.stream().limit(index + 1L).mapToLong(Segment::sizeBytes).sum();
    request
        .exit()
        .dispose(new Departure(Cut.TORN, from, end, EpochTable.NO_EPOCH, remainingBytes, pieces));
  }

  private void makeDurable(Optional<EpochTable> found, long end) throws IOException {
    for (Segment segment : segments) {
      if (segment.nextOffset() >= recoveryPoint) {
        segment.writer().sync();
      }
    }
    for (Segment segment : segments) {
      segment.closeWriter(); // The first append opens it again.
    }
    for (int i = 0; i < segments.size() - 1; i++) {
      Segment segment = segments.get(i);
      if (i >= firstScanned) {
        segment.seal();
        segment.syncIndexes();
      }
    }
    for (long snapshot : files.snapshots().tailSet(end, false)) {
      disk.delete(SegmentFiles.producers(directory, snapshot));
    }
    AbortedIndex.Unsynced unsynced = aborted.takeUnsynced();
    if (unsynced != null) {
      unsynced.sync();
    }
    // Epochs that begin behind damage would say that the log begins there. Its repair writes them.
    boolean lacksStart =
        damage != null && epochs.at(segments.get(0).baseOffset()) == EpochTable.NO_EPOCH;
    if (!lacksStart && (found.isEmpty() || !found.get().equals(epochs))) {
      CheckedFile.replace(disk, directory.resolve(EpochTable.FILE_NAME), epochs.toFile());
    }
    disk.syncDirectory(directory);
    aborted.cutTails();
  }
}
