package io.millrace.node;

import io.millrace.log.Disk;
import io.millrace.log.TransientDiskException;
import io.millrace.log.directory.DataDirectory;
import io.millrace.log.directory.DirectoryIdentity;
import io.millrace.log.directory.ManifestFile;
import io.millrace.log.directory.NodeManifest;
import io.millrace.log.directory.NodeManifest.SyncedEnd;
import io.millrace.metadata.MemberId;
import io.millrace.metadata.Membership;
import io.millrace.metadata.file.DamagedLogException;
import io.millrace.metadata.file.FileMetadataLog;
import io.millrace.metadata.file.MetadataDirectory;
import io.millrace.metadata.file.SingleNodeLogFiles;
import io.millrace.metadata.file.WatchedDirectory;
import io.millrace.model.TopicId;
import io.millrace.model.config.SettingValues;
import java.io.Closeable;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files by which a running node will know itself at its next start: manifest, identity and the
 * end of the metadata log.
 *
 * <p>Life cycle: {@link #open}; {@link #openAlone} or {@link #startInCluster}; {@link #sync} from
 * time to time; {@link #close} after the metadata log.
 *
 * <p>Threading: safe from any thread; blocks.
 */
public final class NodeFiles implements Closeable {
  private static final Logger LOG = LoggerFactory.getLogger(NodeFiles.class);

  private final NodeDisk place;
  private final DataDirectory directory;
  private @Nullable NodeManifest manifest;
  private @Nullable ManifestFile file;
  private SyncedEnd metadataEnd;
  private volatile boolean isSynced = true;
  private volatile NodeManifest.Commit commit;
  private volatile NodeManifest.Commit syncedCommit;

  private NodeFiles(NodeDisk place, DataDirectory directory, Optional<NodeManifest> checked) {
    this.place = place;
    this.directory = directory;
    this.manifest = checked.orElse(null);
    this.metadataEnd = checked.map(NodeManifest::metadata).orElse(SyncedEnd.NONE);
    this.commit = checked.map(NodeManifest::commit).orElse(NodeManifest.Commit.NONE);
    this.syncedCommit = commit;
  }

  /**
   * Compares a data directory with its manifest, and changes nothing.
   *
   * @throws StreamException DATA_DIRECTORY_INVALID if something is missing, damaged or outdated
   */
  public static NodeFiles open(NodeDisk place, DataDirectory directory) {
    return new NodeFiles(place, directory, new StartCheck(place, directory).run());
  }

  public NodeDisk place() {
    return place;
  }

  /** The identity of the directory; empty if it has none yet. */
  public Optional<DirectoryIdentity> identity() {
    return manifest().map(NodeManifest::identity);
  }

  synchronized Optional<NodeManifest> manifest() {
    return Optional.ofNullable(manifest);
  }

  /**
   * Opens the metadata log of a single node.
   *
   * @throws StreamException if the directory is that of a cluster's node, or its metadata is lost
   *     or damaged
   */
  public FileMetadataLog openAlone(SettingValues settings, Executor worker, Executor owner)
      throws IOException {
    Optional<NodeManifest> known = manifest();
    Optional<String> newest = place.newestLog();
    if (newest.orElse("").endsWith(SingleNodeLogFiles.CLUSTERED)
        || known.filter(NodeFiles::hasOtherFounder).isPresent()) {
      throw StartRefusal.withoutSeeds(place.path());
    }
    try {
      if (known.isPresent() && newest.isEmpty()) {
        throw new DamagedLogException(StartRefusal.NO_LOG);
      }
      FileMetadataLog log = FileMetadataLog.open(metadata(), settings, worker, owner);
      if (known.isPresent()) {
        store(known.get());
      }
      return log;
    } catch (DamagedLogException e) {
      throw StartRefusal.damaged(place.path(), e, false);
    }
  }

  private static boolean hasOtherFounder(NodeManifest known) {
    return !known.founder().isEmpty() && !known.founder().equals(memberOf(known.identity()).key());
  }

  /** Durably records the identity of a new single node, once its metadata log has. */
  public synchronized void keepAlone(Membership membership, RandomGenerator random)
      throws IOException {
    if (manifest == null) {
      DirectoryIdentity identity =
          new DirectoryIdentity(
              membership.clusterId(), membership.nodeId(), newDirectoryId(random));
      store(NodeManifest.ofSingleNode(identity, metadataEnd));
    }
  }

  /**
   * Begins the start of a node with seeds, and counts it durably.
   *
   * @throws StreamException DATA_DIRECTORY_INVALID if its metadata log is missing or damaged
   */
  public ClusterStart startInCluster(RandomGenerator random) throws IOException {
    return ClusterStart.begin(this, !directory.partitions().isEmpty(), random);
  }

  boolean stoppedUncleanly() {
    return directory.previousStop().needsRecovery();
  }

  /** The present mark of the directory, once it has an identity. */
  String inodes() throws IOException {
    return place.inodes().of(place.path());
  }

  /** Whether the files were copied since {@link #onCompared}, so that the store may be newer. */
  public boolean isUncomparedCopy() throws IOException {
    String noted = manifest().map(NodeManifest::comparedInodes).orElse("");
    return !noted.isEmpty() && !noted.equals(inodes());
  }

  /** Notes that these files need no further comparison with the object store. */
  public synchronized void onCompared() throws IOException {
    if (manifest != null && !manifest.comparedInodes().equals(inodes())) {
      store(manifest.withComparedInodes(inodes()));
    }
  }

  NodeManifest.Commit commit() {
    return commit;
  }

  /** Notes a commit for the next write of the manifest; does not block. */
  void onCommit(NodeManifest.Commit later) {
    commit = later;
  }

  /** The directory of the metadata log; the manifest follows what is synced through it. */
  public MetadataDirectory metadata() throws IOException {
    return new WatchedDirectory(place.metadata(), this::onMetadataSynced);
  }

  private synchronized void onMetadataSynced(String name, long bytes) throws IOException {
    boolean isFirstJournal =
        name.endsWith(SingleNodeLogFiles.CLUSTERED)
            && !metadataEnd.file().endsWith(SingleNodeLogFiles.CLUSTERED);
    metadataEnd = new SyncedEnd(name, bytes);
    if (manifest == null || file == null) {
      return;
    }
    if (isFirstJournal) {
      store(manifest);
      return;
    }
    manifest = manifest.with(metadataEnd).with(commit);
    isSynced = false;
    try {
      file.note(manifest);
    } catch (TransientDiskException e) {
      // File systems that copy on write need space even so. The older end stays true.
      LOG.debug("the manifest is written later: {}", e.getMessage());
    }
  }

  /** Durably replaces the manifest, and brings the files in line that repeat parts of it. */
  synchronized void store(NodeManifest next) throws IOException {
    Disk disk = place.disk();
    NodeManifest now = next.with(metadataEnd).with(commit);
    if (manifest != null && manifest.rejoins()) {
      // Only while the manifest says that the node rejoins may the two name different clusters.
      directory.establish(now.identity());
    }
    if (file == null) {
      if (!disk.exists(place.path().resolve(NodeManifest.FILE))) {
        ManifestFile.create(disk, place.path(), now);
      }
      file = ManifestFile.open(disk, place.path());
    }
    file.store(now);
    manifest = now;
    syncedCommit = now.commit();
    isSynced = true;
    if (!DirectoryIdentity.namesManifest(disk, place.path())) {
      directory.establish(now.identity());
    }
    if (now.starts() > 0) {
      writeForEarlierReleases(ClusterProperties.of(now));
    }
  }

  private void writeForEarlierReleases(ClusterProperties properties) throws IOException {
    try {
      properties.write(place.disk(), place.path());
    } catch (TransientDiskException e) {
      LOG.warn(
          "cannot update {}, which only earlier releases need: {}",
          ClusterProperties.FILE,
          e.getMessage());
    }
  }

  /** Whether {@link #sync} has nothing to do; does not block. */
  public boolean isSynced() {
    return isSynced && commit.equals(syncedCommit);
  }

  /** Makes the last noted end of the metadata log survive a power loss. */
  public synchronized void sync() throws IOException {
    if (!isSynced() && manifest != null && file != null) {
      manifest = manifest.with(commit);
      file.store(manifest);
      syncedCommit = manifest.commit();
      isSynced = true;
    }
  }

  @Override
  public synchronized void close() throws IOException {
    try (ManifestFile open = file) {
      if (open != null) {
        sync();
      }
    } finally {
      file = null;
    }
  }

  static MemberId memberOf(DirectoryIdentity identity) {
    return new MemberId(identity.nodeId(), identity.directoryId());
  }

  static String newDirectoryId(RandomGenerator random) {
    return new TopicId(random.nextLong(), random.nextLong()).toString();
  }
}
