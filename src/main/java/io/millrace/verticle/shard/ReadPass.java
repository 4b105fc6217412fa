package io.millrace.verticle.shard;

import io.millrace.bus.request.FetchRequest;
import io.millrace.log.ColdRead;
import io.millrace.log.ReadOutcome;
import io.millrace.log.TransientDiskException;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.PartitionId;
import io.millrace.partition.Partition;
import io.millrace.partition.PartitionRead;
import io.millrace.partition.PartitionReader;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordSlice;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One pass over the entries of a read request, in order, within a {@link ReadBudget}. If records
 * must be read from disk, the pass continues when they are loaded.
 *
 * <p>Threading: the shard's thread.
 */
final class ReadPass {
  private static final Logger LOGGER = LoggerFactory.getLogger(ReadPass.class);

  private static final ReadResult UNREAD =
      ReadResult.failed(ErrorCode.UNKNOWN_SERVER_ERROR, "the disk read has not ended");

  private final ShardPartitions partitions;
  private final Tasks tasks;
  private final List<FetchRequest.Entry> entries;
  private final ReadBudget budget;
  private final Consumer<ReadPass> whenDone;
  private final List<ReadResult> results;
  private final List<ReadResult> known;
  private final BitSet changed;
  private final BitSet withRecords = new BitSet();
  private final long[] highWatermarks;
  private boolean isCutShort;

  private boolean failed;
  private boolean readDisk;

  /** The results that key history indexes have found, by entry; null before they were asked. */
  private @Nullable Map<Integer, ReadResult> indexed;

  /** The results that may have erased records; null if there are none. */
  private @Nullable ErasedReads erased;

  ReadPass(
      ShardPartitions partitions,
      Tasks tasks,
      List<FetchRequest.Entry> entries,
      ReadBudget budget,
      Consumer<ReadPass> whenDone) {
    this(partitions, tasks, entries, budget, List.of(), new BitSet(), whenDone);
  }

  private ReadPass(
      ShardPartitions partitions,
      Tasks tasks,
      List<FetchRequest.Entry> entries,
      ReadBudget budget,
      List<ReadResult> known,
      BitSet changed,
      Consumer<ReadPass> whenDone) {
    this.partitions = partitions;
    this.tasks = tasks;
    this.entries = entries;
    this.budget = budget;
    this.known = known;
    this.changed = changed;
    this.whenDone = whenDone;
    this.results = new ArrayList<>(entries.size());
    this.highWatermarks = new long[entries.size()];
  }

  /**
   * A pass over the same entries, of which it reads those that had records, which this pass has
   * released, and those that have changed since; the results of the others still hold.
   */
  ReadPass again(BitSet changedSince, ReadBudget newBudget, Consumer<ReadPass> whenDoneAgain) {
    BitSet toRead = (BitSet) changedSince.clone();
    toRead.or(withRecords);
    return new ReadPass(partitions, tasks, entries, newBudget, results, toRead, whenDoneAgain);
  }

  /** Continues the pass; calls back at its end, possibly before this returns. */
  void run() {
    while (results.size() < entries.size()) {
      int next = results.size();
      FetchRequest.Entry entry = entries.get(next);
      if (!known.isEmpty() && !changed.get(next)) {
        results.add(known.get(next));
      } else if (!budget.mayStart(entry.maxBytes()) || !readNext(entry)) {
        return;
      }
    }
    if (budget.hasRunningReads()) {
      return;
    }
    ErasedReads unfiltered = erased;
    erased = null;
    if (unfiltered == null || unfiltered.positions().isEmpty()) {
      whenDone.accept(this);
    } else {
      hideErased(unfiltered);
    }
  }

  private void hideErased(ErasedReads reads) {
    if (!tasks.hasRoom(Tasks.Pool.READ)) {
      ReadResult refusal = ReadResult.failed(ErrorCode.THROTTLED, OffsetsHandler.TOO_MANY_READS);
      reads.positions().forEach(position -> replace(position, refusal));
      whenDone.accept(this);
      return;
    }
    readDisk = true;
    tasks.run(
        Tasks.Pool.READ,
        reads,
        changed -> {
          changed.forEach(this::replace);
          whenDone.accept(this);
        },
        failure -> {
          for (int position : reads.positions()) {
            replace(position, coldFailed(entries.get(position).partition(), failure));
          }
          whenDone.accept(this);
        });
  }

  private void replace(int position, ReadResult result) {
    results.get(position).releaseRecords();
    isCutShort |= result.isCutShort(entries.get(position).offset());
    set(position, result);
  }

  List<ReadResult> results() {
    return results;
  }

  long sizeBytes() {
    return budget.takenBytes();
  }

  /** Whether a limit has kept records out, so that the reader should not wait for new ones. */
  boolean isCutShort() {
    return isCutShort;
  }

  /** Whether every entry was read to the end of its partition. */
  boolean isAtEnd() {
    for (int i = 0; i < results.size(); i++) {
      ReadResult result = results.get(i);
      long next = result.slice().map(RecordSlice::nextOffset).orElse(entries.get(i).offset());
      if (next != result.lastStableOffset()) {
        return false;
      }
    }
    return !failed;
  }

  boolean hasReadDisk() {
    return readDisk;
  }

  boolean isFailed() {
    return failed;
  }

  /**
   * Whether a partition's high watermark has changed since it was read; only a read from disk gives
   * it the time to.
   */
  boolean isStale() {
    if (!readDisk) {
      return false;
    }
    for (int i = 0; i < results.size(); i++) {
      long seen = highWatermarks[i];
      if (partitions
          .get(entries.get(i).partition())
          .filter(hosted -> hosted.partition().highWatermark() == seen)
          .isEmpty()) {
        return true;
      }
    }
    return false;
  }

  /** Releases the records, and keeps the offsets. */
  void release() {
    results.replaceAll(ReadResult::releaseRecords);
  }

  /** Reads one entry, or starts its disk read; false if the pass must wait before it can. */
  private boolean readNext(FetchRequest.Entry entry) {
    if (indexed == null
        && entry.hint().isPresent()
        && (budget.hasRunningReads() || readIndexes())) {
      return false;
    }
    int position = results.size();
    results.add(UNREAD);
    HostedPartition hosted = partitions.get(entry.partition()).orElse(null);
    if (hosted == null) {
      set(position, missing(entry));
      return true;
    }
    ReadResult found = indexed == null ? null : indexed.get(position);
    if (found != null) {
      highWatermarks[position] = found.highWatermark();
      take(position, hosted, found);
    } else {
      highWatermarks[position] = hosted.partition().highWatermark();
      readLog(position, hosted, entry);
    }
    return true;
  }

  private void readLog(int position, HostedPartition hosted, FetchRequest.Entry entry) {
    Partition partition = hosted.partition();
    int left = budget.leftBytes();
    if (left == 0
        && entry.offset() >= partition.logStartOffset()
        && entry.offset() <= partition.highWatermark()) {
      omit(position, hosted, entry);
      return;
    }
    // An offset that is out of range is reported without waiting for its turn.
    int most = Math.min(entry.maxBytes(), Math.max(1, left));
    PartitionRead read = read(partition.reader(), entry, most);
    if (!(read instanceof PartitionRead.Cold cold)) {
      take(position, hosted, ((PartitionRead.Ready) read).result());
      checkLimits(position, most == left);
    } else if (budget.mayReadDisk()) {
      readCold(position, cold.task(), most, most == left);
    } else {
      budget.close();
      omit(position, hosted, entry);
    }
  }

  /** Answers an entry with the offsets of its partition alone. */
  private void omit(int position, HostedPartition hosted, FetchRequest.Entry entry) {
    ReadResult offsets =
        ((PartitionRead.Ready) read(hosted.partition().reader(), entry, 0)).result();
    isCutShort |= offsets.isCutShort(entry.offset());
    set(position, offsets);
  }

  /**
   * Notes whether a limit has kept records of an entry out.
   *
   * @param hadAllRoom whether the entry could use the whole rest of the budget
   */
  private void checkLimits(int position, boolean hadAllRoom) {
    ReadResult result = results.get(position);
    FetchRequest.Entry entry = entries.get(position);
    boolean hasRecords = result.slice().isPresent();
    if (result.isCutShort(entry.offset())
        && entry.maxBytes() > 0
        && (hasRecords || budget.limitsFirstBatch())) {
      isCutShort = true;
      if (hadAllRoom || !hasRecords) {
        budget.close();
      }
    }
  }

  private ReadResult missing(FetchRequest.Entry entry) {
    MissingPartitionError error = MissingPartitionError.of(partitions, entry.partition());
    return ReadResult.failed(error.error(), error.reason());
  }

  /**
   * Starts the reads of all remaining entries that have a hint; false if no index can serve one.
   */
  private boolean readIndexes() {
    indexed = Map.of();
    KeyedReads reads = new KeyedReads(budget.maxBytes());
    for (int i = results.size(); i < entries.size(); i++) {
      FetchRequest.Entry entry = entries.get(i);
      HostedPartition hosted = partitions.get(entry.partition()).orElse(null);
      if (entry.hint().isPresent()
          && hosted != null
          && read(hosted.partition().reader(), entry, 0) instanceof PartitionRead.Ready offsets) {
        reads.add(i, entry, hosted, offsets.result());
      }
    }
    if (reads.isEmpty() || !tasks.hasRoom(Tasks.Pool.READ)) {
      return false;
    }
    readDisk = true;
    tasks.run(
        Tasks.Pool.READ,
        reads,
        found -> {
          indexed = found;
          run();
        },
        failure -> {
          LOGGER.warn("cannot read by the key history index, scanning instead", failure);
          run();
        });
    return true;
  }

  private static PartitionRead read(PartitionReader reader, FetchRequest.Entry entry, int most) {
    long offset = entry.offset();
    int epoch = entry.currentLeaderEpoch();
    return entry.isolation() == Isolation.COMMITTED
        ? reader.readCommitted(offset, epoch, most, entry.fromFollower())
        : reader.read(offset, epoch, most, entry.fromFollower());
  }

  private void readCold(int position, ColdRead read, int wantedBytes, boolean hasAllRoom) {
    if (!tasks.hasRoom(Tasks.Pool.READ)) {
      set(position, ReadResult.failed(ErrorCode.THROTTLED, OffsetsHandler.TOO_MANY_READS));
      return;
    }
    readDisk = true;
    ColdRead task = budget.bound(read);
    int reservedBytes = budget.reserve(wantedBytes);
    tasks.run(
        Tasks.Pool.READ,
        task,
        outcome -> {
          budget.release(reservedBytes);
          finishCold(position, outcome);
          checkLimits(position, hasAllRoom);
          run();
        },
        failure -> {
          budget.release(reservedBytes);
          set(position, coldFailed(entries.get(position).partition(), failure));
          run();
        });
  }

  private ReadResult coldFailed(PartitionId id, IOException failure) {
    if (failure instanceof TransientDiskException) {
      return ReadResult.failed(ErrorCode.THROTTLED, String.valueOf(failure.getMessage()));
    }
    partitions.get(id).ifPresent(hosted -> diskFailed(hosted, failure));
    return ReadResult.failed(
        ErrorCode.STORAGE_ERROR, "cannot read the records from disk; see the server's log");
  }

  private void finishCold(int position, ReadOutcome outcome) {
    FetchRequest.Entry entry = entries.get(position);
    HostedPartition hosted = partitions.get(entry.partition()).orElse(null);
    if (hosted != null) {
      PartitionReader reader = hosted.partition().reader();
      take(
          position,
          hosted,
          entry.isolation() == Isolation.COMMITTED
              ? reader.finishCommitted(outcome)
              : reader.finishRead(outcome));
      return;
    }
    if (outcome instanceof ReadOutcome.Batches batches) {
      batches.slice().release();
    }
    set(position, missing(entry));
  }

  private static void diskFailed(HostedPartition hosted, IOException failure) {
    LOGGER.error(
        "cannot read records: topic={} partition={} cause={}",
        hosted.partition().name().topic(),
        hosted.partition().name().partition(),
        failure.getMessage());
  }

  private void take(int position, HostedPartition hosted, ReadResult read) {
    ReadResult result = read;
    RecordSlice slice = read.slice().orElse(null);
    withRecords.set(position, slice != null);
    if (slice != null && !budget.tryTake(slice.sizeBytes())) {
      isCutShort = true;
      result = read.releaseRecords();
    } else if (slice != null) {

      long offsets = slice.nextOffset() - slice.baseOffset();
      hosted
          .meters()
          .read(
              slice.sizeBytes(),
              read.indexed().isPresent() ? read.indexed().get().records() : offsets);
      if (hosted.partition().log().erasures().hasPendingAbove(slice.baseOffset())) {
        erased = erased == null ? new ErasedReads() : erased;
        erased.add(position, hosted.partition(), read, slice);
      }
      if (hosted.keyHistory() == null && entries.get(position).hint().isPresent()) {
        hosted.meters().keyScans().add(hosted.partition().id().partition(), slice);
      }
    }
    set(position, result);
  }

  private void set(int position, ReadResult result) {
    failed |= result.error() != ErrorCode.NONE;
    results.set(position, result);
  }
}
