package io.millrace.log.segment;

import io.millrace.log.Disk;
import io.millrace.log.TransientDiskException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The progress of compaction in a log. Without it, compaction starts at the beginning of the log,
 * and older copies of segments go unnoticed. Kept in {@code compaction}: a {@link CheckedFile} with
 * magic {@code MRCC}, version 2, whose payload is
 *
 * <pre>
 *  byte  size  field
 *     0     8  first dirty offset: no key has two records below it
 *     8     8  when the next tombstone below it can be removed, ms since 1970;
 *              the largest long for never
 *    16  28 n  for each segment, not in version 1: base offset (8), next offset (8),
 *              size (4), records (8)
 * </pre>
 *
 * @param firstDirtyOffset all records below it were compacted
 * @param nextHorizonMs {@link #NEVER} if there is no tombstone to remove
 * @param segments oldest first; all end at or below the first dirty offset, so a truncation that
 *     cuts one also deletes this checkpoint
 */
public record CompactionCheckpoint(
    long firstDirtyOffset, long nextHorizonMs, List<CompactedSegment> segments) {
  public static final String FILE_NAME = "compaction";
  public static final long NEVER = Long.MAX_VALUE;

  static final CompactionCheckpoint NONE = new CompactionCheckpoint(0, NEVER, List.of());

  private static final int MAGIC = 0x4d524343;
  private static final int VERSION = 2;
  private static final int PAYLOAD_BYTES = 2 * Long.BYTES;
  private static final int SEGMENT_BYTES = 3 * Long.BYTES + Integer.BYTES;
  private static final int MAX_SEGMENTS = 500_000;
  static final int MAX_FILE_BYTES = 16 << 20;

  /** The checkpoint after a compaction that has left these segments, from the log's first on. */
  public CompactionCheckpoint after(
      long dirtyOffset, long horizonMs, List<CompactedSegment> written) {
    List<CompactedSegment> whole =
        written.stream().filter(each -> each.nextOffset() <= dirtyOffset).toList();
    long end = whole.isEmpty() ? 0 : whole.get(whole.size() - 1).nextOffset();
    Stream<CompactedSegment> later = segments.stream().filter(each -> each.baseOffset() >= end);
    return new CompactionCheckpoint(
        dirtyOffset, horizonMs, Stream.concat(whole.stream(), later).limit(MAX_SEGMENTS).toList());
  }

  /**
   * Reads the checkpoint of a log that is being opened. One past the end of the log is deleted, or
   * it would later be applied to other records.
   */
  static CompactionCheckpoint read(Disk disk, Path directory, long logEndOffset)
      throws IOException {
    CompactionCheckpoint found = read(disk, directory);
    if (found.firstDirtyOffset <= logEndOffset) {
      return found;
    }
    disk.delete(directory.resolve(FILE_NAME));
    return NONE;
  }

  /** Reads the checkpoint; {@link #NONE} if it is missing or damaged. */
  static CompactionCheckpoint read(Disk disk, Path directory) throws TransientDiskException {
    Path path = directory.resolve(FILE_NAME);
    try {
      return parse(CheckedFile.read(disk, path, MAX_FILE_BYTES));
    } catch (TransientDiskException e) {
      throw e;
    } catch (NoSuchFileException e) {
      return NONE;
    } catch (IOException e) {
      SegmentLogger.LOG.warn("ignoring {}: {}", path, e.getMessage());
      return NONE;
    }
  }

  /**
   * Decodes a checkpoint file.
   *
   * @throws IOException that says what is wrong with the file
   */
  static CompactionCheckpoint parse(ByteBuffer file) throws IOException {
    ByteBuffer payload =
        CheckedFile.unframe(MAGIC, CheckedFile.versionOf(file) == 1 ? 1 : VERSION, file);
    if (payload.remaining() % SEGMENT_BYTES != PAYLOAD_BYTES || payload.getLong(0) < 0) {
      throw new IOException("it has " + payload.remaining() + " bytes or a negative offset");
    }
    long dirtyOffset = payload.getLong();
    long horizonMs = payload.getLong();
    List<CompactedSegment> segments = new ArrayList<>();
    while (payload.hasRemaining()) {
      segments.add(
          new CompactedSegment(
              payload.getLong(), payload.getLong(), payload.getInt(), payload.getLong()));
    }
    return new CompactionCheckpoint(dirtyOffset, horizonMs, List.copyOf(segments));
  }

  /** Makes it durable. Blocking. */
  void write(Disk disk, Path directory) throws IOException {
    ByteBuffer payload = ByteBuffer.allocate(PAYLOAD_BYTES + segments.size() * SEGMENT_BYTES);
    payload.putLong(firstDirtyOffset).putLong(nextHorizonMs);
    for (CompactedSegment segment : segments) {
      payload.putLong(segment.baseOffset()).putLong(segment.nextOffset());
      payload.putInt(segment.sizeBytes()).putLong(segment.records());
    }
    payload.flip();
    CheckedFile.replace(
        disk, directory.resolve(FILE_NAME), CheckedFile.frame(MAGIC, VERSION, payload));
    disk.syncDirectory(directory);
  }
}
