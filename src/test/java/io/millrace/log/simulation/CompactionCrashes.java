package io.millrace.log.simulation;

import io.millrace.log.AppendOutcome;
import io.millrace.log.Batches;
import io.millrace.log.ReadOutcome;
import io.millrace.log.compaction.CompactionDriver;
import io.millrace.log.inspect.Entry;
import io.millrace.log.inspect.LogInspector;
import io.millrace.log.segment.LastStop;
import io.millrace.log.segment.LogLimits;
import io.millrace.log.segment.LogSurvey;
import io.millrace.log.segment.OpenRequest;
import io.millrace.log.segment.SegmentedLog;
import io.millrace.model.AppendOrigin;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.TopicSettings;
import io.millrace.record.BatchHeader;
import io.millrace.record.CompressionType;
import io.millrace.record.LogRecord;
import io.millrace.record.RecordBatchBuilder;
import io.millrace.record.TransactionMarker;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * A log that is compacted twice, while the machine, or the process, dies before every single
 * operation. What was durable before must be there after it: the last record of each key, at its
 * offset, in files that are whole. A record of an aborted transaction may be gone; while it is
 * there, readers must learn that it was aborted.
 */
final class CompactionCrashes extends LogCrashes {
  private static final Path DIRECTORY = Path.of("/data/keys-0");
  private static final int KEYS = 7;
  private static final int STEP_BYTES = 700;
  private static final long PRODUCER = 1;

  /** More than the batches of a producer that stay for the sake of its sequence. */
  private static final int ABORTED = 7;

  private final TreeMap<Long, String> sent = new TreeMap<>();
  private final Map<String, Long> latest = new HashMap<>();
  private long endOffset;
  private long promisedProgress;

  CompactionCrashes(int seeds, Predicate<DiskOperation> ignoredSyncs) {
    super(DIRECTORY, seeds, ignoredSyncs);
  }

  @Override
  void script() throws IOException {
    SegmentedLog log = SegmentedLog.open(request(disk, LastStop.CLEAN));
    for (int i = 0; i < ABORTED; i++) {
      abortedTransaction(log, i);
    }
    append(log, 60, 0);
    compactCrashing(log);
    append(log, 25, 1);
    compactCrashing(log);
  }

  /** Appends records in batches of one to three; all are durable when it returns. */
  private void append(SegmentedLog log, int batches, int epoch) {
    for (int i = 0; i < batches; i++) {
      RecordBatchBuilder builder = new RecordBatchBuilder(CompressionType.NONE, 128);
      for (int j = 0; j <= i % 3; j++) {
        String key = "key-" + endOffset * 5 % KEYS;
        String value = endOffset % 11 == 3 ? null : "v" + endOffset + "x".repeat(i % 40);
        builder.append(
            SimulatedMachine.NOW_MS + endOffset,
            bytes(key),
            value == null ? null : bytes(value),
            List.of());
        sent.put(endOffset, key + "=" + value);
        latest.put(key, endOffset);
        endOffset++;
      }
      append(log, builder.build(), epoch, AppendOrigin.CLIENT);
    }
    Batches.flush(log);
  }

  private static void append(
      SegmentedLog log, ByteBuffer batch, int leaderEpoch, AppendOrigin origin) {
    AppendOutcome outcome = log.append(batch, leaderEpoch, origin);
    if (!(outcome instanceof AppendOutcome.Appended)) {
      throw new AssertionError(outcome);
    }
  }

  /** Appends a transaction with a record of a key that others have too, and its marker. */
  private void abortedTransaction(SegmentedLog log, int sequence) {
    RecordBatchBuilder builder =
        new RecordBatchBuilder(CompressionType.NONE, 128)
            .producer(PRODUCER, (short) 0, sequence)
            .transactional();
    builder.append(SimulatedMachine.NOW_MS, bytes("key-0"), bytes("aborted"), List.of());
    append(log, builder.build(), 0, AppendOrigin.VERIFIED_CLIENT);
    TransactionMarker marker = new TransactionMarker(PRODUCER, (short) 0, false, 0);
    append(log, marker.toBatch(SimulatedMachine.NOW_MS), 0, AppendOrigin.OLD_MARKER);
    endOffset += 2;
  }

  private static ByteBuffer bytes(String text) {
    return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
  }

  private void compactCrashing(SegmentedLog log) {
    beginCrashes();
    compact(log);
    promisedProgress = log.compactable().progress().firstDirtyOffset();
    endCrashes();
  }

  private static void compact(SegmentedLog log) {
    CompactionDriver driver =
        new CompactionDriver(log, log.durableEndOffset(), 1 << 20, STEP_BYTES, 0);
    while (driver.step()) {
      continue;
    }
  }

  @Override
  void restart(SimulatedDisk left, LastStop lastStop) throws IOException {
    LogSurvey survey = LogSurvey.of(left, DIRECTORY, lastStop, endOffset, 0, true);
    if (!survey.gaps().isEmpty()) {
      throw new AssertionError("a crash looks like a loss: " + survey.gaps());
    }
    SegmentedLog log = SegmentedLog.open(request(left, lastStop));
    Batches.flush(log);
    verify(left, log);
    compact(log);
    Batches.flush(log);
    verify(left, log);
  }

  @Override
  OpenRequest request(SimulatedDisk on, LastStop lastStop) {
    return new OpenRequest(
        on,
        DIRECTORY,
        new TopicPartition(new TopicName("keys"), 0),
        new TopicId(0, 1),
        TopicSettings.of(
            Map.of(
                "cleanup.policy", "compact",
                "min.cleanable.dirty.ratio", "0.0",
                "segment.bytes", "2048",
                "index.interval.bytes", "150")),
        LogLimits.DEFAULTS,
        new SimulatedMachine("boot"),
        lastStop,
        endOffset,
        OpenRequest.UNKNOWN_OFFSET);
  }

  private void verify(SimulatedDisk on, SegmentedLog log) throws IOException {
    check(log.damage().isEmpty(), () -> "damage: " + log.damage());
    check(
        log.endOffset() == endOffset, () -> "it ends at " + log.endOffset() + ", not " + endOffset);
    long progress = log.compactable().progress().firstDirtyOffset();
    check(
        progress >= promisedProgress, () -> "progress " + promisedProgress + " is now " + progress);
    for (String name : on.list(DIRECTORY)) {
      check(!name.endsWith(".swap") && !name.endsWith(".cleaned"), () -> name + " is left");
    }
    new LogInspector(on, true)
        .inspect(
            DIRECTORY, entry -> check(!(entry instanceof Entry.Damage), () -> entry.toString()));
    Set<Long> found = readAll(log);
    latest.forEach((key, offset) -> check(found.contains(offset), () -> key + " at " + offset));
  }

  private Set<Long> readAll(SegmentedLog log) {
    Set<Long> found = new TreeSet<>();
    long next = 0;
    while (next < endOffset) {
      ReadOutcome outcome = Batches.read(log, next, 1000, endOffset);
      if (!(outcome instanceof ReadOutcome.Batches batches)) {
        throw new AssertionError("at " + next + ": " + outcome);
      }
      next = batches.slice().nextOffset();
      ByteBuffer bytes = Batches.bytesOf(batches.slice());
      while (bytes.hasRemaining()) {
        int at = bytes.position();
        ByteBuffer batch = bytes.duplicate().limit(at + BatchHeader.sizeBytes(bytes, at));
        if (!BatchHeader.isTransactional(batch, at)) {
          readBatch(batch, found);
        } else if (!BatchHeader.isControl(batch, at)) {
          verifyAborted(log, BatchHeader.baseOffset(batch, at), BatchHeader.producerId(batch, at));
        }
        bytes.position(batch.limit());
      }
    }
    return found;
  }

  private void readBatch(ByteBuffer batch, Set<Long> found) {
    for (LogRecord record : Batches.recordsIn(batch)) {
      String value = record.value() == null ? null : text(record.value());
      String stored = text(record.key()) + "=" + value;
      check(stored.equals(sent.get(record.offset())), () -> stored + " at " + record.offset());
      found.add(record.offset());
    }
  }

  private void verifyAborted(SegmentedLog log, long offset, long producer) {
    ReadOutcome outcome = log.readCommitted(offset, 1, endOffset);
    outcome = outcome instanceof ReadOutcome.Cold cold ? Batches.run(cold.task()) : outcome;
    if (!(outcome instanceof ReadOutcome.Batches batches)) {
      throw new AssertionError("at " + offset + ": " + outcome);
    }
    batches.slice().release();
    check(
        batches.aborted().stream().anyMatch(aborted -> aborted.producerId() == producer),
        () -> "readers take the aborted record at " + offset + " for a committed one");
  }

  private static String text(ByteBuffer bytes) {
    return StandardCharsets.UTF_8.decode(bytes.duplicate()).toString();
  }
}
