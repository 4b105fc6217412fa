package io.millrace.node;

import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import io.millrace.log.DiskFullException;
import io.millrace.log.TransientDiskException;
import io.millrace.metadata.file.MetadataDirectory;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;

/** A metadata directory on any {@link Disk}, so that one simulated disk has all files of a node. */
public record DiskMetadataDirectory(Disk disk, Path path) implements MetadataDirectory {

  /** A data directory on this disk. */
  public static NodeDisk nodeDisk(Disk disk, Path data) {
    return new NodeDisk(
        disk,
        data,
        directory -> {
          if (!disk.exists(directory)) {
            disk.createDirectories(directory);
            disk.syncDirectory(data);
          }
          return new DiskMetadataDirectory(disk, directory);
        },
        unused -> "");
  }

  @Override
  public List<String> names() throws IOException {
    return disk.list(path);
  }

  @Override
  public byte[] read(String name) throws IOException {
    return io.millrace.log.AtomicFile.read(disk, path.resolve(name), Integer.MAX_VALUE);
  }

  @Override
  public void dropCache(String name) throws IOException {
    disk.dropCache(path.resolve(name));
  }

  @Override
  public AppendFile append(String name) throws IOException {
    DiskFile file = disk.open(path.resolve(name), true);
    return new AppendFile() {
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
    };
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
}
