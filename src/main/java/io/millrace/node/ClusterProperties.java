package io.millrace.node;

import io.millrace.log.AtomicFile;
import io.millrace.log.Disk;
import io.millrace.log.directory.NodeManifest;
import io.millrace.metadata.file.SingleNodeLogFiles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Properties;

/**
 * The file {@code cluster.properties}. A node keeps its directory id there until it has joined.
 * After that the manifest counts, and this file is kept for a return to an earlier release.
 *
 * @param directoryId empty if none was drawn yet
 * @param starts the attempts to start in a cluster
 * @param founder the key of the member that began the metadata log; empty if it is not known
 * @param hadLog whether the directory has had a copy of that log
 * @param followsManifest false if an earlier release wrote it last, which ignores the manifest
 */
record ClusterProperties(
    String directoryId, long starts, String founder, boolean hadLog, boolean followsManifest) {

  static final String FILE = "cluster.properties";
  static final ClusterProperties NONE = new ClusterProperties("", 0, "", false, true);

  private static final int MAX_BYTES = 16 * 1024;

  static ClusterProperties of(NodeManifest manifest) {
    return new ClusterProperties(
        manifest.identity().directoryId(),
        manifest.starts(),
        manifest.founder(),
        manifest.metadata().file().endsWith(SingleNodeLogFiles.CLUSTERED),
        true);
  }

  /** Reads the file; {@link #NONE} if it is missing. */
  static ClusterProperties read(Disk disk, Path directory) throws IOException {
    Path file = directory.resolve(FILE);
    if (!disk.exists(file)) {
      return NONE;
    }
    Properties values = new Properties();
    try {
      values.load(new ByteArrayInputStream(AtomicFile.read(disk, file, MAX_BYTES)));
      return new ClusterProperties(
          values.getProperty("directory.id", ""),
          Long.parseLong(values.getProperty("starts", "0")),
          values.getProperty("founder", ""),
          Boolean.parseBoolean(values.getProperty("metadata.log")),
          values.containsKey("manifest"));
    } catch (IllegalArgumentException e) {
      throw new IOException(FILE + " is corrupt: " + e.getMessage(), e);
    }
  }

  void write(Disk disk, Path directory) throws IOException {
    String text =
        "directory.id="
            + directoryId
            + "\nstarts="
            + starts
            + "\n"
            + (founder.isEmpty() ? "" : "founder=" + founder + "\n")
            + (hadLog ? "metadata.log=true\n" : "")
            + "manifest=true\n";
    AtomicFile.replace(disk, directory.resolve(FILE), text.getBytes(StandardCharsets.UTF_8));
  }
}
