package io.millrace.log.simulation;

import io.millrace.log.AppendOutcome;
import io.millrace.log.Batches;
import io.millrace.log.LogTask;
import io.millrace.log.ReadOutcome;
import io.millrace.log.inspect.Entry;
import io.millrace.log.inspect.LogInspector;
import io.millrace.log.segment.LastStop;
import io.millrace.log.segment.LogLimits;
import io.millrace.log.segment.OpenRequest;
import io.millrace.log.segment.SegmentedLog;
import io.millrace.model.AbortedTransaction;
import io.millrace.model.AppendOrigin;
import io.millrace.model.Removal.Cut;
import io.millrace.model.Removal.Trim;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.TopicSettings;
import io.millrace.record.BatchHeader;
import io.millrace.record.TransactionMarker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * A log with transactions, while the machine, or the process, dies before every single operation.
 * Whatever is in the log after it, the log must know which of its transactions are open and which
 * were aborted; and it must not read durable segments again to find out.
 */
final class TransactionCrashes extends LogCrashes {
  private static final Path DIRECTORY = Path.of("/data/transfers-0");
  private static final int PRODUCERS = 3;

  private SegmentedLog log;
  private long recoveryPoint;
  private long startOffset;
  private boolean isClosed;
  private int leaderEpoch;

  TransactionCrashes(int seeds, Predicate<DiskOperation> ignoredSyncs) {
    super(DIRECTORY, seeds, ignoredSyncs);
  }

  @Override
  void script() throws IOException {
    log = SegmentedLog.open(request(disk, LastStop.CLEAN));
    beginCrashes();
    transact(log, 7, leaderEpoch);
    flush();
    transact(log, 9, leaderEpoch);
    truncate(6);
    transact(log, 5, leaderEpoch);
    flush();
    truncate(11);
    transact(log, 12, leaderEpoch);
    flush();
    startOffset = log.startOffset() + 9;
    log.deleteRecordsBefore(startOffset, Trim.DELETE_RECORDS).run();
    Set<Long> deleted = LongStream.range(0, startOffset).boxed().collect(Collectors.toSet());
    log.compactable().removeAborted(deleted).run().run();
    transact(log, 3, leaderEpoch);
    log.close().run();
    recoveryPoint = log.endOffset();
    isClosed = true;
    crashEveryWay(null);
    isClosed = false;
    log = SegmentedLog.open(request(disk, LastStop.CLEAN));
    transact(log, 4, leaderEpoch);
    startOffset = log.endOffset() + 5;
    LogTask<?> reset = log.startOverAt(startOffset, Cut.LEFT_BEHIND);
    reset.run();
    transact(log, 6, leaderEpoch);
    flush();
  }

  /** Steps of overlapping transactions, each of which ends some time: two of three are aborted. */
  private static void transact(SegmentedLog log, int steps, int leaderEpoch) {
    for (int i = 0; i < steps; i++) {
      long producer = i % PRODUCERS;
      int epoch = 1 + (int) (log.endOffset() / 4); // New for each transaction, and never older.
      ByteBuffer data =
          Batches.transactional(SimulatedMachine.NOW_MS, producer, epoch, 0, "x".repeat(90));
      append(log, data, leaderEpoch, AppendOrigin.VERIFIED_CLIENT);
      if (i % 2 == 1) {
        end(log, producer, epoch + 1, leaderEpoch);
        end(log, (producer + 2) % PRODUCERS, epoch + 1, leaderEpoch);
      }
    }
  }

  private static void end(SegmentedLog log, long producer, int epoch, int leaderEpoch) {
    boolean isCommit = log.endOffset() % 3 == 0;
    ByteBuffer marker =
        new TransactionMarker(producer, (short) epoch, isCommit, leaderEpoch)
            .toBatch(SimulatedMachine.NOW_MS);
    append(log, marker, leaderEpoch, AppendOrigin.MARKER);
  }

  /** Whether it is taken does not matter: what is in the log counts. */
  private static void append(
      SegmentedLog log, ByteBuffer batch, int leaderEpoch, AppendOrigin origin) {
    AppendOutcome outcome = log.append(batch, leaderEpoch, origin);
    check(log.damage().isEmpty(), () -> outcome + ", damage " + log.damage());
  }

  private void flush() {
    Batches.flush(log);
    recoveryPoint = log.durableEndOffset();
  }

  private void truncate(int records) throws IOException {
    long offset = log.endOffset() - records;
    recoveryPoint = Math.min(recoveryPoint, offset);
    log.truncateTo(offset, Cut.DIVERGED).run();
    leaderEpoch++;
  }

  @Override
  void restart(SimulatedDisk left, LastStop lastStop) throws IOException {
    SegmentedLog found = SegmentedLog.open(request(left, isClosed ? LastStop.CLEAN : lastStop));
    verify(left, found);
    verifyNothingReadAgain(found);
    transact(found, 5, leaderEpoch + 1);
    verify(left, found);
    found.close().run();
    verify(left, SegmentedLog.open(request(left, LastStop.CLEAN, found.endOffset())));
  }

  @Override
  OpenRequest request(SimulatedDisk on, LastStop lastStop) {
    return request(on, lastStop, recoveryPoint);
  }

  private OpenRequest request(SimulatedDisk on, LastStop lastStop, long fromRecoveryPoint) {
    return new OpenRequest(
        on,
        DIRECTORY,
        new TopicPartition(new TopicName("transfers"), 0),
        new TopicId(0, 1),
        TopicSettings.of(Map.of("segment.bytes", "1024", "index.interval.bytes", "150")),
        LogLimits.DEFAULTS,
        new SimulatedMachine("boot"),
        lastStop,
        fromRecoveryPoint,
        startOffset);
  }

  /** What is durable and indexed is not read again, except for the segment it ends in. */
  private void verifyNothingReadAgain(SegmentedLog found) {
    if (found.sizeBytes() == 0) {
      return; // What it read was below its start, and is deleted.
    }
    long mayRead =
        found.segments().stream()
            .filter(segment -> segment.nextOffset() >= recoveryPoint)
            .mapToLong(segment -> segment.sizeBytes())
            .sum();
    found
        .recovered()
        .ifPresent(
            recovered ->
                check(
                    recovered.checkedBytes() - recovered.cutBytes() <= mayRead,
                    () -> "it read " + recovered + ", expected " + mayRead + " bytes"));
  }

  private static void verify(SimulatedDisk on, SegmentedLog log) throws IOException {
    check(log.damage().isEmpty(), () -> "damage: " + log.damage());
    Map<Long, Long> open = new HashMap<>();
    Map<Long, Set<AbortedTransaction>> abortedByBatch = new HashMap<>();
    for (long next = log.firstOffset(); next < log.endOffset(); ) {
      ReadOutcome outcome = log.readForReplica(next, 1);
      outcome = outcome instanceof ReadOutcome.Cold cold ? cold.task().run() : outcome;
      ByteBuffer batch = Batches.bytesOf(((ReadOutcome.Batches) outcome).slice());
      next = BatchHeader.nextOffset(batch, 0);
      take(batch, open, abortedByBatch);
    }
    long stable = open.values().stream().reduce(log.endOffset(), Math::min);
    check(
        log.lastStableOffset(log.endOffset()) == Math.max(stable, log.startOffset()),
        () -> "stable to " + log.lastStableOffset(log.endOffset()) + ", expected " + stable);
    for (long offset : abortedByBatch.keySet()) {
      if (offset >= log.startOffset() && offset < stable) {
        verifyAborted(log, offset, abortedByBatch.get(offset));
      }
    }
    new LogInspector(on, true)
        .inspect(
            DIRECTORY, entry -> check(!(entry instanceof Entry.Damage), () -> entry.toString()));
  }

  private static void take(
      ByteBuffer batch, Map<Long, Long> open, Map<Long, Set<AbortedTransaction>> abortedByBatch) {
    long producer = BatchHeader.producerId(batch, 0);
    long offset = BatchHeader.baseOffset(batch, 0);
    abortedByBatch.put(offset, new HashSet<>());
    TransactionMarker marker = TransactionMarker.of(batch, 0);
    if (marker == null) {
      open.putIfAbsent(producer, offset);
      return;
    }
    Long first = open.remove(producer);
    if (first != null && !marker.isCommit()) {
      AbortedTransaction aborted = new AbortedTransaction(producer, first);
      abortedByBatch.forEach(
          (base, transactions) -> {
            if (base >= first) {
              transactions.add(aborted);
            }
          });
    }
  }

  /** The first offset of a transaction may be in a segment that is deleted. */
  private static void verifyAborted(
      SegmentedLog log, long offset, Set<AbortedTransaction> expected) {
    ReadOutcome outcome = log.readCommitted(offset, 1, log.lastStableOffset(log.endOffset()));
    outcome = outcome instanceof ReadOutcome.Cold cold ? Batches.run(cold.task()) : outcome;
    if (!(outcome instanceof ReadOutcome.Batches batches)) {
      throw new AssertionError("at " + offset + ": " + outcome);
    }
    batches.slice().release();
    Set<AbortedTransaction> found = new HashSet<>();
    for (AbortedTransaction aborted : batches.aborted()) {
      found.add(
          new AbortedTransaction(
              aborted.producerId(), Math.max(aborted.firstOffset(), log.firstOffset())));
    }
    check(found.equals(expected), () -> "at " + offset + ": " + found + ", expected " + expected);
  }
}
