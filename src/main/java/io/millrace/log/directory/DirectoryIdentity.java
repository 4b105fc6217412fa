package io.millrace.log.directory;

import io.millrace.log.AtomicFile;
import io.millrace.log.Disk;
import io.millrace.model.NodeId;
import io.millrace.model.StreamException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The identity of a data directory, kept in {@code meta.properties}.
 *
 * @param clusterId 22 characters of URL-safe base64
 * @param nodeId the id of the node that owns it
 * @param directoryId 22 characters of URL-safe base64, generated when the directory was first used,
 *     so that a wiped disk is recognised as a new member
 */
public record DirectoryIdentity(String clusterId, NodeId nodeId, String directoryId) {
  /** The file's name in the data directory. */
  public static final String FILE = "meta.properties";

  static final int VERSION = 1;

  private static final String HAS_MANIFEST = "manifest";

  /** Reads the identity of a data directory; empty if it has none. */
  public static Optional<DirectoryIdentity> read(Disk disk, Path directory) throws IOException {
    Optional<KeyValueText> text = text(disk, directory);
    return text.isEmpty() ? Optional.empty() : Optional.of(from(text.get()));
  }

  /**
   * Whether the file says that the directory has a {@link NodeManifest}; earlier releases had none.
   */
  public static boolean namesManifest(Disk disk, Path directory) throws IOException {
    return text(disk, directory)
        .filter(text -> !text.getOrEmpty(HAS_MANIFEST).isEmpty())
        .isPresent();
  }

  private static Optional<KeyValueText> text(Disk disk, Path directory) throws IOException {
    Path file = directory.resolve(FILE);
    if (!disk.exists(file)) {
      return Optional.empty();
    }
    KeyValueText text =
        KeyValueText.parse(FILE, AtomicFile.read(disk, file, KeyValueText.MAX_BYTES));
    if (text.getInt("version") != VersionMark.WITH_JOURNAL) {
      text.requireVersion(VERSION);
    }
    return Optional.of(text);
  }

  /** Atomically and durably writes the file of a directory that has a {@link NodeManifest}. */
  public void write(Disk disk, Path directory) throws IOException {
    Map<String, String> values = new LinkedHashMap<>();
    boolean hasJournal = new VersionMark(disk, directory).isSet();
    values.put("version", Integer.toString(hasJournal ? VersionMark.WITH_JOURNAL : VERSION));
    putInto(values);
    values.put(HAS_MANIFEST, "true");
    AtomicFile.replace(disk, directory.resolve(FILE), KeyValueText.format(values));
  }

  void putInto(Map<String, String> values) {
    values.put("cluster.id", clusterId);
    values.put("node.id", nodeId.toString());
    values.put("directory.id", directoryId);
  }

  static DirectoryIdentity from(KeyValueText text) throws IOException {
    try {
      return new DirectoryIdentity(
          text.get("cluster.id"), new NodeId(text.getInt("node.id")), text.get("directory.id"));
    } catch (StreamException e) {
      throw new IOException(FILE + ": " + e.getMessage(), e);
    }
  }
}
