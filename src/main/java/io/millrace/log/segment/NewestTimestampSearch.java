package io.millrace.log.segment;

import io.millrace.log.DiskFile;
import io.millrace.log.LogTask;
import io.millrace.log.PartitionLog.TimestampOffset;
import io.millrace.log.segment.BatchScanner.Step;
import io.millrace.record.BatchHeader;
import io.millrace.record.RecordReader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * The search for the first record with the newest timestamp. The segments' indexes give the newest
 * timestamp. It may belong to a record that was removed, since compaction leaves empty batches, and
 * the log may start inside a batch; in this case the batch headers are read.
 *
 * <p>Threading: made on the owner thread, run once on a pool thread.
 */
final class NewestTimestampSearch implements LogTask<Optional<TimestampOffset>> {
  private final List<SegmentView> segments;
  private final long startOffset;
  private final long decompressionBytes;

  NewestTimestampSearch(List<SegmentView> segments, long startOffset, long decompressionBytes) {
    this.segments = segments;
    this.startOffset = startOffset;
    this.decompressionBytes = decompressionBytes;
  }

  /** A segment and an upper bound of its records' timestamps. */
  private record Bounded(SegmentView segment, long newestMs) {}

  @Override
  public Optional<TimestampOffset> run() throws IOException {
    List<Bounded> latestFirst = new ArrayList<>();
    for (SegmentView made : segments) {
      SegmentView segment = made.newest();
      if (segment.sizeBytes() > 0 && segment.nextOffset() > startOffset) {
        latestFirst.add(new Bounded(segment, boundOf(segment)));
      }
    }
    latestFirst.sort(Comparator.comparingLong(Bounded::newestMs).reversed());
    Optional<TimestampOffset> found =
        latestFirst.isEmpty() ? Optional.empty() : search(latestFirst.get(0).newestMs());
    return found.isPresent() ? found : search(newestOfRecords(latestFirst));
  }

  private Optional<TimestampOffset> search(long newestMs) throws IOException {
    return newestMs == Segment.NO_TIMESTAMP
        ? Optional.empty()
        : new TimestampSearch(segments, newestMs, startOffset, decompressionBytes).run();
  }

  private long boundOf(SegmentView segment) throws IOException {
    if (segment.newestTimestampIfKnownMs() != Segment.UNKNOWN_TIMESTAMP) {
      return segment.newestTimestampIfKnownMs();
    }
    Optional<TimeIndex.Entry> last = TimestampSearch.lastEntry(segment);
    long indexed = last.map(TimeIndex.Entry::timestampMs).orElse(Segment.NO_TIMESTAMP);
    long from = last.map(entry -> entry.offset() + 1).orElse(segment.baseOffset());
    return Math.max(indexed, newestFrom(segment, from));
  }

  private long newestOfRecords(List<Bounded> latestFirst) throws IOException {
    long newest = Segment.NO_TIMESTAMP;
    for (Bounded bounded : latestFirst) {
      if (bounded.newestMs() <= newest) {
        break;
      }
      newest = Math.max(newest, newestFrom(bounded.segment(), bounded.segment().baseOffset()));
    }
    return newest;
  }

  /** The newest timestamp of the existing records from an offset on. */
  private long newestFrom(SegmentView segment, long offset) throws IOException {
    long from = Math.max(offset, startOffset);
    if (from >= segment.nextOffset()) {
      return Segment.NO_TIMESTAMP;
    }
    DiskFile file;
    try {
      file = segment.log().acquire();
    } catch (NoSuchFileException e) {
      return segment.log().successor() == null
          ? Segment.NO_TIMESTAMP // Deleted in the meantime.
          : newestFrom(segment.newest(), offset);
    }
    try {
      BatchFinder.Found found = BatchFinder.find(segment, file, from);
      if (found.place().isEmpty()) {
        throw new IOException(segment.log().path() + " is corrupt: " + found.damage());
      }
      BatchPosition place = found.place().get();
      BatchScanner scanner =
          BatchScanner.headersOnly(file, place.position(), segment.sizeBytes(), place.offset())
              .withEpochs(segment.epochs());
      long newest = Segment.NO_TIMESTAMP;
      Step step = scanner.next();
      for (; step == Step.BATCH; step = scanner.next()) {
        newest = Math.max(newest, newestOf(file, scanner));
      }
      if (step == Step.DAMAGE) {
        throw new IOException(segment.log().path() + " is corrupt: " + scanner.damage());
      }
      return newest;
    } finally {
      segment.log().release();
    }
  }

  private long newestOf(DiskFile file, BatchScanner scanner) throws IOException {
    ByteBuffer header = scanner.header();
    if (BatchHeader.recordCount(header, 0) == 0) {
      return Segment.NO_TIMESTAMP;
    }
    if (BatchHeader.baseOffset(header, 0) >= startOffset) {
      return BatchHeader.maxTimestampMs(header, 0);
    }
    long newest = Segment.NO_TIMESTAMP;
    ByteBuffer batch = ByteBuffer.allocate(scanner.sizeBytes());
    file.read(batch, scanner.position());
    try (RecordReader reader = RecordReader.of(batch.flip(), 0, decompressionBytes)) {
      while (reader.advance()) {
        newest = reader.offset() < startOffset ? newest : Math.max(newest, reader.timestampMs());
      }
    }
    return newest;
  }
}
