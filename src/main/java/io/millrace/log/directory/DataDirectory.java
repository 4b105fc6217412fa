package io.millrace.log.directory;

import io.millrace.log.Disk;
import io.millrace.log.DiskFullException;
import io.millrace.log.KeyHistoryFolder;
import io.millrace.log.KeyIndexFolder;
import io.millrace.log.LogTask;
import io.millrace.log.WriteAheadLog;
import io.millrace.log.journal.GenerationNumbers;
import io.millrace.log.journal.Generations;
import io.millrace.log.journal.JournalReplay;
import io.millrace.log.journal.JournaledDisk;
import io.millrace.log.journal.WalThreads;
import io.millrace.log.journal.WalWriter;
import io.millrace.model.PartitionId;
import io.millrace.model.StreamException;
import io.millrace.model.TimeSource;
import io.millrace.model.TopicPartition;
import io.millrace.model.system.SpareSpace;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A data directory, locked by this process.
 *
 * <p>Life cycle: {@link #open}; {@link #establish} if it has no identity yet; recovery of the logs
 * if {@link #previousStop} requires it; {@link #markRunning} before the first append; {@link
 * #checkpoint} periodically, before a log is truncated below its recovery point, and before a
 * raised log start offset is acknowledged; {@link #closeCleanly} after every log was closed without
 * damage, otherwise {@link #close}.
 *
 * <p>The running marker holds the boot id of the machine. It does not change until {@code
 * markRunning}: if a process dies during the recovery from a power loss, the next one still knows
 * that this recovery is needed. While a replica {@link #lacksCommitted lacks committed records},
 * and after a failed fsync, the marker holds no boot id, so that any stop of the process counts as
 * a power loss.
 *
 * <p>Threading: safe from any thread; every method that throws IOException blocks. After an
 * IOException of {@code checkpoint} the state of the disk is unknown, and its partitions go
 * offline.
 */
public final class DataDirectory implements Closeable {
  private static final Logger LOGGER = LoggerFactory.getLogger(DataDirectory.class);

  private final Disk disk;
  private final Path path;
  private final HostMachine machine;
  private final Closeable lock;
  private final PartitionDirectories partitions;
  private final PreviousStop previousStop;
  private final boolean areLogStartsExact;
  private final boolean hadMarker;
  private final ReserveFile reserve;
  private final Checkpoints checkpoints;
  private final KeptDirectories kept;
  private final Trash trash;
  private final KeyHistoryFolder keyHistory;
  private final SpareSpace spareSpace;
  private final FailedSyncs volume;
  private final JournaledDisk guarded;
  private final JournalReplay replay;
  private final WalThreads threads;
  private volatile @Nullable Generations journal;
  private volatile @Nullable WriteAheadLog writer;
  private final Set<PartitionId> lacking = new HashSet<>();
  private Optional<DirectoryIdentity> identity;
  private boolean running;

  private DataDirectory(
      Disk device, Path path, HostMachine machine, Closeable lock, WalThreads threads)
      throws IOException {
    this.volume = new FailedSyncs(device, path);
    Optional<PreviousStop> marked = RunningMarker.read(volume, path, machine.bootId());
    // Also without a marker, since a start writes some of them before it writes the marker.
    UnsyncedFiles.dropOwn(volume, path);
    this.threads = threads;
    this.guarded = new JournaledDisk(volume);
    this.trash = new Trash(guarded, path);
    this.keyHistory = new KeyHistoryFolder(volume, path, PartitionDirectory::parseId);
    this.spareSpace = () -> releaseJournal() || keyHistory.release() || trash.release();
    ReclaimingDisk reclaiming = new ReclaimingDisk(guarded, spareSpace, path);
    this.disk = reclaiming;
    this.path = path;
    this.machine = machine;
    this.lock = lock;
    this.identity = DirectoryIdentity.read(disk, path);
    this.partitions = PartitionDirectories.scan(disk, path);
    if (identity.isEmpty() && !partitions.present().isEmpty()) {
      throw new IOException(
          "it has partitions but no " + DirectoryIdentity.FILE + "; restore that file");
    }
    this.reserve = reclaiming.reserve();
    this.checkpoints = new Checkpoints(disk, path, partitions, reserve, identity.isPresent());
    this.kept = new KeptDirectories(disk, path, partitions, checkpoints);
    Optional<CheckpointFile.State> state = checkpoints.stateAtStart();
    this.replay = new JournalReplay(disk, path, new VersionMark(disk, path), threads.syncs());
    boolean wasInUse =
        state.filter(CheckpointFile.State::isInUse).isPresent() || replay.showsCrash();
    this.hadMarker = marked.isPresent();
    PreviousStop stop = marked.orElseGet(() -> withoutMarker(wasInUse));
    this.areLogStartsExact =
        marked.isEmpty() || (state.isPresent() && !RunningMarker.isOfEarlierRelease(disk, path));
    if (reserve.releaseIfDiskIsFull()) {
      LOGGER.warn(
          "the disk is full: starting with the space of {}", path.resolve(ReserveFile.NAME));
    }
    if (stop.needsRecovery()) {
      Map<PartitionId, Path> folders = partitions.paths();
      Set<Path> dropped = UnsyncedFiles.dropLogEnds(volume, folders, checkpoints, threads.syncs());
      // Recovery acts on the checkpoints, whose name the crashed process may not have synced.
      volume.syncDirectory(path);
      if (replay.isNeeded()) {
        replay.run(folders, dropped, checkpoints.journalGeneration());
      }
    }
    this.previousStop = volume.hadFailed() ? PreviousStop.MACHINE_LOST : stop;
  }

  private boolean releaseJournal() {
    return journal != null && journal.releaseSpace();
  }

  private PreviousStop withoutMarker(boolean wasInUse) {
    if (wasInUse) {
      LOGGER.warn(
          "{} is missing, or {} is stale: recovering as after a power loss",
          path.resolve(RunningMarker.FILE),
          path.resolve(CheckpointFile.NAME));
      return PreviousStop.MACHINE_LOST;
    }
    return identity.isPresent() ? PreviousStop.CLEAN : PreviousStop.NEVER_STARTED;
  }

  /**
   * Locks a data directory, reads its state and replays its journal. A missing directory is created
   * if its parent exists.
   *
   * @throws StreamException DATA_DIRECTORY_IN_USE if another process has locked it,
   *     DATA_DIRECTORY_INVALID if it cannot be used: missing, a file, not readable, not writable,
   *     of an unknown version
   */
  public static DataDirectory open(Disk disk, Path directory, HostMachine machine) {
    return open(disk, directory, machine, WalThreads.CALLER);
  }

  /** The same, with threads for the write-ahead log. */
  public static DataDirectory open(
      Disk disk, Path directory, HostMachine machine, WalThreads threads) {
    Path path = directory.toAbsolutePath().normalize();
    try {
      createIfMissing(disk, path);
      if (disk.list(path).isEmpty()) {
        syncName(disk, path);
      }
      Closeable lock = machine.lock(path);
      try {
        return new DataDirectory(disk, path, machine, lock, threads);
      } catch (IOException | RuntimeException e) {
        lock.close();
        throw e;
      }
    } catch (IOException e) {
      throw UnusableDirectory.because(path, e);
    }
  }

  private static void createIfMissing(Disk disk, Path path) throws IOException {
    Path parent = path.getParent();
    if (parent == null || disk.exists(path)) {
      return;
    }
    if (!disk.exists(parent)) {
      throw new IOException(
          "neither it nor its parent exists: %s; create the parent directory or mount its disk"
              .formatted(parent));
    }
    disk.createDirectories(path);
  }

  /** Whoever created the directory may not have synced its parent, which may be unreadable. */
  private static void syncName(Disk disk, Path path) {
    Path parent = path.getParent();
    try {
      if (parent != null) {
        disk.syncDirectory(parent);
      }
    } catch (IOException e) {
      LOGGER.warn(
          "cannot sync {}; run 'sync' if the data directory is new: {}", parent, e.toString());
    }
  }

  /**
   * Whether this is the name of a partition's directory; those being created or deleted have other
   * names.
   */
  public static boolean isPartitionName(String name) {
    return PartitionDirectory.parseName(name).isPresent();
  }

  public Path path() {
    return path;
  }

  /** The identity of the directory; empty before {@link #establish}. */
  public synchronized Optional<DirectoryIdentity> identity() {
    return identity;
  }

  /** Durably writes the identity of the directory, which its {@link NodeManifest} has recorded. */
  public synchronized void establish(DirectoryIdentity wanted) throws IOException {
    wanted.write(disk, path);
    identity = Optional.of(wanted);
  }

  /** Returns true if the previous process left its running marker. */
  public boolean hadMarker() {
    return hadMarker;
  }

  /** The way in which the previous process stopped. */
  public PreviousStop previousStop() {
    return previousStop;
  }

  /**
   * Whether the previous process left no segment deleted above a checkpointed log start offset.
   * Earlier releases promise that only at a clean stop.
   */
  public boolean areLogStartsExact() {
    return areLogStartsExact;
  }

  /**
   * Durably marks the directory as in use, before logs are written. Call this once recovery is
   * complete.
   *
   * @throws IllegalStateException if the directory has no identity
   */
  public synchronized void markRunning() throws IOException {
    if (identity.isEmpty()) {
      throw new IllegalStateException("the data directory has no identity yet");
    }
    running = true;
    writeMarker();
  }

  /** Durably marks the directory as in use, so that any stop counts as a power loss for now. */
  public synchronized void markUnclean() throws IOException {
    writeMarker(Optional.empty());
  }

  private void writeMarker() throws IOException {
    writeMarker(lacking.isEmpty() ? machine.bootId() : Optional.empty());
  }

  /**
   * The checkpoints repeat that there is a marker, so that its loss is noticed. They say so first,
   * since they also show which release wrote a marker whose content was not synced.
   */
  private void writeMarker(Optional<String> bootId) throws IOException {
    checkpoints.noteInUse(true);
    storeIfThereIsRoom();
    RunningMarker.write(disk, path, bootId);
    if (volume.hasFailed()) {
      volume.emptyMarker();
    }
  }

  private void storeIfThereIsRoom() throws IOException {
    try {
      checkpoints.store();
    } catch (DiskFullException e) {
      LOGGER.warn("cannot write checkpoints, will retry: cause={}", e.getMessage());
    }
  }

  /**
   * Durably records whether a replica in this directory has lost committed records and is fetching
   * them again. However the process ends, a node with such a replica restarts as after a power
   * loss, and so is in no in-sync replica set until it has caught up.
   */
  public synchronized void lacksCommitted(PartitionId id, boolean isSo) throws IOException {
    boolean changed = isSo ? lacking.add(id) : lacking.remove(id);
    if (changed && (isSo || (running && lacking.isEmpty()))) {
      writeMarker();
    }
  }

  /** Whether the partition has a directory. */
  public boolean hasPartition(PartitionId id) {
    return partitions.has(id);
  }

  /**
   * The partitions that have a directory; a copy, which takes time in proportion to their number.
   */
  public Map<PartitionId, PartitionDirectory> partitions() {
    return partitions.present();
  }

  public Optional<PartitionDirectory> partition(PartitionId id) {
    return partitions.get(id);
  }

  /** Reads which topic's directory has this name. */
  public Optional<PartitionDirectory> readPartition(TopicPartition name) throws IOException {
    return Optional.ofNullable(partitions.read(name));
  }

  /** Why the topic id in the directory of this name could not be read, if so. */
  public Optional<String> whyUnreadable(TopicPartition name) {
    return partitions.whyUnreadable(name);
  }

  /** Partition directories whose topic id cannot be read, by name, with the reason. */
  public Map<String, String> unreadablePartitions() {
    return partitions.unreadable();
  }

  /**
   * Durably creates the directory of a partition, or returns the existing one if it has this topic
   * id.
   *
   * @throws IOException also if an existing directory of this name has another or no readable topic
   *     id; it is not changed
   */
  public PartitionDirectory createPartition(PartitionId id, TopicPartition name)
      throws IOException {
    return partitions.create(id, name);
  }

  /** As {@link #createPartition}, but gives an unreadable directory of this name the topic id. */
  public PartitionDirectory claimPartition(PartitionId id, TopicPartition name) throws IOException {
    partitions.claim(id, name);
    return partitions.create(id, name);
  }

  /**
   * Lets a task move a partition's directory away; {@link #deletePartition} must follow.
   *
   * @param taking returns whether it has done so, which this returns too
   */
  public boolean handOverPartition(PartitionId id, LogTask<Boolean> taking) throws IOException {
    return partitions.handOver(id, taking);
  }

  /**
   * Deletes a partition: when it returns, the directory is durably removed from {@link
   * #partitions}; {@link #removeDeleted} frees the space. Readers that have its files open can
   * still read them.
   */
  public void deletePartition(PartitionId id) throws IOException {
    partitions.delete(id);
    checkpoints.forget(id);
    lacksCommitted(id, false);
  }

  /**
   * Deletes the files of deleted partitions, including those that earlier processes left. Their
   * checkpoints go first, since one without a directory tells of a loss; on a full disk, last.
   */
  public void removeDeleted() throws IOException {
    List<PartitionId> deleted = partitions.deleted();
    checkpoints.forgetDeleted(deleted);
    storeIfThereIsRoom();
    partitions.removeDeleted(deleted);
    if (!deleted.isEmpty()) {
      storeIfThereIsRoom();
    }
  }

  public Checkpoints checkpoints() {
    return checkpoints;
  }

  /** The records in {@code stray/} and {@code repair/}. */
  public KeptDirectories kept() {
    return kept;
  }

  /** The outcome of replaying the journal that the previous process left. */
  public JournalReplay replay() {
    return replay;
  }

  /**
   * Gives this process a journal, unless the former one is kept for a partition that lacks records.
   * Call it after {@link JournalReplay#finish}.
   *
   * @param maxBytes 0 for none
   * @param secret a random number
   */
  public void useJournal(int maxBytes, long secret, TimeSource time) {
    if (maxBytes > 0 && replay.gaps().isEmpty()) {
      long first = GenerationNumbers.firstAfter(checkpoints.journalGeneration(), secret);
      checkpoints.noteJournalGeneration(first);
      Generations created =
          new Generations(
              volume,
              path,
              new VersionMark(volume, path),
              maxBytes,
              first,
              checkpoints::noteJournalGeneration,
              time,
              threads);
      guarded.guard(created);
      journal = created;
      writer = new WalWriter(created);
    }
  }

  public Optional<WriteAheadLog> writeAheadLog() {
    return Optional.ofNullable(writer);
  }

  /** Lists the folder of the key indexes; blocks. */
  public KeyIndexFolder openKeyIndexes() {
    return new KeyIndexFolder(volume, path, PartitionDirectory::parseId);
  }

  public KeyHistoryFolder keyHistory() {
    return keyHistory;
  }

  /** The space that a full disk gets back: that of the journal, of indexes, of the trash. */
  public SpareSpace spareSpace() {
    return spareSpace;
  }

  public Trash trash() {
    return trash;
  }

  /** See {@link Generations#isErasureDue}. */
  public boolean isErasureDue() {
    return journal != null && journal.isErasureDue();
  }

  /** See {@link Generations#eraseVoidEntries}. */
  public void eraseVoidEntries() throws IOException {
    if (journal != null) {
      journal.eraseVoidEntries();
    }
  }

  /** As {@link Trash#purge}, and deletes the copies of records in this process's journal. */
  public List<TrashEntry> purge(Predicate<TrashEntry> isWanted) throws IOException {
    List<TrashEntry> purged = trash.purge(isWanted);
    if (journal != null) {
      journal.purge();
    }
    return purged;
  }

  /** The disk for all writes to this directory: if it is full, the trash gives up its space. */
  public Disk disk() {
    return disk;
  }

  public ReserveFile reserve() {
    return reserve;
  }

  /** The last checkpoint of a partition; {@link PartitionCheckpoint#NONE} if there is none. */
  public PartitionCheckpoint checkpointOf(PartitionId id) {
    return checkpoints.of(id).orElse(PartitionCheckpoint.NONE);
  }

  /** Why the checkpoint file could not be used; empty if it could. */
  public Optional<String> checkpointDamage() {
    return checkpoints.damage();
  }

  /**
   * Durably updates these checkpoints; those of other partitions are kept. A log start offset never
   * decreases; partitions that were deleted in the meantime are left out.
   */
  public void checkpoint(Map<PartitionId, PartitionCheckpoint> changed) throws IOException {
    changed.forEach(checkpoints::note);
    checkpoints.store();
  }

  /**
   * Closes the directory after a clean stop: every log was closed without damage, and these
   * checkpoints have their end offsets. Removes the running marker, unless a replica lacks
   * committed records or an fsync has failed, then releases the lock.
   */
  public void closeCleanly(Map<PartitionId, PartitionCheckpoint> last) throws IOException {
    last.forEach(checkpoints::note);
    if (journal != null) {
      journal.remove();
    }
    removeMarker();
    close();
  }

  private synchronized void removeMarker() throws IOException {
    boolean isClean = lacking.isEmpty() && !volume.hasFailed();
    if (isClean) {
      checkpoints.noteInUse(false);
    }
    checkpoints.store();
    if (isClean) {
      RunningMarker.remove(disk, path);
    }
  }

  /**
   * Releases the lock; if the directory is marked as running, the next process recovers the logs.
   */
  @Override
  public void close() throws IOException {
    try (lock) {
      if (journal != null) {
        journal.close();
      }
    }
  }
}
