package io.millrace.partition;

import io.millrace.log.AppendOutcome;
import io.millrace.log.AppendOutcome.Refused;
import io.millrace.log.LogTask;
import io.millrace.log.PartitionLog;
import io.millrace.log.ReadOutcome;
import io.millrace.log.Workers;
import io.millrace.log.keys.IndexKey;
import io.millrace.log.keys.KeyBlock;
import io.millrace.log.keys.KeyRange;
import io.millrace.log.keys.KeyRecall;
import io.millrace.log.keys.KeyStore;
import io.millrace.log.keys.KeyTable;
import io.millrace.log.keys.KeyVersion;
import io.millrace.log.keys.NodeKeyIndexes;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.KeyPage;
import io.millrace.model.KeyResult;
import io.millrace.model.OffsetResult;
import io.millrace.model.TimeSource;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.status.KeyIndexStatus;
import io.millrace.model.status.KeyIndexStatus.State;
import io.millrace.record.BatchHeader;
import io.millrace.record.ErasureFilter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The key index of one replica: the offset of each key's latest committed record. It reads the log
 * block by block up to the last stable offset, so aborted records never enter its {@link KeyStore}.
 * A record below the log start offset counts as absent. After a restart, a truncation below its end
 * offset or a corrupt file, it continues behind the files that still fit the log.
 *
 * <p>Invariant: it has all committed records below its end offset, and no others. If it could not
 * read a batch, that holds only behind the batch, and it answers only for keys with a record there.
 *
 * <p>Threading: the partition's owner thread; the tasks that it returns run on a pool.
 */
public final class KeyIndex {
  private static final Logger LOG = LoggerFactory.getLogger(KeyIndex.class);
  private static final int BLOCK_BYTES = 256 * 1024;
  private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** More keys are searched in files on the pool, even if their pages are cached. */
  private static final int FEW_KEYS = 64;

  private final Partition partition;
  private final PartitionLog log;
  private final NodeKeyIndexes node;
  private final TimeSource time;
  private final Host host;
  private final PendingKeys pending;
  private final KeyLookups waiting = new KeyLookups();
  private final Set<Path> corruptFiles = new HashSet<>();
  private final MissingRecords missing = new MissingRecords();
  private KeyStore store;
  private long builtAtOffset;
  private long beganNanos;
  private long readOffsets;
  private boolean isBuilt;
  private boolean isReading;
  private boolean isReadOutdated;
  private boolean hasFailed;
  private long failedNanos;

  /**
   * What an index needs from its shard.
   *
   * @param reads for lookups in files, and reads of the log
   * @param files for all other work on files: one thread for the node, which keeps their order
   * @param whenUnblocked called when {@link #nextRead} may have a task again
   */
  public record Host(Workers reads, Workers files, Runnable whenUnblocked) {}

  private KeyIndex(Partition partition, NodeKeyIndexes node, TimeSource time, Host host) {
    this.partition = partition;
    this.log = partition.log();
    this.node = node;
    this.time = time;
    this.host = host;
    this.pending = new PendingKeys(new KeyTable(node));
    this.store = newStore();
  }

  /** Gives a partition an index, until that is closed. */
  public static KeyIndex open(
      Partition partition, NodeKeyIndexes node, TimeSource time, Host host) {
    KeyIndex index = new KeyIndex(partition, node, time, host);
    index.beginBuild();
    partition.setKeyIndex(index);
    return index;
  }

  private KeyStore newStore() {
    return new KeyStore(
        node, partition.id(), log, host.reads(), host.files(), time, new StoreOwner());
  }

  private void beginBuild() {
    builtAtOffset = partition.lastStableOffset();
    beganNanos = time.monotonicNanos();
    readOffsets = 0;
    isBuilt = store.isLoaded() && store.endOffset() >= builtAtOffset;
    report();
  }

  private void rebuild(String cause) {
    drop(cause);
    store = newStore();
    beginBuild();
  }

  /** Releases all memory; waiting lookups are told to retry. */
  private void drop(String cause) {
    store.close();
    pending.restartAt(-1);
    isReadOutdated = isReading;
    refuseWaiting(cause);
  }

  /** Called when the topic has no index any more, or the partition is closed. Its files stay. */
  public void close() {
    drop("the index was closed");
    node.forget(partition.id());
    partition.setKeyIndex(null);
  }

  private boolean isClosed() {
    return partition.keyIndex() != this;
  }

  /** Whether it has read the records that the log had when it began. */
  public boolean isBuilt() {
    return isBuilt;
  }

  /**
   * The offset below which the log may be compacted: a tombstone must not be removed before the
   * index has it permanently.
   */
  public long compactionLimit() {
    return isBuilt ? store.compactionLimit() : 0;
  }

  /**
   * Follows the log's start offset, and starts the work on files that is due. To be called after
   * changes of the partition, and every second.
   *
   * @return whether to call again soon, although the partition does not change
   */
  public boolean maintain() {
    if (partition.leading() == null) {
      pending.restartAt(-1);
    }
    store.maintain();
    onProgress();
    return hasFailed || !store.isLoaded() || !store.hasRoom() || hasLookups();
  }

  /**
   * The task that reads the next block, unless there is nothing to read or one is running. Its
   * outcome goes to {@link #onRead} or {@link #onReadFailed}. The first calls load the files.
   */
  public Optional<LogTask<KeyBlock>> nextRead() {
    long stableOffset = partition.lastStableOffset();
    hasFailed &= time.monotonicNanos() - failedNanos < RETRY_NANOS;
    if (isReading) {
      return Optional.empty();
    } else if (!store.isLoaded() && canReadLog()) {
      store.load(Set.copyOf(corruptFiles));
      return Optional.empty();
    } else if (hasFailed || !canReadLog() || store.isFull()) {
      refuseWaiting("the log cannot be read at the moment");
      return Optional.empty();
    } else if (store.endOffset() >= stableOffset || !store.hasRoom()) {
      answerWaiting();
      return Optional.empty();
    }
    isReading = true;
    isReadOutdated = false;
    long fromOffset = store.endOffset();
    ReadOutcome outcome = log.readCommitted(fromOffset, BLOCK_BYTES, stableOffset);
    TopicPartition name = partition.name();
    ErasureFilter erased = erased();
    return Optional.of(() -> KeyBlock.read(node, name, outcome, fromOffset, erased));
  }

  /** An erasure counts once it is committed, also behind an open transaction. */
  private ErasureFilter erased() {
    return log.erasures().filter(partition.highWatermark());
  }

  private boolean canReadLog() {
    return !partition.replication().isTruncating() && partition.offline().isEmpty();
  }

  /** Adds the keys of a block, and answers the lookups that waited for them. */
  public void onRead(KeyBlock block) {
    isReading = false;
    if (isReadOutdated || partition.replication().isTruncating()) {
      return;
    } else if (!block.isEmpty()) {
      readOffsets += Math.max(0, block.endOffset() - store.endOffset());
      store.add(block, partition.highWatermark());
    } else if (block.endOffset() >= log.startOffset()) {
      pause();
      return;
    }
    pending.onIndexed(store.endOffset());
    onProgress();
    answerWaiting();
  }

  /** Called when the task of {@link #nextRead} has failed; it is tried again after a second. */
  public void onReadFailed(IOException cause) {
    isReading = false;
    if (!isReadOutdated) {
      LOG.warn(
          "cannot read records for the key index: topic={} partition={} cause={}",
          partition.name().topic(),
          partition.name().partition(),
          cause.getMessage());
      pause();
      partition.checkHealth();
    }
  }

  private void pause() {
    hasFailed = true;
    failedNanos = time.monotonicNanos();
  }

  private void onProgress() {
    builtAtOffset = Math.min(builtAtOffset, partition.lastStableOffset()); // After a truncation.
    if (!isBuilt && store.isLoaded() && store.endOffset() >= builtAtOffset) {
      isBuilt = true;
      corruptFiles.clear();
      LOG.info(
          "built key index: topic={} partition={} keys={} readOffsets={} ms={}",
          partition.name().topic(),
          partition.name().partition(),
          store.keys(),
          readOffsets,
          TimeUnit.NANOSECONDS.toMillis(time.monotonicNanos() - beganNanos));
    }
    report();
  }

  private State state() {
    if (store.isFull() && store.endOffset() < partition.lastStableOffset()) {
      return State.FULL;
    }
    return isBuilt ? State.READY : State.BUILDING;
  }

  private void report() {
    node.report(
        partition.id(),
        new KeyIndexStatus(
            state(),
            store.keys(),
            store.fileBytes(),
            isBuilt ? 0 : Math.max(0, builtAtOffset - store.endOffset()),
            store.unreadBatch(),
            store.writeFailure()));
  }

  /** Called when the log has no record at an offset that this index has named. */
  public void onMissing(long offset) {
    if (isBuilt
        && offset >= log.startOffset()
        && missing.isLasting(offset, time.monotonicNanos())) {
      LOG.warn(
          "building the key index again, since it names a missing record: topic={} partition={} offset={}",
          partition.name().topic(),
          partition.name().partition(),
          offset);
      corruptFiles.addAll(store.paths());
      rebuild("it named a missing record");
      host.whenUnblocked().run();
    }
  }

  /** Called when a truncation of the log has ended. */
  void onTruncated() {
    isReadOutdated = isReading;
    pending.restartAt(-1);
    if (!store.survivesTruncation(log.endOffset())) {
      rebuild("the log was truncated");
    }
    refuseWaiting("the log was truncated");
  }

  /**
   * Looks up keys among all records that are stable now. Only a leader answers, under its lease,
   * and only when it knows what earlier leaders have committed. If {@link #hasLookups} afterwards,
   * the caller starts {@link #nextRead}.
   *
   * @param whenFound called once, possibly before this returns; the offset of a key with a
   *     tombstone is {@link KeyResult#DELETED}
   */
  public void find(List<IndexKey> keys, long deadlineNanos, Consumer<KeyResult> whenFound) {
    Consumer<Refused> whenRefused =
        refused -> whenFound.accept(KeyResult.failed(refused.error(), refused.reason()));
    whenStable(
        deadlineNanos,
        stableOffset -> arePendingDecided(keys, stableOffset),
        stableOffset -> lookUp(keys, stableOffset, whenFound, whenRefused),
        whenRefused);
  }

  /**
   * As {@link #find}, but the answer is not older than any committed record of the key. If such a
   * record may be behind an open transaction, and is not the key's last one, this waits.
   */
  public void findCommitted(IndexKey key, long deadlineNanos, Consumer<KeyResult> whenFound) {
    long committedOffset = partition.highWatermark();
    long openOffset = partition.lastStableOffset();
    pending.continueAt(log.endOffset());
    if (openOffset >= committedOffset || !pending.mayHaveDecided(key, openOffset)) {
      find(List.of(key), deadlineNanos, whenFound);
      return;
    }
    Consumer<Refused> whenRefused =
        refused -> whenFound.accept(KeyResult.failed(refused.error(), refused.reason()));
    PendingKeys.Latest latest = pending.latest(key, openOffset);
    boolean isKnown = latest != null && latest.isPlainBelow(committedOffset);
    long endOffset =
        latest == null ? committedOffset : Math.min(committedOffset, latest.offset() + 1);
    // The caller asks again, and so learns the cause before its own deadline.
    long untilNanos = time.monotonicNanos() + RETRY_NANOS;
    Runnable answer = () -> lookUp(List.of(key), openOffset, whenFound, whenRefused);
    Consumer<Long> then =
        isKnown
            ? stable -> lookUp(List.of(key), endOffset, whenFound, whenRefused)
            : stable ->
                waiting.add(new KeyLookups.Lookup(endOffset, untilNanos, answer, whenRefused));
    whenStable(deadlineNanos, stable -> true, then, whenRefused);
  }

  /**
   * Lists the keys that have a value and begin with a prefix, under the same rules as {@link
   * #find}.
   *
   * @param prefix only its first {@link KeyPage#MAX_EXACT_KEY_BYTES} count
   * @param after the page before has it as {@link KeyPage#next}; null for the first
   * @param limit the most keys of the page, at least 1
   */
  public void list(
      ByteBuffer prefix,
      @Nullable ByteBuffer after,
      int limit,
      long deadlineNanos,
      Consumer<KeyPage> whenListed) {
    KeyRange range = KeyRange.of(prefix, after);
    Consumer<Refused> whenRefused =
        refused -> whenListed.accept(KeyPage.failed(refused.error(), refused.reason()));
    whenStable(
        deadlineNanos,
        stableOffset -> false,
        stableOffset -> {
          Refused doubt = answers().doubt(KeyVersion.NONE);
          if (doubt == null) {
            read(store.listing(range, limit, partition.highWatermark()), whenListed, whenRefused);
          } else {
            whenRefused.accept(doubt);
          }
        },
        whenRefused);
  }

  /**
   * Gives the last stable offset to an answer, once the index has reached it.
   *
   * @param needsNoRead whether the answer is known although the index is below that offset
   */
  private void whenStable(
      long deadlineNanos,
      LongPredicate needsNoRead,
      Consumer<Long> answer,
      Consumer<Refused> whenRefused) {
    OffsetResult stable = partition.reader().latest(Isolation.COMMITTED);
    Refused unusable = unusable();
    if (stable.error() == ErrorCode.OFFSET_NOT_AVAILABLE) {
      whenRefused.accept(new Refused(ErrorCode.KEY_INDEX_BEHIND, stable.reason()));
    } else if (stable.error() != ErrorCode.NONE) {
      whenRefused.accept(new Refused(stable.error(), stable.reason()));
    } else if (unusable != null) {
      whenRefused.accept(unusable);
    } else if (store.endOffset() >= stable.offset() || needsNoRead.test(stable.offset())) {
      answer.accept(stable.offset());
    } else {
      Runnable later = () -> answer.accept(stable.offset());
      waiting.add(new KeyLookups.Lookup(stable.offset(), deadlineNanos, later, whenRefused));
    }
  }

  /** Whether the leader's own appends tell all that the index has not read of a few keys. */
  private boolean arePendingDecided(List<IndexKey> keys, long stableOffset) {
    pending.continueAt(log.endOffset());
    if (keys.isEmpty() || keys.size() > FEW_KEYS || store.endOffset() < pending.startOffset()) {
      return false;
    }
    for (IndexKey key : keys) {
      PendingKeys.Latest latest = pending.latest(key, store.endOffset());
      if (latest != null && (latest.isTransactional() || latest.offset() >= stableOffset)) {
        return false;
      }
    }
    return true;
  }

  private void lookUp(
      List<IndexKey> keys,
      long stableOffset,
      Consumer<KeyResult> whenFound,
      Consumer<Refused> whenRefused) {
    long endOffset = Math.max(stableOffset, store.endOffset());
    long[] versions = new long[keys.size()];
    BitSet undecided = new BitSet();
    boolean areKnown = true;
    for (int at = 0; at < versions.length; at++) {
      IndexKey key = keys.get(at);
      PendingKeys.Latest latest = pending.latest(key, store.endOffset());
      if (latest != null && latest.offset() < stableOffset) {
        versions[at] = latest.version();
      } else {
        versions[at] = keys.size() > FEW_KEYS ? store.recentVersion(key) : store.cachedVersion(key);
        undecided.set(at, latest != null);
      }
      areKnown &= versions[at] != KeyVersion.UNKNOWN;
    }
    ErasureFilter erased = erased();
    Consumer<long[]> answer =
        found -> {
          KeyResult result =
              answers().resultOf(KeyAnswers.hiding(erased, keys, found), undecided, endOffset);
          node.onLookups(result.offsets().size());
          whenFound.accept(result);
        };
    if (areKnown) {
      answer.accept(versions);
    } else {
      read(store.lookup(keys, versions), answer, whenRefused);
    }
  }

  private KeyAnswers answers() {
    return new KeyAnswers(partition.name(), log.startOffset(), store.unreadBatch());
  }

  /** Runs a read of the store's files. */
  private <T> void read(LogTask<T> task, Consumer<T> whenRead, Consumer<Refused> whenRefused) {
    KeyStore asked = store;
    host.reads()
        .run(
            task,
            result -> {
              if (asked == store && !isClosed()) {
                whenRead.accept(result);
              } else {
                whenRefused.accept(behind("the index was closed"));
              }
            },
            failure -> {
              asked.onFailed(failure);
              whenRefused.accept(behind("a read of its files has failed"));
            });
  }

  /** Whether it may have a value whose key's hash is that of another of so many partitions. */
  public boolean hasMisplacedKeys(int partitions) {
    return state() == State.FULL || store.hasMisplacedKeys(partitions);
  }

  /** Whether lookups wait for the next block. */
  public boolean hasLookups() {
    return !waiting.isEmpty();
  }

  private void answerWaiting() {
    waiting.answer(
        store.endOffset(),
        time.monotonicNanos(),
        () ->
            behind(
                store.endOffset() >= partition.lastStableOffset()
                    ? "it waits for the transaction that is open since offset " + store.endOffset()
                    : "it has read the log up to offset " + store.endOffset()));
  }

  private void refuseWaiting(String cause) {
    waiting.refuseAll(() -> behind(cause));
  }

  /** Why the index answers nothing in its state; null if it does. */
  private @Nullable Refused unusable() {
    return switch (state()) {
      case READY -> null;
      case BUILDING ->
          behind(
              "it is being built, and has read up to offset %s of %s"
                  .formatted(store.endOffset(), builtAtOffset));
      case FULL ->
          new Refused(
              ErrorCode.KEY_INDEX_FULL,
              ("the key index of %s is out of memory, because its leader cannot write its files;"
                      + " free disk space there, or see 'millrace why'")
                  .formatted(partition.name()));
    };
  }

  private Refused behind(String cause) {
    return new Refused(
        ErrorCode.KEY_INDEX_BEHIND,
        "the key index of " + partition.name() + " is behind: " + cause + "; retry shortly");
  }

  /** Notes a batch that this replica has appended as the leader. */
  void onAppended(ByteBuffer batch, long baseOffset, long nextOffset) {
    int at = batch.position();
    if (BatchHeader.isControl(batch, at)) {
      pending.addMarker(BatchHeader.producerId(batch, at), baseOffset, nextOffset);
    } else {
      KeyBlock keys = KeyBlock.of(node, partition.name(), batch, baseOffset);
      long producerId =
          BatchHeader.isTransactional(batch, at)
              ? BatchHeader.producerId(batch, at)
              : PendingKeys.NO_TRANSACTION;
      pending.add(keys, producerId, partition.lastStableOffset(), baseOffset, nextOffset);
    }
  }

  /**
   * The disk read that the check of a batch's key needs; null if it needs none. The caller runs it
   * on a pool, appends the batch, and ends it.
   */
  public @Nullable KeyRecall recall(ByteBuffer batch) {
    ByteBuffer shared = isBuilt && store.hasFiles() ? ConditionCheck.keyIfReadable(batch) : null;
    if (shared == null) {
      return null;
    }
    IndexKey key = node.keyOf(shared);
    return pending.latest(key, store.endOffset()) == null ? store.recall(key) : null;
  }

  /**
   * Checks that a key's latest record is at an offset, among all records up to the log's end. A
   * deleted key is both absent and at the offset of its tombstone.
   *
   * @return null if so; a conflict only if that record can neither be lost nor aborted any more
   */
  @Nullable AppendOutcome check(ByteBuffer keyBytes, long condition) {
    AppendOutcome unusable = unusable();
    if (unusable != null) {
      return unusable;
    }
    IndexKey key = node.keyOf(keyBytes);
    long indexedEnd = store.endOffset();
    pending.continueAt(log.endOffset());
    PendingKeys.Latest latest = pending.latest(key, indexedEnd);
    if (latest != null) {
      AppendOutcome conflict = ConditionCheck.compare(condition, latest.version());
      // A batch that follows an uncommitted record is lost if that one is.
      boolean isDecided = conflict == null || latest.offset() < partition.highWatermark();
      return isDecided && !latest.isTransactional()
          ? conflict
          : behind("the key's record at offset " + latest.offset() + " is not decided yet");
    } else if (indexedEnd < pending.startOffset()) {
      return behind("it has not read the records up to offset " + pending.startOffset());
    }
    long version = store.cachedVersion(key);
    if (version == KeyVersion.UNKNOWN) {
      return behind("the key has to be read from disk");
    }
    long retained = answers().retained(version);
    AppendOutcome doubt = answers().doubt(retained);
    return doubt == null ? ConditionCheck.compare(condition, retained) : doubt;
  }

  /** The index as its store sees it. */
  private final class StoreOwner implements KeyStore.Owner {
    @Override
    public boolean canReadLog() {
      return KeyIndex.this.canReadLog();
    }

    @Override
    public long tombstoneMs() {
      return partition.settings().get(TopicSettings.DELETE_RETENTION_MS);
    }

    @Override
    public void onFilesChanged() {
      host.whenUnblocked().run();
    }

    @Override
    public void onCorrupt(Path file, String cause) {
      LOG.warn(
          "building the key index again from a corrupt file on: topic={} partition={} cause={}",
          partition.name().topic(),
          partition.name().partition(),
          cause);
      corruptFiles.add(file);
      rebuild("one of its files is corrupt");
      host.whenUnblocked().run();
    }
  }
}
