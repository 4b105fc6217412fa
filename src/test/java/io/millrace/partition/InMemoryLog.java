package io.millrace.partition;

import io.millrace.log.AppendOutcome;
import io.millrace.log.DiskFullException;
import io.millrace.log.LogTask;
import io.millrace.log.PartitionLog;
import io.millrace.log.ReadOutcome;
import io.millrace.model.AppendOrigin;
import io.millrace.model.EpochEnd;
import io.millrace.model.ErrorCode;
import io.millrace.model.Removal.Cut;
import io.millrace.model.Removal.Trim;
import io.millrace.model.config.SettingValues;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.status.LogDescription;
import io.millrace.record.BatchHeader;
import io.millrace.record.BufferSlice;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * A log without a disk: what a flush makes durable is a number, and a loss of power takes the rest.
 * Appends can be made to fail.
 */
public final class InMemoryLog implements PartitionLog {
  private volatile long retentionDueMs = Long.MAX_VALUE;
  private final List<byte[]> batches = new ArrayList<>();
  private final InMemoryTransactions transactions = new InMemoryTransactions();
  private long startOffset;
  private long endOffset;
  private long durableEndOffset;
  private long persistedEndOffset;
  private long flushCeiling = Long.MAX_VALUE;
  private final TreeMap<Integer, Long> epochStarts = new TreeMap<>();
  private int latestEpoch = -1;
  private Optional<String> damage = Optional.empty();
  private OptionalLong damagedFrom = OptionalLong.empty();
  private boolean cold;
  private boolean closed;
  private int idleCloses;
  private long expiredBefore;
  private boolean keepsNothing;

  /** The batches below it are served to nobody, and only stand for the state of the producers. */
  private long goneBefore;

  /** Every read needs a task from now on. */
  public void setCold(boolean isCold) {
    cold = isCold;
  }

  public boolean isClosed() {
    return closed;
  }

  @Override
  public long startOffset() {
    return startOffset;
  }

  @Override
  public long firstOffset() {
    return batches.isEmpty()
        ? startOffset
        : Math.max(
            goneBefore,
            Math.min(startOffset, BatchHeader.baseOffset(ByteBuffer.wrap(batches.get(0)), 0)));
  }

  @Override
  public long endOffset() {
    return endOffset;
  }

  @Override
  public long durableEndOffset() {
    return durableEndOffset;
  }

  @Override
  public int latestEpoch() {
    return latestEpoch;
  }

  @Override
  public LogDescription describe() {
    return new LogDescription(sizeBytes(), startOffset(), endOffset(), latestEpoch(), List.of());
  }

  @Override
  public long sizeBytes() {
    return batches.stream().mapToLong(batch -> batch.length).sum();
  }

  @Override
  public Optional<String> damage() {
    return damage;
  }

  @Override
  public AppendOutcome append(
      ByteBuffer batch, int leaderEpoch, AppendOrigin origin, Precondition precondition) {
    if (damage.isPresent()) {
      return new AppendOutcome.Refused(ErrorCode.STORAGE_ERROR, damage.get());
    }
    int at = batch.position();
    if (!BatchHeader.crcMatches(batch, at)) {
      return new AppendOutcome.Refused(ErrorCode.CORRUPT_MESSAGE, "the checksum is wrong");
    }
    Optional<AppendOutcome> duplicate = duplicateOf(batch, at);
    if (duplicate.isPresent()) {
      return duplicate.get();
    }
    Optional<AppendOutcome> refused =
        transactions
            .check(batch, at, origin)
            .or(() -> Optional.ofNullable(precondition.check(batch)));
    if (refused.isPresent()) {
      return refused.get();
    }
    BatchHeader.setBaseOffset(batch, at, endOffset);
    BatchHeader.setLeaderEpoch(batch, at, leaderEpoch);
    long baseOffset = endOffset;
    store(batch, at, batch.remaining());
    return new AppendOutcome.Appended(baseOffset, endOffset - 1, -1);
  }

  private void store(ByteBuffer batch, int at, int sizeBytes) {
    byte[] bytes = new byte[sizeBytes];
    batch.get(at, bytes);
    batches.add(bytes);
    transactions.appended(ByteBuffer.wrap(bytes), BatchHeader.baseOffset(batch, at));
    endOffset = BatchHeader.nextOffset(batch, at);
    latestEpoch = BatchHeader.leaderEpoch(batch, at);
    epochStarts.putIfAbsent(latestEpoch, BatchHeader.baseOffset(batch, at));
  }

  @Override
  public AppendOutcome appendAsFollower(ByteBuffer appended, int leaderEpoch) {
    if (damage.isPresent()) {
      return new AppendOutcome.Refused(ErrorCode.STORAGE_ERROR, damage.get());
    }
    long base = endOffset;
    int at = appended.position();
    while (at < appended.limit()) {
      int sizeBytes = BatchHeader.sizeBytes(appended, at);
      if (!BatchHeader.crcMatches(appended, at)) {
        return new AppendOutcome.Refused(ErrorCode.CORRUPT_MESSAGE, "the checksum is wrong");
      }
      if (BatchHeader.baseOffset(appended, at) != endOffset) {
        return new AppendOutcome.Refused(ErrorCode.OFFSET_OUT_OF_RANGE, "not the next offset");
      }
      int epoch = BatchHeader.leaderEpoch(appended, at);
      if (epoch < Math.max(0, latestEpoch) || epoch > leaderEpoch) {
        return new AppendOutcome.Refused(ErrorCode.FENCED_LEADER_EPOCH, "not the next epoch");
      }
      store(appended, at, sizeBytes);
      at += sizeBytes;
    }
    return new AppendOutcome.Appended(base, endOffset - 1, -1);
  }

  private Optional<AppendOutcome> duplicateOf(ByteBuffer batch, int at) {
    if (BatchHeader.producerId(batch, at) == BatchHeader.NO_PRODUCER_ID
        || BatchHeader.baseSequence(batch, at) == BatchHeader.NO_SEQUENCE) {
      return Optional.empty();
    }
    for (int i = batches.size() - 1; i >= 0; i--) {
      ByteBuffer there = ByteBuffer.wrap(batches.get(i));
      if (BatchHeader.producerId(there, 0) != BatchHeader.producerId(batch, at)
          || BatchHeader.baseSequence(there, 0) == BatchHeader.NO_SEQUENCE) {
        continue;
      }
      if (BatchHeader.producerEpoch(there, 0) != BatchHeader.producerEpoch(batch, at)) {
        return Optional.empty();
      }
      if (BatchHeader.baseSequence(there, 0) < BatchHeader.baseSequence(batch, at)) {
        return Optional.empty(); // A producer's sequences grow along the log.
      }
      if (BatchHeader.baseSequence(there, 0) == BatchHeader.baseSequence(batch, at)) {
        return Optional.of(
            new AppendOutcome.Duplicate(
                BatchHeader.baseOffset(there, 0), BatchHeader.lastOffset(there, 0), -1));
      }
    }
    return Optional.empty();
  }

  @Override
  public ReadOutcome read(long offset, int maxBytes, long limitOffsetExclusive) {
    return read(offset, maxBytes, limitOffsetExclusive, startOffset);
  }

  private ReadOutcome read(long offset, int maxBytes, long limitOffsetExclusive, long lowest) {
    if (offset < lowest || offset > endOffset) {
      return new ReadOutcome.OutOfRange(lowest, endOffset);
    }
    if (cold) {
      // The task runs on another thread and so reads what was there when it was made.
      List<byte[]> now = List.copyOf(batches);
      return new ReadOutcome.Cold(() -> readFrom(now, offset, maxBytes, limitOffsetExclusive));
    }
    return readFrom(batchesFrom(offset), offset, maxBytes, limitOffsetExclusive);
  }

  @Override
  public ReadOutcome readCommitted(long offset, int maxBytes, long lastStableOffset) {
    ReadOutcome outcome = read(offset, maxBytes, lastStableOffset);
    return outcome instanceof ReadOutcome.Cold cold
        ? new ReadOutcome.Cold(() -> withAborted(cold.task().run()))
        : withAborted(outcome);
  }

  private ReadOutcome withAborted(ReadOutcome outcome) {
    return outcome instanceof ReadOutcome.Batches found
        ? new ReadOutcome.Batches(
            found.slice(),
            transactions.aborted(found.slice().baseOffset(), found.slice().nextOffset()),
            true)
        : outcome;
  }

  @Override
  public long lastStableOffset(long highWatermark) {
    return Math.max(startOffset, transactions.lastStableOffset(highWatermark));
  }

  @Override
  public ReadOutcome readForReplica(long offset, int maxBytes) {
    return read(offset, maxBytes, Long.MAX_VALUE, firstOffset());
  }

  private static ReadOutcome readFrom(
      List<byte[]> batches, long offset, int maxBytes, long limitOffsetExclusive) {
    ByteArrayOutputStream found = new ByteArrayOutputStream();
    for (byte[] batch : batches) {
      ByteBuffer bytes = ByteBuffer.wrap(batch);
      boolean wanted = BatchHeader.nextOffset(bytes, 0) > offset;
      if (wanted && BatchHeader.nextOffset(bytes, 0) > limitOffsetExclusive
          || found.size() > 0 && found.size() + batch.length > maxBytes) {
        break;
      }
      if (wanted) {
        found.writeBytes(batch);
      }
    }
    return found.size() == 0
        ? new ReadOutcome.Nothing()
        : new ReadOutcome.Batches(BufferSlice.of(ByteBuffer.wrap(found.toByteArray())));
  }

  @Override
  public LogTask<Long> beginFlush() {
    long written = endOffset;
    flushCeiling = Long.MAX_VALUE;
    return () -> {
      persistedEndOffset = Math.max(persistedEndOffset, Math.min(written, flushCeiling));
      return written;
    };
  }

  @Override
  public boolean needsFlush() {
    return damage.isEmpty() && durableEndOffset < endOffset;
  }

  @Override
  public void expireProducers() {}

  @Override
  public void forgetProducersBefore(long offset) {}

  @Override
  public void closeIdleFiles() {
    idleCloses++;
  }

  /** How often it was to close what it had open. */
  public int idleCloses() {
    return idleCloses;
  }

  @Override
  public boolean retentionAwaitsFlush() {
    return false;
  }

  @Override
  public void flushed(long newDurableEndOffset) {
    durableEndOffset = Math.max(durableEndOffset, Math.min(newDurableEndOffset, flushCeiling));
  }

  @Override
  public void failed(IOException cause) {
    if (cause instanceof DiskFullException) {
      return; // What is written is there, and is flushed again.
    }
    damage = Optional.of(String.valueOf(cause.getMessage()));
    damagedFrom = OptionalLong.empty(); // No truncation cures a failed disk.
  }

  @Override
  public LogTask<Optional<TimestampOffset>> offsetForTimestamp(long timestampMs) {
    for (byte[] batch : batches) {
      ByteBuffer bytes = ByteBuffer.wrap(batch);
      if (BatchHeader.maxTimestampMs(bytes, 0) >= timestampMs) {
        TimestampOffset found =
            new TimestampOffset(
                BatchHeader.maxTimestampMs(bytes, 0),
                BatchHeader.baseOffset(bytes, 0),
                BatchHeader.leaderEpoch(bytes, 0));
        return () -> Optional.of(found);
      }
    }
    return Optional::empty;
  }

  @Override
  public LogTask<Optional<TimestampOffset>> offsetForNewestTimestamp() {
    long newest = -1;
    for (byte[] batch : batches) {
      newest = Math.max(newest, BatchHeader.maxTimestampMs(ByteBuffer.wrap(batch), 0));
    }
    return newest < 0 ? Optional::empty : offsetForTimestamp(newest);
  }

  @Override
  public EpochEnd endOfEpoch(int leaderEpoch) {
    Integer found = epochStarts.floorKey(leaderEpoch);
    Map.Entry<Integer, Long> next = epochStarts.higherEntry(leaderEpoch);
    return new EpochEnd(found == null ? -1 : found, next == null ? endOffset : next.getValue());
  }

  @Override
  public LogTask<?> truncateTo(long offset, Cut reason) {
    if (offset < startOffset) {
      throw new IllegalArgumentException(offset + " is before the log's start " + startOffset);
    }
    return () -> {
      keepBelow(offset);
      persistedEndOffset = Math.min(persistedEndOffset, endOffset);
      durableEndOffset = Math.min(durableEndOffset, endOffset);
      return endOffset;
    };
  }

  private void keepBelow(long offset) {
    batchesFrom(offset).clear();
    transactions.replay(batches);
    flushCeiling = Math.min(flushCeiling, offset);
    endOffset =
        batches.isEmpty()
            ? Math.min(endOffset, Math.max(startOffset, offset))
            : BatchHeader.nextOffset(ByteBuffer.wrap(batches.get(batches.size() - 1)), 0);
    epochStarts.values().removeIf(start -> start >= endOffset); // A batch is cut whole.
    latestEpoch = epochStarts.isEmpty() ? -1 : epochStarts.lastKey();
  }

  /** From here on its bytes are damaged. */
  public void damageFrom(long offset) {
    damage = Optional.of("damaged from offset " + offset + " on");
    damagedFrom = OptionalLong.of(offset);
  }

  @Override
  public OptionalLong damagedFrom() {
    return damagedFrom;
  }

  @Override
  public LogTask<?> cutDamage() {
    long from = damagedFrom.orElseThrow();
    return () -> {
      damage = Optional.empty();
      damagedFrom = OptionalLong.empty();
      return truncateTo(from, Cut.DAMAGED).run();
    };
  }

  @Override
  public long compactedEndOffset() {
    return 0;
  }

  @Override
  public long segmentBoundary(long offset) {
    return Math.min(offset, endOffset());
  }

  @Override
  public long sizeBytesFrom(long offset) {
    return batchesFrom(offset).stream().mapToLong(batch -> batch.length).sum();
  }

  /** Its snapshot of the producers is all its batches. */
  @Override
  public UploadPoint uploadPoint(long fromOffset, long maxBytes) {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    batches.forEach(all::writeBytes);
    return new UploadPoint(endOffset, latestEpoch, () -> ByteBuffer.wrap(all.toByteArray()));
  }

  @Override
  public LogTask<?> startOverAt(long offset, ByteBuffer producers, Cut reason) {
    return () -> {
      batches.clear();
      for (int at = 0; at < producers.limit(); at += BatchHeader.sizeBytes(producers, at)) {
        batches.add(
            Arrays.copyOfRange(producers.array(), at, at + BatchHeader.sizeBytes(producers, at)));
      }
      transactions.replay(batches);
      goneBefore = offset;
      epochStarts.clear();
      latestEpoch = -1;
      startOffset = offset;
      endOffset = offset;
      persistedEndOffset = offset;
      durableEndOffset = offset;
      return endOffset;
    };
  }

  /** The machine goes down and comes back: what no flush has covered is gone. */
  public void losePower() {
    keepBelow(persistedEndOffset);
    persistedEndOffset = endOffset;
    durableEndOffset = endOffset;
  }

  /** Another process opens it: all that is there is durable then. */
  void reopen() {
    closed = false;
    persistedEndOffset = endOffset;
    durableEndOffset = endOffset;
    flushCeiling = Long.MAX_VALUE;
  }

  /** The batches that end behind this offset. */
  List<byte[]> batchesFrom(long offset) {
    int low = 0;
    int high = batches.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (BatchHeader.nextOffset(ByteBuffer.wrap(batches.get(middle)), 0) > offset) {
        high = middle;
      } else {
        low = middle + 1;
      }
    }
    return batches.subList(low, batches.size());
  }

  /** Whether this batch is in it, or even on its disk. */
  boolean holds(long baseOffset, int crc, boolean onDisk) {
    List<byte[]> from = batchesFrom(baseOffset);
    if (from.isEmpty()) {
      return false;
    }
    ByteBuffer batch = ByteBuffer.wrap(from.get(0));
    return BatchHeader.baseOffset(batch, 0) == baseOffset
        && BatchHeader.crc(batch, 0) == crc
        && (!onDisk || BatchHeader.nextOffset(batch, 0) <= persistedEndOffset);
  }

  /** All that is in it, batch by batch. */
  public List<byte[]> batches() {
    return Collections.unmodifiableList(batches);
  }

  @Override
  public LogTask<?> deleteRecordsBefore(long offset, Trim reason) {
    startOffset = Math.max(startOffset, offset);
    return () -> startOffset;
  }

  @Override
  public LogTask<?> enforceRetention(long nowMs, long highWatermark, long neededOffset) {
    if (keepsNothing) {
      dropBefore(Math.min(highWatermark, durableEndOffset));
    }
    return expiredBefore > startOffset
        ? deleteRecordsBefore(expiredBefore, Trim.RETENTION)
        : () -> startOffset;
  }

  private void dropBefore(long offset) {
    List<byte[]> kept = batchesFrom(offset);
    long first =
        kept.isEmpty() ? endOffset : BatchHeader.baseOffset(ByteBuffer.wrap(kept.get(0)), 0);
    goneBefore = Math.max(goneBefore, first);
    startOffset = Math.max(startOffset, goneBefore);
    while (epochStarts.size() > 1
        && epochStarts.higherEntry(epochStarts.firstKey()).getValue() <= first) {
      epochStarts.pollFirstEntry();
    }
    epochStarts.replaceAll((epoch, start) -> Math.max(start, goneBefore));
  }

  /** Lets the next pass of retention delete the records before this offset. */
  public void expireBefore(long offset) {
    expiredBefore = offset;
  }

  /** Sets the time at which its oldest records expire. */
  public void setRetentionDueMs(long dueMs) {
    retentionDueMs = dueMs;
  }

  @Override
  public long retentionDueMs() {
    return retentionDueMs;
  }

  @Override
  public void configure(SettingValues topicSettings) {
    keepsNothing = topicSettings.get(TopicSettings.RETENTION_BYTES) == 0;
  }

  @Override
  public LogTask<?> close() {
    closed = true;
    return () -> endOffset;
  }
}
