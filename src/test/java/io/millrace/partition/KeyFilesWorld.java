package io.millrace.partition;

import static io.millrace.partition.IndexedReplica.OTHER;
import static io.millrace.partition.IndexedReplica.SELF;
import static io.millrace.partition.KeyModel.NO_PRODUCER;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.Batches;
import io.millrace.log.ManualTime;
import io.millrace.log.compaction.CompactionDriver;
import io.millrace.log.compaction.ErasureRun;
import io.millrace.log.keys.KeyRecall;
import io.millrace.log.keys.TestKeyIndexes;
import io.millrace.log.segment.LastStop;
import io.millrace.log.segment.LogLimits;
import io.millrace.log.segment.OpenRequest;
import io.millrace.log.segment.SegmentedLog;
import io.millrace.log.simulation.Loss;
import io.millrace.log.simulation.SimulatedDisk;
import io.millrace.model.AppendOrigin;
import io.millrace.model.BatchResult;
import io.millrace.model.ErrorCode;
import io.millrace.model.KeyResult;
import io.millrace.model.Removal;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.TopicSettings;
import io.millrace.model.limit.StateMemory;
import io.millrace.partition.KeyModel.Entry;
import io.millrace.partition.KeyModel.Kind;
import io.millrace.record.Erasure;
import io.millrace.record.ErasureMarker;
import io.millrace.record.TransactionMarker;
import io.millrace.testing.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;

/** One seed of {@link KeyFilesPropertyTest}: a replica, its model, and the steps of both. */
final class KeyFilesWorld {
  private static final Path LOG = TestKeyIndexes.DATA.resolve("prices-0");

  /** The last ones differ only beyond the bytes that files have in full. */
  private static final List<String> KEYS =
      IntStream.range(0, 64)
          .mapToObj(i -> i < 61 ? i % 4 + "/" + i + "-".repeat(i * i % 300) : "9".repeat(4_100) + i)
          .toList();

  private final Random random;
  private final ManualTime time = new ManualTime();
  private final KeyModel model = new KeyModel();
  private final long limitBytes;
  private SimulatedDisk disk = new SimulatedDisk();
  private StateMemory memory;
  private SegmentedLog log;
  private IndexedReplica replica;
  private int epoch = 1;
  private long counter;

  /** Records below this offset may be compacted or deleted, so no truncation goes there. */
  private long settledOffset;

  long recalls;

  KeyFilesWorld(long seed) throws IOException {
    random = Seeds.random(seed);
    limitBytes = random.nextBoolean() ? 1 : 30_000;
    disk.createDirectories(LOG);
    disk.syncDirectory(TestKeyIndexes.DATA);
    disk.syncDirectory(TestKeyIndexes.DATA.getParent());
    open(LastStop.CLEAN);
  }

  private void open(LastStop stop) throws IOException {
    Map<String, String> settings =
        Map.of(
            "cleanup.policy", "compact",
            "min.cleanable.dirty.ratio", "0.0",
            "delete.retention.ms", "1000",
            "erasure.enable", "true",
            "segment.bytes", "8192");
    log =
        SegmentedLog.open(
            new OpenRequest(
                disk,
                LOG,
                TopicPartition.of("prices", 0),
                IndexedReplica.ID.topicId(),
                TopicSettings.of(settings),
                LogLimits.DEFAULTS,
                time,
                stop,
                OpenRequest.UNKNOWN_OFFSET,
                model.startOffset));
    model.truncateTo(log.endOffset());
    memory = new StateMemory(0);
    replica = new IndexedReplica(TestKeyIndexes.of(limitBytes, memory, disk), log, time, settings);
    replica.follow(SELF, epoch, SELF);
  }

  void run(int steps) throws IOException {
    for (int step = 0; step < steps; step++) {
      int choice = random.nextInt(100);
      if (choice < 88) {
        ordinaryStep(choice);
      } else {
        rareStep(choice);
      }
    }
    endTransactions();
    lookUp(KEYS);
    list("");
    replica.index.close();
    assertThat(memory.usedBytes()).as("memory after the index is closed").isZero();
  }

  private void ordinaryStep(int choice) {
    if (choice < 3) {
      erase();
    } else if (choice < 25) {
      write(random.nextInt(6) == 0 ? ++counter : NO_PRODUCER);
    } else if (choice < 31) {
      endTransactions();
    } else if (choice < 50) {
      work();
    } else if (choice < 67) {
      appendIf();
    } else if (choice < 77) {
      lookUp(random.nextInt(8) == 0 ? KEYS : List.of(key(), key()));
    } else if (choice < 81) {
      list(List.of("", "1/", "2/1", "7", "99").get(random.nextInt(5)));
    } else if (choice < 85) {
      Batches.flush(log);
    } else {
      time.advanceMs(random.nextInt(40_000));
    }
  }

  private void rareStep(int choice) throws IOException {
    switch (choice) {
      case 88 -> rewriteErased();
      case 89, 90 -> compact(replica.index.compactionLimit());
      case 91 -> deleteRecords();
      case 92, 93 -> truncate();
      case 94, 95 -> crash();
      case 96, 97 -> corrupt();
      case 98 -> failWrites();
      default -> changeLogWithoutIndex();
    }
  }

  private String key() {
    return KEYS.get(random.nextInt(KEYS.size()));
  }

  private void write(long producer) {
    String[] records = new String[1 + random.nextInt(8)];
    for (int i = 0; i < records.length; i++) {
      String key = key();
      boolean isTombstone = random.nextInt(4) == 0;
      records[i] = isTombstone ? key : key + "=" + ++counter;
      model.add(isTombstone ? Kind.TOMBSTONE : Kind.VALUE, key, producer);
    }
    if (producer == NO_PRODUCER) {
      replica.append(records);
    } else {
      replica.append(
          TestBatches.keyed(TestBatches.from(producer, 0, 0).transactional(), records),
          AppendOrigin.VERIFIED_CLIENT);
    }
  }

  private void erase() {
    String key = key();
    replica.append(
        ErasureMarker.ofKey(TestBatches.bytes(key), Erasure.Tag.ANY, true, List.of(), ++counter),
        AppendOrigin.ERASURE);
    model.add(Kind.ERASURE, key, NO_PRODUCER);
  }

  /** Removes the erased records from the log, however far the index has read. */
  private void rewriteErased() throws IOException {
    endTransactions();
    Batches.flush(log);
    if (log.erasures().pending().isEmpty()) {
      return;
    }
    settledOffset = log.endOffset();
    ErasureRun run = new ErasureRun(log, log.erasures().pending());
    for (int steps = 0; run.state() != ErasureRun.State.DONE; steps++) {
      assertThat(steps).as("steps of a rewrite that is %s", run.state()).isLessThan(1_000);
      Runnable result = run.next(log.endOffset(), false).run();
      run.endStep();
      result.run();
      Batches.flush(log);
    }
    log.erasures().onErased(run.endOffset());
  }

  private void endTransactions() {
    for (long producer : model.undecided().stream().map(Entry::producer).distinct().toList()) {
      boolean commits = random.nextBoolean();
      TransactionMarker marker = new TransactionMarker(producer, (short) 1, commits, 0);
      replica.append(marker.toBatch(++counter), AppendOrigin.MARKER);
      model.add(commits ? Kind.COMMIT : Kind.ABORT, null, producer);
    }
  }

  /** Lets the index do a few steps. */
  private void work() {
    for (int steps = random.nextInt(6); steps > 0; steps--) {
      if (random.nextBoolean()) {
        replica.beginRead().ifPresent(Runnable::run);
      } else if (!replica.readTasks.runNext()) {
        replica.fileTasks.runNext();
      }
    }
  }

  /** Other things happen between the read of the key and the check. */
  private void appendIf() {
    String key = key();
    ByteBuffer batch = TestBatches.keyed(key + "=" + ++counter);
    for (int attempt = 0; attempt < 20; attempt++) {
      KeyRecall recall = replica.index.recall(batch);
      if (recall != null) {
        recalls++;
        recall.run();
        if (random.nextBoolean()) {
          replica.append(key + "=" + ++counter);
          model.add(Kind.VALUE, key, NO_PRODUCER);
          write(NO_PRODUCER);
          time.advanceMs(30_000);
          replica.readAll();
        }
      }
      boolean isDecided = decide(key, batch);
      if (recall != null) {
        recall.end();
      }
      if (isDecided) {
        return;
      }
      endTransactions();
      replica.readAll();
    }
    throw new AssertionError("a condition is never decided");
  }

  private boolean decide(String key, ByteBuffer batch) {
    Entry latest = model.latestBelow(model.endOffset()).get(key);
    boolean hasValue = latest != null && latest.kind() == Kind.VALUE;
    long actual = hasValue ? latest.offset() : -1;
    long before = Math.max(model.startOffset, model.endOffset() - random.nextInt(60));
    Entry known = model.latestBelow(before).get(key);
    long expected = known == null || random.nextInt(4) == 0 ? actual : known.offset();
    BatchResult result = replica.appendIf(expected, batch);
    if (result.error() == ErrorCode.KEY_INDEX_BEHIND) {
      return false;
    }
    assertThat(model.undecided()).as("open transactions").doesNotContain(latest);
    boolean isAtTombstone = latest != null && !hasValue && expected == latest.offset();
    if (result.error() == ErrorCode.NONE) {
      assertThat(expected == actual || isAtTombstone).as("a write at %s wins", expected).isTrue();
      model.add(Kind.VALUE, key, NO_PRODUCER);
    } else {
      assertThat(result.error()).isEqualTo(ErrorCode.APPEND_CONDITION_FAILED);
      assertThat(result.actualOffset()).isEqualTo(actual).isNotEqualTo(expected);
      assertThat(isAtTombstone && !mayBeForgotten(latest)).as("a tombstone's offset").isFalse();
    }
    return true;
  }

  private boolean mayBeForgotten(Entry tombstone) {
    return tombstone.offset() < settledOffset;
  }

  private void lookUp(List<String> keys) {
    Map<String, Entry> latest = model.latestBelow(model.stableOffset());
    Set<String> erased = model.erasedAboveStable();
    List<Long> offsets = replica.awaitFound(keys.toArray(String[]::new)).offsets();
    for (int i = 0; i < keys.size(); i++) {
      Entry entry = latest.get(keys.get(i));
      if (erased.contains(keys.get(i))) {
        assertThat(offsets.get(i)).isNegative();
      } else if (entry != null && entry.kind() == Kind.VALUE) {
        assertThat(offsets.get(i)).isEqualTo(entry.offset());
      } else if (entry != null && !mayBeForgotten(entry)) {
        assertThat(offsets.get(i)).isEqualTo(KeyResult.DELETED);
      } else {
        assertThat(offsets.get(i)).isNegative();
      }
    }
  }

  private void list(String prefix) {
    List<Long> inOrder = new ArrayList<>();
    List<Long> ofLongKeys = new ArrayList<>();
    for (Entry entry : model.latestBelow(model.stableOffset()).values()) {
      if (entry.kind() == Kind.VALUE
          && entry.key().startsWith(prefix)
          && !model.erasedAboveStable().contains(entry.key())) {
        (entry.key().startsWith("9") ? ofLongKeys : inOrder).add(entry.offset());
      }
    }
    List<Long> listed = replica.listAll(prefix, 1 + random.nextInt(20));
    assertThat(listed).hasSize(inOrder.size() + ofLongKeys.size()).containsAll(ofLongKeys);
    assertThat(listed.subList(0, inOrder.size())).isEqualTo(inOrder);
  }

  /** Compacts twice, so that tombstones are removed. */
  private void compact(long limit) {
    Batches.flush(log);
    settledOffset = log.endOffset();
    long end = Math.min(limit, model.stableOffset());
    for (int run = 0; run < 2; run++) {
      CompactionDriver driver =
          new CompactionDriver(log, end, 1 << 16, 1 << 20, time.monotonicNanos());
      while (driver.step()) {
        continue;
      }
      time.advanceMs(2_000);
    }
  }

  private void deleteRecords() {
    Batches.flush(log);
    settledOffset = log.endOffset();
    model.startOffset = Math.max(model.startOffset, model.stableOffset() - random.nextInt(200));
    Batches.run(log.deleteRecordsBefore(model.startOffset, Removal.Trim.DELETE_RECORDS));
  }

  private void truncate() {
    replica.follow(OTHER, ++epoch, SELF, OTHER);
    long offset = Math.max(settledOffset, log.endOffset() - random.nextInt(60));
    Batches.run(replica.partition.replication().moveEndTo(offset, ByteBuffer.allocate(0)).task());
    work();
    while (replica.readTasks.runNext()) {
      continue; // The log takes a read that outlasts new appends at its offsets for corruption.
    }
    replica.partition.replication().onTruncated();
    model.truncateTo(log.endOffset());
    replica.follow(SELF, ++epoch, SELF);
  }

  /** Stops at some operation of the index's next tasks, or after them. */
  private void crash() throws IOException {
    boolean losesPower = random.nextBoolean();
    long seed = random.nextLong();
    List<SimulatedDisk> moments = new ArrayList<>();
    Runnable note =
        () -> moments.add(losesPower ? disk.afterPowerLoss(Loss.TORN, seed) : disk.afterKill());
    disk.observe(operation -> note.run());
    work();
    note.run();
    disk = moments.get(random.nextInt(moments.size()));
    epoch++;
    open(losesPower ? LastStop.MACHINE_DIED : LastStop.PROCESS_DIED);
  }

  private void corrupt() throws IOException {
    List<Path> files = replica.files(disk);
    if (!files.isEmpty()) {
      Path file = files.get(random.nextInt(files.size()));
      int sizeBytes = disk.bytes(file).length;
      if (sizeBytes == 0 || random.nextInt(3) == 0) {
        disk.delete(file);
      } else {
        disk.flipByte(file, random.nextInt(sizeBytes));
      }
    }
  }

  private void failWrites() {
    disk.fullWhen(operation -> random.nextInt(3) == 0);
    replica.readAll();
    disk.fullWhen(operation -> false);
    time.advanceMs(60_000);
    replica.readAll();
  }

  /** As under a release that does not know the files. */
  private void changeLogWithoutIndex() {
    replica.index.close();
    if (random.nextBoolean()) {
      truncate();
    }
    IntStream.range(0, 12).forEach(i -> write(NO_PRODUCER));
    if (random.nextBoolean()) {
      compact(Long.MAX_VALUE);
    }
    replica.openIndex();
  }
}
