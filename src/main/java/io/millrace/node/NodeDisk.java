package io.millrace.node;

import io.millrace.log.Disk;
import io.millrace.log.NioDisk;
import io.millrace.metadata.file.MetadataDirectory;
import io.millrace.metadata.file.NioMetadataDirectory;
import io.millrace.metadata.file.WatchedDirectory;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The place of a node's files.
 *
 * @param path the data directory
 * @param opener opens a directory of metadata on that disk
 */
public record NodeDisk(Disk disk, Path path, Opener opener) {

  static final String METADATA = "metadata";

  /** The opener of metadata directories. */
  @FunctionalInterface
  public interface Opener {
    /** Opens a directory, and creates it durably if it is missing. */
    MetadataDirectory open(Path directory) throws IOException;
  }

  /** A data directory of the local file system. */
  public static NodeDisk local(Path path) {
    return new NodeDisk(
        new NioDisk(), path.toAbsolutePath().normalize(), NioMetadataDirectory::open);
  }

  public Path metadataPath() {
    return path.resolve(METADATA);
  }

  MetadataDirectory metadata() throws IOException {
    return opener.open(metadataPath());
  }

  /** The file that the metadata log ends in; empty if there is none. */
  Optional<String> newestLog() throws IOException {
    return WatchedDirectory.newestLog(disk.list(metadataPath()));
  }
}
