package io.millrace.log.journal;

import static io.millrace.log.journal.JournalFormat.PAGE_BYTES;

import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import io.millrace.log.Flush.Tail;
import io.millrace.log.TransientDiskException;
import io.millrace.model.PartitionId;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * One filling of a file of the write-ahead log, with the segments of which it has bytes.
 *
 * <pre>
 *   CREATED -- the state names it --> OPEN -- full, failed or released --> SEALED
 * </pre>
 *
 * <p>Threading: the log's owner thread until it is sealed, then under the monitor of {@link
 * Generations}; {@link #covers} and the sizes from any thread.
 */
final class Generation implements Closeable {
  private final long number;
  private final DiskFile file;
  private final int sizeBytes;
  private final UnsyncedSegments segments;
  private final Set<PartitionId> partitions = new LinkedHashSet<>();

  private volatile int position = PAGE_BYTES;
  private final AtomicReference<Stage> stage = new AtomicReference<>(Stage.CREATED);
  private @Nullable IOException syncFailure;

  private enum Stage {
    CREATED,
    OPEN,
    SEALED
  }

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
    return stage.get() == Stage.OPEN ? sizeBytes - position : 0;
  }

  /** Whether so little room is left that many tails would not fit. */
  boolean isNearlyFull() {
    return stage.get() != Stage.CREATED && roomBytes() <= sizeBytes / 16;
  }

  Set<PartitionId> partitions() {
    return partitions;
  }

  int segmentCount() {
    return segments.size();
  }

  void open() {
    stage.compareAndSet(Stage.CREATED, Stage.OPEN);
  }

  void seal() {
    stage.set(Stage.SEALED);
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

  /** Writes and syncs a block. */
  void write(ByteBuffer block) throws IOException {
    int at = position;
    position = at + JournalFormat.finish(block, number).remaining();
    file.write(block, at);
    file.sync();
  }

  /** Syncs the segments of a sealed generation. A failed fsync is final, since a retry may lie. */
  void syncSegments() throws IOException {
    if (syncFailure != null) {
      throw new IOException(
          "only a restart can empty the write-ahead log: " + syncFailure, syncFailure);
    }
    try {
      segments.sync(visitor -> JournalFormat.readBlocks(file, number, position, visitor));
    } catch (TransientDiskException e) {
      throw e;
    } catch (IOException e) {
      syncFailure = e;
      throw e;
    }
  }

  /** Makes the entries void in a way that needs no space and no further open file. */
  void cutEntries() throws IOException {
    file.truncate(JournalFormat.FILE_HEADER_BYTES);
    file.sync();
  }

  @Override
  public void close() throws IOException {
    if (!segments.isSynced() && syncFailure == null) {
      syncFailure = new IOException("it is closed");
    }
    file.close();
  }
}
