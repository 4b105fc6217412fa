package io.millrace.log.keys;

import io.millrace.log.LogTask;
import io.millrace.log.PartitionLog;
import io.millrace.log.ReadOutcome;
import io.millrace.log.Workers;
import io.millrace.log.keys.KeyCoverage.Witness;
import io.millrace.model.PartitionId;
import io.millrace.model.TimeSource;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The files of one index, and the tasks that load, write, merge and delete them, one at a time.
 *
 * <p>Invariant: once they are loaded, the files cover the log from its start without a gap.
 *
 * <p>Threading: the log's owner thread. Its tasks need workers that run those of all indexes in
 * order, so that a closed index has finished before the next one of its partition begins. Reads of
 * the log go to the read pool instead: behind other merges they would outlast a truncation.
 */
final class KeyFiles {
  private static final Logger LOG = LoggerFactory.getLogger(KeyFiles.class);
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long MERGE_RETRY_NANOS = TimeUnit.MINUTES.toNanos(1);

  /** Beyond so many files, merges go before new files, and so slow down the index's reads. */
  private static final int MANY_FILES = 32;

  private final NodeKeyIndexes node;
  private final PartitionId id;
  private final PartitionLog log;
  private final Workers reads;
  private final Workers workers;
  private final TimeSource time;
  private final KeyStore.Owner owner;
  private final KeyDirectory directory;

  /** The merges in progress; that of the newest files is the last, and runs first. */
  private final ArrayDeque<KeyMerge> merges = new ArrayDeque<>();

  private List<KeyFile> files = List.of();
  private @Nullable Save save;
  private Optional<String> saveFailure = Optional.empty();
  private Optional<String> mergeFailure = Optional.empty();
  private long notBeforeNanos;
  private long noMergeBeforeNanos;
  private boolean hasStrays;
  private boolean isBusy;
  private boolean isClosed;

  /**
   * Keys that wait for their file, and must not change.
   *
   * @param witnessOffset the end of the file's {@link Witness}
   */
  record Save(
      KeyList keys,
      long witnessOffset,
      Function<Witness, KeyCoverage> coverage,
      Runnable whenSaved) {}

  KeyFiles(
      NodeKeyIndexes node,
      PartitionId id,
      PartitionLog log,
      Workers reads,
      Workers workers,
      TimeSource time,
      KeyStore.Owner owner) {
    this.node = node;
    this.id = id;
    this.log = log;
    this.reads = reads;
    this.workers = workers;
    this.time = time;
    this.owner = owner;
    this.directory = new KeyDirectory(node.folder(), id);
    this.notBeforeNanos = time.monotonicNanos();
    this.noMergeBeforeNanos = notBeforeNanos;
  }

  /** The files, the oldest first; immutable. */
  List<KeyFile> all() {
    return files;
  }

  /** Finds the files that fit the log, unless that is running or has just failed. */
  void load(Set<Path> corrupt, Runnable whenLoaded) {
    if (isBusy || time.monotonicNanos() - notBeforeNanos < 0) {
      return;
    }
    run(() -> directory.list(corrupt), found -> compare(found, whenLoaded), this::onLoadFailed);
  }

  private void compare(List<KeyFile> found, Runnable whenLoaded) {
    if (owner.canReadLog()) {
      run(
          reads,
          KeyDirectory.comparison(found, log),
          chain -> {
            files = List.copyOf(chain);
            hasStrays = true;
            whenLoaded.run();
          },
          this::onLoadFailed);
    }
  }

  private void onLoadFailed(IOException cause) {
    LOG.warn("cannot load the key index, will retry: partition={} cause={}", id, cause.toString());
    notBeforeNanos = time.monotonicNanos() + RETRY_NANOS;
  }

  /** Writes the next file, with as many attempts as that takes. */
  void save(Save next) {
    save = next;
  }

  /** Starts the next task, if one is due and none is running. */
  void work() {
    if (isBusy || isClosed || time.monotonicNanos() - notBeforeNanos < 0) {
      return;
    }
    dropDeleted();
    Save waiting = save;
    KeyMerge merge =
        hasStrays || (waiting != null && files.size() < MANY_FILES) ? null : nextMerge();
    if (merge != null) {
      run(merge::step, done -> done.ifPresent(this::onMerged), this::onMergeFailed);
    } else if (hasStrays) {
      deleteStrays();
    } else if (waiting != null && owner.canReadLog()) {
      readWitness(waiting);
    }
  }

  private void dropDeleted() {
    while (merges.isEmpty()
        && !files.isEmpty()
        && files.get(0).coverage().endOffset() <= log.startOffset()) {
      replace(files.subList(0, 1), List.of());
    }
  }

  /** A merged file is lost if a power cut takes its last records, so these must be durable. */
  private @Nullable KeyMerge nextMerge() {
    if (time.monotonicNanos() - noMergeBeforeNanos >= 0 && !files.isEmpty()) {
      List<KeyFile> merging = merges.isEmpty() ? List.of() : merges.getLast().sources();
      int from = merging.isEmpty() ? 0 : files.indexOf(merging.get(0)) + merging.size();
      List<KeyFile> free =
          files.subList(from, files.size()).stream()
              .filter(file -> file.coverage().witness().endOffset() <= log.durableEndOffset())
              .filter(file -> file.coverage().endOffset() > log.startOffset())
              .toList();
      List<KeyFile> sources = KeyMerge.choose(free, log.startOffset());
      if (!sources.isEmpty()) {
        merges.add(new KeyMerge(node, id, log, sources, time.wallClockMs(), owner.tombstoneMs()));
      }
    }
    return merges.peekLast();
  }

  private void onMerged(KeyFile merged) {
    replace(merges.removeLast().sources(), List.of(merged));
    mergeFailure = Optional.empty();
  }

  private void replace(List<KeyFile> old, List<KeyFile> replacement) {
    int from = files.indexOf(old.get(0));
    List<KeyFile> next = new ArrayList<>(files.subList(0, from));
    next.addAll(replacement);
    next.addAll(files.subList(from + old.size(), files.size()));
    files = List.copyOf(next);
    node.cache().drop(old);
    hasStrays = true;
  }

  private void onMergeFailed(IOException cause) {
    if (cause instanceof CorruptKeyFileException corrupt) {
      owner.onCorrupt(corrupt.path(), String.valueOf(cause.getMessage()));
    } else {
      mergeFailure = noted(mergeFailure, cause);
      noMergeBeforeNanos = time.monotonicNanos() + MERGE_RETRY_NANOS;
    }
  }

  private void readWitness(Save waiting) {
    ReadOutcome read = log.readForReplica(waiting.witnessOffset() - 1, 1);
    run(
        reads,
        () -> Witness.of(waiting.witnessOffset(), StoredBatches.load(read).bytes()),
        witness -> write(waiting, witness),
        this::onSaveFailed);
  }

  private void write(Save waiting, Witness witness) {
    LogTask<Path> creation = node.folder().creation(id);
    KeyFileWriter writer = new KeyFileWriter(node.folder(), id, waiting.coverage().apply(witness));
    run(
        () -> {
          creation.run();
          KeyCursor keys = waiting.keys().sorted(KeyRange.ALL);
          return writer.write(keys, version -> true, Long.MAX_VALUE).orElseThrow();
        },
        written -> {
          List<KeyFile> next = new ArrayList<>(files);
          next.add(written);
          files = List.copyOf(next);
          save = null;
          saveFailure = Optional.empty();
          waiting.whenSaved().run();
        },
        this::onSaveFailed);
  }

  private void onSaveFailed(IOException cause) {
    saveFailure = noted(saveFailure, cause);
    notBeforeNanos = time.monotonicNanos() + RETRY_NANOS;
  }

  /** Logs the first of a series of failures, and frees the space of unfinished files. */
  private Optional<String> noted(Optional<String> earlier, IOException cause) {
    if (earlier.isEmpty()) {
      LOG.warn(
          "cannot write the key index, will retry: partition={} cause={}", id, cause.toString());
    }
    node.onWriteFailure();
    merges.clear();
    hasStrays = true;
    return Optional.of(cause.toString());
  }

  /** A file that cannot be deleted gets another try with the next ones. */
  private void deleteStrays() {
    Set<Path> kept = new HashSet<>();
    files.forEach(file -> kept.add(file.path()));
    merges.forEach(merge -> kept.add(merge.temporaryPath()));
    hasStrays = false;
    run(
        () -> {
          directory.deleteAllBut(kept);
          return kept;
        },
        done -> {},
        cause -> {
          if (saveFailure.isEmpty()) {
            LOG.warn(
                "cannot delete old key index files: partition={} cause={}", id, cause.toString());
          }
        });
  }

  private <T> void run(LogTask<T> task, Consumer<T> whenDone, Consumer<IOException> whenFailed) {
    run(workers, task, whenDone, whenFailed);
  }

  private <T> void run(
      Workers pool, LogTask<T> task, Consumer<T> whenDone, Consumer<IOException> whenFailed) {
    isBusy = true;
    pool.run(
        task,
        result -> onEnded(() -> whenDone.accept(result)),
        cause -> onEnded(() -> whenFailed.accept(cause)));
  }

  private void onEnded(Runnable outcome) {
    isBusy = false;
    if (!isClosed) {
      outcome.run();
      work();
      owner.onFilesChanged();
    }
  }

  /** Why the last attempt to write recent keys has failed; empty if it has not. */
  Optional<String> saveFailure() {
    return saveFailure;
  }

  Optional<String> mergeFailure() {
    return mergeFailure;
  }

  /** Stops using the files, which stay on disk. */
  void close() {
    isClosed = true;
    node.cache().drop(files);
  }
}
