package io.millrace.log.directory;

import io.millrace.log.AtomicFile;
import io.millrace.log.Disk;
import io.millrace.log.DiskFullException;
import io.millrace.model.PartitionId;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The last checkpoint of each partition in a data directory, kept in a {@link CheckpointFile}. An
 * entry proves that the node had the partition, so it stays when the partition's directory is
 * missing, and goes only when that directory is deleted or set aside on purpose.
 *
 * <p>Threading: safe from any thread. Only methods that throw IOException block; one write stores
 * the changes of all threads that wait for it.
 */
public final class Checkpoints {
  private static final Logger LOGGER = LoggerFactory.getLogger(Checkpoints.class);

  private final Disk disk;
  private final Path file;
  private final PartitionDirectories partitions;
  private final ReserveFile reserve;
  private final Object writing = new Object();
  private final Map<PartitionId, PartitionCheckpoint> last = new LinkedHashMap<>();
  private final ReplicaMarks marks = ReplicaMarks.none();
  private final Set<PartitionId> tailsAtStart = new HashSet<>();

  /** The version that ends a partition's mark as synced, until it is known to be stored. */
  private final Map<PartitionId, Long> syncedUntil = new HashMap<>();

  private final Optional<String> damage;
  private final Optional<CheckpointFile.State> found;
  private final boolean wasIncomplete;
  private boolean isIncomplete;
  private boolean isInUse;
  private OptionalLong journalGeneration;
  private long version;
  private long versionOfStarts;
  private volatile long storedVersion;

  /**
   * Reads the file.
   *
   * @param isExpected whether the directory was used before, so that a missing file is a lost one
   */
  Checkpoints(
      Disk disk,
      Path directory,
      PartitionDirectories partitions,
      ReserveFile reserve,
      boolean isExpected)
      throws IOException {
    this.disk = disk;
    this.file = directory.resolve(CheckpointFile.NAME);
    this.partitions = partitions;
    this.reserve = reserve;
    boolean exists = disk.exists(file);
    Optional<CheckpointFile.State> state = Optional.empty();
    Optional<String> wrong = Optional.empty();
    if (exists) {
      byte[] bytes = AtomicFile.read(disk, file, CheckpointFile.MAX_BYTES);
      try {
        CheckpointFile.Content content = CheckpointFile.decodeWithState(bytes);
        last.putAll(content.checkpoints());
        state = content.state();
        marks.synced().addAll(content.marks().synced());
        tailsAtStart.addAll(content.marks().unacknowledgedTails());
      } catch (IOException e) {
        wrong = Optional.of(String.valueOf(e.getMessage()));
      }
    } else if (!partitions.present().isEmpty()) {
      wrong = Optional.of("it is missing");
    }
    wrong.ifPresent(
        what ->
            LOGGER.error(
                "{} cannot be used: every log is checked from its start, and records that were"
                    + " deleted by offset may reappear: {}",
                file,
                what));
    this.damage = wrong;
    this.found = state;
    this.wasIncomplete =
        wrong.isPresent()
            || (isExpected && !exists)
            || state.filter(CheckpointFile.State::isIncomplete).isPresent();
    this.isIncomplete = wasIncomplete;
    this.isInUse = state.filter(CheckpointFile.State::isInUse).isPresent();
    this.journalGeneration =
        state.map(CheckpointFile.State::journalGeneration).orElse(OptionalLong.empty());
    forgetDeleted(partitions.deleted());
  }

  /** Why the file could not be used; empty if it could. */
  Optional<String> damage() {
    return damage;
  }

  /** The state in the file at the start; empty if an earlier release wrote it. */
  Optional<CheckpointFile.State> stateAtStart() {
    return found;
  }

  /**
   * Whether entries had been lost at the start, so that a partition without one is not a new one.
   */
  public boolean wasIncomplete() {
    return wasIncomplete;
  }

  public synchronized Optional<PartitionCheckpoint> of(PartitionId id) {
    return Optional.ofNullable(last.get(id));
  }

  /** The partitions that have an entry; a copy. */
  public synchronized Set<PartitionId> partitions() {
    return new LinkedHashSet<>(last.keySet());
  }

  /** Sets the entry of a partition that has a directory; a log start offset never decreases. */
  public synchronized void note(PartitionId id, PartitionCheckpoint next) {
    if (partitions.has(id)) {
      long start = Math.max(next.logStartOffset(), startOf(id));
      put(id, new PartitionCheckpoint(next.recoveryPoint(), next.highWatermark(), start));
    }
  }

  /** Raises a log start offset; {@link #storeStarts} makes it durable. */
  public synchronized void noteStart(PartitionId id, long logStartOffset) {
    if (logStartOffset > startOf(id)) {
      PartitionCheckpoint old = last.getOrDefault(id, PartitionCheckpoint.NONE);
      note(id, new PartitionCheckpoint(old.recoveryPoint(), old.highWatermark(), logStartOffset));
    }
  }

  /** Lowers the start offset of a log that has durably got earlier records. */
  public synchronized void lowerStart(PartitionId id, long logStartOffset) {
    PartitionCheckpoint old = last.get(id);
    if (old != null && logStartOffset < old.logStartOffset()) {
      put(id, new PartitionCheckpoint(old.recoveryPoint(), old.highWatermark(), logStartOffset));
    }
  }

  private long startOf(PartitionId id) {
    return last.getOrDefault(id, PartitionCheckpoint.NONE).logStartOffset();
  }

  /** Sets the entry of a partition whose directory is about to return. */
  synchronized void put(PartitionId id, PartitionCheckpoint next) {
    boolean isNewStart = next.logStartOffset() != startOf(id);
    if (!next.equals(last.put(id, next))) {
      version++;
      versionOfStarts = isNewStart ? version : versionOfStarts;
    }
  }

  /** Removes the entry of a partition that the node no longer has. */
  public synchronized void forget(PartitionId id) {
    noteSynced(id, false);
    takeUnacknowledgedTail(id);
    if (last.remove(id) != null) {
      version++;
    }
  }

  /** Removes the entries of partitions that are marked as deleted and were not created again. */
  synchronized void forgetDeleted(List<PartitionId> deleted) {
    deleted.stream().filter(id -> !partitions.has(id)).forEach(this::forget);
  }

  /** The replicas that are marked as synced; a copy. */
  public synchronized Set<PartitionId> synced() {
    return new LinkedHashSet<>(marks.synced());
  }

  /** Sets or removes a replica's mark as synced; returns whether that is a change. */
  public synchronized boolean noteSynced(PartitionId id, boolean isSo) {
    boolean isChanged = isSo ? marks.synced().add(id) : marks.synced().remove(id);
    if (isChanged) {
      version++;
      if (!isSo) {
        syncedUntil.put(id, version);
      }
    }
    return isChanged;
  }

  /** Returns true if a start after a power loss could find the replica marked as synced. */
  public synchronized boolean mayBeMarkedSynced(PartitionId id) {
    return marks.synced().contains(id) || syncedUntil.containsKey(id);
  }

  /** Marks a closing log whose records above the high watermark were never acknowledged. */
  public synchronized void noteUnacknowledgedTail(PartitionId id) {
    if (marks.unacknowledgedTails().add(id)) {
      version++;
    }
  }

  /** Removes that mark; returns whether the previous process had left it. */
  public synchronized boolean takeUnacknowledgedTail(PartitionId id) {
    if (marks.unacknowledgedTails().remove(id)) {
      version++;
    }
    return tailsAtStart.remove(id);
  }

  /** Sets whether a process may have unsynced writes, which the running marker says as well. */
  synchronized void noteInUse(boolean isSo) {
    if (isSo || isInUse) {
      isInUse = isSo;
      version++;
    }
  }

  /** The generation of the journal before which all are void; empty if there never was one. */
  synchronized OptionalLong journalGeneration() {
    return journalGeneration;
  }

  synchronized void noteJournalGeneration(long first) {
    journalGeneration = OptionalLong.of(first);
    version++;
  }

  /** Makes all changes durable. */
  public void store() throws IOException {
    storeUpTo(versions().all());
  }

  /** Makes all log start offsets durable. */
  public void storeStarts() throws IOException {
    storeUpTo(versions().starts());
  }

  private record Versions(long all, long starts) {}

  private synchronized Versions versions() {
    return new Versions(version, versionOfStarts);
  }

  private void storeUpTo(long wanted) throws IOException {
    if (storedVersion >= wanted) {
      return;
    }
    synchronized (writing) {
      if (storedVersion < wanted) {
        long stored = versions().all(); // The bytes are at least as new.
        write(encode());
        storedVersion = stored;
        forgetEndedMarks(stored);
      }
    }
  }

  private synchronized void forgetEndedMarks(long stored) {
    syncedUntil.values().removeIf(until -> until <= stored);
  }

  private synchronized byte[] encode() {
    isIncomplete = isIncomplete && !last.keySet().containsAll(partitions.present().keySet());
    return CheckpointFile.encode(
        marks.addedTo(last), new CheckpointFile.State(isInUse, isIncomplete, journalGeneration));
  }

  private void write(byte[] bytes) throws IOException {
    try {
      AtomicFile.replace(disk, file, bytes);
    } catch (DiskFullException e) {
      reserve.release(bytes.length);
      AtomicFile.replace(disk, file, bytes);
    }
    reserve.refill();
  }
}
