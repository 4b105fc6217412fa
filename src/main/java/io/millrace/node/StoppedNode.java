package io.millrace.node;

import io.millrace.log.AtomicFile;
import io.millrace.log.Disk;
import io.millrace.log.directory.DirectoryIdentity;
import io.millrace.log.directory.HostMachine;
import io.millrace.log.directory.ManifestFile;
import io.millrace.log.directory.NodeManifest;
import io.millrace.log.directory.OfflineReplay;
import io.millrace.metadata.file.SingleNodeLogFiles;
import io.millrace.model.ErrorCode;
import io.millrace.model.StreamException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The locked data directory of a node that does not run, for the commands that repair it. It reads
 * as little as it can, since any file may be the damaged one.
 *
 * <p>Threading: one thread; blocks.
 */
public final class StoppedNode implements Closeable {

  private static final Pattern OLD_METADATA = Pattern.compile("metadata\\.(\\d{1,9})\\.old");
  private static final int MAX_FILE_BYTES = 1024 * 1024;

  /** The files that tie a node to the other nodes of its cluster. */
  private static final List<String> CLUSTER_FILES =
      List.of(ClusterProperties.FILE, "nodes.properties");

  private final NodeDisk place;
  private final Closeable lock;
  private final Optional<NodeManifest> manifest;
  private final DirectoryIdentity identity;

  private StoppedNode(NodeDisk place, Closeable lock) throws IOException {
    this.place = place;
    this.lock = lock;
    this.manifest = readableManifest(place);
    this.identity =
        manifest.isPresent()
            ? manifest.get().identity()
            : DirectoryIdentity.read(place.disk(), place.path()).orElseThrow(() -> noNode(place));
  }

  /**
   * Locks a data directory.
   *
   * @throws StreamException DATA_DIRECTORY_IN_USE if its node runs, DATA_DIRECTORY_INVALID if it is
   *     no node's
   */
  public static StoppedNode open(NodeDisk place, HostMachine machine) throws IOException {
    if (!place.disk().exists(place.path().resolve(NodeManifest.FILE))
        && !place.disk().exists(place.path().resolve(DirectoryIdentity.FILE))) {
      throw noNode(place);
    }
    // A journal that cannot be replayed stays, and the next start reports it.
    OfflineReplay.before(place.disk(), place.path(), machine);
    Closeable lock = machine.lock(place.path());
    try {
      return new StoppedNode(place, lock);
    } catch (IOException | RuntimeException e) {
      lock.close();
      throw e;
    }
  }

  private static Optional<NodeManifest> readableManifest(NodeDisk place) throws IOException {
    try {
      return ManifestFile.read(place.disk(), place.path());
    } catch (ManifestFile.DamagedException e) {
      return Optional.empty(); // The identity is in another file too.
    }
  }

  private static StreamException noNode(NodeDisk place) {
    return new StreamException(
        ErrorCode.DATA_DIRECTORY_INVALID,
        "%s is not the data directory of a node: it has no readable %s and no %s"
            .formatted(place.path(), NodeManifest.FILE, DirectoryIdentity.FILE));
  }

  public DirectoryIdentity identity() {
    return identity;
  }

  NodeDisk place() {
    return place;
  }

  Optional<NodeManifest> manifest() {
    return manifest;
  }

  /**
   * Makes this node a new member at its next start: it keeps its node id and partitions, and gives
   * up its copy of the metadata. Under a new directory id, the votes that it has forgotten do no
   * harm (KIP-853). Can be repeated after an interruption.
   *
   * @return the folder that has the former files
   * @throws StreamException INVALID_REQUEST if this is a single node
   */
  public Path rejoin(RandomGenerator random) throws IOException {
    requireInCluster();
    DirectoryIdentity renewed =
        new DirectoryIdentity(
            identity.clusterId(), identity.nodeId(), NodeFiles.newDirectoryId(random));
    Path old = setMetadataAside();
    become(
        new NodeManifest(
            renewed, "", true, 0, NodeManifest.Registrations.NONE, NodeManifest.SyncedEnd.NONE));
    return old;
  }

  void requireInCluster() throws IOException {
    boolean wasInCluster =
        manifest.filter(known -> known.rejoins() || !known.founder().isEmpty()).isPresent()
            || place.disk().exists(place.path().resolve(ClusterProperties.FILE))
            || place.newestLog().orElse("").endsWith(SingleNodeLogFiles.CLUSTERED);
    if (!wasInCluster) {
      throw new StreamException(
          ErrorCode.INVALID_REQUEST,
          place.path()
              + " belongs to a single node, which has no cluster to rejoin; for corrupt"
              + " metadata use 'millrace cluster recover'");
    }
  }

  /** The folder that the metadata was last set aside in; empty if it never was. */
  Optional<Path> lastOldMetadata() throws IOException {
    int number = lastOldNumber();
    return number == 0 ? Optional.empty() : Optional.of(oldMetadata(number));
  }

  private int lastOldNumber() throws IOException {
    return place.disk().list(place.path()).stream()
        .map(OLD_METADATA::matcher)
        .filter(Matcher::matches)
        .mapToInt(name -> Integer.parseInt(name.group(1)))
        .max()
        .orElse(0);
  }

  private Path oldMetadata(int number) {
    return place.path().resolve("metadata." + number + ".old");
  }

  /** Renames the metadata directory, with copies of the files that belong to it. */
  Path setMetadataAside() throws IOException {
    Disk disk = place.disk();
    Optional<Path> last = lastOldMetadata();
    if (last.isPresent() && disk.list(place.metadataPath()).isEmpty()) {
      disk.delete(place.metadataPath());
      return last.get();
    }
    place.metadata().sync();
    List<String> names = new ArrayList<>(CLUSTER_FILES);
    names.addAll(List.of(NodeManifest.FILE, DirectoryIdentity.FILE));
    for (String name : names) {
      Path file = place.path().resolve(name);
      if (disk.exists(file)) {
        AtomicFile.replace(
            disk, place.metadataPath().resolve(name), AtomicFile.read(disk, file, MAX_FILE_BYTES));
      }
    }
    Path old = oldMetadata(lastOldNumber() + 1);
    disk.rename(place.metadataPath(), old);
    disk.syncDirectory(place.path());
    return old;
  }

  /** Durably gives the directory another manifest and identity, and no ties to other nodes. */
  void become(NodeManifest next) throws IOException {
    ManifestFile.createOffline(place.disk(), place.path(), next);
    for (String name : CLUSTER_FILES) {
      place.disk().delete(place.path().resolve(name));
    }
    // Until this is written the two identities differ, and no start succeeds.
    place.disk().syncDirectory(place.path());
    next.identity().write(place.disk(), place.path());
  }

  @Override
  public void close() throws IOException {
    lock.close();
  }
}
