package io.millrace.log.keys;

import io.millrace.log.LogTask;
import io.millrace.log.PartitionLog;
import io.millrace.log.Workers;
import io.millrace.log.keys.KeyCoverage.Horizon;
import io.millrace.model.KeyPage;
import io.millrace.model.PartitionId;
import io.millrace.model.TimeSource;
import io.millrace.model.status.KeyIndexStatus.UnreadBatch;
import io.millrace.record.Erasure;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The latest {@link KeyVersion} of each key in a log: a log-structured merge tree whose write-ahead
 * log is the log itself. New keys go to memory, and from there to sorted files.
 *
 * <pre>
 *   log start                                                       end offset
 *   |-- oldest file --|-- ... --|-- newest file --|-- being saved --|-- recent --|
 * </pre>
 *
 * <p>Threading: the log's owner thread; the tasks that it returns run on a pool.
 */
public final class KeyStore {
  /** A restart reads about so much of a busy log. */
  private static final long MAX_UNSAVED_LOG_BYTES = 32 << 20;

  /** A smaller log is read quickly enough without files. */
  private static final long SMALL_LOG_BYTES = 1 << 20;

  private static final long MAX_UNSAVED_NANOS = TimeUnit.SECONDS.toNanos(30);

  private final NodeKeyIndexes node;
  private final PartitionLog log;
  private final TimeSource time;
  private final Owner owner;
  private final KeyFiles files;
  private final KeyHashes hashes = new KeyHashes();
  private final List<KeyRecall> recalls = new ArrayList<>();
  private RecentKeys recent = new RecentKeys();
  private @Nullable RecentKeys saving;
  private Optional<UnreadBatch> lastUnread = Optional.empty();
  private long witnessOffset;
  private long recentOffset;
  private long endOffset;
  private long recentLogBytes;
  private long recentSinceNanos;
  private long countedBytes;
  private boolean isLoaded;

  /** The index that has a store. */
  public interface Owner {
    /** False while the log is being truncated, or is offline. */
    boolean canReadLog();

    /** How long a tombstone is kept after the log was compacted beyond it. */
    long tombstoneMs();

    /** Called after each task on the files, which may have ended a wait. */
    void onFilesChanged();

    /** Called when a file cannot be read; the store is to be replaced by one without it. */
    void onCorrupt(Path file, String cause);
  }

  /**
   * @param reads for reads of the log
   * @param workers for the files; one thread for the node, which runs tasks in their order
   */
  public KeyStore(
      NodeKeyIndexes node,
      PartitionId id,
      PartitionLog log,
      Workers reads,
      Workers workers,
      TimeSource time,
      Owner owner) {
    this.node = node;
    this.log = log;
    this.time = time;
    this.owner = owner;
    this.files = new KeyFiles(node, id, log, reads, workers, time, owner);
    this.isLoaded = !node.folder().isUsedBy(id);
    this.endOffset = log.startOffset();
    this.recentOffset = endOffset;
    node.memory().addIndexes(1);
  }

  /** Whether it knows its files. Before that it must not be given or asked anything. */
  public boolean isLoaded() {
    return isLoaded;
  }

  /** Begins to load the files; to be called until it {@link #isLoaded}. */
  public void load(Set<Path> corrupt) {
    files.load(
        corrupt,
        () -> {
          isLoaded = true;
          for (KeyFile file : files.all()) {
            hashes.addDistance(file.coverage().hashDivisor());
            witnessOffset = file.coverage().witness().endOffset();
          }
          endOffset = files.all().isEmpty() ? log.startOffset() : savedEndOffset();
          recentOffset = endOffset;
        });
  }

  /** The offset below which it has the keys of all records that it can read. */
  public long endOffset() {
    return Math.max(endOffset, log.startOffset());
  }

  private long savedEndOffset() {
    List<KeyFile> all = files.all();
    return all.isEmpty() ? 0 : all.get(all.size() - 1).coverage().endOffset();
  }

  /**
   * The offset below which tombstones may be removed from the log. After a restart, a file would
   * give the record before a tombstone as the latest if neither had the tombstone.
   */
  public long compactionLimit() {
    return files.all().isEmpty() && saving == null ? endOffset : savedEndOffset();
  }

  /** Whether it has memory for another block. If not, it has once a file is written. */
  public boolean hasRoom() {
    return saving == null
        || !(files.saveFailure().isPresent()
            ? node.memory().isExhausted(countedBytes)
            : node.memory().isDue(recent.sizeBytes()));
  }

  /** Whether it has no room, and cannot write a file. */
  public boolean isFull() {
    return files.saveFailure().isPresent() && !hasRoom();
  }

  /** Whether it is still right after the log was truncated at this offset. */
  public boolean survivesTruncation(long offset) {
    return isLoaded && offset >= Math.max(endOffset, witnessOffset);
  }

  /**
   * Adds the block that was read from its end offset.
   *
   * @param highWatermark the markers on which the block depends are below it
   */
  public void add(KeyBlock block, long highWatermark) {
    if (recentLogBytes == 0) {
      recentSinceNanos = time.monotonicNanos();
    }
    recent.addAll(block);
    recalls.forEach(recall -> recall.onIndexed(recent));
    hashes.addAll(block.hashes());
    lastUnread = block.unreadBatch().or(() -> lastUnread);
    endOffset = block.endOffset();
    witnessOffset =
        Math.max(Math.max(witnessOffset, endOffset), block.dependsOnMarkers() ? highWatermark : 0);
    recentLogBytes += block.logBytes();
    maintain();
  }

  /** Follows the log's start offset, and starts what is due for the files. */
  public void maintain() {
    if (!isLoaded) {
      return;
    }
    recent = recent.from(log.startOffset());
    count();
    if (saving == null && endOffset > Math.max(recentOffset, log.startOffset()) && isSaveDue()) {
      save();
    }
    files.work();
  }

  private boolean isSaveDue() {
    boolean isOld = time.monotonicNanos() - recentSinceNanos >= MAX_UNSAVED_NANOS;
    return node.memory().isDue(recent.sizeBytes())
        || recentLogBytes >= MAX_UNSAVED_LOG_BYTES
        || (isOld && (recentLogBytes >= SMALL_LOG_BYTES || hasFiles()));
  }

  private void save() {
    long from = Math.max(recentOffset, log.startOffset());
    long end = endOffset;
    int divisor = hashes.divisor();
    long unreadEnd = lastUnread.map(UnreadBatch::nextOffset).filter(at -> at > from).orElse(0L);
    files.save(
        new KeyFiles.Save(
            recent.list(),
            witnessOffset,
            witness -> new KeyCoverage(from, end, witness, divisor, unreadEnd, Horizon.NONE),
            () -> {
              saving = null;
              maintain();
            }));
    saving = recent;
    recent = new RecentKeys();
    recentOffset = endOffset;
    recentLogBytes = 0;
  }

  private void count() {
    long sizeBytes = recent.sizeBytes() + (saving == null ? 0 : saving.sizeBytes());
    if (sizeBytes != countedBytes) {
      node.memory().addRecent(sizeBytes - countedBytes);
      countedBytes = sizeBytes;
      node.trimCache();
    }
  }

  /** A key's version if that is not in a file; otherwise unknown. */
  public long recentVersion(IndexKey key) {
    long version = recent.get(key);
    if (version == KeyVersion.NONE && saving != null) {
      version = saving.get(key);
    }
    return version == KeyVersion.NONE && hasFiles() ? KeyVersion.UNKNOWN : version;
  }

  /** A key's version as far as memory has it. It may be below the log start offset. */
  public long cachedVersion(IndexKey key) {
    long version = recentVersion(key);
    for (int i = 0; version == KeyVersion.UNKNOWN && i < recalls.size(); i++) {
      version = recalls.get(i).versionOf(key);
    }
    return version == KeyVersion.UNKNOWN ? snapshot(List.of()).cachedVersion(key) : version;
  }

  /**
   * The task that replaces the unknown among these versions, as of now, and returns them. Its
   * failure goes to {@link #onFailed}.
   */
  public LogTask<long[]> lookup(List<IndexKey> keys, long[] versions) {
    KeySnapshot snapshot = snapshot(List.of());
    return () -> snapshot.complete(keys, versions);
  }

  /**
   * The task that lists keys with a value, as of now, without those of committed erasures. Its
   * failure goes to {@link #onFailed}.
   */
  public LogTask<KeyPage> listing(KeyRange range, int limit, long highWatermark) {
    List<KeyList> lists = new ArrayList<>(List.of(recent.list().snapshot()));
    if (saving != null) {
      lists.add(saving.list());
    }
    KeySnapshot snapshot = snapshot(lists);
    List<Erasure> unread =
        log.erasures().pending().stream()
            .filter(each -> each.markerOffset() >= endOffset && each.markerOffset() < highWatermark)
            .toList();
    return () -> snapshot.list(range, limit, unread);
  }

  /** Begins to read a key, unless memory has it. */
  public @Nullable KeyRecall recall(IndexKey key) {
    if (recentVersion(key) != KeyVersion.UNKNOWN
        || snapshot(List.of()).cachedVersion(key) != KeyVersion.UNKNOWN) {
      return null;
    }
    KeyRecall recall = new KeyRecall(this, key);
    recalls.add(recall);
    return recall;
  }

  void onEnded(KeyRecall recall) {
    recalls.remove(recall);
  }

  private KeySnapshot snapshot(List<KeyList> lists) {
    return new KeySnapshot(node, files.all(), lists, log.startOffset(), endOffset());
  }

  /** Called when a read of files has failed. One that a merge has replaced is not to blame. */
  public void onFailed(IOException cause) {
    if (cause instanceof CorruptKeyFileException corrupt
        && files.all().stream()
            .anyMatch(file -> !file.isDropped() && file.path().equals(corrupt.path()))) {
      owner.onCorrupt(corrupt.path(), String.valueOf(cause.getMessage()));
    }
  }

  /** The last batch of the log whose keys it lacks. */
  public Optional<UnreadBatch> unreadBatch() {
    return lastUnread.filter(batch -> batch.nextOffset() > log.startOffset());
  }

  /** Whether it has read a value whose key's hash is that of another of so many partitions. */
  public boolean hasMisplacedKeys(int partitions) {
    return hashes.hasMisplaced(partitions);
  }

  /** The keys with a value. One that is in several files, or also in memory, counts in each. */
  public long keys() {
    long keys = recent.keysWithValue() + (saving == null ? 0L : saving.keysWithValue());
    for (KeyFile file : files.all()) {
      keys += file.keysWithValue();
    }
    return keys;
  }

  public List<Path> paths() {
    return files.all().stream().map(KeyFile::path).toList();
  }

  public boolean hasFiles() {
    return !files.all().isEmpty();
  }

  public long fileBytes() {
    return files.all().stream().mapToLong(KeyFile::sizeBytes).sum();
  }

  /** Why it cannot write its files; empty if it can. */
  public Optional<String> writeFailure() {
    return files.saveFailure().or(files::mergeFailure);
  }

  /** Releases its memory. The files stay. */
  public void close() {
    files.close();
    recent = new RecentKeys();
    saving = null;
    count();
    node.memory().addIndexes(-1);
  }
}
