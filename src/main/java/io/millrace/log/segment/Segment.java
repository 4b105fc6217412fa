package io.millrace.log.segment;

import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import io.millrace.log.Flush;
import io.millrace.log.TransientDiskException;
import io.millrace.record.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A segment of a log: a {@code .log} file and its two indexes. Invariants: {@code 0 <= ownedFrom <=
 * sizeBytes}; {@code baseOffset <= nextOffset}; equal only while {@code sizeBytes == 0}.
 *
 * <p>Threading: the log's owner thread, except for the files and indexes, which readers use.
 */
final class Segment {
  /** The newest timestamp is in the time index and has not been read yet. */
  static final long UNKNOWN_TIMESTAMP = Long.MIN_VALUE;

  static final long NO_TIMESTAMP = -1;

  private final long baseOffset;
  private final long windowBase;
  private final SegmentFile log;
  private final OffsetIndex offsets;
  private final TimeIndex times;
  private @Nullable DiskFile writer;
  private int sizeBytes;
  private int ownedFrom;
  private long nextOffset;
  private long firstTimestampMs = UNKNOWN_TIMESTAMP;
  private long newestTimestampMs;
  private int bytesSinceEntry;
  private boolean hasGrown;

  /**
   * @param windowBase the position of its first byte in the whole log, as {@link HotWindow} counts
   *     it
   * @param sizeBytes the size of the {@code .log} file
   * @param nextOffset one more than the last offset in it
   */
  Segment(
      Disk disk, Path directory, long baseOffset, long windowBase, int sizeBytes, long nextOffset) {
    this.baseOffset = baseOffset;
    this.windowBase = windowBase;
    this.log = new SegmentFile(disk, SegmentFiles.log(directory, baseOffset));
    this.offsets =
        new OffsetIndex(disk, SegmentFiles.offsetIndex(directory, baseOffset), baseOffset);
    this.times = new TimeIndex(disk, SegmentFiles.timeIndex(directory, baseOffset), baseOffset);
    this.sizeBytes = sizeBytes;
    this.ownedFrom = sizeBytes;
    this.nextOffset = nextOffset;
    this.newestTimestampMs = sizeBytes == 0 ? NO_TIMESTAMP : UNKNOWN_TIMESTAMP;
  }

  long baseOffset() {
    return baseOffset;
  }

  /** The end offset: one more than the last offset, or the base offset while it is empty. */
  long nextOffset() {
    return nextOffset;
  }

  int sizeBytes() {
    return sizeBytes;
  }

  /** The position from which on data was appended, and so checked, by this process. */
  int ownedFrom() {
    return ownedFrom;
  }

  long windowBase() {
    return windowBase;
  }

  SegmentFile log() {
    return log;
  }

  OffsetIndex offsets() {
    return offsets;
  }

  TimeIndex times() {
    return times;
  }

  /** Whether the offset is too far from the base offset for an index entry. */
  boolean isOutOfReach(long lastOffset) {
    return lastOffset - baseOffset > Integer.MAX_VALUE;
  }

  /** The file for writing, created and opened if needed. */
  DiskFile writer() throws IOException {
    DiskFile open = writer;
    if (open == null) {
      open = log.acquireForWriting();
      writer = open;
    }
    return open;
  }

  /** The file for writing, if it is open, as it is after an append. */
  Optional<DiskFile> openWriter() {
    return Optional.ofNullable(writer);
  }

  /** The last bytes of the segment, which were written to this file. */
  Flush.Tail tail(DiskFile file, int bytes, LogTail.@Nullable Copies copies) {
    int position = sizeBytes - bytes;
    return new Flush.Tail(
        log.path(),
        file,
        baseOffset,
        position,
        bytes,
        nextOffset,
        target -> copies != null && copies.read(position, target));
  }

  /** Truncates the file to the segment's end. */
  void cutTail() throws IOException {
    if (writer().size() > sizeBytes) {
      writer().truncate(sizeBytes);
    }
  }

  /** Sets the segment's end, without reading its batches. */
  void endsAt(int size, long next) {
    sizeBytes = size;
    nextOffset = next;
  }

  /** Closes the file for writing; it is opened again when needed. */
  void closeWriter() throws IOException {
    DiskFile open = writer;
    writer = null;
    if (open != null) {
      log.releaseWriter(open);
    }
  }

  /**
   * Appends one batch with a final header. If it throws, the segment is unchanged, except for
   * possible bytes after its end.
   */
  void append(ByteBuffer batch, int indexIntervalBytes) throws IOException {
    int at = batch.position();
    int size = batch.remaining();
    long baseOfBatch = BatchHeader.baseOffset(batch, at);
    long lastOffset = BatchHeader.lastOffset(batch, at);
    if (baseOfBatch != nextOffset || lastOffset < baseOfBatch) {
      throw new IllegalStateException(
          "a batch of offsets " + baseOfBatch + " to " + lastOffset + ", expected " + nextOffset);
    }
    newestTimestampMs();
    try {
      writer().write(batch, sizeBytes);
    } finally {
      batch.position(at);
    }
    hasGrown = true;
    int positionOfBatch = sizeBytes;
    if (positionOfBatch == 0) {
      firstTimestampMs = BatchHeader.maxTimestampMs(batch, at);
    }
    sizeBytes += size;
    nextOffset = lastOffset + 1;
    newestTimestampMs = Math.max(newestTimestampMs, BatchHeader.maxTimestampMs(batch, at));
    index(baseOfBatch, positionOfBatch, size, indexIntervalBytes);
  }

  /** Adds a batch that is in the file already, during recovery. */
  void recovered(ByteBuffer header, int size, int indexIntervalBytes) {
    int positionOfBatch = sizeBytes;
    sizeBytes += size;
    ownedFrom = sizeBytes;
    nextOffset = BatchHeader.nextOffset(header, 0);
    newestTimestampMs = Math.max(newestTimestampMs, BatchHeader.maxTimestampMs(header, 0));
    index(BatchHeader.baseOffset(header, 0), positionOfBatch, size, indexIntervalBytes);
  }

  private void index(long baseOfBatch, int positionOfBatch, int size, int intervalBytes) {
    if (positionOfBatch > 0 && bytesSinceEntry > intervalBytes) {
      try {
        offsets.append(baseOfBatch, positionOfBatch);
        times.append(newestTimestampMs, nextOffset - 1);
        bytesSinceEntry = 0;
      } catch (TransientDiskException e) {
        SegmentLogger.LOG.debug("{}: disk is full: skipping an index entry", log.path());
      } catch (IOException e) {
        // The batch is written; missing index entries only make reads slower.
        SegmentLogger.LOG.warn(
            "{}: cannot write an index entry, reads may be slower: {}", log.path(), e.getMessage());
      }
    }
    bytesSinceEntry += size;
  }

  /**
   * The newest timestamp of the first batch; {@link #NO_TIMESTAMP} for an empty segment. Blocks for
   * one small read if this process did not write it, once.
   */
  long firstTimestampMs() throws IOException {
    if (sizeBytes == 0) {
      return NO_TIMESTAMP;
    }
    if (firstTimestampMs == UNKNOWN_TIMESTAMP) {
      ByteBuffer header = ByteBuffer.allocate(BatchHeader.SIZE_BYTES);
      DiskFile file = log.acquire();
      try {
        file.read(header, 0);
      } finally {
        log.release();
      }
      firstTimestampMs = BatchHeader.maxTimestampMs(header, 0);
    }
    return firstTimestampMs;
  }

  /** The newest timestamp, or {@link #UNKNOWN_TIMESTAMP} if it has not been read. */
  long newestTimestampIfKnownMs() {
    return newestTimestampMs;
  }

  /**
   * The newest timestamp, read from the time index if need be; {@link #NO_TIMESTAMP} for an empty
   * segment. Blocks for some small reads, once.
   */
  long newestTimestampMs() throws IOException {
    if (newestTimestampMs == UNKNOWN_TIMESTAMP) {
      newestTimestampMs = SegmentTimes.newest(this);
    }
    return newestTimestampMs;
  }

  /**
   * Completes the indexes of a segment that gets no more batches, with a last entry in the time
   * index.
   */
  void seal() throws IOException {
    if (sizeBytes > 0) {
      times.append(newestTimestampMs(), nextOffset - 1);
      offsets.file().finish();
      times.file().finish();
    }
    hasGrown = false;
    offsets.file().freeMemory();
    times.file().freeMemory();
  }

  /** Whether batches or index entries were added since the last {@link #seal}. */
  boolean isUnsealed() {
    return hasGrown || offsets.file().hasPending() || times.file().hasPending();
  }

  /** Makes the indexes of a sealed segment durable. Any thread; blocking. */
  void syncIndexes() throws IOException {
    offsets.file().sync();
    times.file().sync();
  }

  /**
   * Moves the end back to the beginning of a batch; later batches are then recovered or truncated.
   */
  void rewindTo(int position, long offset) throws IOException {
    sizeBytes = position;
    ownedFrom = Math.min(ownedFrom, position);
    nextOffset = offset;
    bytesSinceEntry = 0;
    hasGrown = true; // The last time index entry was removed.
    offsets.truncateToPosition(position);
    times.truncateToOffset(offset);
    newestTimestampMs = position == 0 ? NO_TIMESTAMP : SegmentTimes.newest(this);
    if (position == 0) {
      firstTimestampMs = UNKNOWN_TIMESTAMP;
    }
  }

  @Override
  public String toString() {
    return log.path() + " [" + baseOffset + ", " + nextOffset + "), " + sizeBytes + " bytes";
  }
}
