package io.millrace.log.segment;

import io.millrace.log.AtomicFile;
import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import io.millrace.log.segment.BatchScanner.Step;
import io.millrace.record.BatchHeader;
import io.millrace.record.BatchRewriter;
import io.millrace.record.TransactionMarker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The mending of a closed log whose loss an operator has accepted. Every batch is checked. From the
 * first damaged one on, the rest of a segment is cut off and kept. So is all of a segment that is
 * older than its compaction. Each gap is filled with an empty batch, as compaction leaves them, so
 * that all records keep their offsets and none is given twice. Transactions that are open where a
 * gap begins are aborted in it, since their outcome may be gone.
 *
 * <p>A gap at the end gets the new leader's epoch, so that followers with records there diverge.
 * The files that are derived from the segments are deleted first, and the next opening rebuilds
 * them. An interrupted run can be repeated. Blocking.
 */
public final class LossAcceptance {
  /** Makes a filling the oldest data, so that it never holds up retention. */
  private static final long FILLING_TIMESTAMP_MS = 0;

  private final Disk disk;
  private final Path directory;
  private final CutRecords cut;
  private final Map<Long, Short> openTransactions = new LinkedHashMap<>();
  private EpochTable stored = EpochTable.EMPTY;
  private long end;
  private int epoch;
  private boolean isChanged;

  public LossAcceptance(Disk disk, Path directory, CutRecords cut) {
    this.disk = disk;
    this.directory = directory;
    this.cut = cut;
  }

  /**
   * Makes the log cover at least the offsets from {@code startOffset} to {@code endOffset}.
   *
   * @param leaderEpoch the epoch in which the replica is going to lead
   */
  public void run(long startOffset, long endOffset, int leaderEpoch) throws IOException {
    SegmentSwap.recover(disk, directory, disk.list(directory));
    PartitionFiles files = PartitionFiles.list(disk, directory);
    List<Segment> segments = files.segments(disk, directory);
    stored = LogOpening.readEpochs(disk, directory, files, segments).orElse(EpochTable.EMPTY);
    end = Math.min(startOffset, segments.isEmpty() ? startOffset : segments.get(0).baseOffset());
    List<LogSurvey.Gap> older = CompactedSegment.findOlderCopies(disk, directory, files, true);
    for (Segment segment : segments) {
      long base = segment.baseOffset();
      if (base < end
          || older.stream()
              .anyMatch(gap -> base >= gap.fromOffset() && base < gap.toOffsetExclusive())) {
        cutAt(segment, new BatchPosition(segment.baseOffset(), 0));
      } else {
        fillTo(segment.baseOffset(), stored.at(end));
        check(segment);
      }
    }
    fillTo(endOffset, leaderEpoch);
  }

  private void check(Segment segment) throws IOException {
    BatchPosition whole = new BatchPosition(segment.baseOffset(), 0);
    try (DiskFile file = disk.open(segment.log().path(), false)) {
      BatchScanner scanner = BatchScanner.checking(file, 0, segment.sizeBytes(), end);
      while (scanner.next() == Step.BATCH && hasRightEpoch(scanner.header())) {
        onBatch(scanner.header());
        whole = new BatchPosition(scanner.expectedOffset(), (int) scanner.endPosition());
      }
    }
    end = whole.offset();
    if (whole.position() < segment.sizeBytes()) {
      cutAt(segment, whole);
    }
  }

  /** The CRC does not cover the epoch. The stored epochs may lack the newest ones. */
  private boolean hasRightEpoch(ByteBuffer header) {
    int found = BatchHeader.leaderEpoch(header, 0);
    int expected = stored.at(BatchHeader.baseOffset(header, 0));
    return found >= epoch && (found == expected || expected == stored.latest() || expected < 0);
  }

  private void onBatch(ByteBuffer header) {
    epoch = BatchHeader.leaderEpoch(header, 0);
    long producer = BatchHeader.producerId(header, 0);
    if (BatchHeader.isControl(header, 0)) {
      openTransactions.remove(producer);
    } else if (BatchHeader.isTransactional(header, 0)) {
      openTransactions.put(producer, BatchHeader.producerEpoch(header, 0));
    }
  }

  private void cutAt(Segment segment, BatchPosition from) throws IOException {
    deleteDerivedFiles();
    Path path = segment.log().path();
    boolean isLast = segment.nextOffset() == segment.baseOffset(); // No name tells where it ends.
    long next = isLast ? LogSurvey.of(disk, directory).endOffset() : segment.nextOffset();
    long cutEnd = Math.max(from.offset() + 1, next);
    Path place =
        cut.createDirectory(from.offset(), cutEnd, (long) segment.sizeBytes() - from.position());
    Path kept = SegmentFiles.log(place, from.offset());
    deleteIndexes(segment.baseOffset());
    if (from.position() == 0) {
      AtomicFile.moveOrCopy(disk, path, kept);
    } else {
      AtomicFile.copy(disk, path, from.position(), segment.sizeBytes(), kept);
      AtomicFile.copy(disk, path, 0, from.position(), path);
    }
  }

  private void fillTo(long offset, int leaderEpoch) throws IOException {
    while (end < offset) {
      deleteDerivedFiles();
      deleteIndexes(end);
      epoch = Math.max(epoch, leaderEpoch);
      Path path = SegmentFiles.log(directory, end);
      AtomicFile.replace(disk, path, filling(Math.min(offset, end + Integer.MAX_VALUE)));
    }
  }

  private byte[] filling(long offset) {
    ByteBuffer bytes =
        ByteBuffer.allocate((openTransactions.size() + 1) * TransactionMarker.MAX_BATCH_BYTES);
    Iterator<Map.Entry<Long, Short>> open = openTransactions.entrySet().iterator();
    while (open.hasNext() && end < offset) {
      Map.Entry<Long, Short> producer = open.next();
      ByteBuffer marker =
          new TransactionMarker(producer.getKey(), producer.getValue(), false, 0)
              .toBatch(FILLING_TIMESTAMP_MS);
      BatchHeader.setBaseOffset(marker, marker.position(), end++);
      BatchHeader.setLeaderEpoch(marker, marker.position(), epoch);
      bytes.put(marker);
      open.remove();
    }
    if (end < offset) {
      ByteBuffer empty = BatchRewriter.inPlaceOf(end, offset - 1, epoch, FILLING_TIMESTAMP_MS);
      BatchHeader.updateCrc(empty, 0);
      bytes.put(empty);
      end = offset;
    }
    return Arrays.copyOf(bytes.array(), bytes.position());
  }

  private void deleteIndexes(long baseOffset) throws IOException {
    disk.delete(SegmentFiles.offsetIndex(directory, baseOffset));
    disk.delete(SegmentFiles.timeIndex(directory, baseOffset));
  }

  /** The change that follows syncs the directory. */
  private void deleteDerivedFiles() throws IOException {
    if (isChanged) {
      return;
    }
    isChanged = true;
    for (String name : disk.list(directory)) {
      if (name.equals(EpochTable.FILE_NAME)
          || name.equals(AbortedTable.FILE_NAME)
          || name.endsWith(SegmentFiles.ABORTED_SUFFIX)
          || name.endsWith(SegmentFiles.PRODUCERS_SUFFIX)) {
        disk.delete(directory.resolve(name));
      }
    }
  }
}
