package io.millrace.share;

import io.millrace.model.AbortedTransaction;
import io.millrace.model.ErrorCode;
import io.millrace.model.Isolation;
import io.millrace.model.share.QueueHeaders;
import io.millrace.record.BatchHeader;
import io.millrace.record.BatchRewriter;
import io.millrace.record.BufferSlice;
import io.millrace.record.CompressionType;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordBatchBuilder;
import io.millrace.record.RecordHeader;
import io.millrace.record.RecordReader;
import io.millrace.record.RecordSlice;
import io.millrace.record.TransactionMarker;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The committed batches of a partition that a queue reads, the same on all nodes. */
final class JobLog {
  private static final long BUDGET_BYTES = 1 << 24;

  private final TreeMap<Long, ByteBuffer> byLastOffset = new TreeMap<>();
  private final TreeMap<Integer, Long> epochStarts = new TreeMap<>();
  private final List<Transaction> transactions = new ArrayList<>();
  private long start;
  private long end;
  private long lastProducerId;

  /**
   * A record to append.
   *
   * @param due the header {@code deliver-at}
   */
  record Job(@Nullable String key, @Nullable String due, int valueBytes) {
    static final Job PLAIN = new Job(null, null, 1);
  }

  private static final class Transaction {
    final AbortedTransaction begin;
    final boolean aborts;
    long markerOffset = Long.MAX_VALUE;

    Transaction(AbortedTransaction begin, boolean aborts) {
      this.begin = begin;
      this.aborts = aborts;
    }
  }

  long start() {
    return start;
  }

  long end() {
    return end;
  }

  long end(Isolation isolation) {
    long stable = end;
    if (isolation == Isolation.COMMITTED) {
      for (Transaction transaction : transactions) {
        if (transaction.markerOffset > end) {
          stable = Math.min(stable, Math.max(start, transaction.begin.firstOffset()));
        }
      }
    }
    return stable;
  }

  void append(List<Job> jobs, int epoch) {
    add(batchOf(jobs), epoch);
  }

  /** Appends the batch of a transaction, which is open until {@link #endTransactions}. */
  void begin(List<Job> jobs, boolean aborts, int epoch) {
    ByteBuffer batch = batchOf(jobs);
    BatchHeader.setTransaction(batch, 0, ++lastProducerId, (short) 0, 0);
    transactions.add(new Transaction(new AbortedTransaction(lastProducerId, end), aborts));
    add(batch, epoch);
  }

  void endTransactions(int epoch) {
    for (Transaction open : transactions) {
      if (open.markerOffset > end) {
        open.markerOffset = end;
        add(
            new TransactionMarker(open.begin.producerId(), (short) 0, !open.aborts, 0).toBatch(0),
            epoch);
      }
    }
  }

  private static ByteBuffer batchOf(List<Job> jobs) {
    try (RecordBatchBuilder builder = new RecordBatchBuilder(CompressionType.NONE, 256)) {
      for (Job job : jobs) {
        String key = job.key();
        String due = job.due();
        builder.append(
            0,
            key == null ? null : key.getBytes(StandardCharsets.UTF_8),
            new byte[job.valueBytes()],
            due == null ? List.of() : List.of(RecordHeader.ofText(QueueHeaders.DELIVER_AT, due)));
      }
      return builder.build();
    }
  }

  private void add(ByteBuffer batch, int epoch) {
    epochStarts.putIfAbsent(epoch, end);
    BatchHeader.setBaseOffset(batch, 0, end);
    end = BatchHeader.nextOffset(batch, 0);
    byLastOffset.put(end - 1, batch);
  }

  /** Whole batches from the one with this offset on: at least one, if the reader can see it. */
  ReadResult read(long offset, int maxBytes, Isolation isolation) {
    if (offset < start || offset > end) {
      return new ReadResult(
          ErrorCode.OFFSET_OUT_OF_RANGE, "not in the log", Optional.empty(), end, start, 0);
    }
    long until = Math.max(offset, end(isolation));
    List<ByteBuffer> batches = new ArrayList<>();
    int sizeBytes = 0;
    for (ByteBuffer batch : byLastOffset.subMap(offset, until).values()) {
      if (sizeBytes > 0 && sizeBytes + batch.remaining() > maxBytes) {
        break;
      }
      batches.add(batch);
      sizeBytes += batch.remaining();
    }
    ByteBuffer all = ByteBuffer.allocate(sizeBytes);
    batches.forEach(batch -> all.put(batch.duplicate()));
    Optional<RecordSlice> slice =
        sizeBytes == 0 ? Optional.empty() : Optional.of(BufferSlice.of(all.flip()));
    ReadResult result = new ReadResult(ErrorCode.NONE, "", slice, end, start, 0);
    return isolation == Isolation.COMMITTED
        ? result.committed(
            until,
            transactions.stream()
                .filter(each -> each.aborts && each.markerOffset >= offset)
                .map(each -> each.begin)
                .toList(),
            true)
        : result;
  }

  /** Deletes the records below an offset, which may be within a batch. */
  void deleteBefore(long offset) {
    start = Math.max(start, offset);
    byLastOffset.headMap(start).clear();
  }

  /** Removes some or all records of a batch, as compaction does; returns their offsets. */
  List<Long> compact(long offset, Random random) {
    Map.Entry<Long, ByteBuffer> entry = byLastOffset.ceilingEntry(offset);
    if (entry == null
        || entry.getKey() >= end(Isolation.COMMITTED) - 1
        || BatchHeader.isControl(entry.getValue(), 0)) {
      return List.of();
    }
    ByteBuffer batch = entry.getValue();
    List<Long> offsets = offsetsIn(batch);
    List<Long> removed = new ArrayList<>();
    BitSet kept = new BitSet();
    int keptPercent = random.nextInt(3) * 40;
    for (int i = 0; i < offsets.size(); i++) {
      if (random.nextInt(100) < keptPercent) {
        kept.set(i);
      } else {
        removed.add(offsets.get(i));
      }
    }
    if (!kept.isEmpty()) {
      byLastOffset.put(
          entry.getKey(),
          BatchRewriter.keeping(batch, 0, kept, OptionalLong.empty(), BUDGET_BYTES));
    } else if (random.nextBoolean()) {
      byLastOffset.put(entry.getKey(), BatchRewriter.withoutRecords(batch, 0));
    } else {
      byLastOffset.remove(entry.getKey());
    }
    return removed;
  }

  /** Loses the batches after the one with this offset. */
  void loseAfter(long offset) {
    Long last = byLastOffset.ceilingKey(offset);
    if (last != null) {
      end = last + 1;
      byLastOffset.tailMap(end).clear();
      epochStarts.values().removeIf(first -> first >= end);
      transactions.removeIf(each -> each.begin.firstOffset() >= end);
      transactions.stream()
          .filter(each -> each.markerOffset >= end)
          .forEach(each -> each.markerOffset = Long.MAX_VALUE);
    }
  }

  int latestEpoch() {
    return epochStarts.isEmpty() ? -1 : epochStarts.lastKey();
  }

  long endOfEpoch(int epoch) {
    Map.Entry<Integer, Long> next = epochStarts.higherEntry(epoch);
    return next == null ? end : next.getValue();
  }

  /** The offsets of the records in some batches. */
  static List<Long> offsetsIn(ByteBuffer batches) {
    List<Long> offsets = new ArrayList<>();
    forEachRecord(batches, record -> offsets.add(record.offset()));
    return offsets;
  }

  static void forEachRecord(ByteBuffer batches, Consumer<RecordReader> action) {
    for (int at = 0; at < batches.limit(); at += BatchHeader.sizeBytes(batches, at)) {
      BatchHeader.requireValid(batches, at);
      if (BatchHeader.recordCount(batches, at) > 0) {
        try (RecordReader record = RecordReader.of(batches, at, BUDGET_BYTES)) {
          while (record.advance()) {
            action.accept(record);
          }
        }
      }
    }
  }
}
