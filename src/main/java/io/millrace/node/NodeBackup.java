package io.millrace.node;

import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import io.millrace.log.KeyHistoryFolder;
import io.millrace.log.KeyIndexFolder;
import io.millrace.log.PrivateDirectory;
import io.millrace.log.directory.DataDirectory;
import io.millrace.log.directory.LocalMachine;
import io.millrace.log.directory.ManifestFile;
import io.millrace.log.directory.NodeManifest;
import io.millrace.log.directory.PartitionCheckpoint;
import io.millrace.log.directory.PartitionDirectory;
import io.millrace.log.directory.PreviousStop;
import io.millrace.log.journal.JournalReplay;
import io.millrace.log.segment.LastStop;
import io.millrace.log.segment.LogSurvey;
import io.millrace.model.PartitionId;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * The copy of a stopped node's data directory on the local file system. It gets its name only when
 * all files are synced and compared, so an interrupted copy never passes for a backup. Links are
 * followed. Files keep their permissions, and their times, which retention may go by. The copy as a
 * whole is closed to other users.
 *
 * <p>Threading: one thread; blocks.
 */
public final class NodeBackup {
  /** Reading the lock file would release the lock. Removed records must not outlive the trash. */
  private static final Set<String> LEFT_OUT =
      Set.of(
          ".lock",
          "trash",
          "remote-cache",
          KeyHistoryFolder.NAME,
          KeyIndexFolder.NAME,
          "native",
          "lost+found");

  /** A mark that differs from the inode numbers of any directory. */
  private static final String NO_INODES = "backup";

  private final Disk disk;
  private final Path source;
  private final Path unfinished;

  private NodeBackup(NodeDisk from, Path unfinished) {
    this.disk = from.disk();
    this.source = from.path();
    this.unfinished = unfinished;
  }

  /**
   * Copies a node to a directory that does not exist yet, and compares the copy with its manifest
   * and checkpoints. It reads only the ends of segments for that.
   *
   * @return the files that are missing, cut or older, in the node as in its copy
   * @throws IOException if no copy was made, or it cannot be read
   */
  public static List<String> write(StoppedNode node, Path target) throws IOException {
    NodeDisk copy = NodeDisk.local(target);
    Path unfinished = Path.of(copy.path() + ".unfinished");
    Path parent = unfinished.resolveSibling("");
    for (Path path : List.of(copy.path(), unfinished)) {
      if (Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
        throw new IOException(path + " exists; name a new directory");
      }
    }
    if (!Files.isDirectory(parent)) {
      throw new IOException(parent + " is no directory; create it or mount its disk");
    }
    Files.createDirectory(unfinished);
    try {
      NodeBackup backup = new NodeBackup(node.place(), unfinished);
      backup.copyContent(node.place().path(), unfinished);
      if (node.manifest().isPresent()) {
        backup.markAsCopy(node.manifest().get());
      }
      Files.move(unfinished, copy.path());
    } finally {
      copy.disk().delete(unfinished);
    }
    copy.disk().syncDirectory(parent);
    List<String> findings = new ArrayList<>();
    if (node.manifest().isPresent()) {
      copy.shortOf(node.manifest().get().metadata()).ifPresent(findings::add);
    } else {
      findings.add(NodeManifest.FILE + " is missing or corrupt");
    }
    surveyLogs(copy, findings);
    return findings;
  }

  private void copyContent(Path from, Path to) throws IOException {
    if (unfinished.toRealPath().startsWith(from.toRealPath())) {
      throw new IOException("it lies inside the data directory; name one outside");
    }
    PosixFileAttributeView original =
        Files.getFileAttributeView(from, PosixFileAttributeView.class);
    PosixFileAttributeView copied = Files.getFileAttributeView(to, PosixFileAttributeView.class);
    if (original != null && copied != null) {
      copied.setPermissions(original.readAttributes().permissions());
    }
    if (from.equals(source)) {
      PrivateDirectory.closeToOthers(to); // Earlier releases have left theirs open.
    }
    for (String name : disk.list(from)) {
      if (from.equals(source) && LEFT_OUT.contains(name)) {
        continue;
      }
      if (Files.isDirectory(from.resolve(name))) {
        copyContent(from.resolve(name), Files.createDirectory(to.resolve(name)));
      } else {
        copyFile(from.resolve(name), to.resolve(name));
      }
    }
    disk.syncDirectory(to);
  }

  private void copyFile(Path from, Path to) throws IOException {
    Files.copy(from, to, StandardCopyOption.COPY_ATTRIBUTES);
    try (DiskFile file = disk.open(to, Files.isWritable(to))) {
      file.sync();
    }
    if (Files.mismatch(from, to) >= 0) {
      throw new IOException("the copy of " + from + " differs from it");
    }
  }

  /**
   * Makes the copy's first start need its object store. Inode numbers alone would not: earlier
   * releases note none, and a restore may get those of the deleted original.
   */
  private void markAsCopy(NodeManifest original) throws IOException {
    NodeManifest marked = original.withComparedInodes(NO_INODES);
    if (!Files.isWritable(unfinished.resolve(NodeManifest.FILE))) {
      ManifestFile.createOffline(disk, unfinished, marked);
      return;
    }
    try (ManifestFile file = ManifestFile.openOffline(disk, unfinished)) {
      file.store(marked);
    }
  }

  private static void surveyLogs(NodeDisk copy, List<String> findings) throws IOException {
    try (DataDirectory directory =
        DataDirectory.open(copy.disk(), copy.path(), new LocalMachine())) {
      directory.checkpointDamage().ifPresent(findings::add);
      directory.replay().gaps().values().stream()
          .map(JournalReplay.Gap::what)
          .distinct()
          .forEach(findings::add);
      findings.addAll(directory.unreadablePartitions().values());
      LastStop stop =
          directory.previousStop() == PreviousStop.MACHINE_LOST
              ? LastStop.MACHINE_DIED
              : LastStop.PROCESS_DIED;
      for (PartitionDirectory partition : directory.partitions().values()) {
        PartitionCheckpoint known = directory.checkpointOf(partition.id());
        LogSurvey.of(
                copy.disk(),
                partition.path(),
                stop,
                known.recoveryPoint(),
                known.logStartOffset(),
                directory.areLogStartsExact())
            .gaps()
            .forEach(gap -> findings.add(gap.what()));
      }
      for (PartitionId id : directory.checkpoints().partitions()) {
        if (!directory.hasPartition(id)) {
          findings.add("the folder of partition " + id + " is missing");
        }
      }
    }
  }
}
