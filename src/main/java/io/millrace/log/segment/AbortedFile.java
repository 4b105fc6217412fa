package io.millrace.log.segment;

import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import io.millrace.model.AbortedTransaction;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.zip.CRC32C;

/**
 * The file {@code .txnindex} of one segment: {@link AbortedEntry entries} in the order of their
 * markers. Those that count have a number and a checksum in the {@link AbortedTable}; the file may
 * have more behind them.
 *
 * <p>Threading: the log's owner thread, or the task that has the log to itself; {@link #search} and
 * {@link #sync} any thread. Blocking.
 */
final class AbortedFile {
  private static final int STEP_ENTRIES = 120;

  private final Disk disk;
  private final Path path;
  private final long segmentBase;
  private final CRC32C crc = new CRC32C();
  private int count;

  AbortedFile(Disk disk, Path directory, long segmentBase) {
    this.disk = disk;
    this.path = SegmentFiles.abortedIndex(directory, segmentBase);
    this.segmentBase = segmentBase;
  }

  long segmentBase() {
    return segmentBase;
  }

  /** The entries that count. */
  AbortedTable.Row row() {
    return new AbortedTable.Row(count, (int) crc.getValue());
  }

  boolean isEmpty() {
    return count == 0;
  }

  /** Reads the entries of a row; returns false if the file does not have them. */
  boolean load(AbortedTable.Row row, Consumer<AbortedEntry> each) throws IOException {
    ByteBuffer bytes;
    try (DiskFile file = disk.open(path, false)) {
      bytes = AbortedTable.entries(file, row);
    }
    if (bytes == null) {
      return false;
    }
    count(bytes);
    while (bytes.hasRemaining()) {
      each.accept(AbortedEntry.readFrom(bytes));
    }
    return true;
  }

  /**
   * The marker offset of the first entry behind those that count; {@link Long#MAX_VALUE} if there
   * is no whole one, and empty if the file is as it should be.
   */
  OptionalLong firstUnconfirmedMarker() throws IOException {
    try (DiskFile file = disk.open(path, false)) {
      long tailBytes = file.size() - sizeBytes();
      if (tailBytes == 0 && !isEmpty()) {
        return OptionalLong.empty();
      }
      return OptionalLong.of(
          tailBytes < AbortedEntry.BYTES
              ? Long.MAX_VALUE
              : Math.max(segmentBase, AbortedEntry.readFrom(read(file, count, 1)).lastOffset()));
    }
  }

  /** Writes an entry, which counts once it is {@link #add added}. */
  void write(AbortedEntry entry) throws IOException {
    try (DiskFile file = disk.open(path, true)) {
      file.write(encoded(entry), sizeBytes());
    }
  }

  void add(AbortedEntry entry) {
    crc.update(encoded(entry));
    count++;
  }

  private static ByteBuffer encoded(AbortedEntry entry) {
    ByteBuffer bytes = ByteBuffer.allocate(AbortedEntry.BYTES);
    entry.writeTo(bytes);
    return bytes.flip();
  }

  private long sizeBytes() {
    return (long) count * AbortedEntry.BYTES;
  }

  /**
   * The entries that pass the test, of those that count.
   *
   * @throws IOException if the file does not have them
   */
  ByteBuffer entries(Predicate<AbortedEntry> test) throws IOException {
    ByteBuffer bytes;
    try (DiskFile file = disk.open(path, false)) {
      bytes = AbortedTable.entries(file, row());
    }
    if (bytes == null) {
      throw new IOException(path + " is corrupt, expected " + row());
    }
    ByteBuffer passed = ByteBuffer.allocate(bytes.remaining());
    while (bytes.hasRemaining()) {
      AbortedEntry entry = AbortedEntry.readFrom(bytes);
      if (test.test(entry)) {
        entry.writeTo(passed);
      }
    }
    return passed.flip();
  }

  /** Only these entries count from now on. */
  void count(ByteBuffer entries) {
    count = entries.remaining() / AbortedEntry.BYTES;
    crc.reset();
    crc.update(entries.duplicate());
  }

  /** Replaces the file by one with these entries; deletes it if there are none. */
  void replace(ByteBuffer entries) throws IOException {
    if (entries.hasRemaining()) {
      CheckedFile.replace(disk, path, entries);
    } else {
      disk.delete(path);
    }
  }

  /** Removes what the file has behind the entries that count. */
  void cutTail() throws IOException {
    if (isEmpty()) {
      disk.delete(path);
      return;
    }
    try (DiskFile file = disk.open(path, true)) {
      if (file.size() > sizeBytes()) {
        file.truncate(sizeBytes());
      }
    }
  }

  void sync() throws IOException {
    try (DiskFile file = disk.open(path, false)) {
      file.sync();
    } catch (NoSuchFileException e) {
      SegmentLogger.LOG.trace("{} was deleted meanwhile", path);
    }
  }

  /**
   * Finds the transactions with records or a marker in a range of offsets, of those that ended
   * before {@code endedBefore}.
   *
   * @return whether those that ended later need not be searched
   */
  boolean search(long fromOffset, long toOffset, long endedBefore, List<AbortedTransaction> found)
      throws IOException {
    try (DiskFile file = disk.open(path, false)) {
      long end = file.size() / AbortedEntry.BYTES;
      long next = firstEndedFrom(file, end, fromOffset);
      while (next < end) {
        ByteBuffer step = read(file, next, (int) Math.min(STEP_ENTRIES, end - next));
        next += step.remaining() / AbortedEntry.BYTES;
        while (step.hasRemaining()) {
          AbortedEntry entry = AbortedEntry.readFrom(step);
          if (entry.lastOffset() >= endedBefore) {
            return false;
          }
          if (entry.firstOffset() < toOffset) {
            found.add(entry.toTransaction());
          }
          if (entry.lastStableOffset() >= toOffset) {
            return true;
          }
        }
      }
      return false;
    } catch (NoSuchFileException e) {
      return false; // Deleted since, with its last entry or with the segment.
    }
  }

  private static long firstEndedFrom(DiskFile file, long end, long offset) throws IOException {
    long low = 0;
    long high = end;
    while (low < high) {
      long middle = (low + high) >>> 1;
      if (AbortedEntry.readFrom(read(file, middle, 1)).lastOffset() < offset) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private static ByteBuffer read(DiskFile file, long first, int count) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(count * AbortedEntry.BYTES);
    if (file.read(bytes, first * AbortedEntry.BYTES) < bytes.capacity()) {
      throw new IOException(file + " ends before its entry " + (first + count - 1));
    }
    return bytes.flip();
  }
}
