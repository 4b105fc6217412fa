package io.millrace.log.journal;

import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import io.millrace.log.ForwardingDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A disk that makes the journal's entries for a segment void before the segment is cut, replaced,
 * moved or deleted. So no replay brings back what was removed, whoever removed it.
 */
public final class JournaledDisk extends ForwardingDisk {
  private volatile @Nullable Generations journal;

  public JournaledDisk(Disk disk) {
    super(disk);
  }

  public void guard(Generations started) {
    journal = started;
  }

  private void release(Path path, long fromPosition) throws IOException {
    Generations guarded = journal;
    if (guarded != null) {
      guarded.release(path, fromPosition);
    }
  }

  @Override
  public DiskFile open(Path path, boolean writable) throws IOException {
    DiskFile file = super.open(path, writable);
    return writable ? new WritableFile(path, file) : file;
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    release(from, 0);
    release(to, 0);
    super.rename(from, to);
  }

  @Override
  public void delete(Path path) throws IOException {
    release(path, 0);
    super.delete(path);
  }

  /**
   * A file that its log and the journal may both sync. They take turns, since Linux reports a
   * failed write-back to an open file only once. A close does not wait for the journal's fsync, but
   * leaves the file to it. After a close, an fsync succeeds if all writes were synced before.
   */
  private final class WritableFile extends ForwardingFile {
    private final Path path;
    private final AtomicInteger holders = new AtomicInteger(1);
    private final AtomicBoolean isClosed = new AtomicBoolean();
    private volatile boolean isDirty;

    WritableFile(Path path, DiskFile file) {
      super(file);
      this.path = path;
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
      try {
        super.write(source, position);
      } finally {
        isDirty = true;
      }
    }

    @Override
    public void truncate(long sizeBytes) throws IOException {
      release(path, sizeBytes);
      super.truncate(sizeBytes);
      isDirty = true;
    }

    @Override
    public synchronized void sync() throws IOException {
      if (holders.getAndUpdate(count -> count == 0 ? 0 : count + 1) > 0) {
        syncHeld();
      } else if (isDirty) {
        throw new ClosedChannelException();
      }
    }

    private void syncHeld() throws IOException {
      try {
        isDirty = false;
        super.sync();
      } catch (IOException e) {
        isDirty = true;
        throw e;
      } finally {
        leave();
      }
    }

    @Override
    public void close() throws IOException {
      if (isClosed.compareAndSet(false, true)) {
        leave();
      }
    }

    private void leave() throws IOException {
      if (holders.decrementAndGet() == 0) {
        super.close();
      }
    }
  }
}
