package io.millrace.log.journal;

import static io.millrace.log.journal.JournalFormat.PAGE_BYTES;

import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import io.millrace.log.Journal.Tail;
import io.millrace.log.TransientDiskException;
import io.millrace.model.PartitionId;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One filling of a file of the journal, with the segments of which it has bytes.
 *
 * <p>Threading: under the locks of {@link WriteJournal}; {@link #covers} and the sizes from any
 * thread.
 */
final class Generation implements Closeable {
  private final long number;
  private final DiskFile file;
  private final int sizeBytes;
  private final UnsyncedSegments segments;
  private final Set<PartitionId> partitions = new LinkedHashSet<>();

  private volatile int position = PAGE_BYTES;
  private volatile boolean isSealed;
  private volatile @Nullable IOException syncFailure;

  private Generation(long number, DiskFile file, int sizeBytes, UnsyncedSegments segments) {
    this.number = number;
    this.file = file;
    this.sizeBytes = sizeBytes;
    this.segments = segments;
  }

  /**
   * Begins a generation in its file. The file is sparse, so it takes space only as it is filled.
   *
   * @param keptBytes the part of the file that is reused, which spares the fsyncs its allocation
   */
  static Generation create(
      Disk disk, Path directory, long number, int sizeBytes, int keptBytes, ParallelSyncs syncs)
      throws IOException {
    Path path = JournalFormat.file(directory, number);
    boolean isNew = !disk.exists(path);
    DiskFile file = disk.open(path, true);
    try {
      if (file.size() > Math.min(sizeBytes, keptBytes)) {
        file.truncate(Math.min(sizeBytes, keptBytes));
      }
      file.write(ByteBuffer.allocate(1), sizeBytes - 1);
      file.write(JournalFormat.fileHeader(number, sizeBytes), 0);
      file.sync();
      if (isNew) {
        disk.syncDirectory(directory);
      }
      return new Generation(number, file, sizeBytes, new UnsyncedSegments(disk, syncs));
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

  /** The bytes that further blocks may have. */
  int roomBytes() {
    return isSealed ? 0 : sizeBytes - position;
  }

  /** Whether so little room is left that many tails would not fit. */
  boolean isNearlyFull() {
    return roomBytes() <= sizeBytes / 16;
  }

  Set<PartitionId> partitions() {
    return partitions;
  }

  int segmentCount() {
    return segments.size();
  }

  /** Whether it takes no more entries. */
  boolean isSealed() {
    return isSealed;
  }

  void seal() {
    isSealed = true;
  }

  /** See {@link UnsyncedSegments#covers}. */
  boolean covers(Path path, long fromPosition) {
    return segments.covers(path, fromPosition);
  }

  /** Puts a tail into the block that is written next. */
  void add(ByteBuffer block, PartitionId id, Tail tail) throws IOException {
    if (segments.add(id, tail)) {
      partitions.add(id);
    }
    JournalFormat.putEntry(block, id, tail);
  }

  void write(ByteBuffer block) throws IOException {
    int at = position;
    position = at + JournalFormat.finish(block, number).remaining();
    file.write(block, at);
  }

  void sync() throws IOException {
    file.sync();
  }

  /** Syncs the segments of a sealed generation. A failed fsync is final, since a retry may lie. */
  synchronized void syncSegments() throws IOException {
    requireNoFailure();
    try {
      segments.sync(visitor -> JournalFormat.readBlocks(file, number, position, visitor));
    } catch (TransientDiskException e) {
      throw e;
    } catch (IOException e) {
      syncFailure = e;
      throw e;
    }
    requireNoFailure();
  }

  private void requireNoFailure() throws IOException {
    IOException failure = syncFailure;
    if (failure != null) {
      throw new IOException("only a restart can empty the write-ahead log: " + failure, failure);
    }
  }

  void onSyncFailed(IOException cause) {
    syncFailure = cause;
  }

  /** Makes the entries void in a way that needs no space and no further open file. */
  void cutEntries() throws IOException {
    file.truncate(JournalFormat.FILE_HEADER_BYTES);
    file.sync();
  }

  @Override
  public synchronized void close() throws IOException {
    if (!segments.isSynced() && syncFailure == null) {
      syncFailure = new IOException("it is closed");
    }
    file.close();
  }
}
