package io.millrace.log.segment;

import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import io.millrace.record.BatchHeader;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * The writer of a compacted segment and its indexes, beside the segments that it will replace. The
 * files take effect only when {@link SegmentSwap} commits them.
 *
 * <p>Invariant, checked: offsets are contiguous from the base offset on.
 *
 * <p>Threading: one thread at a time; blocking. Close it.
 */
public final class SegmentWriter implements Closeable {
  private static final int BUFFER_BYTES = 1 << 20;

  private final Disk disk;
  private final Path directory;
  private final long baseOffset;
  private final int indexIntervalBytes;
  private final Path log;
  private final Path offsetsPath;
  private final Path timesPath;
  private final OffsetIndex offsets;
  private final TimeIndex times;
  private final DiskFile file;
  private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES);
  private int writtenBytes;
  private int bytesSinceEntry;
  private long nextOffset;
  private long records;
  private long newestTimestampMs = Segment.NO_TIMESTAMP;
  private boolean closed;

  SegmentWriter(Disk disk, Path directory, long baseOffset, int indexIntervalBytes)
      throws IOException {
    this.disk = disk;
    this.directory = directory;
    this.baseOffset = baseOffset;
    this.nextOffset = baseOffset;
    this.indexIntervalBytes = indexIntervalBytes;
    this.log = SegmentFiles.cleaned(SegmentFiles.log(directory, baseOffset));
    this.offsetsPath = SegmentFiles.cleaned(SegmentFiles.offsetIndex(directory, baseOffset));
    this.timesPath = SegmentFiles.cleaned(SegmentFiles.timeIndex(directory, baseOffset));
    deleteFiles(); // Left by an earlier attempt.
    this.offsets = new OffsetIndex(disk, offsetsPath, baseOffset);
    this.times = new TimeIndex(disk, timesPath, baseOffset);
    this.file = disk.open(log, true);
  }

  public long baseOffset() {
    return baseOffset;
  }

  public long nextOffset() {
    return nextOffset;
  }

  public int sizeBytes() {
    return writtenBytes + buffer.position();
  }

  /** The segment as far as it is written. */
  public CompactedSegment describe() {
    return new CompactedSegment(baseOffset, nextOffset, sizeBytes(), records);
  }

  /** Appends a batch with a final header. */
  public void append(ByteBuffer source, int at, int sizeBytes) throws IOException {
    long base = BatchHeader.baseOffset(source, at);
    if (base != nextOffset || Integer.MAX_VALUE - sizeBytes() < sizeBytes) {
      throw new IllegalStateException(
          "a batch at offset %s of %s bytes, expected offset %s"
              .formatted(base, sizeBytes, nextOffset));
    }
    int position = sizeBytes();
    if (buffer.remaining() < sizeBytes) {
      writeBuffer();
    }
    ByteBuffer batch = source.slice(at, sizeBytes);
    if (sizeBytes > buffer.capacity()) {
      file.write(batch, writtenBytes);
      writtenBytes += sizeBytes;
    } else {
      buffer.put(batch);
    }
    nextOffset = BatchHeader.nextOffset(source, at);
    records += CompactedSegment.recordsIn(source, at);
    newestTimestampMs = Math.max(newestTimestampMs, BatchHeader.maxTimestampMs(source, at));
    if (position > 0 && bytesSinceEntry > indexIntervalBytes) {
      offsets.append(base, position);
      times.append(newestTimestampMs, nextOffset - 1);
      bytesSinceEntry = 0;
    }
    bytesSinceEntry += sizeBytes;
  }

  private void writeBuffer() throws IOException {
    buffer.flip();
    int size = buffer.remaining();
    file.write(buffer, writtenBytes);
    writtenBytes += size;
    buffer.clear();
  }

  /**
   * Writes the remaining data and makes all of it durable; {@link SegmentSwap} renames the files.
   */
  void finish() throws IOException {
    writeBuffer();
    times.append(newestTimestampMs, nextOffset - 1);
    file.sync();
    writeIndex(offsets.file(), offsetsPath);
    writeIndex(times.file(), timesPath);
    close();
  }

  /** Written even without entries, so that no old index stays beside the new log. */
  private void writeIndex(IndexFile index, Path path) throws IOException {
    disk.open(path, true).close();
    index.writePending();
    index.sync();
  }

  Path directory() {
    return directory;
  }

  /** Cancels, and deletes the files. */
  public void discard() throws IOException {
    close();
    deleteFiles();
  }

  private void deleteFiles() throws IOException {
    disk.delete(log);
    disk.delete(offsetsPath);
    disk.delete(timesPath);
  }

  @Override
  public void close() throws IOException {
    if (!closed) {
      closed = true;
      file.close();
    }
  }
}
