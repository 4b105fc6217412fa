package io.millrace.log.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.log.AtomicFile;
import io.millrace.log.Batches;
import io.millrace.log.Disk;
import io.millrace.log.directory.DataDirectory;
import io.millrace.log.directory.DirectoryIdentity;
import io.millrace.log.segment.LogLimits;
import io.millrace.log.segment.OpenRequest;
import io.millrace.log.segment.SegmentedLog;
import io.millrace.model.NodeId;
import io.millrace.model.PartitionId;
import io.millrace.model.Removal;
import io.millrace.model.TopicId;
import io.millrace.model.TopicName;
import io.millrace.model.TopicPartition;
import io.millrace.model.config.TopicSettings;
import io.millrace.testing.Seeds;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Logs that share the journal while they are written, rolled, truncated and removed, and while
 * their leader epochs change. The machine stops before each operation of the disk, and once more
 * after the replay.
 */
final class JournalCrashes {
  private static final Path ROOT = Path.of("/data");
  private static final int PARTITIONS = 2;
  private static final int THREE_BLOCKS_EACH = 32 << 10;
  private static final int SEEDS = Seeds.count(2);

  /** The places where the code syncs meanwhile. */
  final Set<String> syncSites = new TreeSet<>();

  /** The stops after which only the journal had some records. */
  int savedByReplay;

  private final SimulatedDisk disk = new SimulatedDisk();
  private final SimulatedMachine machine = new SimulatedMachine("first");
  private final Predicate<DiskOperation> ignoredSyncs;
  private final List<Expected> logs = new ArrayList<>();
  private DataDirectory data;
  private int values;
  private int rounds;

  /** A log must be a prefix of what was written, with at least the acknowledged records. */
  private static final class Expected {
    final PartitionId id;
    final List<String> written = new ArrayList<>();
    int acknowledged;
    long recoveryPoint;
    SegmentedLog log;

    Expected(int number) {
      id = new PartitionId(new TopicId(1, 1), number);
    }
  }

  JournalCrashes(Predicate<DiskOperation> ignoredSyncs) {
    this.ignoredSyncs = ignoredSyncs;
    disk.ignoreSyncs(ignoredSyncs);
  }

  /** Throws an AssertionError if a record is lost, or returns. */
  void run() throws IOException {
    data = DataDirectory.open(disk, ROOT, machine);
    data.establish(new DirectoryIdentity("c", new NodeId(1), "d"));
    data.markRunning();
    data.useJournal(THREE_BLOCKS_EACH, 7, machine);
    for (int number = 0; number < PARTITIONS; number++) {
      logs.add(new Expected(number));
      logs.get(number).log = open(data, logs.get(number).id);
    }
    // The order in which names reach the disk matters only just before their sync.
    disk.observe(
        next -> stopInEachWay(next.path().equals(ROOT) ? 4 * SEEDS * namesBefore() : SEEDS));
    write(2);
    disk.setSpace(new Disk.Space(1, 0));
    write(2);
    assertThat(disk.list(ROOT)).as("on a volume without space").doesNotContain("write-journal.1");
    disk.setSpace(Disk.Space.UNKNOWN);
    machine.pass(60_000);
    write(6);
    truncate(logs.get(0));
    write(3);
    replace(logs.get(1));
    erase();
    write(3);
    long usedBytes = 0;
    for (Path file : disk.files(ROOT)) {
      usedBytes += disk.bytes(file).length;
    }
    disk.setCapacityBytes(usedBytes);
    truncate(logs.get(1));
    disk.setCapacityBytes(Long.MAX_VALUE);
    write(1);
    machine.pass(60_000);
    write(2);
    for (Expected each : logs) {
      each.log.close().run();
    }
    data.closeCleanly(Map.of());
    stopInEachWay(SEEDS);
    noteSites(disk);
    assertThat(disk.list(ROOT)).noneMatch(name -> name.startsWith("write-journal"));
    assertThat(identity(disk)).contains("version=1");
  }

  /** The number of files that were just deleted, plus one. */
  private int namesBefore() {
    return 1
        + (int)
            disk.operations().reversed().stream()
                .skip(1)
                .takeWhile(one -> one.kind() == DiskOperation.Kind.DELETE)
                .count();
  }

  private void write(int count) throws IOException {
    for (int last = rounds + count; rounds < last; rounds++) {
      Map<PartitionId, SegmentedLog> written = new LinkedHashMap<>();
      for (Expected each : logs) {
        String value = "%0300d".formatted(values++);
        each.written.add(value);
        each.log.append(Batches.of(SimulatedMachine.NOW_MS, value), rounds / 3);
        written.put(each.id, each.log);
      }
      SharedFlushes.run(data, written);
      for (Expected each : logs) {
        each.acknowledged = each.written.size();
        each.recoveryPoint = each.log.recoveryPoint();
        if (rounds % 2 == each.id.partition()) {
          each.log.closeIdleFiles();
        }
      }
    }
  }

  private void truncate(Expected one) throws IOException {
    SimulatedDisk older = disk.afterKill();
    one.acknowledged -= 2;
    one.recoveryPoint = Math.min(one.recoveryPoint, one.acknowledged);
    one.log.truncateTo(one.acknowledged, Removal.Cut.DIVERGED).run();
    one.written.subList(one.acknowledged, one.written.size()).clear();
    SimulatedDisk found = disk.afterPowerLoss(Loss.ALL_DROPPED, 0);
    for (Path file : older.files(ROOT)) {
      if (file.getFileName().toString().startsWith("write-journal")) {
        found.setCapacityBytes(Long.MAX_VALUE);
        AtomicFile.replace(found, file, older.bytes(file));
      }
    }
    DataDirectory replayed = DataDirectory.open(found, ROOT, new SimulatedMachine("second"));
    assertThat(Batches.valuesFrom(open(replayed, one.id), 0))
        .as("with an older journal")
        .isEqualTo(one.written);
  }

  /** Removes a replica, and adds it again without records. */
  private void replace(Expected one) throws IOException {
    one.log.close().run();
    one.acknowledged = 0;
    one.recoveryPoint = 0;
    data.deletePartition(one.id);
    one.written.clear();
    data.removeDeleted();
    one.log = open(data, one.id);
  }

  /** Erases the void entries behind some that count; no power loss may bring them back. */
  private void erase() throws IOException {
    write(1);
    List<ByteBuffer> before = entryFiles(disk);
    machine.pass(60_000);
    data.eraseVoidEntries();
    assertThat(entryFiles(disk.afterPowerLoss(Loss.ALL_DROPPED, 0)))
        .isEqualTo(entryFiles(disk))
        .isNotEqualTo(before);
  }

  private static List<ByteBuffer> entryFiles(SimulatedDisk on) throws IOException {
    return List.of(
        ByteBuffer.wrap(on.bytes(ROOT.resolve("write-journal.0"))),
        ByteBuffer.wrap(on.bytes(ROOT.resolve("write-journal.1"))));
  }

  private void stopInEachWay(int seeds) {
    long operations = disk.operations().size();
    try {
      restart(disk.afterKill(), "first");
      if (disk.operations().getLast().kind().isSync()) {
        restart(disk.afterKill().failWriteBacks(), "first");
      }
      restart(disk.afterPowerLoss(Loss.ALL_DROPPED, 0), "second");
      restart(disk.afterPowerLoss(Loss.BYTES_DROPPED, 0), "second");
      for (int seed = 0; seed < seeds; seed++) {
        restart(disk.afterPowerLoss(Loss.TORN, operations * seeds + seed), "second");
      }
    } catch (IOException | AssertionError e) {
      throw new AssertionError("a stop at " + disk.operations().get((int) operations - 1), e);
    }
  }

  private void restart(SimulatedDisk found, String boot) throws IOException {
    found.ignoreSyncs(ignoredSyncs);
    boolean hadJournal =
        found.list(ROOT).stream().anyMatch(name -> name.startsWith("write-journal"));
    long before = segmentBytes(found);
    DataDirectory replayed = DataDirectory.open(found, ROOT, new SimulatedMachine(boot));
    assertThat(replayed.replay().gaps()).isEmpty();
    if (segmentBytes(found) > before) {
      savedByReplay++;
      assertThat(identity(found)).as("keeps earlier releases out").contains("version=2");
    }
    replayed.replay().finish();
    noteSites(found);
    SimulatedDisk second = found.afterPowerLoss(Loss.TORN, disk.operations().size());
    if (hadJournal) {
      assertThat(second.list(ROOT)).noneMatch(name -> name.startsWith("write-journal"));
    }
    DataDirectory last = DataDirectory.open(second, ROOT, new SimulatedMachine("third"));
    assertThat(last.replay().gaps()).isEmpty();
    for (Expected each : logs) {
      SegmentedLog log = open(last, each.id, each.recoveryPoint);
      assertThat(log.damage()).isEmpty();
      List<String> read = Batches.valuesFrom(log, 0);
      assertThat(read.size()).isBetween(each.acknowledged, each.written.size());
      assertThat(read).isEqualTo(each.written.subList(0, read.size()));
    }
  }

  private static long segmentBytes(SimulatedDisk on) throws IOException {
    long sum = 0;
    for (Path file : on.files(ROOT)) {
      sum += file.toString().endsWith(".log") ? on.bytes(file).length : 0;
    }
    return sum;
  }

  private static String identity(SimulatedDisk on) throws IOException {
    return new String(on.bytes(ROOT.resolve(DirectoryIdentity.FILE)), StandardCharsets.UTF_8);
  }

  private void noteSites(SimulatedDisk on) {
    on.operations().stream()
        .filter(done -> done.kind().isSync())
        .forEach(done -> syncSites.add(done.site()));
  }

  private static SegmentedLog open(DataDirectory in, PartitionId id) throws IOException {
    return open(in, id, OpenRequest.UNKNOWN_OFFSET);
  }

  static SegmentedLog open(DataDirectory in, PartitionId id, long recoveryPoint)
      throws IOException {
    TopicPartition name = new TopicPartition(new TopicName("orders"), id.partition());
    return SegmentedLog.open(
        new OpenRequest(
            in.disk(),
            in.createPartition(id, name).path(),
            name,
            id.topicId(),
            TopicSettings.of(Map.of("segment.bytes", "2400")),
            LogLimits.DEFAULTS,
            new SimulatedMachine("any"),
            in.previousStop().toLastStop(),
            recoveryPoint,
            0));
  }
}
