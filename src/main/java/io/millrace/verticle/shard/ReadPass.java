package io.millrace.verticle.shard;

import io.millrace.bus.request.FetchRequest;
import io.millrace.log.LogTask;
import io.millrace.log.ReadOutcome;
import io.millrace.log.TransientDiskException;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.PartitionId;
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
 * One pass over the entries of a read request, in order, up to {@code maxBytes}; the first entry
 * with records returns at least one batch. If records must be read from disk, the pass continues
 * when they are loaded.
 *
 * <p>Threading: the shard's thread.
 */
final class ReadPass {
  private static final Logger LOGGER = LoggerFactory.getLogger(ReadPass.class);

  private final ShardPartitions partitions;
  private final Tasks tasks;
  private final List<FetchRequest.Entry> entries;
  private final int maxBytes;
  private final Consumer<ReadPass> whenDone;
  private final List<ReadResult> results;
  private final List<ReadResult> known;
  private final BitSet changed;
  private final BitSet withRecords = new BitSet();
  private final long[] highWatermarks;
  private long sizeBytes;
  private boolean failed;
  private boolean readDisk;

  /** The results that key history indexes have found, by entry; null before they were asked. */
  private @Nullable Map<Integer, ReadResult> indexed;

  ReadPass(
      ShardPartitions partitions,
      Tasks tasks,
      List<FetchRequest.Entry> entries,
      int maxBytes,
      Consumer<ReadPass> whenDone) {
    this(partitions, tasks, entries, maxBytes, List.of(), new BitSet(), whenDone);
  }

  private ReadPass(
      ShardPartitions partitions,
      Tasks tasks,
      List<FetchRequest.Entry> entries,
      int maxBytes,
      List<ReadResult> known,
      BitSet changed,
      Consumer<ReadPass> whenDone) {
    this.partitions = partitions;
    this.tasks = tasks;
    this.entries = entries;
    this.maxBytes = maxBytes;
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
  ReadPass again(BitSet changedSince, Consumer<ReadPass> whenDoneAgain) {
    BitSet toRead = (BitSet) changedSince.clone();
    toRead.or(withRecords);
    return new ReadPass(partitions, tasks, entries, maxBytes, results, toRead, whenDoneAgain);
  }

  /** Continues the pass; calls back at its end, possibly before this returns. */
  void run() {
    while (results.size() < entries.size()) {
      int next = results.size();
      if (!known.isEmpty() && !changed.get(next)) {
        results.add(known.get(next));
      } else if (!readNext(entries.get(next))) {
        return;
      }
    }
    whenDone.accept(this);
  }

  List<ReadResult> results() {
    return results;
  }

  long sizeBytes() {
    return sizeBytes;
  }

  /** True if {@code maxBytes} has kept records out, so that waiting cannot add any. */
  boolean isFull() {
    long left = maxBytes;
    for (int i = 0; i < results.size() && sizeBytes > 0; i++) {
      FetchRequest.Entry entry = entries.get(i);
      ReadResult result = results.get(i);
      long end =
          entry.isolation() == Isolation.COMMITTED
              ? result.lastStableOffset()
              : result.highWatermark();
      if (left <= entry.maxBytes()
          && result.slice().map(RecordSlice::nextOffset).orElse(entry.offset()) < end) {
        return true;
      }
      left -= result.slice().map(RecordSlice::sizeBytes).orElse(0);
    }
    return false;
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
    sizeBytes = 0;
    results.replaceAll(ReadResult::releaseRecords);
  }

  /** Reads one entry; false if the pass continues later. */
  private boolean readNext(FetchRequest.Entry entry) {
    HostedPartition hosted = partitions.get(entry.partition()).orElse(null);
    if (hosted == null) {
      MissingPartitionError error = MissingPartitionError.of(partitions, entry.partition());
      add(ReadResult.failed(error.error(), error.reason()));
      return true;
    }
    if (indexed == null && entry.hint().isPresent() && readIndexes()) {
      return false;
    }
    ReadResult found = indexed == null ? null : indexed.get(results.size());
    if (found != null) {
      highWatermarks[results.size()] = found.highWatermark();
      take(hosted, found);
      return true;
    }
    highWatermarks[results.size()] = hosted.partition().highWatermark();
    long left = sizeBytes == 0 ? Math.max(1, maxBytes) : maxBytes - sizeBytes;
    int most = (int) Math.min(entry.maxBytes(), left);
    PartitionRead read = read(hosted.partition().reader(), entry, most);
    if (read instanceof PartitionRead.Cold cold) {
      readCold(entry, cold.task());
      return false;
    }
    take(hosted, ((PartitionRead.Ready) read).result());
    return true;
  }

  /**
   * Starts the reads of all remaining entries that have a hint; false if no index can serve one.
   */
  private boolean readIndexes() {
    indexed = Map.of();
    KeyedReads reads = new KeyedReads(maxBytes);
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

  private void readCold(FetchRequest.Entry entry, LogTask<ReadOutcome> task) {
    if (!tasks.hasRoom(Tasks.Pool.READ)) {
      add(
          ReadResult.failed(
              ErrorCode.THROTTLED,
              "too many disk reads are waiting (log.read.queue.max); retry later"));
      run();
      return;
    }
    readDisk = true;
    tasks.run(
        Tasks.Pool.READ,
        task,
        outcome -> {
          finishCold(entry, outcome);
          run();
        },
        failure -> {
          add(coldFailed(entry.partition(), failure));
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

  private void finishCold(FetchRequest.Entry entry, ReadOutcome outcome) {
    HostedPartition hosted = partitions.get(entry.partition()).orElse(null);
    if (hosted != null) {
      PartitionReader reader = hosted.partition().reader();
      take(
          hosted,
          entry.isolation() == Isolation.COMMITTED
              ? reader.finishCommitted(outcome)
              : reader.finishRead(outcome));
      return;
    }
    if (outcome instanceof ReadOutcome.Batches batches) {
      batches.slice().release();
    }
    MissingPartitionError error = MissingPartitionError.of(partitions, entry.partition());
    add(ReadResult.failed(error.error(), error.reason()));
  }

  private static void diskFailed(HostedPartition hosted, IOException failure) {
    LOGGER.error(
        "cannot read records: topic={} partition={} cause={}",
        hosted.partition().name().topic(),
        hosted.partition().name().partition(),
        failure.getMessage());
  }

  private void take(HostedPartition hosted, ReadResult read) {
    ReadResult result = read;
    RecordSlice slice = read.slice().orElse(null);
    withRecords.set(results.size(), slice != null);
    if (slice != null && sizeBytes > 0 && sizeBytes + slice.sizeBytes() > maxBytes) {
      // A read returns at least one whole batch, which is dropped if it exceeds the limit and other
      // entries have records.
      result = read.releaseRecords();
    } else if (slice != null) {
      sizeBytes += slice.sizeBytes();
      long offsets = slice.nextOffset() - slice.baseOffset();
      hosted
          .meters()
          .read(
              slice.sizeBytes(),
              read.indexed().isPresent() ? read.indexed().get().records() : offsets);
      if (hosted.keyHistory() == null && entries.get(results.size()).hint().isPresent()) {
        hosted.meters().keyScans().add(hosted.partition().id().partition(), slice);
      }
    }
    add(result);
  }

  private void add(ReadResult result) {
    failed |= result.error() != ErrorCode.NONE;
    results.add(result);
  }
}
