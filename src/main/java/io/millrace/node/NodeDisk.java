package io.millrace.node;

import io.millrace.log.Disk;
import io.millrace.log.NioDisk;
import io.millrace.log.directory.DirectoryIdentity;
import io.millrace.log.directory.NodeManifest;
import io.millrace.metadata.file.FrameFile;
import io.millrace.metadata.file.MetadataDirectory;
import io.millrace.metadata.file.NioMetadataDirectory;
import io.millrace.metadata.file.WatchedDirectory;
import io.millrace.model.system.Windows;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Optional;

/**
 * The place of a node's files.
 *
 * @param path the data directory
 * @param opener opens a directory of metadata on that disk
 * @param inodes tells the directory from a copy of it
 */
public record NodeDisk(Disk disk, Path path, Opener opener, Inodes inodes) {

  static final String METADATA = "metadata";

  /** The opener of metadata directories. */
  @FunctionalInterface
  public interface Opener {
    /** Opens a directory, and creates it durably if it is missing. */
    MetadataDirectory open(Path directory) throws IOException;
  }

  /** The reader of a mark that a data directory keeps when it is renamed, and a copy lacks. */
  @FunctionalInterface
  public interface Inodes {
    /** The mark; empty if the file system has none. */
    String of(Path directory) throws IOException;
  }

  /** A data directory of the local file system. */
  public static NodeDisk local(Path path) {
    return new NodeDisk(
        NioDisk.at(path),
        path.toAbsolutePath().normalize(),
        NioMetadataDirectory::open,
        NodeDisk::localInodes);
  }

  /**
   * The numbers of two files that a node never replaces. Devices get other numbers at a boot, and a
   * change of the owner changes the times of files, so neither is part of the mark.
   */
  private static String localInodes(Path directory) throws IOException {
    return numberOf(directory.resolve(NodeManifest.FILE))
        + ","
        + numberOf(directory.resolve(DirectoryIdentity.FILE));
  }

  /** Java shows no inodes on Windows, but there a copy gets a new time of creation. */
  private static long numberOf(Path file) throws IOException {
    return Windows.governs(file)
        ? Files.readAttributes(file, BasicFileAttributes.class).creationTime().toMillis()
        : (Long) Files.getAttribute(file, "unix:ino");
  }

  public Path metadataPath() {
    return path.resolve(METADATA);
  }

  MetadataDirectory metadata() throws IOException {
    return opener.open(metadataPath());
  }

  /**
   * The reason why the metadata log does not reach this end; empty if it does. A later file is in
   * order: its process ended before it could note that, or was of an earlier release.
   */
  Optional<String> shortOf(NodeManifest.SyncedEnd synced) throws IOException {
    String name = METADATA + "/" + synced.file();
    int order = WatchedDirectory.LOG_ORDER.compare(newestLog().orElse(""), synced.file());
    if (order < 0) {
      return Optional.of(name + " is missing");
    }
    if (order > 0 || synced.file().isEmpty()) {
      return Optional.empty();
    }
    long intact = FrameFile.intactBytes(metadata().read(synced.file()));
    return intact >= synced.bytes()
        ? Optional.empty()
        : Optional.of(
            ("%s is truncated, corrupt or stale: %s bytes were synced, and the first %s are"
                    + " intact")
                .formatted(name, synced.bytes(), intact));
  }

  /** The file that the metadata log ends in; empty if there is none. */
  Optional<String> newestLog() throws IOException {
    return WatchedDirectory.newestLog(disk.list(metadataPath()));
  }
}
