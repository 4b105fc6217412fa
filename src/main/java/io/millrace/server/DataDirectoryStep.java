package io.millrace.server;

import io.millrace.log.Disk;
import io.millrace.log.directory.DataDirectory;
import io.millrace.log.directory.LocalMachine;
import io.millrace.log.directory.PreviousStop;
import io.millrace.model.PartitionId;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.image.ClusterImage;
import io.millrace.node.NodeDisk;
import io.millrace.node.NodeFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The start step of the data directory, which is opened first and closed last. The clean marker is
 * written only if every log was closed, which {@link ShardsStep} reports with {@link #allClosed}.
 */
final class DataDirectoryStep implements StartStep {
  private static final Logger LOG = LoggerFactory.getLogger(DataDirectoryStep.class);

  private final NodeDisk place;
  private @Nullable NodeFiles files;
  private @Nullable DataDirectory directory;
  private Set<PartitionId> foundAtStart = Set.of();
  private boolean allClosed;

  DataDirectoryStep(SettingValues settings) {
    this.place = NodeDisk.local(Path.of(settings.get(ServerSettings.DATA_DIR)));
  }

  @Override
  public String name() {
    return "data directory";
  }

  @Override
  public void start() throws IOException {
    directory = DataDirectory.open(place.disk(), place.path(), new LocalMachine());
    try {
      files = NodeFiles.open(place, directory);
    } catch (RuntimeException e) {
      directory.close();
      throw e;
    }
    foundAtStart = Set.copyOf(directory.partitions().keySet());
    LOG.info("data.dir={} previousStop={}", directory.path(), directory.previousStop());
  }

  /** The directory; available once this step is started. */
  DataDirectory directory() {
    return Objects.requireNonNull(directory, "the data directory is not open");
  }

  Disk disk() {
    return place.disk();
  }

  /** The manifest and what depends on it; available once this step is started. */
  NodeFiles files() {
    return Objects.requireNonNull(files, "the data directory is not open");
  }

  /**
   * Marks the directory as in use before the logs are recovered, because a node of a cluster takes
   * records as soon as one of its logs is open. After a machine failure it is not marked until
   * {@link #recovered}: a process that ends in between must register as unclean again.
   */
  void inUseBeforeRecovery() throws IOException {
    if (directory().previousStop() != PreviousStop.MACHINE_LOST) {
      directory().markRunning();
    }
  }

  /**
   * Called once all logs are recovered: deletes the partitions that are not in the metadata and
   * marks the directory as in use. Partitions that were not there at the start are kept, since
   * their topic may be newer than the image.
   */
  void recovered(ClusterImage image) throws IOException {
    for (PartitionId id : foundAtStart) {
      if (image.partition(id).isEmpty()) {
        LOG.info("partition={} belongs to no topic any more and is deleted", id);
        directory().deletePartition(id);
      }
    }
    directory().removeDeleted();
    directory().markRunning();
  }

  /** Called once every log is closed completely and checkpointed. */
  void allClosed() {
    allClosed = true;
  }

  @Override
  public void stop() throws IOException {
    try {
      files().close();
    } finally {
      closeDirectory();
    }
  }

  private void closeDirectory() throws IOException {
    if (allClosed) {
      directory().closeCleanly(Map.of());
    } else {
      LOG.warn("not everything was closed: the next start checks the logs");
      directory().close();
    }
  }
}
