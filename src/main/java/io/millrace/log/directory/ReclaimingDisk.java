package io.millrace.log.directory;

import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import io.millrace.log.DiskFullException;
import io.millrace.log.ForwardingDisk;
import io.millrace.model.SpareSpace;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/** A disk on which a write fails for lack of space only when no spare space is left. */
final class ReclaimingDisk extends ForwardingDisk {
  private final SpareSpace spare;

  ReclaimingDisk(Disk disk, SpareSpace spare) {
    super(disk);
    this.spare = spare;
  }

  private void retry(SpareSpace.Write write) throws IOException {
    spare.retry(write, DiskFullException.class::isInstance);
  }

  @Override
  public DiskFile open(Path file, boolean writable) throws IOException {
    if (!writable) {
      return super.open(file, false);
    }
    try {
      return new WritableFile(super.open(file, true));
    } catch (DiskFullException e) {
      retry(() -> super.open(file, true).close());
      return new WritableFile(super.open(file, true));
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
    WritableFile(DiskFile file) {
      super(file);
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
      int start = source.position();
      try {
        super.write(source, position);
      } catch (DiskFullException e) {
        retry(() -> super.write(source.position(start), position));
      }
    }
  }
}
