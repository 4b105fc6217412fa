package io.millrace.log.segment;

import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A segment's {@code .log} file, shared by its readers: opened on first use and closed after the
 * last. A deleted file stays readable for those who have it open, and only for them.
 *
 * <p>Threading: safe from any thread.
 */
final class SegmentFile {
  private final Disk disk;
  private final Path path;
  private @Nullable DiskFile file;
  private boolean deleted;
  private boolean swapping;
  private @Nullable SegmentView successor;
  private int holders;

  SegmentFile(Disk disk, Path path) {
    this.disk = disk;
    this.path = path;
  }

  Path path() {
    return path;
  }

  /**
   * Opens the file, or shares it, until {@link #release()}.
   *
   * @throws NoSuchFileException if the file was deleted before
   */
  synchronized DiskFile acquire() throws IOException {
    if (deleted) {
      throw new NoSuchFileException(path.toString());
    }
    DiskFile held = file;
    if (held == null) {
      held = disk.open(path, false);
      file = held;
    }
    holders++;
    return held;
  }

  /**
   * Like {@link #acquire()}, for appends. Later readers share the writable file, so that an active
   * log has one open file, not two.
   */
  synchronized DiskFile acquireForWriting() throws IOException {
    if (deleted) {
      throw new NoSuchFileException(path.toString());
    }
    DiskFile writable = disk.open(path, true);
    if (file == null) {
      file = writable;
    }
    holders++;
    return writable;
  }

  /** Releases the file of {@link #acquireForWriting}. */
  @SuppressWarnings("ReferenceEquality") // The same open file.
  synchronized void releaseWriter(DiskFile writable) throws IOException {
    boolean isShared = writable == file;
    release();
    if (!isShared) {
      writable.close();
    }
  }

  /** Releases the file; the last release closes it. */
  synchronized void release() {
    if (holders == 0) {
      throw new IllegalStateException(path + " was released more often than it was acquired");
    }
    holders--;
    DiskFile held = file;
    if (holders == 0 && held != null) {
      file = null;
      try {
        held.close();
      } catch (IOException e) {
        // The file was only open for reading, so no data is at risk.
        SegmentLogger.LOG.warn("closing {} failed: {}", path, e.getMessage());
      }
    }
  }

  /** Marks the file as deleted: only present users can still read it. */
  synchronized void markDeleted() {
    deleted = true;
  }

  /** Like {@link #markDeleted()}, with the segment that replaced this one. */
  synchronized void markReplaced(SegmentView by) {
    deleted = true;
    successor = by;
  }

  /** Notes that the files of a compacted segment are about to take the place of this one's. */
  synchronized void markSwapping() {
    swapping = true;
  }

  /**
   * Whether the index files still belong to this file. Readers do not hold them open, so they may
   * find none, or those of a compacted segment. Ask after the index was read.
   */
  synchronized boolean ownsIndexes() {
    return !deleted && !swapping;
  }

  synchronized boolean isDeleted() {
    return deleted;
  }

  /** The segment that replaced this one in a compaction; null if there is none. */
  synchronized @Nullable SegmentView successor() {
    return successor;
  }
}
