package io.millrace.log.segment;

import io.millrace.log.PartitionLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * The offsets up to which a log can be uploaded: its end, and the ends of closed segments, for
 * which there are snapshots of the producers.
 *
 * <p>Threading: the log's owner thread.
 */
record UploadPoints(LogState state) {
  private static final ByteBuffer NO_PRODUCERS = ByteBuffer.allocate(0).asReadOnlyBuffer();

  long boundary(long offset) {
    Segment segment = state.segments().get(state.segments().indexOf(offset));
    return offset <= segment.baseOffset() ? segment.baseOffset() : segment.nextOffset();
  }

  /** Takes the records of a segment for equally large. */
  long sizeBytesFrom(long offset) {
    SegmentList segments = state.segments();
    long sum = 0;
    for (int i = segments.indexOf(offset); i < segments.size(); i++) {
      sum += sizeBytesFrom(segments.get(i), offset);
    }
    return sum;
  }

  private static long sizeBytesFrom(Segment segment, long offset) {
    long offsets = segment.nextOffset() - segment.baseOffset();
    long wanted = Math.max(0, Math.min(offsets, segment.nextOffset() - offset));
    return wanted == 0 ? 0 : (long) Math.ceil((double) segment.sizeBytes() * wanted / offsets);
  }

  PartitionLog.UploadPoint next(long fromOffset, long maxBytes) {
    SegmentList segments = state.segments();
    long sum = 0;
    for (int i = segments.indexOf(fromOffset); i < segments.size() - 1; i++) {
      long end = segments.get(i).nextOffset();
      sum += sizeBytesFrom(segments.get(i), fromOffset);
      if (sum > maxBytes && end <= state.pending().deletableEnd()) {
        return new PartitionLog.UploadPoint(end, state.epochs().at(end - 1), () -> snapshot(end));
      }
    }
    long end = state.endOffset();
    ByteBuffer producers =
        state.producers().size() == 0
            ? NO_PRODUCERS
            : ProducerSnapshot.encode(state.producers(), end);
    return new PartitionLog.UploadPoint(end, state.epochs().at(end - 1), producers::duplicate);
  }

  private ByteBuffer snapshot(long offset) throws IOException {
    Path path = SegmentFiles.producers(state.directory(), offset);
    try {
      return CheckedFile.read(state.disk(), path, ProducerSnapshot.MAX_FILE_BYTES);
    } catch (NoSuchFileException e) {
      return NO_PRODUCERS;
    }
  }
}
