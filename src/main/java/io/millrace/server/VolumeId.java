package io.millrace.server;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The identity of a volume, which is equal for the nodes whose data directories share its space.
 */
final class VolumeId {
  private static final Logger LOG = LoggerFactory.getLogger(VolumeId.class);

  /** The id of a running Linux kernel, which its containers share. */
  private static final Path BOOT_ID = Path.of("/proc/sys/kernel/random/boot_id");

  private VolumeId() {}

  /**
   * Identifies the volume of a directory.
   *
   * @param host the node's address, which stands for the machine on other systems than Linux
   */
  static String of(Path directory, String host) {
    try {
      FileStore store = Files.getFileStore(directory);
      String machine = Files.isReadable(BOOT_ID) ? Files.readAllLines(BOOT_ID).get(0) : host;
      return switch (store.type()) {
        case "nfs", "nfs4", "cifs" -> store.name();
        // Each container or subvolume has a device number of its own there, but no space of its
        // own.
        case "overlay", "btrfs" -> machine + " " + store.name();
        default -> machine + " " + device(directory);
      };
    } catch (IOException e) {
      LOG.warn(
          "cannot identify the data directory's volume, so nodes of this host count as sharing it: cause={}",
          e.toString());
      return host;
    }
  }

  private static Object device(Path directory) throws IOException {
    return directory.getFileSystem().supportedFileAttributeViews().contains("unix")
        ? Files.getAttribute(directory, "unix:dev")
        : String.valueOf(directory.toRealPath().getRoot());
  }
}
