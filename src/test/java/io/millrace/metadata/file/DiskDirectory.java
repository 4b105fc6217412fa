package io.millrace.metadata.file;

import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import io.millrace.log.DiskFullException;
import io.millrace.log.TransientDiskException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/** A metadata directory on a {@link Disk}, so that one simulated disk holds all files of a node. */
public final class DiskDirectory implements MetadataDirectory {
  private final Disk disk;
  private final Path path;

  /** Creates the directory durably if it is missing. */
  public DiskDirectory(Disk disk, Path path) throws IOException {
    this.disk = disk;
    this.path = path;
    if (!disk.exists(path)) {
      disk.createDirectories(path);
      disk.syncDirectory(path.getParent());
    }
  }

  @Override
  public List<String> names() throws IOException {
    return disk.list(path);
  }

  @Override
  public byte[] read(String name) throws IOException {
    try (DiskFile file = disk.open(path.resolve(name), false)) {
      ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
      file.read(bytes, 0);
      return bytes.array();
    }
  }

  @Override
  public AppendFile append(String name) throws IOException {
    try {
      return new Appending(disk.open(path.resolve(name), true));
    } catch (TransientDiskException e) {
      throw new DiskFullException("disk is full", e);
    }
  }

  @Override
  public void rename(String from, String to) throws IOException {
    disk.rename(path.resolve(from), path.resolve(to));
  }

  @Override
  public void renameAndSync(String from, String to) throws IOException {
    rename(from, to);
    sync();
  }

  @Override
  public void delete(String name) throws IOException {
    disk.delete(path.resolve(name));
  }

  @Override
  public void sync() throws IOException {
    disk.syncDirectory(path);
  }

  @Override
  public String toString() {
    return path.toString();
  }

  private record Appending(DiskFile file) implements AppendFile {
    @Override
    public void append(ByteBuffer bytes) throws IOException {
      try {
        file.write(bytes, file.size());
      } catch (TransientDiskException e) {
        throw new DiskFullException("disk is full", e);
      }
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
    public void close() throws IOException {
      file.close();
    }
  }
}
