package io.millrace.log.inspect;

import io.millrace.log.AtomicFile;
import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import io.millrace.log.segment.SegmentFiles;
import io.millrace.record.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * The intact batches of a partition's directory in the order of their offsets, and the gaps between
 * them. It needs only the {@code .log} files. Every scan sees what the first one saw, or fails.
 */
final class LogSalvage {
  static final String CHANGED =
      "its files changed while they were read; stop the node, or export a copy of the folder";

  /** The receiver of a scan. */
  interface Visitor {
    /** A batch; its records below {@code fromOffset} were in an earlier one. */
    void batch(ByteBuffer batch, long fromOffset) throws IOException;

    /** Offsets that no intact batch has; the end is exclusive, or {@link LogExport#UNKNOWN_END}. */
    void gap(long fromOffset, long endOffset, String cause);
  }

  private record Segment(Path path, long sizeBytes, BitSet badPages) {}

  private final Disk disk;
  private final NavigableMap<Long, Segment> segments = new TreeMap<>();
  private boolean isFirstScan = true;
  private long endOffset;
  private String cause = "";

  /**
   * @throws IOException if the directory has no segment
   */
  LogSalvage(Disk disk, Path directory) throws IOException {
    this.disk = disk;
    if (!disk.exists(directory)) {
      throw new NoSuchFileException(directory.toString());
    }
    List<String> names = disk.list(directory);
    for (String name : names) {
      OptionalLong base = SegmentFiles.offsetIn(name, SegmentFiles.LOG_SUFFIX);
      if (base.isPresent()) {
        add(base.getAsLong(), directory.resolve(name));
      }
    }
    for (String name : names) {
      // An interrupted compaction, which may have deleted some of the segments that it replaces.
      long[] replaced = SegmentFiles.swapRange(name);
      if (replaced != null && replaced[0] < replaced[1]) {
        segments.subMap(replaced[0], replaced[1]).clear();
        add(replaced[0], directory.resolve(name));
      }
    }
    if (segments.isEmpty()) {
      throw new IOException("it has no .log files; name a partition's folder, such as orders-0");
    }
  }

  private void add(long baseOffset, Path path) throws IOException {
    segments.put(baseOffset, new Segment(path, AtomicFile.sizeBytes(disk, path), new BitSet()));
  }

  /** The base offset of the first segment. */
  long startOffset() {
    return segments.firstKey();
  }

  /**
   * Reads all segments.
   *
   * @param knownEnd an offset that the log is known to have reached
   * @return the offset behind the last intact batch
   */
  long scan(long knownEnd, Visitor visitor) throws IOException {
    endOffset = startOffset();
    cause = "";
    for (Map.Entry<Long, Segment> segment : segments.entrySet()) {
      scan(segment.getKey(), segment.getValue(), visitor);
    }
    isFirstScan = false;
    long expectedEnd = Math.max(knownEnd, segments.lastKey());
    if (endOffset < expectedEnd || !cause.isEmpty()) {
      gap(endOffset < expectedEnd ? expectedEnd : LogExport.UNKNOWN_END, visitor);
    }
    return endOffset;
  }

  private void scan(long baseOffset, Segment segment, Visitor visitor) throws IOException {
    Long next = segments.higherKey(baseOffset);
    // Indexes hold the offsets of a segment in four bytes.
    long limit = next == null ? baseOffset + Integer.MAX_VALUE : next;
    try (DiskFile file = disk.open(segment.path(), false)) {
      if (file.size() < segment.sizeBytes()) {
        throw new IOException(CHANGED);
      }
      SegmentSalvage batches =
          new SegmentSalvage(
              file, segment.sizeBytes(), baseOffset, limit, segment.badPages(), isFirstScan);
      ByteBuffer batch;
      do {
        batch = batches.next();
        if (cause.isEmpty() && !batches.damage().isEmpty()) {
          cause = segment.path().getFileName() + ", " + batches.damage();
        }
        if (batch != null) {
          take(batch, visitor);
        }
      } while (batch != null);
      // A compaction has replaced the file; only the last one may grow.
      if (next != null && file.size() != segment.sizeBytes()) {
        throw new IOException(CHANGED);
      }
    } catch (NoSuchFileException e) {
      throw new IOException(CHANGED, e);
    }
  }

  private void take(ByteBuffer batch, Visitor visitor) throws IOException {
    long base = BatchHeader.baseOffset(batch, 0);
    long next = BatchHeader.nextOffset(batch, 0);
    if (base > endOffset) {
      gap(base, visitor);
    }
    cause = "";
    if (next > endOffset) {
      visitor.batch(batch, endOffset);
      endOffset = next;
    }
  }

  private void gap(long gapEnd, Visitor visitor) {
    visitor.gap(endOffset, gapEnd, cause.isEmpty() ? LogExport.MISSING : cause);
  }
}
