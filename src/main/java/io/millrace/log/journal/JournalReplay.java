package io.millrace.log.journal;

import io.millrace.log.AtomicFile;
import io.millrace.log.Disk;
import io.millrace.log.DiskFile;
import io.millrace.log.DiskFullException;
import io.millrace.log.TransientDiskException;
import io.millrace.log.journal.JournalFormat.Entry;
import io.millrace.log.journal.JournalState.Stage;
import io.millrace.log.segment.SegmentFiles;
import io.millrace.model.PartitionId;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The replay of the journal that an earlier process left: writes its entries into their segments
 * again, before any log is judged. It can be repeated. A partition that it cannot complete has a
 * {@link Gap}. The journal stays for such partitions, until the files are back or the loss is
 * {@link #settle settled}.
 *
 * <p>Threading: safe from any thread; blocking.
 */
public final class JournalReplay {

  private final Disk disk;
  private final Path directory;
  private final JournalMark mark;
  private final ParallelSyncs syncs;
  private final Map<PartitionId, Gap> gaps = new LinkedHashMap<>();
  private final Map<PartitionId, Long> ends = new LinkedHashMap<>();
  private final Map<Path, PartitionId> written = new LinkedHashMap<>();
  private final Set<Path> dropped = new HashSet<>();
  private JournalState state = new JournalState(0, 0, Stage.IN_USE, Set.of());
  private @Nullable String damage;
  private ReplayLimit limit = new ReplayLimit(0, Set.of());
  private boolean isStateInDoubt;

  /** Whether the limit lists the partitions of another journal; that list must not grow. */
  private boolean isListInDoubt;

  private long restoredBytes;

  /**
   * The finding that a partition may lack acknowledged records.
   *
   * @param endOffset the highest that the journal is known to have had; 0 if none is
   * @param isUnwritten whether the journal has the records, and the disk did not take them
   */
  public record Gap(String what, long endOffset, boolean isUnwritten) {}

  public JournalReplay(Disk disk, Path directory, JournalMark mark, ParallelSyncs syncs) {
    this.disk = disk;
    this.directory = directory;
    this.mark = mark;
    this.syncs = syncs;
  }

  /**
   * Whether the directory has a journal, or should have one. Files without both its mark and its
   * limit are copies of a former one.
   */
  public boolean isNeeded() throws IOException {
    return mark.isSet()
        || (disk.exists(directory.resolve(JournalState.FILE))
            && disk.exists(directory.resolve(ReplayLimit.FILE)));
  }

  /** Whether both the mark and the state say that the last process did not stop cleanly. */
  public boolean showsCrash() throws IOException {
    return mark.isSet() && disk.exists(directory.resolve(JournalState.FILE));
  }

  /**
   * Completes and syncs the segments, and changes no other file. It never relies on the page cache,
   * which a volume can lose while its machine runs on.
   *
   * @param folders the directories of the partitions
   * @param uncached the files that need no {@link Disk#dropCache} any more
   * @param checkpointed the generation before which the checkpoints know all as void
   */
  public synchronized void run(
      Map<PartitionId, Path> folders, Set<Path> uncached, OptionalLong checkpointed)
      throws IOException {
    dropped.addAll(uncached);
    Path statePath = directory.resolve(JournalState.FILE);
    try {
      state = JournalState.read(disk, directory);
      damage = state.stage() == Stage.LOST ? statePath + " was lost" : null;
    } catch (IOException e) {
      state = new JournalState(0, 0, Stage.LOST, folders.keySet());
      damage = describe(statePath, e);
    }
    applyLimit(checkpointed);
    for (int i = 0; i < state.generations(); i++) {
      replay(state.first() + i, folders);
    }
    if (state.stage() == Stage.IN_USE) {
      // An older copy of the state lacks the partitions that have come since.
      Set<PartitionId> all = new LinkedHashSet<>(state.partitions());
      all.addAll(isStateInDoubt ? folders.keySet() : ends.keySet());
      state = new JournalState(state.first(), state.generations(), Stage.IN_USE, all);
    }
    for (Map.Entry<Path, IOException> failed : syncs.run(written.keySet(), this::sync).entrySet()) {
      Path segment = failed.getKey();
      noteUnwritten(Objects.requireNonNull(written.get(segment)), segment, failed.getValue());
    }
    dropped.clear();
    if (damage != null) {
      for (PartitionId id : state.partitions()) {
        if (folders.containsKey(id)) {
          gaps.put(id, new Gap(damage, 0, false));
        }
      }
    }
    gaps.replaceAll((id, gap) -> new Gap(gap.what(), ends.getOrDefault(id, 0L), gap.isUnwritten()));
  }

  private void sync(Path segment) throws IOException {
    try (DiskFile file = disk.open(segment, true)) {
      file.sync();
    }
  }

  private void applyLimit(OptionalLong checkpointed) throws IOException {
    limit =
        ReplayLimit.read(disk, directory)
            .orElse(new ReplayLimit(state.first(), Set.of()))
            .atLeast(checkpointed);
    Set<PartitionId> kept = new LinkedHashSet<>(limit.partitions());
    if (damage == null && !limit.allows(state.first() + state.generations())) {
      onOlderCopy();
      isListInDoubt = !kept.isEmpty();
      if (state.stage() == Stage.INCOMPLETE && isListInDoubt) {
        kept.addAll(state.partitions());
        state = keptFor(kept);
      } else {
        state =
            new JournalState(state.first(), state.generations(), Stage.IN_USE, state.partitions());
      }
    } else if (!kept.isEmpty()) {
      // The other partitions have been in use since an earlier replay.
      if (state.stage() == Stage.INCOMPLETE) {
        kept.retainAll(state.partitions());
      }
      state = keptFor(kept);
    }
  }

  private static String describe(Path file, IOException cause) throws TransientDiskException {
    if (cause instanceof TransientDiskException shortage) {
      throw shortage;
    }
    return cause instanceof NoSuchFileException
        ? file + " is missing"
        : file + " cannot be used (" + cause.getMessage() + ")";
  }

  private void replay(long generation, Map<PartitionId, Path> folders) throws IOException {
    Path path = JournalFormat.file(directory, generation);
    try (DiskFile file = disk.open(path, false)) {
      disk.dropCache(path);
      if (limit.allows(generation)) {
        JournalFormat.read(file, generation, entry -> apply(entry, folders.get(entry.partition())));
      } else if (file.size() != JournalFormat.FILE_HEADER_BYTES) {
        onOlderCopy();
      }
    } catch (DiskFullException e) {
      throw new DiskFullException(
          ("the disk is too full to replay the write-ahead log; free up to %d MiB, but keep"
                  + " write-journal.*, which has acknowledged records")
              .formatted(((2 * AtomicFile.sizeBytes(disk, path)) >> 20) + 1),
          e);
    } catch (IOException e) {
      damage = describe(path, e);
      isStateInDoubt |=
          !limit.allows(generation) || e instanceof JournalFormat.OtherGenerationException;
    }
  }

  private void onOlderCopy() {
    damage =
        "%s is stale (if %s is the older one, delete that)"
            .formatted(directory.resolve(JournalState.FILE), directory.resolve(ReplayLimit.FILE));
    isStateInDoubt = true;
  }

  private void apply(Entry entry, @Nullable Path folder) throws TransientDiskException {
    PartitionId id = entry.partition();
    if (state.stage() != Stage.IN_USE && !state.partitions().contains(id)) {
      return;
    }
    ends.merge(id, entry.endOffset(), Math::max);
    if (folder == null) {
      noteGap(id, "the directory of partition " + id + " is missing");
      return;
    }
    Path path = SegmentFiles.log(folder, entry.segment());
    try {
      if (!written.containsKey(path) && !disk.exists(path)) {
        throw new NoSuchFileException(path.toString());
      }
      if (dropped.add(path)) {
        disk.dropCache(path);
      }
      try (DiskFile file = disk.open(path, true)) {
        long size = file.size();
        if (size < entry.position()) {
          noteGap(id, path + " cannot be used (it is truncated or stale)");
          return;
        }
        restoredBytes += Math.max(0, entry.position() - size + entry.batches().remaining());
        file.write(entry.batches(), entry.position());
        written.put(path, id);
      }
    } catch (NoSuchFileException e) {
      noteGap(id, describe(path, e));
    } catch (IOException e) {
      noteUnwritten(id, path, e);
    }
  }

  private void noteUnwritten(PartitionId id, Path segment, IOException cause)
      throws TransientDiskException {
    gaps.putIfAbsent(id, new Gap(describe(segment, cause), 0, true));
  }

  private void noteGap(PartitionId id, String what) {
    gaps.putIfAbsent(id, new Gap(what, 0, false));
  }

  /**
   * Keeps the journal for a log that lacks records which it may have had. The loss of its last
   * blocks looks like a torn write, and only the log's checkpoint shows it.
   *
   * @param what the finding in the log's own files
   * @param toOffset the end of the missing records
   */
  public synchronized void onRecordsMissing(PartitionId id, String what, long toOffset) {
    if (state.partitions().contains(id) && ends.getOrDefault(id, 0L) < toOffset) {
      noteGap(
          id,
          "%s (or %s or %s has lost its last entries)"
              .formatted(what, JournalFormat.file(directory, 0), JournalFormat.file(directory, 1)));
    }
  }

  /** The number of bytes by which segments have grown. */
  public synchronized long restoredBytes() {
    return restoredBytes;
  }

  /** The partitions that may lack records; a copy. */
  public synchronized Map<PartitionId, Gap> gaps() {
    return new LinkedHashMap<>(gaps);
  }

  /** Durably makes the entries of all complete partitions void; call it before logs are opened. */
  public synchronized void finish() throws IOException {
    keepFor(gaps.keySet());
  }

  /** Durably gives up the entries of a partition whose loss is accepted or repaired. */
  public synchronized void settle(PartitionId id) throws IOException {
    if (gaps.containsKey(id)) {
      if (isListInDoubt) {
        limit = limit.beyond();
        isListInDoubt = false;
      }
      Set<PartitionId> rest = new LinkedHashSet<>(gaps.keySet());
      rest.remove(id);
      keepFor(rest);
      gaps.remove(id);
    }
  }

  private JournalState keptFor(Set<PartitionId> partitions) {
    Stage stage = state.stage() == Stage.LOST ? Stage.LOST : Stage.INCOMPLETE;
    return new JournalState(state.first(), state.generations(), stage, partitions);
  }

  private void keepFor(Set<PartitionId> partitions) throws IOException {
    if (!partitions.isEmpty()) {
      if (!isListInDoubt) {
        new ReplayLimit(limit.first(), partitions).write(disk, directory);
      }
      keptFor(partitions).write(disk, directory);
      mark.set(true);
    } else if (mark.isSet() || JournalState.hasFiles(disk, directory)) {
      JournalState.remove(disk, directory, mark);
    }
  }
}
