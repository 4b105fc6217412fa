package io.millrace.partition;

import io.millrace.log.AppendOutcome;
import io.millrace.log.LogTask;
import io.millrace.log.PartitionLog;
import io.millrace.log.ReadOutcome;
import io.millrace.log.keys.DeletedKeys;
import io.millrace.log.keys.KeyBlock;
import io.millrace.log.keys.KeyHashes;
import io.millrace.log.keys.KeyTable;
import io.millrace.log.keys.NodeKeyIndexes;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.KeyIndexStatus;
import io.millrace.model.KeyIndexStatus.State;
import io.millrace.model.KeyIndexStatus.UnreadBatch;
import io.millrace.model.KeyOffsets;
import io.millrace.model.KeyResult;
import io.millrace.model.OffsetResult;
import io.millrace.model.TimeSource;
import io.millrace.model.TopicPartition;
import io.millrace.record.BatchHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The key index of one replica: the offset of each key's latest committed record. It reads the log
 * block by block up to the last stable offset, so aborted records never enter it. A tombstone
 * removes its key, and a record below the log start offset counts as absent. It is built anew after
 * a truncation below its end offset. If it cannot grow, it releases its memory until there is
 * clearly more, or until the records that filled it are deleted. Meanwhile it reads only hashes.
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

  private final Partition partition;
  private final PartitionLog log;
  private final NodeKeyIndexes node;
  private final TimeSource time;
  private final KeyTable table;
  private final DeletedKeys deleted;
  private final PendingKeys pending;
  private final List<Lookup> waiting = new ArrayList<>();
  private State state = State.BUILDING;
  private Optional<UnreadBatch> lastUnread = Optional.empty();
  private KeyHashes hashes = new KeyHashes();
  private long endOffset;
  private long fullAtOffset;
  private long builtAtOffset;
  private long beganNanos;
  private long droppedKeys;
  private long droppedBytes;
  private boolean isReading;
  private boolean isReadOutdated;
  private boolean hasFailed;
  private long failedNanos;

  /** A lookup that waits until the index has reached an offset. */
  private record Lookup(
      long stableOffset,
      long deadlineNanos,
      Supplier<KeyResult> result,
      Consumer<KeyResult> whenFound) {}

  private KeyIndex(Partition partition, NodeKeyIndexes node, TimeSource time) {
    this.partition = partition;
    this.log = partition.log();
    this.node = node;
    this.time = time;
    this.table = new KeyTable(node);
    this.deleted = new DeletedKeys(node);
    this.pending = new PendingKeys(new KeyTable(node));
  }

  /** Gives a partition an empty index, until that is closed. */
  public static KeyIndex open(Partition partition, NodeKeyIndexes node, TimeSource time) {
    KeyIndex index = new KeyIndex(partition, node, time);
    index.rebuild();
    partition.setKeyIndex(index);
    return index;
  }

  private void rebuild() {
    drop("the log was truncated");
    hashes = new KeyHashes();
    endOffset = log.startOffset();
    builtAtOffset = partition.lastStableOffset();
    beganNanos = time.monotonicNanos();
    droppedKeys = 0;
    state = endOffset < builtAtOffset ? State.BUILDING : State.READY;
    report();
  }

  /** Releases all memory; waiting lookups are told to retry. */
  private void drop(String cause) {
    table.clear();
    deleted.clear();
    lastUnread = Optional.empty();
    pending.restartAt(-1);
    isReadOutdated = isReading;
    refuseWaiting(cause);
  }

  /** Called when the topic has no index any more, or the partition is closed. */
  public void close() {
    drop("the index was closed");
    node.forget(partition.id());
    partition.setKeyIndex(null);
  }

  /** Whether it has read the records that the log had when it began, or has given up. */
  public boolean isBuilt() {
    return state != State.BUILDING;
  }

  /**
   * The offset below which the log may be compacted: a tombstone must not be removed before the
   * index has read it.
   */
  public long compactionLimit() {
    return switch (state) {
      case BUILDING -> 0;
      case READY -> endOffset;
      case FULL -> Long.MAX_VALUE;
    };
  }

  /**
   * Follows the log's start offset, and builds a full index again if it may fit now.
   *
   * @return whether to call again soon, although the partition does not change
   */
  public boolean maintain() {
    if (state == State.FULL) {
      if (log.startOffset() <= fullAtOffset && !node.hasRoom(2 * droppedBytes)) {
        return true;
      }
      rebuild();
    }
    if (partition.leading() == null) {
      pending.restartAt(-1);
    }
    endOffset = indexedEnd();
    deleted.trim();
    long keysBefore = table.keys();
    boolean isSwept = table.removeBelow(log.startOffset());
    boolean isUnreadDeleted = !lastUnread.equals(unreadBatch());
    lastUnread = unreadBatch();
    if (table.keys() != keysBefore || isUnreadDeleted || state == State.BUILDING) {
      onProgress();
    }
    return !isSwept || hasFailed;
  }

  /**
   * The task that reads the next block, unless there is nothing to read or one is running. Its
   * outcome goes to {@link #onRead} or {@link #onReadFailed}.
   */
  public Optional<LogTask<KeyBlock>> nextRead() {
    long stableOffset = partition.lastStableOffset();
    hasFailed &= time.monotonicNanos() - failedNanos < RETRY_NANOS;
    if (isReading) {
      return Optional.empty();
    } else if (hasFailed
        || endOffset >= stableOffset
        || partition.replication().isTruncating()
        || partition.offline().isPresent()) {
      refuseWaiting("the log cannot be read at the moment");
      return Optional.empty();
    }
    isReading = true;
    isReadOutdated = false;
    long fromOffset = indexedEnd();
    ReadOutcome outcome = log.readCommitted(fromOffset, BLOCK_BYTES, stableOffset);
    TopicPartition name = partition.name();
    return Optional.of(() -> KeyBlock.read(node, name, outcome, fromOffset));
  }

  /** Adds the keys of a block, and answers the lookups that waited for them. */
  public void onRead(KeyBlock block) {
    isReading = false;
    if (isReadOutdated || partition.replication().isTruncating()) {
      return;
    }
    if (block.isEmpty() && block.endOffset() >= log.startOffset()) {
      pause();
      return;
    }
    hashes.addAll(block.hashes());
    for (int i = 0; state != State.FULL && i < block.size(); i++) {
      deleted.remove(block.first(i), block.second(i));
      if (block.isTombstone(i)) {
        deleted.add(block.first(i), block.second(i), block.offset(i));
        table.remove(block.first(i), block.second(i));
      } else if (block.offset(i) >= log.startOffset()
          && !table.put(block.first(i), block.second(i), block.offset(i))) {
        onFull(block.offset(i));
      }
    }
    endOffset = Math.max(endOffset, block.endOffset());
    lastUnread = state == State.FULL ? lastUnread : block.unreadBatch().or(this::unreadBatch);
    pending.onIndexed(endOffset);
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
    if (state == State.BUILDING && endOffset >= builtAtOffset) {
      state = State.READY;
      LOG.info(
          "built key index: topic={} partition={} keys={} ms={}",
          partition.name().topic(),
          partition.name().partition(),
          table.keys(),
          TimeUnit.NANOSECONDS.toMillis(time.monotonicNanos() - beganNanos));
    }
    report();
  }

  private void onFull(long offset) {
    state = State.FULL;
    fullAtOffset = offset;
    droppedKeys = table.keys();
    droppedBytes = Math.max(table.sizeBytes(), BLOCK_BYTES);
    LOG.warn(
        "dropping key index, no memory for more keys: topic={} partition={} keys={} limitBytes={}",
        partition.name().topic(),
        partition.name().partition(),
        droppedKeys,
        node.limitBytes());
    drop("the index is full");
    report();
  }

  private void report() {
    long unread = state == State.BUILDING ? builtAtOffset - endOffset : 0;
    node.report(
        partition.id(),
        new KeyIndexStatus(state, table.keys(), droppedKeys, unread, unreadBatch()));
  }

  /** Called when a truncation of the log has ended. */
  void onTruncated() {
    isReadOutdated = isReading;
    pending.restartAt(-1);
    builtAtOffset = Math.min(builtAtOffset, log.endOffset());
    if (log.endOffset() < endOffset) {
      rebuild();
    }
    refuseWaiting("the log was truncated");
  }

  /**
   * Looks up keys once the index has all records that are stable now. Only a leader answers, under
   * its lease, and only when it knows what earlier leaders have committed. If {@link #hasLookups}
   * afterwards, the caller starts {@link #nextRead}.
   *
   * @param digests see {@link NodeKeyIndexes#digests}
   * @param whenFound called once, possibly before this returns
   */
  public void find(long[] digests, long deadlineNanos, Consumer<KeyResult> whenFound) {
    OffsetResult stable = partition.reader().latest(Isolation.COMMITTED);
    AppendOutcome.Refused unusable = unusable();
    if (stable.error() == ErrorCode.OFFSET_NOT_AVAILABLE) {
      whenFound.accept(KeyResult.failed(ErrorCode.KEY_INDEX_BEHIND, stable.reason()));
    } else if (stable.error() != ErrorCode.NONE) {
      whenFound.accept(KeyResult.failed(stable.error(), stable.reason()));
    } else if (unusable != null && state != State.FULL) {
      whenFound.accept(KeyResult.failed(unusable.error(), unusable.reason()));
    } else if (indexedEnd() >= stable.offset()) {
      whenFound.accept(offsetsOf(digests));
    } else {
      waiting.add(new Lookup(stable.offset(), deadlineNanos, () -> offsetsOf(digests), whenFound));
    }
  }

  /** The result that {@link #find} has just given, with {@link KeyResult#DELETED} where known. */
  public KeyResult withDeletions(long[] digests, KeyResult found) {
    List<Long> offsets = new ArrayList<>(found.offsets());
    for (int at = 0; at < offsets.size(); at++) {
      // A record that is not indexed yet keeps the key here, even if its tombstone is forgotten.
      if (deleted.contains(digests[2 * at], digests[2 * at + 1])
          || (offsets.get(at) == KeyOffsets.ABSENT
              && pending.latest(digests[2 * at], digests[2 * at + 1], indexedEnd()) != null)) {
        offsets.set(at, KeyResult.DELETED);
      }
    }
    return offsets.isEmpty() ? found : KeyResult.found(found.indexedEndOffset(), offsets);
  }

  /** Whether it has read a value whose key's hash is that of another of so many partitions. */
  public boolean hasMisplacedKeys(int partitions) {
    return hashes.hasMisplaced(partitions);
  }

  /** Whether lookups wait for the next block. */
  public boolean hasLookups() {
    return !waiting.isEmpty();
  }

  private void answerWaiting() {
    long nowNanos = time.monotonicNanos();
    for (Lookup lookup : takeWaiting()) {
      if (endOffset >= lookup.stableOffset()) {
        lookup.whenFound().accept(lookup.result().get());
      } else if (lookup.deadlineNanos() - nowNanos > 0) {
        waiting.add(lookup);
      } else {
        refuse(lookup, "it has read the log up to offset " + endOffset);
      }
    }
  }

  private void refuseWaiting(String cause) {
    takeWaiting().forEach(lookup -> refuse(lookup, cause));
  }

  private void refuse(Lookup lookup, String cause) {
    lookup.whenFound().accept(KeyResult.failed(ErrorCode.KEY_INDEX_BEHIND, behind(cause)));
  }

  private List<Lookup> takeWaiting() {
    List<Lookup> all = List.copyOf(waiting);
    waiting.clear();
    return all;
  }

  private KeyResult offsetsOf(long[] digests) {
    AppendOutcome.Refused unusable = unusable();
    if (unusable != null) {
      return KeyResult.failed(unusable.error(), unusable.reason());
    }
    List<Long> offsets = new ArrayList<>(digests.length / 2);
    for (int at = 0; at < digests.length; at += 2) {
      long offset = offsetOf(digests[at], digests[at + 1]);
      AppendOutcome.Refused doubt = doubt(offset);
      if (doubt != null) {
        return KeyResult.failed(doubt.error(), doubt.reason());
      }
      offsets.add(offset);
    }
    node.onLookups(offsets.size());
    return KeyResult.found(indexedEnd(), offsets);
  }

  private long offsetOf(long first, long second) {
    long offset = table.get(first, second);
    return offset < log.startOffset() ? KeyOffsets.ABSENT : offset;
  }

  private Optional<UnreadBatch> unreadBatch() {
    return lastUnread.filter(batch -> batch.nextOffset() > log.startOffset());
  }

  /** The refusal if a key may have a later record than {@link #offsetOf} says; otherwise null. */
  private AppendOutcome.@Nullable Refused doubt(long offset) {
    UnreadBatch batch = unreadBatch().orElse(null);
    return batch == null || offset >= batch.nextOffset()
        ? null
        : new AppendOutcome.Refused(
            ErrorCode.KEY_INDEX_INCOMPLETE,
            "the key may be in the batch at offset %s of %s, which the server cannot read: %s"
                .formatted(batch.baseOffset(), partition.name(), batch.cause()));
  }

  /** Why the index answers nothing in its state; null if it does. */
  private AppendOutcome.@Nullable Refused unusable() {
    return switch (state) {
      case READY -> null;
      case BUILDING ->
          new AppendOutcome.Refused(
              ErrorCode.KEY_INDEX_BEHIND,
              behind(
                  "it is being built, and has read up to offset %s of %s"
                      .formatted(endOffset, builtAtOffset)));
      case FULL ->
          new AppendOutcome.Refused(
              ErrorCode.KEY_INDEX_FULL,
              String.format(
                  "the key index of %s was dropped at %s keys, since the indexes of its leader"
                      + " are out of memory; raise key.index.memory.bytes or the heap",
                  partition.name(), droppedKeys));
    };
  }

  private String behind(String cause) {
    return "the key index of " + partition.name() + " is behind: " + cause + "; retry shortly";
  }

  /** Notes a batch that this replica has appended as the leader. */
  void onAppended(ByteBuffer batch, long baseOffset, long nextOffset) {
    if (state == State.FULL) {
      return;
    }
    int at = batch.position();
    if (BatchHeader.isControl(batch, at)) {
      pending.skip(baseOffset, nextOffset);
    } else {
      KeyBlock keys = KeyBlock.of(node, partition.name(), batch, baseOffset);
      pending.add(keys, BatchHeader.isTransactional(batch, at), baseOffset, nextOffset);
    }
  }

  /**
   * Checks that a key's latest record is at an offset, among all records up to the log's end.
   *
   * @return null if so; a conflict only if that record can neither be lost nor aborted any more
   */
  @Nullable AppendOutcome check(ByteBuffer key, long condition) {
    long expectedOffset = Math.max(condition, KeyOffsets.ABSENT);
    AppendOutcome unusable = unusable();
    if (unusable != null) {
      return unusable;
    }
    long[] digest = node.digests(List.of(key));
    long indexedEnd = indexedEnd();
    pending.continueAt(log.endOffset());
    PendingKeys.Latest latest = pending.latest(digest[0], digest[1], indexedEnd);
    if (latest == null) {
      if (indexedEnd < pending.startOffset()) {
        return undecided("it has not read the records up to offset " + pending.startOffset());
      }
      long indexed = offsetOf(digest[0], digest[1]);
      AppendOutcome doubt = doubt(indexed);
      boolean isDeleted = deleted.contains(digest[0], digest[1]);
      long expected = isDeleted ? expectedOffset : condition;
      return doubt == null ? compare(expected, indexed) : doubt;
    }
    long offset = latest.isTombstone() ? KeyOffsets.ABSENT : latest.offset();
    // A batch that follows an uncommitted record is lost if that one is.
    boolean isDecided = offset == expectedOffset || latest.offset() < partition.lastStableOffset();
    return isDecided && !latest.isTransactional()
        ? compare(expectedOffset, offset)
        : undecided("the key's record at offset " + latest.offset() + " is not decided yet");
  }

  private AppendOutcome undecided(String cause) {
    return new AppendOutcome.Refused(ErrorCode.KEY_INDEX_BEHIND, behind(cause));
  }

  private static @Nullable AppendOutcome compare(long expectedOffset, long actualOffset) {
    return expectedOffset == actualOffset
        ? null
        : new AppendOutcome.Conflict(
            "the key was expected to be %s, but is %s; nothing was written"
                .formatted(describe(expectedOffset), describe(actualOffset)),
            actualOffset);
  }

  private static String describe(long offset) {
    return offset < 0 ? "absent" : "at offset " + offset;
  }

  /** The offset below which no record is left to read. */
  private long indexedEnd() {
    return Math.max(endOffset, log.startOffset());
  }
}
