package io.millrace.log.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.AppendOutcome.Appended;
import io.millrace.log.Batches;
import io.millrace.log.LogTask;
import io.millrace.log.ManualTime;
import io.millrace.log.ReadOutcome;
import io.millrace.log.segment.LastStop;
import io.millrace.log.segment.LogLimits;
import io.millrace.log.segment.OpenRequest;
import io.millrace.log.segment.SegmentedLog;
import io.millrace.log.simulation.Loss;
import io.millrace.log.simulation.PowerLossError;
import io.millrace.log.simulation.SimulatedDisk;
import io.millrace.model.AppendOrigin;
import io.millrace.model.ErrorCode;
import io.millrace.model.Removal.Cut;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.TopicSettings;
import io.millrace.record.CommittedSlice;
import io.millrace.record.CompressionType;
import io.millrace.record.LogRecord;
import io.millrace.record.ReadResult;
import io.millrace.record.RecordBatchBuilder;
import io.millrace.record.TransactionMarker;
import io.millrace.testing.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A compacted log with transactions and a replica that copies it, in random steps: appends, ends of
 * transactions, compactions that are interrupted, restarts and power losses. After each step a
 * reader of committed records must see the last one of each key, and none that was aborted.
 */
final class TransactionCompactionWorld {
  private static final Path DIRECTORY = Path.of("/data/accounts-0");
  private static final int STEPS = 120;
  private static final int PRODUCERS = 4;
  private static final List<Loss> LOSSES =
      List.of(Loss.ALL_DROPPED, Loss.NAMES_DROPPED, Loss.BYTES_DROPPED, Loss.TORN, Loss.TORN_BYTES);

  /** What is at an offset of the log. */
  private sealed interface Event {
    /** A record; the producer is -1 outside of transactions, and the value null in a tombstone. */
    record Sent(long producer, String key, @Nullable String value) implements Event {}

    record Marker(long producer, boolean isCommit) implements Event {}
  }

  private static final class Producer {
    private int epoch;
    private int sequence;
    private boolean mustEnd; // Some of its batches may be lost.
  }

  /** What the events come to: the committed records, and the first offset that is undecided. */
  private record Decided(TreeMap<Long, Event.Sent> records, long endOffset) {}

  private final Random random;
  private final ManualTime time = new ManualTime();
  private final Map<String, String> settings;
  private final LogLimits limits;
  private final boolean doProducersExpire;
  private final TreeMap<Long, Event> events = new TreeMap<>();
  private final Producer[] producers = new Producer[PRODUCERS];
  private final List<LogTask<ReadOutcome>> begunReads = new ArrayList<>();
  private SimulatedDisk disk = diskWithDirectory();
  private SegmentedLog log;
  private SegmentedLog replica;
  private boolean isReplicaInSync;
  private long checkpointed;
  private int leaderEpoch;
  private final int keys;

  TransactionCompactionWorld(long seed) {
    random = Seeds.random(seed);
    keys = random.nextInt(5) == 0 ? 400 : 8; // So many do not fit in the map.
    doProducersExpire = random.nextBoolean();
    limits =
        new LogLimits(random.nextInt(2) * 3000L, doProducersExpire ? 100 : 1L << 40, 100, 1 << 20);
    settings =
        Map.of(
            "cleanup.policy", "compact",
            "min.cleanable.dirty.ratio", "0.0",
            "delete.retention.ms", random.nextBoolean() ? "0" : "50",
            "segment.bytes", Integer.toString(1024 << random.nextInt(2)),
            "index.interval.bytes", "200");
    for (int i = 0; i < PRODUCERS; i++) {
      producers[i] = new Producer();
    }
    log = open(disk, LastStop.CLEAN, OpenRequest.UNKNOWN_OFFSET);
    replica = open(diskWithDirectory(), LastStop.CLEAN, OpenRequest.UNKNOWN_OFFSET);
  }

  private static SimulatedDisk diskWithDirectory() {
    SimulatedDisk made = new SimulatedDisk();
    try {
      made.createDirectories(DIRECTORY);
      made.syncDirectory(DIRECTORY.getRoot());
      made.syncDirectory(DIRECTORY.getParent());
    } catch (IOException e) {
      throw new AssertionError(e);
    }
    return made;
  }

  private SegmentedLog open(SimulatedDisk on, LastStop stop, long recoveryPoint) {
    OpenRequest request =
        new OpenRequest(
            on,
            DIRECTORY,
            new TopicPartition(new TopicName("accounts"), 0),
            new TopicId(1, 2),
            TopicSettings.of(settings),
            limits,
            time,
            stop,
            recoveryPoint,
            OpenRequest.UNKNOWN_OFFSET);
    try {
      return SegmentedLog.open(request);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  void run() {
    for (int i = 0; i < STEPS; i++) {
      try {
        step();
        check();
      } catch (IOException | RuntimeException | AssertionError e) {
        throw new AssertionError("step " + i + ": " + e.getMessage(), e);
      }
    }
  }

  private void step() throws IOException {
    time.advanceMs(random.nextInt(20));
    switch (random.nextInt(20)) {
      case 0, 1, 2, 3, 4, 5 -> write(random.nextInt(PRODUCERS + 1) - 1);
      case 6, 7, 8 -> end(random.nextInt(PRODUCERS));
      case 9, 10 -> flush();
      case 11, 12, 13, 14 -> compact();
      case 15, 16 -> replicate(random.nextBoolean() ? 1 : 100);
      case 17 -> loseReplica();
      case 18 -> beginRead();
      default -> restart();
    }
  }

  private void write(int producer) {
    Producer by = producer < 0 ? new Producer() : producers[producer];
    if (by.mustEnd) {
      return;
    }
    RecordBatchBuilder builder = new RecordBatchBuilder(CompressionType.NONE, 128);
    if (producer >= 0) {
      builder.producer(producer, (short) by.epoch, by.sequence).transactional();
    }
    long base = log.endOffset();
    int count = 1 + random.nextInt(3);
    for (int i = 0; i < count; i++) {
      String key = "key-" + random.nextInt(keys);
      String value =
          random.nextInt(6) == 0 ? null : "v" + (base + i) + "x".repeat(random.nextInt(3) * 200);
      builder.append(time.wallClockMs(), bytes(key), bytes(value), List.of());
      events.put(base + i, new Event.Sent(producer, key, value));
    }
    by.sequence += count;
    assertThat(log.append(builder.build(), leaderEpoch, AppendOrigin.VERIFIED_CLIENT))
        .isEqualTo(new Appended(base, base + count - 1, -1));
  }

  private static byte @Nullable [] bytes(@Nullable String text) {
    return text == null ? null : text.getBytes(StandardCharsets.UTF_8);
  }

  private void end(int producer) {
    Producer by = producers[producer];
    boolean isOld = !doProducersExpire && random.nextInt(3) == 0;
    if (!isOld) {
      by.epoch++;
      by.sequence = 0;
    }
    by.mustEnd = false;
    boolean isCommit = random.nextBoolean();
    ByteBuffer marker =
        new TransactionMarker(producer, (short) by.epoch, isCommit, 1).toBatch(time.wallClockMs());
    events.put(log.endOffset(), new Event.Marker(producer, isCommit));
    assertThat(
            log.append(marker, leaderEpoch, isOld ? AppendOrigin.OLD_MARKER : AppendOrigin.MARKER))
        .isInstanceOf(Appended.class);
  }

  private void flush() {
    Batches.flush(log);
    checkpointed = log.endOffset();
    log.expireProducers();
  }

  private void compact() {
    CompactionDriver driver =
        new CompactionDriver(
            log,
            checkpointed,
            isReplicaInSync ? replica.endOffset() : 0,
            4096,
            1 + random.nextInt(2000),
            time.monotonicNanos());
    int steps = random.nextInt(4) > 0 ? Integer.MAX_VALUE : random.nextInt(20);
    if (random.nextInt(8) == 0) {
      disk.stopAt(disk.operations().size() + 1L + random.nextInt(60));
    }
    try {
      while (steps-- > 0 && driver.step()) {
        continue;
      }
      disk.stopAt(Long.MAX_VALUE);
    } catch (PowerLossError stopped) {
      losePower();
      return;
    }
    assertThat(driver.whyNot()).isEmpty();
    driver.compactor().remove(CompactionDriver.ID).ifPresent(CompactionDriver::run);
  }

  private void replicate(int fetches) {
    for (int i = 0; i < fetches && replica.endOffset() < log.endOffset(); i++) {
      ReadOutcome read = log.readForReplica(replica.endOffset(), 1 + random.nextInt(3000));
      read = read instanceof ReadOutcome.Cold cold ? Batches.run(cold.task()) : read;
      ByteBuffer batches = Batches.bytesOf(((ReadOutcome.Batches) read).slice());
      assertThat(replica.appendAsFollower(batches, leaderEpoch)).isInstanceOf(Appended.class);
    }
    isReplicaInSync |= replica.endOffset() == log.endOffset();
  }

  /** The replica is away for a while, or another one begins with nothing. */
  private void loseReplica() {
    isReplicaInSync = false;
    if (random.nextBoolean()) {
      replica = open(diskWithDirectory(), LastStop.CLEAN, OpenRequest.UNKNOWN_OFFSET);
    }
  }

  private void beginRead() {
    long offset = random.nextInt((int) log.endOffset() + 1);
    ReadOutcome outcome = log.readCommitted(offset, 1 << 20, log.lastStableOffset(log.endOffset()));
    if (outcome instanceof ReadOutcome.Cold cold) {
      begunReads.add(cold.task());
    } else if (outcome instanceof ReadOutcome.Batches batches) {
      begunReads.add(() -> batches);
    }
  }

  private void restart() throws IOException {
    begunReads.clear();
    switch (random.nextInt(4)) {
      case 0 -> losePower();
      case 1 -> {
        for (String name : disk.list(DIRECTORY)) {
          if (name.endsWith(".producers") && random.nextBoolean()) {
            disk.delete(DIRECTORY.resolve(name)); // An older one, and the log, have it all.
          }
        }
        log = open(disk, LastStop.PROCESS_DIED, checkpointed);
      }
      default -> {
        Batches.run(log.close());
        checkpointed = log.endOffset();
        if (random.nextBoolean()) {
          disk.delete(DIRECTORY.resolve("aborted")); // Its content is found in the log.
        }
        log = open(disk, LastStop.CLEAN, checkpointed);
      }
    }
  }

  private void losePower() {
    disk = disk.afterPowerLoss(LOSSES.get(random.nextInt(LOSSES.size())), random.nextLong());
    begunReads.clear();
    log = open(disk, LastStop.MACHINE_DIED, checkpointed);
    events.tailMap(log.endOffset(), true).clear();
    leaderEpoch++;
    for (Producer producer : producers) {
      producer.epoch += 2;
      producer.sequence = 0;
      producer.mustEnd = true;
    }
    if (replica.endOffset() > log.endOffset()) {
      Batches.run(replica.truncateTo(log.endOffset(), Cut.DIVERGED));
    }
  }

  private void check() throws IOException {
    Decided decided = decide();
    checkLog(log, decided);
    if (replica.endOffset() == log.endOffset()) {
      checkLog(replica, decided);
      if (!doProducersExpire) {
        assertThat(replica.describe().producers())
            .as("the replica's producers; snapshots have no timestamps")
            .usingRecursiveFieldByFieldElementComparatorIgnoringFields("lastTimestampMs")
            .containsExactlyInAnyOrderElementsOf(log.describe().producers());
      }
    }
    if (random.nextInt(4) == 0 && !begunReads.isEmpty()) {
      ReadOutcome outcome = begunReads.remove(random.nextInt(begunReads.size())).run();
      if (outcome instanceof ReadOutcome.Batches batches) {
        long from = batches.slice().baseOffset();
        long to = batches.slice().nextOffset();
        checkRecords(visible(batches), decided, from, to);
      }
    }
  }

  private Decided decide() {
    TreeMap<Long, Event.Sent> committed = new TreeMap<>();
    Map<Long, TreeMap<Long, Event.Sent>> open = new HashMap<>();
    events.forEach(
        (offset, event) -> {
          if (event instanceof Event.Marker marker) {
            TreeMap<Long, Event.Sent> ended = open.remove(marker.producer);
            if (ended != null && marker.isCommit) {
              committed.putAll(ended);
            }
          } else if (event instanceof Event.Sent sent && sent.producer >= 0) {
            open.computeIfAbsent(sent.producer, id -> new TreeMap<>()).put(offset, sent);
          } else if (event instanceof Event.Sent sent) {
            committed.put(offset, sent);
          }
        });
    long end = open.values().stream().map(TreeMap::firstKey).reduce(log.endOffset(), Math::min);
    return new Decided(committed, end);
  }

  private void checkLog(SegmentedLog checked, Decided decided) throws IOException {
    assertThat(checked.damage()).isEmpty();
    long end = checked.lastStableOffset(checked.endOffset());
    require(end == decided.endOffset, () -> "stable to " + end + ", expected " + decided.endOffset);
    TreeMap<Long, LogRecord> visible = new TreeMap<>();
    for (long next = 0; next < end; ) {
      ReadOutcome read = checked.readCommitted(next, 1 + random.nextInt(3000), end);
      read = read instanceof ReadOutcome.Cold cold ? cold.task().run() : read;
      ReadOutcome.Batches batches = (ReadOutcome.Batches) read;
      next = batches.slice().nextOffset();
      visible.putAll(visible(batches));
    }
    checkRecords(visible, decided, 0, end);
  }

  private static TreeMap<Long, LogRecord> visible(ReadOutcome.Batches batches) throws IOException {
    ReadResult result =
        new ReadResult(ErrorCode.NONE, "", Optional.of(batches.slice()), 0, 0, 0)
            .committed(0, batches.aborted(), batches.hasMarkers());
    TreeMap<Long, LogRecord> visible = new TreeMap<>();
    for (LogRecord record :
        Batches.recordsIn(Batches.bytesOf(CommittedSlice.of(result, batches.slice())))) {
      visible.put(record.offset(), record);
    }
    return visible;
  }

  /** A tombstone may be gone, but then what it deletes must be, too. */
  private static void checkRecords(
      TreeMap<Long, LogRecord> visible, Decided decided, long from, long to) {
    Map<String, Long> latest = new HashMap<>();
    decided
        .records
        .headMap(decided.endOffset)
        .forEach((offset, sent) -> latest.put(sent.key, offset));
    Map<String, Long> oldest = new HashMap<>();
    visible.forEach(
        (offset, record) -> {
          Event.Sent sent = decided.records.get(offset);
          require(
              sent != null
                  && sent.key.equals(text(record.key()))
                  && Objects.equals(sent.value, text(record.value())),
              () -> record + " is visible, but " + sent + " is committed");
          oldest.putIfAbsent(sent.key, offset);
        });
    latest.forEach(
        (key, offset) -> {
          if (offset >= from && offset < to && !visible.containsKey(offset)) {
            require(
                decided.records.get(offset).value == null
                    && oldest.getOrDefault(key, offset) >= offset,
                () -> key + " at " + offset + " is lost, the oldest is " + oldest.get(key));
          }
        });
  }

  private static void require(boolean holds, Supplier<String> otherwise) {
    if (!holds) {
      throw new AssertionError(otherwise.get());
    }
  }

  private static @Nullable String text(@Nullable ByteBuffer bytes) {
    return bytes == null ? null : StandardCharsets.UTF_8.decode(bytes.duplicate()).toString();
  }
}
