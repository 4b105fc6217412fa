package io.millrace.log.segment;

import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * An append-only file of index entries of equal size. New entries are buffered and written some
 * hundred at a time: an index can be rebuilt from its log, so no data is lost with them. It is
 * synced when its segment is closed: after that it is not rebuilt, and retention relies on its
 * newest timestamp.
 *
 * <p>Threading: written by one thread at a time; readers on any thread also see the buffered
 * entries. The buffer changes only under the lock of this object.
 */
final class IndexFile {
  private static final int PENDING_BYTES = 2_400; // Whole entries of 8 and of 12 bytes.

  private static final int NOT_LOADED = -1;

  private final Disk disk;
  private final Path name;
  private final int entryBytes;
  private volatile Path path;
  private volatile int writtenEntries = NOT_LOADED;
  private ByteBuffer pending = ByteBuffer.allocate(0);

  IndexFile(Disk disk, Path path, int entryBytes) {
    this.disk = disk;
    this.name = path;
    this.path = path;
    this.entryBytes = entryBytes;
  }

  /** The number of entries in the file and in the buffer. */
  int entries() throws IOException {
    return written() + pending.position() / entryBytes;
  }

  int sizeBytes() throws IOException {
    return entries() * entryBytes;
  }

  /** The number of complete entries in the file, 0 if it is missing. */
  private int written() throws IOException {
    if (writtenEntries == NOT_LOADED) {
      load();
    }
    return writtenEntries;
  }

  private synchronized void load() throws IOException {
    if (writtenEntries != NOT_LOADED) {
      return;
    }
    try (DiskFile file = disk.open(path, false)) {
      writtenEntries = (int) Math.min(file.size() / entryBytes, Integer.MAX_VALUE / entryBytes);
    } catch (NoSuchFileException e) {
      writtenEntries = 0;
    }
  }

  /** Appends an entry, whose key takes all but the last four of its bytes. */
  void append(long key, int value) throws IOException {
    if (pending.remaining() < entryBytes) {
      writePending();
    }
    synchronized (this) {
      if (pending.capacity() == 0) {
        pending = ByteBuffer.allocate(PENDING_BYTES);
      }
      (entryBytes == 2 * Integer.BYTES ? pending.putInt((int) key) : pending.putLong(key))
          .putInt(value);
    }
  }

  boolean hasPending() {
    return pending.position() > 0;
  }

  /** Writes the buffered entries to the file; they stay in the buffer if that fails. */
  void writePending() throws IOException {
    if (pending.position() == 0) {
      return;
    }
    ByteBuffer source = pending.duplicate().flip();
    int count = source.remaining() / entryBytes;
    try (DiskFile file = disk.open(path, true)) {
      file.write(source, (long) written() * entryBytes);
    }
    synchronized (this) {
      writtenEntries = written() + count;
      pending.clear();
    }
  }

  /**
   * Writes the buffered entries, and creates the file even without entries, since a missing file
   * counts as lost.
   */
  void finish() throws IOException {
    writePending();
    if (written() == 0) {
      disk.open(path, true).close();
    }
  }

  /**
   * Makes the file's content durable; its name becomes durable when the directory is synced.
   * Blocking.
   */
  void sync() throws IOException {
    try (DiskFile file = disk.open(path, false)) {
      file.sync();
    } catch (NoSuchFileException e) {
      SegmentLogger.LOG.trace("{} has no entries", path);
    }
  }

  /** Keeps the first {@code entries} entries. */
  void truncateTo(int entries) throws IOException {
    writePending();
    if (entries < written()) {
      try (DiskFile file = disk.open(path, true)) {
        file.truncate((long) entries * entryBytes);
      }
      writtenEntries = entries;
    }
  }

  /**
   * Starts a new, empty index beside the present file: until {@link #completeReplacement}, a crash
   * leaves the old file or none.
   */
  synchronized void beginReplacement() throws IOException {
    pending = ByteBuffer.allocate(0);
    path = name.resolveSibling(name.getFileName() + CheckedFile.TEMPORARY_SUFFIX);
    disk.delete(path);
    writtenEntries = 0;
  }

  /**
   * Makes the new index of {@link #beginReplacement} durable, then renames it over the old file.
   */
  void completeReplacement() throws IOException {
    finish();
    sync();
    disk.rename(path, name);
    path = name;
  }

  /** Frees the buffer of written entries. */
  synchronized void freeMemory() {
    if (pending.position() == 0) {
      pending = ByteBuffer.allocate(0);
    }
  }

  synchronized Reader read() throws IOException {
    return new Reader(
        written(), ByteBuffer.wrap(Arrays.copyOf(pending.array(), pending.position())));
  }

  /** A reader of the entries, a page at a time. One thread; close it. */
  final class Reader implements Closeable {
    private static final int PAGE_BYTES = 4_080; // Whole entries of 8 and of 12 bytes.

    private final ByteBuffer page = ByteBuffer.allocate(PAGE_BYTES);
    private final int written;
    private final ByteBuffer buffered;
    private int pageFirst;
    private int pageEntries;
    private @Nullable DiskFile file;

    private Reader(int written, ByteBuffer buffered) {
      this.written = written;
      this.buffered = buffered;
    }

    int entries() {
      return written + buffered.capacity() / entryBytes;
    }

    /** The buffer with this entry, which begins at {@link #positionOf}. */
    ByteBuffer page(int entry) throws IOException {
      if (entry >= written) {
        return buffered;
      }
      if (entry < pageFirst || entry >= pageFirst + pageEntries) {
        int perPage = PAGE_BYTES / entryBytes;
        pageFirst = entry - entry % perPage;
        page.clear();
        DiskFile open = file;
        if (open == null) {
          open = disk.open(path, false);
          file = open;
        }
        int read = open.read(page, (long) pageFirst * entryBytes);
        pageEntries = read / entryBytes;
        if (entry >= pageFirst + pageEntries) {
          throw new IOException(path.getFileName() + " ends before its entry " + entry);
        }
      }
      return page;
    }

    int positionOf(int entry) {
      return (entry - (entry >= written ? written : pageFirst)) * entryBytes;
    }

    @Override
    public void close() throws IOException {
      if (file != null) {
        file.close();
      }
    }
  }
}
