package io.millrace.log.directory;

import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import io.millrace.log.DiskFullException;
import io.millrace.log.ForwardingDisk;
import io.millrace.model.system.SpareSpace;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** A disk on which a write fails for lack of space only when no spare space is left. */
final class ReclaimingDisk extends ForwardingDisk {
  /** The small files that must be synced before retention can delete a log's newest segment. */
  private static final Pattern NEEDED_BY_RETENTION =
      Pattern.compile("(leader-epoch|\\d+\\.(producers|index|timeindex|txnindex))(\\.tmp)?");

  private final SpareSpace spare;
  private final ReserveFile reserve;

  ReclaimingDisk(Disk disk, SpareSpace spare, Path directory) {
    super(disk);
    this.spare = spare;
    this.reserve = new ReserveFile(this, directory);
  }

  ReserveFile reserve() {
    return reserve;
  }

  private void retry(SpareSpace.Write write) throws IOException {
    spare.retry(write, DiskFullException.class::isInstance);
  }

  private void retry(Path file, SpareSpace.Write write) throws IOException {
    while (true) {
      try {
        retry(write);
        return;
      } catch (DiskFullException e) {
        if (!NEEDED_BY_RETENTION.matcher(String.valueOf(file.getFileName())).matches()
            || !reserve.lendBlock()) {
          throw e;
        }
      }
    }
  }

  @Override
  public DiskFile open(Path file, boolean writable) throws IOException {
    if (!writable) {
      return super.open(file, false);
    }
    try {
      return new WritableFile(file, super.open(file, true));
    } catch (DiskFullException e) {
      retry(file, () -> super.open(file, true).close());
      return new WritableFile(file, super.open(file, true));
    }
  }

  @Override
  public void createDirectories(Path directory) throws IOException {
    try {
      super.createDirectories(directory);
    } catch (DiskFullException e) {
      retry(() -> super.createDirectories(directory));
    }
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    try {
      super.rename(from, to);
    } catch (DiskFullException e) {
      retry(() -> super.rename(from, to));
    }
  }

  private final class WritableFile extends ForwardingFile {
    private final Path path;

    WritableFile(Path path, DiskFile file) {
      super(file);
      this.path = path;
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
      int start = source.position();
      try {
        super.write(source, position);
      } catch (DiskFullException e) {
        retry(path, () -> super.write(source.position(start), position));
      }
    }
  }
}
