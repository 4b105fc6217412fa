package io.millrace.log.journal;

import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import io.millrace.log.ForwardingDisk;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * A disk that makes the journal's entries for a segment void before the segment is cut, replaced,
 * moved or deleted. So no replay brings back what was removed, whoever removed it.
 */
public final class JournaledDisk extends ForwardingDisk {
  private volatile @Nullable WriteJournal journal;

  public JournaledDisk(Disk disk) {
    super(disk);
  }

  public void guard(WriteJournal started) {
    journal = started;
  }

  private void release(Path path, long fromPosition) throws IOException {
    WriteJournal guarded = journal;
    if (guarded != null) {
      guarded.release(path, fromPosition);
    }
  }

  @Override
  public DiskFile open(Path path, boolean writable) throws IOException {
    DiskFile file = super.open(path, writable);
    if (!writable) {
      return file;
    }
    return new ForwardingFile(file) {
      @Override
      public void truncate(long sizeBytes) throws IOException {
        release(path, sizeBytes);
        super.truncate(sizeBytes);
      }

      @Override
      public void sync() throws IOException {
        try {
          super.sync();
        } catch (IOException e) {
          if (journal != null) {
            journal.onSyncFailed(path, e);
          }
          throw e;
        }
      }
    };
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
}
