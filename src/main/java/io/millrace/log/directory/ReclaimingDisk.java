package io.millrace.log.directory;

import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import io.millrace.log.DiskFullException;
import io.millrace.model.SpareSpace;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A disk on which a write fails for lack of space only when no spare space is left. */
final class ReclaimingDisk implements Disk {
  private final Disk disk;
  private final SpareSpace spare;

  ReclaimingDisk(Disk disk, SpareSpace spare) {
    this.disk = disk;
    this.spare = spare;
  }

  private void retry(SpareSpace.Write write) throws IOException {
    spare.retry(write, DiskFullException.class::isInstance);
  }

  @Override
  public DiskFile open(Path file, boolean writable) throws IOException {
    if (!writable) {
      return disk.open(file, false);
    }
    try {
      return new WritableFile(disk.open(file, true));
    } catch (DiskFullException e) {
      retry(() -> disk.open(file, true).close());
      return new WritableFile(disk.open(file, true));
    }
  }

  @Override
  public void createDirectories(Path directory) throws IOException {
    try {
      disk.createDirectories(directory);
    } catch (DiskFullException e) {
      retry(() -> disk.createDirectories(directory));
    }
  }

  @Override
  public void rename(Path from, Path to) throws IOException {
    try {
      disk.rename(from, to);
    } catch (DiskFullException e) {
      retry(() -> disk.rename(from, to));
    }
  }

  @Override
  public List<String> list(Path directory) throws IOException {
    return disk.list(directory);
  }

  @Override
  public void delete(Path path) throws IOException {
    disk.delete(path);
  }

  @Override
  public void syncDirectory(Path directory) throws IOException {
    disk.syncDirectory(directory);
  }

  @Override
  public boolean exists(Path path) throws IOException {
    return disk.exists(path);
  }

  @Override
  public long lastModifiedMs(Path file) throws IOException {
    return disk.lastModifiedMs(file);
  }

  @Override
  public boolean isLink(Path path) {
    return disk.isLink(path);
  }

  @Override
  public Space space(Path directory) {
    return disk.space(directory);
  }

  private final class WritableFile implements DiskFile {
    private final DiskFile file;

    WritableFile(DiskFile file) {
      this.file = file;
    }

    @Override
    public void write(ByteBuffer source, long position) throws IOException {
      int start = source.position();
      try {
        file.write(source, position);
      } catch (DiskFullException e) {
        retry(() -> file.write(source.position(start), position));
      }
    }

    @Override
    public int read(ByteBuffer target, long position) throws IOException {
      return file.read(target, position);
    }

    @Override
    public long size() throws IOException {
      return file.size();
    }

    @Override
    public void truncate(long sizeBytes) throws IOException {
      file.truncate(sizeBytes);
    }

    @Override
    public void sync() throws IOException {
      file.sync();
    }

    @Override
    public long transferTo(long position, long count, WritableByteChannel target)
        throws IOException {
      return file.transferTo(position, count, target);
    }

    @Override
    public @Nullable FileChannel channel() {
      return file.channel();
    }

    @Override
    public void close() throws IOException {
      file.close();
    }

    @Override
    public String toString() {
      return file.toString();
    }
  }
}
