package io.millrace.log.journal;

import static io.millrace.log.journal.JournalFormat.PAGE_BYTES;

import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import io.millrace.log.Journal.Tail;
import io.millrace.model.PartitionId;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * One filling of a file of the journal, with the segments of which it has bytes. It holds each of
 * them open itself: Linux reports a failed write-back once to each open file, so the log's own
 * fsync cannot hide one.
 *
 * <p>Threading: under the locks of {@link WriteJournal}; {@link #covers} and {@link #position} from
 * any thread.
 */
final class Generation implements Closeable {
  private static final int FILL_STEP_BYTES = 64 << 10;

  private final Disk disk;
  private final long number;
  private final DiskFile file;
  private final int sizeBytes;
  private final Map<Path, DiskFile> segments = new LinkedHashMap<>();
  private final Set<PartitionId> partitions = new LinkedHashSet<>();

  /** The end of the entries in each segment. The segments' directories are listed too. */
  private final Map<Path, Integer> ends = new ConcurrentHashMap<>();

  private volatile int position = PAGE_BYTES;
  private volatile boolean isSealed;
  private @Nullable IOException syncFailure;

  private Generation(Disk disk, long number, DiskFile file, int sizeBytes) {
    this.disk = disk;
    this.number = number;
    this.file = file;
    this.sizeBytes = sizeBytes;
  }

  /** Writes all of a new file, so that later fsyncs have no blocks to allocate. */
  static Generation create(Disk disk, Path directory, long number, int sizeBytes)
      throws IOException {
    Path path = JournalFormat.file(directory, number);
    boolean isNew = !disk.exists(path);
    DiskFile file = disk.open(path, true);
    try {
      ByteBuffer zeros = ByteBuffer.allocate(FILL_STEP_BYTES);
      for (long at = file.size(); at < sizeBytes; at += FILL_STEP_BYTES) {
        file.write(zeros.clear().limit((int) Math.min(FILL_STEP_BYTES, sizeBytes - at)), at);
      }
      file.write(JournalFormat.fileHeader(number, sizeBytes), 0);
      file.sync();
      if (isNew) {
        disk.syncDirectory(directory);
      }
      return new Generation(disk, number, file, sizeBytes);
    } catch (IOException e) {
      file.close();
      disk.delete(path);
      throw e;
    }
  }

  long number() {
    return number;
  }

  /** The position of the next block. */
  int position() {
    return position;
  }

  Set<PartitionId> partitions() {
    return partitions;
  }

  /** Whether it takes no more entries. */
  boolean isSealed() {
    return isSealed;
  }

  void seal() {
    isSealed = true;
  }

  boolean hasRoom(int blockBytes, Path segment, int maxSegments) {
    return blockBytes <= sizeBytes - position
        && (segments.size() < maxSegments || segments.containsKey(segment));
  }

  /** Whether it has bytes of this segment from the position on, or of one in this directory. */
  boolean covers(Path path, long fromPosition) {
    return ends.getOrDefault(path, 0) > fromPosition;
  }

  /** Puts a tail into the block that is written next. */
  void add(ByteBuffer block, PartitionId id, Tail tail) throws IOException {
    DiskFile segment = segments.get(tail.file());
    if (segment == null) {
      if (!disk.exists(tail.file())) {
        throw new IOException(tail.file() + " was deleted or moved while it was written to");
      }
      segment = disk.open(tail.file(), true);
      segments.put(tail.file(), segment);
      partitions.add(id);
      ends.put(tail.file().resolveSibling(""), Integer.MAX_VALUE);
    }
    ends.put(tail.file(), tail.position() + tail.sizeBytes());
    JournalFormat.putEntry(block, id, tail, segment);
  }

  void write(ByteBuffer block) throws IOException {
    int at = position;
    position = at + JournalFormat.finish(block, number).remaining();
    file.write(block, at);
  }

  void sync() throws IOException {
    file.sync();
  }

  /** Syncs the segments of a sealed generation. A failure is final, since a retry may lie. */
  synchronized void syncSegments() throws IOException {
    if (syncFailure != null) {
      throw new IOException(
          "only a restart can empty the write-ahead log: " + syncFailure, syncFailure);
    }
    try {
      for (DiskFile segment : segments.values()) {
        segment.sync();
      }
    } catch (IOException e) {
      syncFailure = e;
      throw e;
    }
    closeSegments();
  }

  synchronized void onSyncFailed(IOException cause) {
    syncFailure = cause;
  }

  /** Makes the entries void in a way that needs no space and no further open file. */
  void cutEntries() throws IOException {
    file.truncate(JournalFormat.FILE_HEADER_BYTES);
    file.sync();
  }

  private synchronized void closeSegments() throws IOException {
    for (DiskFile segment : segments.values()) {
      segment.close();
    }
    segments.clear();
  }

  @Override
  public synchronized void close() throws IOException {
    if (!segments.isEmpty() && syncFailure == null) {
      syncFailure = new IOException("it is closed");
    }
    try (file) {
      closeSegments();
    }
  }
}
