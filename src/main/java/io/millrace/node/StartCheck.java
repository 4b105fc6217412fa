package io.millrace.node;

import io.millrace.log.AtomicFile;
import io.millrace.log.directory.DataDirectory;
import io.millrace.log.directory.DirectoryIdentity;
import io.millrace.log.directory.ManifestFile;
import io.millrace.log.directory.NodeManifest;
import io.millrace.log.directory.NodeManifest.Registrations;
import io.millrace.log.directory.NodeManifest.SyncedEnd;
import io.millrace.log.directory.PreviousStop;
import io.millrace.metadata.file.SingleNodeLogFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The comparison of a data directory with its manifest, before a start changes anything.
 *
 * <p>Threading: one thread; blocks.
 */
final class StartCheck {
  private static final Logger LOG = LoggerFactory.getLogger(StartCheck.class);

  private final NodeDisk place;
  private final DataDirectory directory;
  private boolean isInCluster;

  StartCheck(NodeDisk place, DataDirectory directory) {
    this.place = place;
    this.directory = directory;
  }

  /**
   * The manifest to go on with: the stored one, or one of what an earlier release left. Empty if
   * the directory has no identity yet.
   *
   * @throws StreamException DATA_DIRECTORY_INVALID if something is missing, damaged or outdated
   */
  Optional<NodeManifest> run() {
    try {
      isInCluster = place.disk().exists(place.path().resolve(ClusterProperties.FILE));
      Optional<NodeManifest> stored = ManifestFile.read(place.disk(), place.path());
      if (stored.isPresent()) {
        return Optional.of(checked(stored.get()));
      }
      if (DirectoryIdentity.namesManifest(place.disk(), place.path())) {
        throw new IOException(NodeManifest.FILE + " is missing");
      }
      Optional<DirectoryIdentity> identity = directory.identity();
      return identity.isEmpty() ? Optional.empty() : Optional.of(first(identity.get()));
    } catch (IOException e) {
      throw StartRefusal.damaged(place.path(), e, isInCluster);
    }
  }

  private NodeManifest checked(NodeManifest stored) throws IOException {
    isInCluster = !stored.founder().isEmpty() && !stored.metadata().file().endsWith(".log");
    DirectoryIdentity known = stored.identity();
    DirectoryIdentity found = directory.identity().orElse(known);
    // A node that rejoins takes on the id of its cluster in one file after the other.
    String clusterId = stored.rejoins() ? found.clusterId() : known.clusterId();
    if (!found.equals(new DirectoryIdentity(clusterId, known.nodeId(), known.directoryId()))) {
      throw new IOException(
          "%s names %s, but %s names %s"
              .formatted(
                  DirectoryIdentity.FILE, describe(found), NodeManifest.FILE, describe(known)));
    }
    requireMetadata(stored.metadata());
    try {
      ClusterProperties properties = ClusterProperties.read(place.disk(), place.path());
      boolean earlierReleaseRan =
          !properties.followsManifest() && properties.starts() > stored.starts();
      return earlierReleaseRan ? with(stored, properties) : stored;
    } catch (IOException e) {
      LOG.warn("{}; it is rewritten from the manifest", e.getMessage());
      return stored;
    }
  }

  private static String describe(DirectoryIdentity identity) {
    return "node %s of cluster %s with directory id %s"
        .formatted(identity.nodeId(), identity.clusterId(), identity.directoryId());
  }

  /** The first manifest of a directory that an earlier release has used. */
  private NodeManifest first(DirectoryIdentity identity) throws IOException {
    SyncedEnd end = SyncedEnd.NONE;
    Optional<String> newest = place.newestLog();
    if (newest.isPresent() && directory.previousStop() == PreviousStop.CLEAN) {
      Path file = place.metadataPath().resolve(newest.get());
      end = new SyncedEnd(newest.get(), AtomicFile.sizeBytes(place.disk(), file));
      requireMetadata(end);
    }
    ClusterProperties properties = ClusterProperties.read(place.disk(), place.path());
    if (properties.hadLog() && !newest.orElse("").endsWith(SingleNodeLogFiles.CLUSTERED)) {
      throw new IOException(StartRefusal.NO_LOG);
    }
    return with(NodeManifest.ofSingleNode(identity, end), properties);
  }

  /** Earlier releases register with their count of starts, and keep no broker epoch. */
  private static NodeManifest with(NodeManifest manifest, ClusterProperties properties) {
    String founder = manifest.founder().isEmpty() ? properties.founder() : manifest.founder();
    return manifest
        .joined(manifest.identity(), founder)
        .withStarts(properties.starts())
        .with(new Registrations(properties.starts(), Registrations.UNKNOWN_EPOCH, ""));
  }

  private void requireMetadata(SyncedEnd synced) throws IOException {
    Optional<String> shortfall = place.shortOf(synced);
    if (shortfall.isPresent()) {
      throw new IOException(shortfall.get());
    }
  }
}
