package io.millrace.log.segment;

import io.millrace.log.Disk;
import io.millrace.log.LogTask;
import io.millrace.log.TransientDiskException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The aborted index of a log: the transactions whose records a reader of committed data skips. Each
 * segment with markers of aborted transactions has a file {@code .txnindex} of {@link AbortedEntry
 * entries}; {@link AbortedTable} has the length of each.
 *
 * <p>Unlike the other indexes this one is no hint, since without an entry aborted records would be
 * shown. So an entry is written before its marker, and the entries that the table does not confirm
 * are rebuilt from the log. A log without aborted transactions has none of these files.
 *
 * <p>A transaction's entry outlives its records, and its marker outlives the entry: readers would
 * take an entry without its marker for one that hides the producer's next transactions, too.
 *
 * <p>At most the newest {@value #MAX_IN_MEMORY} entries are kept in memory.
 *
 * <p>Threading: the log's owner thread, or the task that has the log to itself; {@link Unsynced}
 * any thread.
 */
final class AbortedIndex {
  static final int MAX_IN_MEMORY = 4096;

  private final Disk disk;
  private final Path directory;
  private final TreeMap<Long, AbortedFile> files = new TreeMap<>(); // Those with entries.
  private final Set<AbortedFile> unsynced = new HashSet<>();
  private final Set<Long> tails = new HashSet<>();
  private boolean tableChanged;
  private AbortedTransactions newest = AbortedTransactions.NONE;
  private long memoryFrom; // All that ended at or after this offset are in memory.
  private long completeTo; // All that ended before this offset have an entry, if they need one.
  private AbortedLookup lookup = AbortedLookup.NONE;
  private OptionalLong damagedFrom = OptionalLong.empty();

  /** Creates the index of an empty log. */
  AbortedIndex(Disk disk, Path directory) {
    this.disk = disk;
    this.directory = directory;
  }

  /** Reads the index of a log. Blocking. */
  static AbortedIndex load(Disk disk, Path directory, PartitionFiles found) throws IOException {
    AbortedIndex index = new AbortedIndex(disk, directory);
    if (found.names().contains(AbortedTable.FILE_NAME) || !found.abortedIndexes().isEmpty()) {
      index.load(found);
    }
    return index;
  }

  private void load(PartitionFiles found) throws IOException {
    NavigableSet<Long> indexes = found.abortedIndexes();
    AbortedTable table;
    try {
      Path path = directory.resolve(AbortedTable.FILE_NAME);
      table = AbortedTable.parse(CheckedFile.read(disk, path, AbortedTable.MAX_FILE_BYTES));
    } catch (TransientDiskException e) {
      throw e;
    } catch (IOException e) {
      damaged(indexes.isEmpty() ? found.logs().first() : indexes.first());
      return;
    }
    for (long base : found.logs()) {
      AbortedFile file = file(base);
      AbortedTable.Row row = table.rows().get(base);
      if (row != null) {
        files.put(base, file);
        if (!indexes.contains(base) || !file.load(row, this::remember)) {
          files.remove(base);
          damaged(base);
          return;
        }
      }
      // Either a crash came before the flush, or the table is an older copy. The markers tell.
      OptionalLong unconfirmed =
          indexes.contains(base) ? file.firstUnconfirmedMarker() : OptionalLong.empty();
      if (unconfirmed.isPresent()) {
        rebuildFrom(unconfirmed.getAsLong());
        tails.add(base);
      }
    }
  }

  private void rebuildFrom(long offset) {
    damagedFrom = OptionalLong.of(Math.min(offset, damagedFrom.orElse(Long.MAX_VALUE)));
  }

  private void damaged(long fromBase) {
    SegmentLogger.LOG.info(
        "{}: rebuilding the index of aborted transactions from offset {} on", directory, fromBase);
    rebuildFrom(fromBase);
    tableChanged = true; // Also if no entry comes back.
  }

  private void remember(AbortedEntry entry) {
    newest = newest.with(entry);
    completeTo = entry.lastOffset() + 1;
    if (newest.size() > MAX_IN_MEMORY) {
      newest = newest.newest(MAX_IN_MEMORY / 2);
      memoryFrom = newest.firstMarkerOffset();
      updateLookup();
    } else {
      lookup = new AbortedLookup(lookup.older(), memoryFrom, newest);
    }
  }

  private void updateLookup() {
    lookup = new AbortedLookup(List.copyOf(files.headMap(memoryFrom).values()), memoryFrom, newest);
  }

  private AbortedFile file(long segmentBase) {
    return new AbortedFile(disk, directory, segmentBase);
  }

  /** The offset from which on the entries must be rebuilt; empty if all files are as expected. */
  OptionalLong damagedFrom() {
    return damagedFrom;
  }

  /** The present transactions. */
  AbortedLookup transactions() {
    return lookup;
  }

  /** Whether a segment has entries. */
  boolean has(long segmentBase) {
    return files.containsKey(segmentBase);
  }

  /**
   * Writes an entry, which counts only once it is {@link #add added}: a marker that cannot be
   * appended then leaves none.
   */
  void write(long segmentBase, AbortedEntry entry) throws IOException {
    AbortedFile known = files.get(segmentBase);
    (known == null ? file(segmentBase) : known).write(entry);
  }

  /** Adds the entry that was written last. */
  void add(long segmentBase, AbortedEntry entry) {
    AbortedFile file = files.computeIfAbsent(segmentBase, this::file);
    file.add(entry);
    remember(entry);
    unsynced.add(file);
    tableChanged = true;
  }

  /**
   * Applies a batch of the log to the producers and, if it aborts a transaction that the index does
   * not have yet, to the index.
   *
   * @param batch the header of a data batch, or a whole control batch
   */
  void replay(ByteBuffer batch, long segmentBase, ProducerState producers, long nowNanos)
      throws IOException {
    AbortedEntry aborted = producers.abortedBy(batch, 0);
    if (aborted != null && aborted.lastOffset() >= completeTo) {
      write(segmentBase, aborted);
      add(segmentBase, aborted);
    }
    producers.appended(batch, 0, nowNanos);
  }

  /**
   * Removes the entries of markers at or after this offset; {@link #cutTails} removes them from the
   * files, once the table is durable.
   */
  void truncateTo(long offset) throws IOException {
    if (completeTo <= offset) {
      return;
    }
    Map.Entry<Long, AbortedFile> partly = files.lowerEntry(offset);
    if (partly != null) {
      AbortedFile file = partly.getValue();
      file.count(file.entries(entry -> entry.lastOffset() < offset));
      tails.add(partly.getKey());
    }
    tails.addAll(files.tailMap(offset).keySet());
    files.tailMap(offset).clear();
    completeTo = offset;
    memoryFrom = Math.min(memoryFrom, offset);
    newest = newest.endedBefore(offset);
    onRemoved();
  }

  private void onRemoved() {
    files.values().removeIf(AbortedFile::isEmpty);
    tableChanged = true;
    updateLookup();
  }

  /**
   * Removes transactions of which only the marker is left, in closed segments. The task changes the
   * files, its result the index. If the machine stops before the next flush, the entries of these
   * segments are rebuilt from the log.
   */
  LogTask<Runnable> remove(Set<Long> markerOffsets) {
    Set<AbortedFile> changed = new HashSet<>();
    for (long marker : markerOffsets) {
      Map.Entry<Long, AbortedFile> segment = files.floorEntry(marker);
      if (segment != null) {
        changed.add(segment.getValue());
      }
    }
    return () -> {
      Map<AbortedFile, ByteBuffer> left = new HashMap<>();
      for (AbortedFile file : changed) {
        ByteBuffer entries = file.entries(entry -> !markerOffsets.contains(entry.lastOffset()));
        file.replace(entries);
        left.put(file, entries);
      }
      return () -> {
        left.forEach(AbortedFile::count);
        newest = newest.without(markerOffsets);
        onRemoved();
      };
    };
  }

  /** Removes what the files have behind their entries since a truncation. */
  void cutTails() throws IOException {
    for (long base : tails) {
      files.getOrDefault(base, file(base)).cutTail();
    }
    tails.clear();
  }

  /** Forgets the segments before this one, whose files are deleted with them. */
  void startAt(long firstBase) {
    if (!files.isEmpty()) {
      files.headMap(firstBase).clear();
      newest = newest.endedFrom(firstBase);
      updateLookup();
    }
  }

  /** The changes to sync before the log's end is durable; null if there are none. */
  @Nullable Unsynced takeUnsynced() {
    if (!tableChanged) {
      return null;
    }
    Map<Long, AbortedTable.Row> rows = new TreeMap<>();
    files.forEach((base, file) -> rows.put(base, file.row()));
    Unsynced taken = new Unsynced(List.copyOf(unsynced), new AbortedTable(rows));
    unsynced.clear();
    tableChanged = false;
    return taken;
  }

  boolean isUnsynced() {
    return tableChanged;
  }

  /** The index at one moment, with the segments that have changed before. */
  final class Unsynced {
    private final List<AbortedFile> changed;
    private final AbortedTable table;

    private Unsynced(List<AbortedFile> changed, AbortedTable table) {
      this.changed = changed;
      this.table = table;
    }

    /** Makes the index durable, once the directory is synced. Blocking. */
    void sync() throws IOException {
      for (AbortedFile file : changed) {
        file.sync();
      }
      CheckedFile.replace(disk, directory.resolve(AbortedTable.FILE_NAME), table.toFile());
    }

    /** Returns the changes to the index, since they could not be synced. */
    void retry() {
      unsynced.addAll(changed);
      tableChanged = true;
    }
  }
}
