package io.millrace.log.segment;

import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import io.millrace.log.segment.BatchScanner.Step;
import io.millrace.model.StreamException;
import io.millrace.record.BatchHeader;
import io.millrace.record.BatchRewriter;
import io.millrace.record.ErasureFilter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The copy of a deleted segment without its erased records. Whatever cannot be read might be one of
 * them, so the copy lacks that too: the records of such a batch, and all bytes from a corrupt one.
 *
 * <p>Threading: one thread; blocking.
 */
public final class SegmentCopy {
  private static final int BUFFER_BYTES = 1 << 20;

  private final Disk disk;
  private final Path segment;
  private final long baseOffset;
  private final ErasureFilter filter;
  private final long decompressionBytes;

  public SegmentCopy(
      Disk disk, Path directory, long baseOffset, ErasureFilter filter, long decompressionBytes) {
    this.disk = disk;
    this.segment = SegmentFiles.log(directory, baseOffset);
    this.baseOffset = baseOffset;
    this.filter = filter;
    this.decompressionBytes = decompressionBytes;
  }

  /** Whether the copy would differ from the segment. */
  public boolean differs() throws IOException {
    try (DiskFile file = disk.open(segment, false)) {
      BatchScanner scanner = BatchScanner.checking(file, 0, file.size(), baseOffset);
      while (filter.nextCandidate(scanner.expectedOffset()) != Long.MAX_VALUE) {
        Step step = scanner.next();
        if (step != Step.BATCH) {
          return step == Step.DAMAGE;
        }
        long first = BatchHeader.baseOffset(scanner.header(), 0);
        if (filter.nextCandidate(first) < scanner.expectedOffset()
            && replacement(read(file, scanner)) != null) {
          return true;
        }
      }
      return false;
    }
  }

  /** Writes the copy to a new file and syncs it; returns its size. */
  public long writeTo(Path target) throws IOException {
    try (DiskFile file = disk.open(segment, false);
        DiskFile copy = disk.open(target, true)) {
      BatchScanner scanner = BatchScanner.checking(file, 0, file.size(), baseOffset);
      ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
      long sizeBytes = 0;
      while (scanner.next() == Step.BATCH) {
        ByteBuffer stored = read(file, scanner);
        ByteBuffer replacement = replacement(stored);
        ByteBuffer batch = replacement == null ? stored : replacement;
        if (batch.remaining() > buffer.remaining()) {
          sizeBytes += drain(buffer, copy, sizeBytes);
          buffer =
              batch.remaining() > buffer.capacity()
                  ? ByteBuffer.allocate(batch.remaining())
                  : buffer;
        }
        buffer.put(batch);
      }
      sizeBytes += drain(buffer, copy, sizeBytes);
      copy.sync();
      return sizeBytes;
    }
  }

  private static int drain(ByteBuffer buffer, DiskFile copy, long position) throws IOException {
    int count = buffer.flip().remaining();
    copy.write(buffer, position);
    buffer.clear();
    return count;
  }

  private static ByteBuffer read(DiskFile file, BatchScanner scanner) throws IOException {
    ByteBuffer batch = ByteBuffer.allocate(scanner.sizeBytes());
    file.read(batch, scanner.position());
    return batch.flip();
  }

  private @Nullable ByteBuffer replacement(ByteBuffer batch) {
    try {
      return filter.apply(batch, 0, decompressionBytes);
    } catch (StreamException e) {
      SegmentLogger.LOG.warn(
          "{}: erasing the batch at offset {}, which cannot be read: {}",
          segment,
          BatchHeader.baseOffset(batch, 0),
          e.getMessage());
      return BatchRewriter.withoutRecords(batch, 0);
    }
  }
}
