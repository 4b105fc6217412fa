package io.millrace.log.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.millrace.log.Batches;
import io.millrace.log.Disk;
import io.millrace.log.Flush;
import io.millrace.log.ManualTime;
import io.millrace.log.WriteAheadLog;
import io.millrace.log.directory.DataDirectory;
import io.millrace.log.directory.DirectoryIdentity;
import io.millrace.log.segment.LogLimits;
import io.millrace.log.segment.OpenRequest;
import io.millrace.log.segment.SegmentFiles;
import io.millrace.log.segment.SegmentedLog;
import io.millrace.log.simulation.DiskOperation;
import io.millrace.log.simulation.Loss;
import io.millrace.log.simulation.SharedFlushes;
import io.millrace.log.simulation.SimulatedDisk;
import io.millrace.log.simulation.SimulatedMachine;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.Removal;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.TopicSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The size of the write-ahead log, and the release of its generations. */
final class WriteAheadLogTest {
  private static final Path ROOT = Path.of("/data");
  private static final Path FIRST_FILE = ROOT.resolve("write-journal.0");
  private static final Path SEGMENT = SegmentFiles.log(ROOT.resolve("orders-0"), 0);
  private static final int MIB = 1 << 20;

  private final SimulatedDisk disk = new SimulatedDisk();
  private final ManualTime time = new ManualTime();
  private final List<SegmentedLog> logs = new ArrayList<>();
  private Executor upkeep = Runnable::run;
  private DataDirectory data;
  private WriteAheadLog journal;

  @ParameterizedTest
  @CsvSource({
    "0, 100000, 8",
    "8, 100000, 32",
    "256, 100000, 512",
    "256, 400, 25",
    "0, 64, 4",
    "0, 3, 0"
  })
  void shouldSizeAFileByNeedWithinAShareOfTheFreeSpace(int usedMib, long freeMib, int mib) {
    assertThat(JournalSize.ofBoth(1 << 30).next(usedMib * MIB, 0, freeMib * MIB))
        .isEqualTo(mib * MIB);
  }

  @Test
  void shouldShareFsyncsOnASmallVolume() throws IOException {
    // given
    disk.setSpace(new Disk.Space(16 * MIB, 16 * MIB));
    start(3, Runnable::run);

    // when
    write(10);

    // then
    assertThat(disk.bytes(FIRST_FILE)).hasSize(MIB);
    assertThat(disk.afterPowerLoss(Loss.ALL_DROPPED, 0).bytes(SEGMENT)).isEmpty();
    assertThat(endsAfterAPowerLoss()).containsExactly(1L, 1L, 1L);
  }

  @Test
  void shouldGrowInABurstAndShrinkAfterIt() throws IOException {
    // given
    start(133, Runnable::run);
    for (int round = 0; round < 6; round++) {
      write(60_000);
    }
    assertThat(disk.bytes(FIRST_FILE).length).isGreaterThan(24 * MIB);

    // when
    for (int minute = 0; minute < 2; minute++) {
      time.advanceMs(60_000);
      write(10);
      data.eraseVoidEntries();
    }
    data.eraseVoidEntries();

    // then
    assertThat(disk.bytes(FIRST_FILE)).hasSize(8 * MIB);
    assertThat(data.isErasureDue()).isFalse();
    assertThat(endsAfterAPowerLoss()).containsOnly(8L);
  }

  @Test
  void shouldRefuseTheTailsThatItHasNoRoomFor() throws IOException {
    // given
    disk.setSpace(new Disk.Space(4 * MIB, 4 * MIB));
    start(14, Runnable::run);

    // when
    Set<PartitionId> shared = write(60_000);

    // then
    assertThat(shared).as("each file has room for four").hasSize(8);
    assertThat(endsAfterAPowerLoss()).containsOnly(1L);
  }

  @Test
  void shouldTakeWritesBeforeEachStepOfARelease() throws IOException {
    // given
    List<Runnable> upkeepTasks = new ArrayList<>();
    upkeep = upkeepTasks::add;
    start(2, Runnable::run);
    write(10);
    upkeepTasks.removeFirst().run();
    write(10);
    SegmentedLog removed = logs.remove(1);
    List<Boolean> wasShared = new ArrayList<>();
    AtomicBoolean isWriting = new AtomicBoolean();
    disk.observe(
        step -> {
          if (step.kind().isSync()
              && !step.path().startsWith(ROOT.resolve("orders-1"))
              && isWriting.compareAndSet(false, true)) {
            List<Path> synced = assertDoesNotThrow(this::syncsOfAWrite);
            wasShared.add(synced.equals(List.of(ROOT.resolve("write-journal.1"))));
            isWriting.set(false);
          }
        });

    // when
    removed.truncateTo(0, Removal.Cut.DIVERGED).run();

    // then
    assertThat(wasShared).hasSizeGreaterThan(3).containsOnly(true);
  }

  private List<Path> syncsOfAWrite() throws IOException {
    int before = disk.operations().size();
    write(10);
    return disk.operations().stream()
        .skip(before)
        .filter(one -> one.kind().isSync())
        .map(DiskOperation::path)
        .toList();
  }

  @Test
  void shouldRefuseATailWhoseLogWasTruncatedMeanwhile() throws IOException {
    // given
    start(1, Runnable::run);
    write(10);
    SegmentedLog log = logs.getFirst();
    log.append(Batches.sized(time.wallClockMs(), 1, 10), 0);
    Flush flush = log.beginAwaitedFlush();
    log.truncateTo(1, Removal.Cut.DIVERGED).run();
    Map<PartitionId, Long> durableEnds = new HashMap<>();

    // when
    journal.submit(Map.of(idOf(0), flush), durableEnds::putAll);

    // then
    assertThat(durableEnds).isEmpty();
    assertThat(endsAfterAPowerLoss()).containsExactly(1L);
  }

  @Test
  void shouldRefuseAPartitionUntilItsStateListsIt() throws IOException {
    // given
    start(2, Runnable::run);
    SegmentedLog newcomer = logs.remove(1);
    write(10);
    newcomer.append(Batches.sized(time.wallClockMs(), 1, 10), 0);
    Map<PartitionId, Long> durableEnds = new HashMap<>();

    // when
    journal.submit(Map.of(idOf(1), newcomer.beginAwaitedFlush()), durableEnds::putAll);

    // then
    assertThat(durableEnds).isEmpty();
    assertThat(journal.admits(idOf(1), 100)).isTrue();
  }

  @Test
  void shouldFailTheFlushOfASegmentThatSomebodyHasDeleted() throws IOException {
    // given
    start(2, Runnable::run);
    logs.getFirst().append(Batches.sized(time.wallClockMs(), 1, 10), 0);

    // when
    disk.delete(SEGMENT);

    // then
    assertThatThrownBy(() -> write(10)).hasMessageContaining(SEGMENT + " was deleted");
  }

  @Test
  void shouldSyncAFewMegabytesOfSegmentsAtATime() throws Exception {
    // given
    BlockingQueue<Runnable> handedOut = new LinkedBlockingQueue<>();
    start(80, handedOut::add);
    write(60_000);
    FutureTask<Boolean> release =
        new FutureTask<>(
            () -> {
              data.purge(entry -> true);
              return true;
            });

    // when
    Thread.ofPlatform().daemon().start(release);

    // then
    for (int stepSize : List.of(34, 34, 12)) {
      List<Runnable> step = new ArrayList<>();
      while (step.size() < stepSize) {
        step.add(handedOut.take());
      }
      step.subList(1, stepSize).forEach(Runnable::run);
      assertThat(handedOut).as("while an fsync of the step is running").isEmpty();
      step.getFirst().run();
    }
    release.get();
    assertThat(endsAfterAPowerLoss()).hasSize(80).containsOnly(1L);
  }

  @Test
  void shouldTakeSmallBatchesFromMemoryWithoutAReader() throws IOException {
    // given
    start(1, Runnable::run);
    write(10);
    SegmentedLog log = logs.getFirst();
    int from = (int) log.sizeBytes();
    log.append(Batches.sized(time.wallClockMs(), 1, 1_000), 0);
    byte[] written = disk.bytes(SEGMENT);
    disk.flipByte(SEGMENT, written.length - 1);

    // when
    SharedFlushes.run(data, Map.of(idOf(0), log));

    // then
    assertThat(disk.bytes(FIRST_FILE))
        .containsSequence(Arrays.copyOfRange(written, from, written.length));
  }

  @ParameterizedTest
  @ValueSource(ints = {60_000, 100_000})
  void shouldGiveItsSpaceToRecordsOnAFullDisk(int batchBytes) throws IOException {
    // given
    start(2, Runnable::run);
    write(10);
    disk.setCapacityBytes(16 * MIB);

    // when
    write(batchBytes);

    // then
    assertThat(disk.list(ROOT)).noneMatch(name -> name.startsWith("write-journal"));
    assertThat(journal.admits(idOf(0), 1)).isFalse();
    assertThat(journal.roomBytes()).isZero();
    assertThat(endsAfterAPowerLoss()).containsExactly(2L, 2L);
  }

  @Test
  void shouldKeepTheEntriesOfAClosedSegmentThatHasLostThem() throws IOException {
    // given
    start(2, Runnable::run);
    write(10);
    logs.get(0).closeIdleFiles();
    disk.flipByte(SEGMENT, 70);

    // when
    assertThatThrownBy(() -> data.purge(entry -> true)).hasMessageContaining(SEGMENT + " has lost");

    // then
    assertThat(endsAfterAPowerLoss()).containsExactly(1L, 1L);
  }

  @Test
  void shouldFailTheFsyncOfALogAfterItsOwnHasFailedOnThatFile() throws IOException {
    // given
    start(2, Runnable::run);
    write(10);
    SegmentedLog log = logs.get(0);
    log.append(Batches.sized(time.wallClockMs(), 1, 10), 0);
    disk.failWhen(one -> one.kind().isSync() && one.path().equals(SEGMENT));
    assertThatThrownBy(() -> data.purge(entry -> true)).hasMessageContaining("Input/output");

    // when
    disk.failWhen(one -> false);

    // then
    assertThatThrownBy(log.beginFlush()::run).hasMessageContaining("an earlier fsync");
  }

  private void start(int partitions, Executor syncThreads) throws IOException {
    data =
        DataDirectory.open(
            disk,
            ROOT,
            new SimulatedMachine("first"),
            new WalThreads(Runnable::run, upkeep, new ParallelSyncs(syncThreads)));
    data.establish(new DirectoryIdentity("c", new NodeId(1), "d"));
    data.markRunning();
    data.useJournal(1 << 30, 0, time);
    journal = data.writeAheadLog().orElseThrow();
    for (int number = 0; number < partitions; number++) {
      logs.add(open(data, number));
    }
  }

  /** Appends a record to each log, and syncs them together. Returns those that shared. */
  private Set<PartitionId> write(int valueBytes) throws IOException {
    Map<PartitionId, SegmentedLog> written = new LinkedHashMap<>();
    for (int number = 0; number < logs.size(); number++) {
      logs.get(number).append(Batches.sized(time.wallClockMs(), 1, valueBytes), 0);
      written.put(idOf(number), logs.get(number));
    }
    return SharedFlushes.run(data, written);
  }

  private List<Long> endsAfterAPowerLoss() throws IOException {
    DataDirectory found =
        DataDirectory.open(
            disk.afterPowerLoss(Loss.ALL_DROPPED, 0), ROOT, new SimulatedMachine("second"));
    List<Long> ends = new ArrayList<>();
    for (int number = 0; number < logs.size(); number++) {
      ends.add(open(found, number).endOffset());
    }
    return ends;
  }

  private static PartitionId idOf(int number) {
    return new PartitionId(new TopicId(1, 1), number);
  }

  private SegmentedLog open(DataDirectory in, int number) throws IOException {
    TopicPartition name = new TopicPartition(new TopicName("orders"), number);
    return SegmentedLog.open(
        new OpenRequest(
            in.disk(),
            in.createPartition(idOf(number), name).path(),
            name,
            idOf(number).topicId(),
            TopicSettings.of(Map.of()),
            LogLimits.DEFAULTS,
            time,
            in.previousStop().toLastStop(),
            OpenRequest.UNKNOWN_OFFSET,
            0));
  }
}
