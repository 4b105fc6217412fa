package io.millrace.server;

import io.millrace.diagnosis.VolatileVolume;
import io.millrace.log.Disk;
import io.millrace.log.PrivateDirectory;
import io.millrace.log.WatchedDisk;
import io.millrace.log.directory.DataDirectory;
import io.millrace.log.directory.LocalMachine;
import io.millrace.log.directory.TrashLimits;
import io.millrace.log.journal.ParallelSyncs;
import io.millrace.log.journal.WalThreads;
import io.millrace.metadata.file.NioMetadataDirectory;
import io.millrace.model.TimeSource;
import io.millrace.model.config.LogSettings;
import io.millrace.model.config.ServerSettings;
import io.millrace.model.config.SettingValues;
import io.millrace.model.system.SpareSpace;
import io.millrace.node.NodeDisk;
import io.millrace.node.NodeFiles;
import io.millrace.partition.storage.StoredPartitions;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The start step of the data directory, which is opened first and closed last. The clean marker is
 * written only if every log was closed, which {@link ShardsStep} reports with {@link #allClosed}.
 */
final class DataDirectoryStep implements StartStep {
  private static final Logger LOG = LoggerFactory.getLogger(DataDirectoryStep.class);

  /** The most segments that the write-ahead log syncs at once. */
  private static final int SYNC_THREADS = 32;

  private final ExecutorService owner = pool("log-wal", 1);
  private final ExecutorService upkeep = pool("log-wal-upkeep", 1);
  private final ExecutorService syncs = pool("log-release", SYNC_THREADS);
  private final NodeDisk place;
  private final WatchedDisk volume;
  private final long reserveBytes;
  private final int journalBytes;
  private final TrashLimits trashLimits;
  private @Nullable NodeFiles files;
  private @Nullable DataDirectory directory;
  private @Nullable StoredPartitions partitions;
  private String fileSystem = "";
  private boolean allClosed;

  /**
   * @param volumes returns the disk that has a data directory
   */
  DataDirectoryStep(SettingValues settings, Function<Path, Disk> volumes) {
    this.reserveBytes = settings.get(LogSettings.LOG_RESERVE_BYTES);
    this.journalBytes = settings.get(LogSettings.LOG_WRITE_JOURNAL_BYTES);
    this.trashLimits = TrashLimits.of(settings);
    this.place = NodeDisk.local(Path.of(settings.get(ServerSettings.DATA_DIR)));
    this.volume = new WatchedDisk(volumes.apply(place.path()), TimeSource.SYSTEM);
  }

  private static ExecutorService pool(String name, int threads) {
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            threads,
            threads,
            1,
            TimeUnit.MINUTES,
            new LinkedBlockingQueue<>(),
            new DefaultThreadFactory(name, true));
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }

  @Override
  public String name() {
    return "data directory";
  }

  @Override
  public void start() throws IOException {
    WalThreads threads = new WalThreads(owner, upkeep, new ParallelSyncs(syncs));
    directory = DataDirectory.open(volume, place.path(), new LocalMachine(), threads);
    PrivateDirectory.closeToOthers(place.path());
    SpareSpace spare = directory.spareSpace();
    directory.trash().configure(trashLimits, TimeSource.SYSTEM);
    NodeDisk reclaiming =
        new NodeDisk(
            disk(),
            place.path(),
            metadata -> NioMetadataDirectory.open(metadata, spare),
            place.inodes());
    try {
      files = NodeFiles.open(reclaiming, directory);
    } catch (RuntimeException e) {
      directory.close();
      throw e;
    }
    partitions = StoredPartitions.check(directory, disk(), reserveBytes);
    directory.useJournal(journalBytes, new SecureRandom().nextLong(), TimeSource.SYSTEM);
    NativeCodecs.load(disk(), directory.path());
    LOG.info("data.dir={} previousStop={}", directory.path(), directory.previousStop());
    checkFileSystem();
    if (directory.replay().restoredBytes() > 0) {
      LOG.info("restored records from the journal: bytes={}", directory.replay().restoredBytes());
    }
  }

  private void checkFileSystem() {
    try {
      fileSystem = Files.getFileStore(place.path()).type();
    } catch (IOException e) {
      LOG.info("the file system of the data directory is not known: {}", e.toString());
    }
    if (VolatileVolume.isVolatile(fileSystem)) {
      LOG.warn(
          "the data directory is on {}, where fsync has no effect: a reboot loses all data",
          fileSystem);
    }
  }

  /** The type of the directory's file system; empty if it is not known. */
  String fileSystem() {
    return fileSystem;
  }

  /** The directory; available once this step is started. */
  DataDirectory directory() {
    return Objects.requireNonNull(directory, "the data directory is not open");
  }

  Disk disk() {
    return directory().disk();
  }

  /** The disk below all layers of the directory. */
  WatchedDisk volume() {
    return volume;
  }

  /** Whether the disk takes names that differ in case for the same, as on macOS. */
  boolean ignoresCase() {
    return Files.exists(place.path().resolve(LocalMachine.LOCK_FILE.toUpperCase(Locale.ROOT)));
  }

  /** The manifest and what depends on it; available once this step is started. */
  NodeFiles files() {
    return Objects.requireNonNull(files, "the data directory is not open");
  }

  /** The partitions in the directory; available once this step is started. */
  StoredPartitions partitions() {
    return Objects.requireNonNull(partitions, "the data directory is not open");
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
    if (!allClosed) {
      LOG.warn("not everything was closed: the next start checks the logs");
    }
    try {
      partitions().close(allClosed);
    } finally {
      List.of(owner, upkeep, syncs).forEach(ExecutorService::shutdown);
    }
  }
}
